import { UsageError } from '../../engine/index.js';
import type { Scenario } from '../schema/scenario.js';
import { ignoredFields } from './ignored-fields.js';
import { unknownOptionNodes } from './option-nodes.js';

/**
 * Refuses a scenario that a command is about to judge, if it would silently test less than it says. Scenarios that a
 * study or an experiment derives from another one may keep such settings.
 *
 * @throws UsageError if a setting cannot have an effect, or names an unknown node
 */
export function refuseIdleSettings(scenario: Scenario): void {
  const [problem] = [
    ...unknownOptionNodes(scenario).map(({ check, reason }) => `${check}: ${reason}`),
    ...ignoredFields(scenario).map(({ check, reason }) => `${check} ${reason.replace(/^it /, '')}`),
  ];
  if (problem === undefined) return;
  const message = `${scenario.file ?? scenario.name}: ${problem}`;
  throw new UsageError('idle-setting', message, 'correct the setting, or remove it');
}
