import { defineProtocol, ms, type AnyProtocol, type Node } from '../../../engine/index.js';

interface Election {
  durable: { term: number };
  volatile: { leads: boolean; voters: string[]; heardLeader: boolean };
  messages: { Ask: { term: number }; Reply: { term: number; granted: boolean }; Beat: { term: number } };
  timers: { timeout: void; beat: void };
}

interface Style {
  readonly timeoutMs: readonly [min: number, max: number];
  readonly heartbeatMs: number;
  /** If true, a node also replies when it rejects a vote request, so that a stale node learns the current term. */
  readonly refuses?: boolean;
  /** If true, a follower ignores candidates until its own election timeout has expired. */
  readonly loyal?: boolean;
  /** A constant quorum size, which the task allows: three is a majority of both four and five. */
  readonly quorum?: number;
}

/**
 * A correct election protocol that stores neither `votedFor` nor a role. A node grants a vote only if the request's
 * term is higher than every term that the node has seen.
 */
function election({ timeoutMs, heartbeatMs, refuses = false, loyal = false, quorum }: Style): AnyProtocol {
  const wait = (node: Node<Election>): void => node.setTimer('timeout', ms(node.random.integer('wait', ...timeoutMs)));
  const yieldTo = (node: Node<Election>, term: number): void => {
    if (node.volatile.leads) node.mark('stepped-down');
    node.durable.term = term;
    node.volatile.leads = false;
    node.volatile.voters = [];
    wait(node);
  };
  const beat = (node: Node<Election>): void => {
    if (!node.volatile.leads) return;
    node.broadcast({ type: 'Beat', term: node.durable.term });
    node.setTimer('beat', ms(heartbeatMs));
  };
  return defineProtocol<Election>({
    name: 'election',
    durable: () => ({ term: 0 }),
    volatile: () => ({ leads: false, voters: [], heardLeader: false }),
    onStart: wait,
    onTimer: {
      beat,
      timeout(node) {
        if (node.volatile.leads) return;
        yieldTo(node, node.durable.term + 1);
        node.volatile.heardLeader = false;
        node.volatile.voters = [node.id];
        node.broadcast({ type: 'Ask', term: node.durable.term });
      },
    },
    onMessage: {
      Ask(node, { term }, from) {
        if (loyal && node.volatile.heardLeader) return;
        const granted = term > node.durable.term;
        if (granted) yieldTo(node, term);
        if (granted || refuses) node.send(from, { type: 'Reply', term: node.durable.term, granted });
      },
      Reply(node, { term, granted }, from) {
        const { durable, volatile } = node;
        if (term > durable.term) yieldTo(node, term);
        if (!granted || term !== durable.term || !volatile.voters.includes(node.id)) return;
        volatile.voters = [...new Set([...volatile.voters, from])];
        if (volatile.voters.length < (quorum ?? (node.members.length + 1) / 2)) return;
        // The mark is repeated for each additional vote, which is harmless.
        node.mark('became-leader', { term });
        volatile.leads = true;
        beat(node);
      },
      Beat(node, { term }, from) {
        if (term >= node.durable.term) {
          yieldTo(node, term);
          node.volatile.heardLeader = true;
        } else if (refuses) node.send(from, { type: 'Reply', term: node.durable.term, granted: false });
      },
    },
  });
}

/** Correct solutions that differ from the reference solution in structure and timing. */
export const otherSolutions: Readonly<Record<string, AnyProtocol>> = {
  'a constant quorum': election({ timeoutMs: [150, 300], heartbeatMs: 100, quorum: 3 }),
  'explicit refusals': election({ timeoutMs: [150, 300], heartbeatMs: 50, refuses: true }),
  'followers that ignore early candidates': election({
    timeoutMs: [150, 300],
    heartbeatMs: 50,
    refuses: true,
    loyal: true,
  }),
  'short timeouts': election({ timeoutMs: [50, 100], heartbeatMs: 20 }),
  'long timeouts': election({ timeoutMs: [500, 1000], heartbeatMs: 200 }),
};
