import { showValue } from '../values.js';
import type { AnyModel } from '../models/model.js';
import type { Frontier } from './frontier.js';

/**
 * A summary of the configurations that an object may be in at a given position in the history. The history up to that
 * position is linearizable.
 */
export interface FrontierSummary {
  /** The history position at which the scan stopped: the first return event that it has not processed yet. */
  readonly before: number;
  /**
   * The number of configurations. A configuration is a state plus the set of pending operations that have taken effect.
   */
  readonly configurations: number;
  /** Up to five of the configurations. */
  readonly shown: readonly { readonly state: string; readonly tookEffect: readonly number[] }[];
}

const SHOWN_MAX = 5;

export function summaryOfFrontier(model: AnyModel, frontier: Frontier): FrontierSummary {
  const shown: FrontierSummary['shown'][number][] = [];
  for (let entry = 1; entry <= Math.min(frontier.size, SHOWN_MAX); entry++) {
    const { operations, state } = frontier.order(entry);
    const open = operations.filter((operation) => operation.return >= frontier.reached);
    shown.push({ state: model.show?.(state) ?? showValue(state), tookEffect: open.map((operation) => operation.id) });
  }
  return { before: frontier.reached, configurations: frontier.size, shown };
}
