import { getOrInsert } from '../../base/maps.js';
import type { History } from '../../engine/history.js';
import { operationsOf } from '../history/operation.js';
import { ValueMap } from '../value-map.js';
import { showText } from '../values.js';
import { answerText, UnlistedRefusal, type MachineRequest } from './machine.js';
import type { OwnCode } from './own-code.js';
import type { OwnStates } from './own-states.js';

/** Each operation costs a copy of the state, so a long history is audited only at its start. */
const AUDITED_EVENTS = 128;

const HINT =
  'Keep all that changes in the state, use no clock or randomness, and freeze a constant that is compared with ===.';

/**
 * Runs the first requests of a history twice: directly, and on copies of the state, as a search does. The two differ if
 * the machine keeps a counter outside its state, for example.
 *
 * @throws UsageError if they differ, or if a read or a refusal changes the state
 */
export function auditMachine<State>(
  code: OwnCode,
  states: OwnStates<State>,
  requests: ReadonlyMap<string, MachineRequest<State>>,
  history: History,
): void {
  const { init, identity } = states.functions;
  const byKey = new ValueMap<{ readonly direct: State; copied: State }>();
  try {
    for (const operation of operationsOf(history.slice(0, AUDITED_EVENTS))) {
      const request = requests.get(operation.f);
      if (request === undefined) return;
      const pair = getOrInsert(byKey, operation.key, () => ({
        direct: init(operation.key),
        copied: init(operation.key),
      }));
      const direct = answerText(request.run(pair.direct, operation));
      const { answer, next } = request.runOnCopy(pair.copied, operation);
      pair.copied = next;
      if (direct === answer && identity(pair.direct) === identity(next)) continue;
      const difference =
        direct === answer ? 'leaves different states' : `${showText(direct)}, and then ${showText(answer)}`;
      const message = `the request ${operation.f} of ${code.name} depends on more than its state and its arguments`;
      throw code.mistake(`${message}: called twice with equal ones, it ${difference}`, HINT);
    }
  } catch (error) {
    // The nodes may have executed the requests in another order, in which none throws.
    if (!(error instanceof UnlistedRefusal)) throw error;
  }
}
