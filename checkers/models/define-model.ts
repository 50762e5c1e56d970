import { auditMachine } from './audit-machine.js';
import { requestsOf, type MachineDefinition } from './machine.js';
import { modelFrom, type Model, type ModelDefinition } from './model.js';
import { OwnCode } from './own-code.js';
import { OwnStates } from './own-states.js';
import { guarded } from './own-steps.js';

/** A model with a rule for each operation. Its name and summary are optional. */
export type StepsDefinition<State> = Omit<ModelDefinition<State>, 'name' | 'summary'> &
  Partial<Pick<ModelDefinition<State>, 'name' | 'summary'>>;

/**
 * Defines a model: the sequential specification against which a history is checked. A deterministic state machine needs
 * only `init` and its `requests`. Use `operations` if a request has several correct replies.
 *
 * @throws TypeError if the definition has neither `requests` nor `operations`, or if two operations have the same name
 *   or alias.
 * @example
 * ```ts
 * import { defineModel, linearizable } from 'splitbrain/checkers';
 *
 * const tickets = defineModel({
 *   name: 'tickets',
 *   init: () => ({ last: 0 }),
 *   requests: { take: (state) => ++state.last },
 * });
 * const history = [
 *   { index: 0, time: 0, type: 'invoke', process: 0, f: 'take', value: null },
 *   { index: 1, time: 1, type: 'ok', process: 0, f: 'take', value: 5 },
 * ] as const;
 * linearizable(history, tickets).verdict; // => "violation"
 * ```
 */
export function defineModel<State>(definition: StepsDefinition<State> | MachineDefinition<State>): Model<State> {
  const { name = 'own', summary = 'a model of your own' } = definition;
  if (typeof definition.init !== 'function')
    throw new TypeError(`model ${name}: expected init to be a function, got ${typeof definition.init}`);
  const code = new OwnCode(`model ${name}`, new Error('definition'));
  const states = new OwnStates(code, definition);
  const common = { name, summary, ...states.functions };
  if ('operations' in definition) {
    const rules = Object.entries(definition.operations).map(
      ([f, rule]) => [f, guarded(code, states, f, rule)] as const,
    );
    return modelFrom({ ...definition, ...common, operations: Object.fromEntries(rules), definedBy: 'operations' });
  }
  const requests = requestsOf(code, states, definition);
  return modelFrom({
    ...common,
    operations: Object.fromEntries([...requests].map(([f, request]) => [f, request.rule()])),
    audit: (history) => auditMachine(code, states, requests, history),
    definedBy: 'requests',
  });
}
