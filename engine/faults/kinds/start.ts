import type { NodeFaultKind } from '../fault-kind.js';

/** Starts a standby or stopped node. With `for`, it is stopped afterwards. */
export const start: NodeFaultKind = {
  family: 'membership',
  fields: {},
  caption: null,
  repairs: true,
  usesDuration: () => true,
  undoes: (_, earlier) => earlier.do === 'stop' || earlier.do === 'crash' || earlier.do === 'failover',
  begin(_, node, event, { lifecycle, nodes }) {
    // A node that is still running may have a shutdown ahead.
    if (!nodes.isUp(node)) lifecycle.outages.forget(node, ['crash', 'shutdown']);
    lifecycle.join(node, event);
    return (end) => void lifecycle.leave(node, end);
  },
};
