import { scenarioFields } from '../../harness/schema/duration-units.js';

/** Writes a scenario's fields as the text of a file, in which numbers of microseconds need their unit. */
export function yamlText(fields: object): string {
  return JSON.stringify(scenarioFields.withUnits(fields));
}
