import { figures, overviews } from '../../protocols/figures.js';
import type { RunModel } from '../../report/model/run-model.js';

export const FIGURE = 'figure';
export const FIELDS = 'fields';

/** The ways in which the states of a run can be shown, the usual one first: a figure of each node, pictures of the whole system, all fields. */
export function stateViews({ hasStates, record: { header } }: RunModel): readonly string[] {
  if (!hasStates || !figures.has(header.protocol)) return [FIELDS];
  return [FIGURE, ...Object.keys(overviews.get(header.protocol) ?? {}), FIELDS];
}
