import { markCaption, type Narration } from '../parts/narration.js';
import type { ShardRouter } from './shape.js';

export const shardRouterNarration: Narration<ShardRouter> = {
  caption(step) {
    const { id } = step;
    return markCaption(step, {
      'stale-map': ({ key }) => ({
        decisive: `${id} finds a tombstone in place of ${key}, and learns the new map from it`,
      }),
      fencing: ({ key, shard }) => ({
        decisive: `${id} first replaces ${key} in ${shard} with a tombstone, so that late writes fail there`,
      }),
      copying: ({ key, shard }) => `${id} copies ${key} to its new shard, ${shard}`,
      'map-adopted': ({ epoch }) => `${id} now routes requests by the map of epoch ${epoch}`,
      committing: () => `${id} holds every lock of its transaction, and tries to commit at the primary key`,
      'rolling-forward': ({ key }) => `The lock on ${key} belongs to a committed transaction, so ${id} completes it`,
      'rolling-back': ({ key }) => `${id} rolls back the transaction that locked ${key}, whose primary lock is gone`,
    });
  },
  conclusion(_, marks) {
    const stale = marks.findLast(({ name }) => name === 'stale-map');
    return stale
      ? `${stale.node} still had the old map, but a tombstone kept it from using ${stale.detail['key']} in the old shard`
      : null;
  },
};
