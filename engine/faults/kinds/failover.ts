import type { CrashScope } from '../../programs/operating-system.js';
import type { NodeFaultKind } from '../fault-kind.js';
import { crash } from './crash.js';

/**
 * Fails a database over, as a cluster manager does. The primary is killed, its best standby is promoted, and the other
 * servers follow that one. The old primary starts again when the fault ends, and rejoins as a standby.
 */
export const failover: NodeFaultKind<{ readonly scope?: CrashScope }> = {
  family: 'failover',
  fields: { scope: { ...crash.fields.scope, description: 'The scope of the crash. Default: process' } },
  sentence: (_, nodes) => `fail over from ${nodes}`,
  caption: (_, { nodes, isEnd, listed }) =>
    `The failover from ${listed(nodes)} ${isEnd ? 'is over' : 'begins: a standby is to take its place'}`,
  lasts: () => true,
  disables: () => true,
  draw: () => ({}),
  begin: ({ scope = 'process' }, node, event, run, prolong) =>
    run.changeRole(node, 'failover', event) ? crash.begin({ scope }, node, event, run, prolong) : null,
};
