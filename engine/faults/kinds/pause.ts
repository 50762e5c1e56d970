import type { NodeFaultKind } from '../fault-kind.js';

/** Freezes the node. Its timers and messages wait until it resumes. A node that is down does not start. */
export const pause: NodeFaultKind = {
  family: 'pause',
  fields: {},
  caption: null,
  lasts: () => true,
  disables: () => true,
  draw: () => ({}),
  begin(_, node, event, { lifecycle }) {
    lifecycle.pause(node, event);
    return lifecycle.outages.add(node, 'pause');
  },
};
