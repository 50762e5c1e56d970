import { UsageError } from '../../base/errors.js';
import type { Problem } from '../fields/problems.js';
import { SchemaField } from '../fields/schema-field.js';
import { scenarioSchema } from './schema.js';
import { scalar, type Settings } from './settings.js';

export const scenarioFields = new SchemaField(scenarioSchema);

/** Returns a problem for each duration in a setting that lacks its unit. The path begins with that of the setting. */
export function bareSetting(path: string, text: string, fields = scenarioFields): Problem[] {
  const keys = path.split('.');
  return fields.at(keys).bareDurations(scalar(text), keys);
}

/**
 * Checks the settings that a person has typed. Those of stored files and of `withSettings` may have microseconds.
 *
 * @param source the place where they were typed, such as `--set `
 * @throws UsageError if a duration other than 0 has no unit
 */
export function requireUnits(settings: readonly (readonly [path: string, text: string])[], source = ''): void {
  const problems = settings.flatMap(([path, text]) => bareSetting(path, text));
  const lines = problems.map(({ path, message }) => `${source}${path.join('.')}: ${message}`);
  if (lines.length > 0) throw new UsageError('bad-setting', lines.join('\n'));
}

/** Gives the durations in stored settings their unit, so that the commands which we print from them are valid. */
export function settingsWithUnits(settings: Settings): Settings {
  const withUnits = (path: string, text: string): string => {
    if (bareSetting(path, text).length === 0) return text;
    const value = scenarioFields.at(path.split('.')).withUnits(scalar(text));
    return typeof value === 'string' ? value : JSON.stringify(value);
  };
  return Object.fromEntries(Object.entries(settings).map(([path, text]) => [path, withUnits(path, text)]));
}
