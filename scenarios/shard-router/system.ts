import { raft } from '../../protocols/raft/protocol.js';
import { shardRouter, type ShardRouter } from '../../protocols/shard-router/protocol.js';
import type { SystemDefinition } from '../../harness/schema/scenario.js';

/** Two routers in front of shards that are Raft groups of three nodes. */
export function shardedRaft(shards: number, options: Partial<ShardRouter['options']>): SystemDefinition['parts'] {
  return {
    route: { protocol: shardRouter, nodes: 2, uses: { shards: 'db' }, options },
    db: { protocol: raft, nodes: 3, copies: shards },
  };
}

/** Administrative requests that move half of the keys of one shard to the other, in either direction. */
export const splitsBothWays = (weight: number) => [
  { request: 'split', args: { shard: 'db1', to: 'db2' }, weight },
  { request: 'split', args: { shard: 'db2', to: 'db1' }, weight },
];
