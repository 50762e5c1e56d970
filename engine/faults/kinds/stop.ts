import type { NodeFaultKind } from '../fault-kind.js';

/** Removes a node from the system. Only `start` brings it back. */
export const stop: NodeFaultKind = {
  family: 'membership',
  fields: {},
  caption: null,
  lasts: () => true,
  disables: () => true,
  begin(_, node, event, { lifecycle }) {
    lifecycle.leave(node, event);
    return null;
  },
};
