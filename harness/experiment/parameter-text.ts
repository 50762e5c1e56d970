import type { Distribution } from '../../engine/index.js';
import { describeRule } from '../../engine/protocol/valid-options.js';
import type { ExperimentParameter } from './experiment.js';

/** Describes the valid values of a setting or parameter as a noun phrase. */
export function validText({
  valid = {},
  presets = [],
}: Partial<Pick<ExperimentParameter, 'valid' | 'presets'>>): string {
  if (valid === 'durations') return 'a list of durations';
  if (valid !== 'distribution') return describeRule(valid);
  return presets.length === 0 ? 'a distribution' : `a distribution, or one of ${presets.join(', ')}`;
}

/** The fields of a distribution that are not durations. */
const UNITLESS = ['weight', 'alpha', 'sigma'];

/** Formats a distribution in the syntax of a scenario: `{ uniform: [1ms, 10ms] }`. */
export function distributionText(distribution: Distribution): string {
  return fieldText('constant' in distribution && distribution.max === undefined ? distribution.constant : distribution);
}

function fieldText(value: unknown, key = ''): string {
  if (typeof value === 'number') return UNITLESS.includes(key) ? String(value) : `${value / 1_000}ms`;
  if (key === 'of') return distributionText(value as Distribution);
  if (key === 'empirical') return `[${(value as number[][]).map(([q, us]) => `[${q}, ${fieldText(us)}]`).join(', ')}]`;
  if (Array.isArray(value)) return `[${value.map((item) => fieldText(item)).join(', ')}]`;
  const fields = Object.entries(value as object).map(([name, field]) => `${name}: ${fieldText(field, name)}`);
  return `{ ${fields.join(', ')} }`;
}
