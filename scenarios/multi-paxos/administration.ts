import type { ScenarioInput } from '../../harness/schema/schema.js';
import { linearizableStore } from '../shared/key-value-workload.js';

type Scripted = NonNullable<ScenarioInput['script']>[number];

/** Returns a scripted administrative request that changes the set of acceptors. */
export function administer(at: string, configuration: string[], target?: string): Scripted {
  const asked = { at, client: 'c9', request: 'reconfigure', args: { configuration } };
  return target === undefined ? asked : { ...asked, target };
}

export const linearizableWithAdministration = {
  ...linearizableStore,
  leaveOut: ['reconfigure'],
} as const satisfies ScenarioInput['check'];
