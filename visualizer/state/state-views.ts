import { figures, overviews } from '../../protocols/figures.js';
import type { RunModel } from '../../report/model/run-model.js';

export const FIGURE = 'figure';
export const FIELDS = 'fields';

/**
 * Returns the available state views, with the default first: per-node figures, whole-system diagrams, and raw fields.
 */
export function stateViews({ hasStates, record: { header } }: RunModel): readonly string[] {
  if (!hasStates || !figures.has(header.protocol)) return [FIELDS];
  return [FIGURE, ...Object.keys(overviews.get(header.protocol) ?? {}), FIELDS];
}
