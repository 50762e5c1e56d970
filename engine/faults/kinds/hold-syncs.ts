import { US_PER_SECOND, type Micros } from '../../time.js';
import type { NodeFaultKind } from '../fault-kind.js';

/** A fault without `for` holds the syncs for longer than a run lasts. */
const FOREVER: Micros = 100 * 365 * 24 * 3600 * US_PER_SECOND;

/**
 * Stalls the node's disk, so that its syncs complete only after the fault. A sync that a program has already begun is not
 * held. The node keeps running, and so may answer a retry whose first attempt is not yet durable. Like a pause, this
 * changes only the timing.
 */
export const holdSyncs: NodeFaultKind = {
  family: 'pause',
  fields: {},
  sentence: (_, nodes) => `hold the syncs of ${nodes}`,
  caption: (_, { nodes, isEnd, listed }) => `The disk of ${listed(nodes)} ${isEnd ? 'works again' : 'stalls'}`,
  needsDisks: true,
  lasts: () => true,
  begin({ for: duration = FOREVER }: { readonly for?: Micros }, node, _, { lifecycle }) {
    return lifecycle.syncs.hold(node, duration);
  },
};
