import { defineProtocol, ms, type Node } from '../../../engine/index.js';

type Outcome = 'committed' | 'aborted';

interface Commit {
  options: { limit: number };
  /** `waiting` has the transactions on which a participant has voted yes, and whose outcome it does not know. */
  durable: { outcomes: Record<string, Outcome>; waiting: Record<string, true> };
  /** The transactions for which the coordinator is collecting votes. */
  volatile: { open: Record<string, { ticks: number; yes: string[] }> };
  messages: {
    Prepare: { id: number; amount: number };
    Vote: { id: number; yes: boolean };
    Decision: { id: number; outcome: Outcome };
    Inquiry: { id: number };
  };
  timers: { tick: void };
  requests: { transact: { args: { id: number; amount: number }; result: null } };
}

const TICK = ms(250);

function learn(node: Node<Commit>, id: number, outcome: Outcome): void {
  node.mark(outcome, { id });
  node.durable.outcomes[id] = outcome;
  delete node.durable.waiting[id];
}

function decide(node: Node<Commit>, id: number, outcome: Outcome): void {
  delete node.volatile.open[id];
  learn(node, id, outcome);
  node.broadcast({ type: 'Decision', id, outcome });
}

/** The model answer to the two-phase commit exercise. */
export const protocol = defineProtocol<Commit>({
  name: 'commit',
  options: { limit: 100 },
  durable: () => ({ outcomes: {}, waiting: {} }),
  volatile: () => ({ open: {} }),
  onStart(node) {
    node.setTimer('tick', TICK);
  },
  onRequest: {
    transact(node, { ref, args: { id, amount } }) {
      node.reply(ref, null);
      node.volatile.open[id] = { ticks: 0, yes: [] };
      node.broadcast({ type: 'Prepare', id, amount });
    },
  },
  onMessage: {
    Prepare(node, { id, amount }, from) {
      if (id in node.durable.outcomes) return;
      const yes = amount <= node.options.limit;
      if (yes) {
        node.durable.waiting[id] = true;
        node.mark('voted-yes', { id });
      }
      node.send(from, { type: 'Vote', id, yes });
    },
    Vote(node, { id, yes }, from) {
      const open = node.volatile.open[id];
      if (open === undefined) return;
      if (!yes) return decide(node, id, 'aborted');
      if (!open.yes.includes(from)) open.yes.push(from);
      if (open.yes.length === node.peers.length) decide(node, id, 'committed');
    },
    Decision: (node, { id, outcome }) => learn(node, id, outcome),
    Inquiry(node, { id }, from) {
      const known = node.durable.outcomes[id];
      if (known !== undefined) node.send(from, { type: 'Decision', id, outcome: known });
      // A transaction that is neither decided nor open was interrupted by a crash.
      else if (!(id in node.volatile.open)) decide(node, id, 'aborted');
    },
  },
  onTimer: {
    tick(node) {
      for (const [key, open] of Object.entries(node.volatile.open)) {
        open.ticks += 1;
        if (open.ticks > 2) decide(node, Number(key), 'aborted');
      }
      for (const key of Object.keys(node.durable.waiting)) node.send('n1', { type: 'Inquiry', id: Number(key) });
      node.setTimer('tick', TICK);
    },
  },
});
