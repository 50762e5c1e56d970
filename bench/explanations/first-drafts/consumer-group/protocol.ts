// Workers share two partitions, and commit an offset for each at a coordinator. The coordinator assigns the partitions
// in numbered generations. A worker answers a read from its cache, once the coordinator has confirmed its generation.
import { defineProtocol } from 'splitbrain';
import { bugs } from './bugs.js';
import { check, commit, expireOffsets, heartbeat, join, rebalance, startCoordinator } from './coordinator.js';
import { COORDINATOR, type ConsumerGroup } from './shape.js';
import { beat, committed, fenced, giveUp, startWorker, submit, takeAssignment } from './worker.js';

export const consumerGroup = defineProtocol<ConsumerGroup>({
  name: 'consumer-group',
  durable: () => ({ offsets: {}, generation: 0, boots: 0 }),
  volatile: () => ({
    members: {},
    owners: {},
    isRebalancing: false,
    applied: new Set(),
    state: 'joining',
    joined: 0,
    assignment: {},
    cache: {},
    jobs: [],
    calls: 0,
  }),
  onStart: (node) => (node.id === COORDINATOR ? startCoordinator(node) : startWorker(node)),
  onMessage: {
    Join: (node, _, from) => join(node, from),
    Heartbeat: (node, { generation }, from) => heartbeat(node, generation, from),
    Commit: commit,
    Assign: takeAssignment,
    Committed: (node, { call }) => committed(node, call),
    Fenced: (node, { generation }) => fenced(node, generation),
  },
  onTimer: { check, rebalance, retention: expireOffsets, beat, giveUp },
  onRequest: {
    read: (node, { ref, args }) => submit(node, ref, args.key, null),
    write: (node, { ref, args }) => submit(node, ref, args.key, args.value),
  },
  bugs,
});
