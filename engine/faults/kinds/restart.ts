import type { NodeFaultKind } from '../fault-kind.js';

/** Starts a crashed node again. A running node crashes first. */
export const restart: NodeFaultKind = {
  family: 'crash',
  fields: {},
  caption: null,
  restarts: true,
  kills: true,
  undoes: (_, earlier) => earlier.do === 'crash' || earlier.do === 'failover',
  begin(_, node, event, { lifecycle }) {
    lifecycle.crash(node, event, 'crash');
    lifecycle.start(node, 'restart', event);
    return null;
  },
};
