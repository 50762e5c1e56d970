import type { NodeFaultKind } from '../fault-kind.js';

/** Makes a database server follow the current primary. It loses the commits that the primary does not have. */
export const rejoin: NodeFaultKind = {
  family: 'failover',
  fields: {},
  caption: (_, { nodes, listed }) => `An operator makes ${listed(nodes)} follow the current primary`,
  begin: (_, node, event, { changeRole }) => (changeRole(node, 'rejoin', event), null),
};
