import { recordSteps } from '../../../analysis/diagnosis/explain/data-flow/recorded-steps.js';
import { fingerprint, watchOwnCall } from '../../../analysis/diagnosis/explain/data-flow/watched-call.js';
import type { Suspect } from '../../../analysis/diagnosis/index.js';
import { nodesOf } from '../../../harness/schema/nodes-of.js';
import { scenarioOf } from '../../../analysis/diagnosis/repro/run-repro.js';
import type { Failure } from './claim.js';
import { ownCopy } from '../../../engine/content/own-copy.js';

/** A trace does not show reads. If a handler has not read a field, it does the same when reading that field throws. */
export function areFieldsUnread({ says, event }: Suspect, { scenario, repro }: Failure): boolean {
  const [, fields] = /without reading the message's (.*)/.exec(says) ?? [];
  if (fields === undefined) return true;
  const planned = scenarioOf(scenario, repro);
  const { plan: _, ...rest } = repro;
  const step = recordSteps(planned, rest, null, {}).steps.find((recorded) => recorded.event.id === event)!;
  const outcomeWith = (message: unknown): string => {
    const run = { nodes: nodesOf(planned), protocol: planned.protocol, bug: repro.bug, host: undefined };
    const { state, effects } = watchOwnCall({ ...step, args: [message, step.args[1]] }, run);
    return fingerprint([effects, state]);
  };
  const trapped = ownCopy(step.args[0]) as object;
  for (const field of fields.split(' and '))
    Object.defineProperty(trapped, field, {
      get() {
        throw new Error(`the handler reads ${field}`);
      },
    });
  return outcomeWith(trapped) === outcomeWith(ownCopy(step.args[0]));
}
