// A document store with a fixed primary. Operations reach the replicas in any order, and a write is acknowledged once
// every replica has stored it. A replica answers a read itself if it knows that its copy is settled.
import { clone, defineProtocol } from 'splitbrain';
import { bugs } from './bugs.js';
import { noteStored, readAtPrimary, resend, write } from './primary.js';
import { flush, prune, readAtReplica, receive, startReplica } from './replica.js';
import { PRIMARY, type DocReplicas } from './shape.js';

export const docReplicas = defineProtocol<DocReplicas>({
  name: 'doc-replicas',
  durable: () => ({ log: [], docs: {}, checkpoint: 0, ahead: [] }),
  volatile: () => ({ checkpoints: {}, waiting: [], buffer: [], globalCheckpoint: 0 }),
  onStart: (node) => (node.id === PRIMARY ? resend(node) : startReplica(node)),
  onMessage: {
    Replicate: (node, { operation, globalCheckpoint }) => receive(node, clone(operation), globalCheckpoint),
    Stored: (node, { checkpoint }, from) => noteStored(node, from, checkpoint),
  },
  onTimer: { resend, flush, prune },
  onRequest: {
    read: (node, { ref, args }) => (node.id === PRIMARY ? readAtPrimary : readAtReplica)(node, ref, args.key),
    write(node, { ref, args }) {
      if (node.id === PRIMARY) write(node, ref, args.key, args.value);
      else node.redirect(ref, PRIMARY);
    },
  },
  bugs,
});
