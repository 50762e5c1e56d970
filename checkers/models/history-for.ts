import type { History } from '../../engine/history.js';
import { viewOf } from '../history/history-view.js';
import { signatureOfModel, type AnyModel } from './model.js';

/**
 * Converts the history of a run into the form that a model reads, as a scenario's `check` does. Each `value` then holds
 * the input or the output that the model expects, taken from the event's `args` or `reply`.
 */
export function historyFor(model: AnyModel, history: History): History {
  return viewOf(history, signatureOfModel(model)).history;
}

/** A state machine always needs its own form, because its keys need not be independent. */
export function historyForMachine(model: AnyModel, history: History): History {
  return model.definedBy === 'requests' ? historyFor(model, history) : history;
}
