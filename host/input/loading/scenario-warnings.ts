import { channel } from 'node:diagnostics_channel';
import type { Scenario } from '../../../harness/index.js';

/** Publishes each warning about a scenario file as a string. A pool prints it once, however many workers load the file. */
export const scenarioWarnings = channel('splitbrain:scenario-warning');

export function warnOfScenario(text: string): void {
  scenarioWarnings.publish(text);
}

/** Warns of the parts of a valid scenario that may not do what its author expects. */
export function warnOfPitfalls({ nodes }: Scenario): void {
  const inherited = typeof nodes === 'number' ? undefined : nodes.find((name) => name in Object.prototype);
  if (inherited !== undefined)
    warnOfScenario(
      `every JavaScript object has a property "${inherited}", so a protocol that indexes objects by node may fail; if it does, rename that node`,
    );
}
