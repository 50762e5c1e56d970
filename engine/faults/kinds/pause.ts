import type { NodeFaultKind } from '../fault-kind.js';

/** Freezes the node. Its timers and messages wait until it resumes. */
export const pause: NodeFaultKind = {
  family: 'pause',
  fields: {},
  caption: null,
  lasts: () => true,
  disables: () => true,
  draw: () => ({}),
  begin(_, node, event, { lifecycle, layers }) {
    lifecycle.pause(node, event);
    return layers.add(`pause ${node}`, true, (isStillPaused, end) => {
      if (isStillPaused === undefined) lifecycle.resume(node, end);
    });
  },
};
