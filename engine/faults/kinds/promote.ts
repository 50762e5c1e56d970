import type { NodeFaultKind } from '../fault-kind.js';

/** Promotes a database's standby, and does nothing else: the old primary keeps accepting writes. */
export const promote: NodeFaultKind = {
  family: 'failover',
  fields: {},
  caption: (_, { nodes, listed }) => `An operator promotes ${listed(nodes)}`,
  begin: (_, node, event, { changeRole }) => (changeRole(node, 'promote', event), null),
};
