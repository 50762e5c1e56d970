import { z } from 'zod';
import { type Distribution, UsageError } from '../../engine/index.js';
import { describeRule, type NumberRange, satisfiesRule } from '../../engine/protocol/valid-options.js';
import { checkDistribution } from '../../engine/random/distribution.js';
import { nearest } from '../nearest.js';
import { LocatedDocument } from '../schema/located-document.js';
import { excerpt, parseWith } from '../fields/problems.js';
import { distribution, duration } from '../fields/schema-parts.js';
import { setPath, type Settings } from '../schema/settings.js';
import type { Experiment, ExperimentContext, ExperimentParameter, ParameterValue } from './experiment.js';
import { SchemaField } from '../fields/schema-field.js';

const DISTRIBUTION_HINT =
  'a distribution is a duration such as 5ms, or a mapping such as { uniform: [1ms, 10ms] }, { exponential: { mean: 5ms } } ' +
  'or { mixture: [{ weight, of }, …] }; the other kinds are normal, logNormal, pareto and empirical';

/**
 * Converts `--set` values into the settings and parameters of an experiment. A distribution or a list is written in
 * YAML or JSON. A dotted key sets one field of a distribution, as in `latency.exponential.mean=5ms`.
 *
 * @throws UsageError if a key is unknown or a value is invalid
 */
export function readSettings(
  experiment: Experiment,
  given: Settings,
): Required<Pick<ExperimentContext, 'settings' | 'parameters'>> {
  const settings = Object.fromEntries(Object.entries(experiment.settings).map(([name, one]) => [name, one.default]));
  const declared = new Map(Object.entries(experiment.parameters ?? {}));
  const parameters: Record<string, ParameterValue> = {};
  const structured: Record<string, unknown> = {};
  for (const [key, text] of Object.entries(given)) {
    const valid = declared.get(key)?.valid;
    if (Object.hasOwn(settings, key)) settings[key] = numberOf(key, text, experiment.settings[key]!.valid ?? {});
    else if (typeof valid === 'object') parameters[key] = numberOf(key, text, valid);
    else if (typeof declared.get(key.split('.')[0]!)?.valid === 'string') setPath(structured, key, yamlOf(key, text));
    else throw unknownSetting(experiment, key);
  }
  for (const [name, value] of Object.entries(structured)) {
    const parameter = declared.get(name)!;
    parameters[name] =
      parameter.valid === 'distribution'
        ? distributionOf(name, value, parameter)
        : parsed(name, z.array(duration).min(1), Array.isArray(value) ? value : [value], 'e.g. [0ms, 5ms, 20ms]');
  }
  return { settings, parameters };
}

function unknownSetting({ name, settings, parameters }: Experiment, key: string): UsageError {
  const message = `${name} has no setting ${JSON.stringify(key)}`;
  const keys = Object.keys({ ...settings, ...parameters });
  if (keys.length === 0) return new UsageError('unknown-setting', message, 'this experiment has no settings');
  // A scenario has keys such as network.latency and options.heartbeatMs, where an experiment has only the last part.
  const like = nearest(key.replace(/^(network|options)\./, ''), keys);
  const all = `available: ${keys.join(', ')} (\`splitbrain list ${name}\` describes them)`;
  return new UsageError('unknown-setting', message, like.startsWith('did you mean') ? `${like} All ${all}` : all);
}

function numberOf(key: string, text: string, valid: NumberRange): number {
  const value = Number(text);
  if (text.trim() !== '' && Number.isFinite(value) && satisfiesRule(value, valid)) return value;
  throw new UsageError('bad-setting', `${key}: expected ${describeRule(valid)}, got ${JSON.stringify(text)}`);
}

function yamlOf(key: string, text: string): unknown {
  const { content, errors } = new LocatedDocument(text);
  if (errors[0] === undefined) return content;
  throw new UsageError('bad-setting', `${key}: cannot read ${excerpt(text)} as YAML or JSON: ${errors[0].message}`);
}

function distributionOf(name: string, value: unknown, { presets = [] }: ExperimentParameter): Distribution | string {
  const preset = presets.find((one) => typeof value === 'string' && one === value.toLowerCase());
  if (preset !== undefined) return preset;
  const hint = presets.length === 0 ? DISTRIBUTION_HINT : `${DISTRIBUTION_HINT}; the presets are ${presets.join(', ')}`;
  const found = parsed(name, distribution, value, hint);
  checkDistribution(found, name);
  return found;
}

function parsed<T>(name: string, schema: z.ZodType<T>, value: unknown, hint: string): T {
  const bare = new SchemaField(schema).bareDurations(value);
  const result = bare.length > 0 ? { problems: bare } : parseWith(schema, value);
  if ('data' in result) return result.data;
  const problems = result.problems.map(({ path, message }) => `${[name, ...path].join('.')}: ${message}`);
  throw new UsageError('bad-setting', problems.join('; '), hint);
}
