import type { History } from '../../engine/history.js';
import { operationsOf, type Operation } from '../history/operation.js';
import { counts, identityOfState, type AnyModel } from '../models/model.js';
import { withOnly, type Claimed } from '../models/omittable.js';
import { after, foreseen, legalLength, nextSteps, stepsOf, stepwise, TOO_LARGE } from '../models/steps.js';
import { canonical, sameValue } from '../values.js';
import type { Flaw, KeyVerdict, LinearizabilityResult } from './verdict.js';
import { partsOf } from './parts.js';

/** Verifies a result's linearization or counterexample. Returns a description of the flaw, or undefined if valid. */
export function certificateFault(history: History, model: AnyModel, { verdict, keys }: LinearizabilityResult): Flaw {
  const parts = partsOf(operationsOf(history), (one) => counts(model, one));
  const sameKeys = keys.length === parts.length && keys.every(({ key }, i) => sameValue(key, parts[i]!.key));
  const proved = keys.filter((key) => key.verdict === verdict && verdict !== 'undecided').length;
  if (!sameKeys || proved < (verdict === 'ok' ? keys.length : 1)) return 'the result does not cover every key';
  const confirm = verdict === 'ok' ? orderFault : partFault;
  return keys.flatMap((key, i) => (key.verdict === verdict && confirm(model, parts[i]!.operations, key)) || [])[0];
}

/** Verifies that the order has each completed operation exactly once, respects real time and is legal for the model. */
export function orderFault(model: AnyModel, own: readonly Operation[], key: KeyVerdict, stepsMax = Infinity): Flaw {
  const left = Map.groupBy(stepsOf(model, own), ({ id }) => id);
  const steps: Operation[] = [];
  let latestCall = -1;
  for (const id of key.linearisation ?? []) {
    const one = left.get(id)?.shift();
    if (one === undefined) return `operation ${id} is unknown or appears twice`;
    if (one.return < latestCall) return `operation ${id} returned before an earlier one in the order was invoked`;
    latestCall = Math.max(latestCall, one.call);
    steps.push(one);
  }
  const illegal = steps[legalLength(stepwise(model), steps, stepsMax)];
  if (illegal !== undefined) return `operation ${illegal.id} is not legal at its position`;
  const lost = [...left.values()].flat().find((one) => one.return !== Infinity);
  return lost && `operation ${lost.id} returned, but is not in the order`;
}

/** Verifies by exhaustive search that no legal order includes all operations that returned by index `evidence.cut`. */
export function partFault(model: AnyModel, own: readonly Operation[], { evidence }: Claimed, most = 100_000): Flaw {
  if (evidence === undefined) return 'no certificate';
  const part = withOnly(model, own, evidence);
  if (part === undefined) return 'an operation was altered, or omitted although it is needed';
  const [rules, steps] = [stepwise(model), [...stepsOf(model, part)].sort((a, b) => a.return - b.return)];
  const mayBe = foreseen(rules, steps, evidence.cut);
  let places = [{ left: steps, state: rules.init(own[0]?.key) as unknown }];
  while (places.length > 0) {
    if (places.some(({ left }) => (left[0]?.return ?? Infinity) > evidence.cut)) return 'the evidence is linearizable';
    const reached = new Map<string, (typeof places)[0]>();
    for (const { left, state } of places)
      for (const one of nextSteps(model, left))
        for (const next of after(rules, state, one).filter(mayBe)) {
          const rest = left.filter((other) => other !== one);
          reached.set(canonical([rest.map(({ id }) => id), identityOfState(rules, next)]), { left: rest, state: next });
        }
    if (reached.size > most) return TOO_LARGE;
    places = [...reached.values()];
  }
  return undefined;
}
