import { defineProtocol, ms, type Node } from '../../engine/index.js';

/** Mistakes that students are likely to make. Each is a planted bug in the solution below. */
const MISTAKES = {
  'never-elects': 'Never starts an election.',
  'never-again': 'Never elects a second leader.',
  'fixed-timeout': 'Uses the same election timeout on every node.',
  'no-heartbeats': 'The leader sends only one heartbeat.',
  'ignores-heartbeats': 'A heartbeat does not reset the election timer.',
  'leader-stands-again': 'The leader does not cancel its election timer.',
  'never-retries': 'A candidate does not retry after a failed election.',
  'keeps-old-vote': 'Does not clear its vote in a new term.',
  'too-many-votes': 'Needs one vote more than a majority.',
  'all-votes': 'Needs the votes of all nodes.',
  'a-few-votes': 'Two votes are enough.',
  'half-the-votes': 'Half of the votes are enough.',
  'two-votes': 'Votes twice in a term.',
  'own-vote-unrecorded': 'Counts its own vote without recording it.',
  'counts-twice': 'Counts a duplicated vote twice.',
  'counts-old-votes': 'Counts votes that were granted in earlier terms.',
  'keeps-old-tally': 'Keeps the votes that it collected in its previous election.',
  'answers-old-requests': 'Grants a vote request from an earlier term, and replies with the current term.',
  'heartbeat-clears-vote': 'Clears its vote when it receives a heartbeat for the current term.',
  'follows-old-leaders': 'Adopts the term of any heartbeat, even a lower one.',
  'never-steps-down': 'The leader ignores higher terms.',
  'steps-down-silently': 'Steps down without recording the `stepped-down` mark.',
  'keeps-heartbeats': 'Keeps sending heartbeats after stepping down.',
  'forgets-vote': 'Does not persist its vote.',
  'forgets-term': 'Persists neither term nor vote.',
} as const;

export type Mistake = keyof typeof MISTAKES;

interface Election {
  durable: { term: number; votedFor: string | null };
  volatile: { role: 'follower' | 'candidate' | 'leader'; votes: string[] };
  messages: { RequestVote: { term: number }; Vote: { term: number }; Heartbeat: { term: number } };
  timers: { election: void; heartbeat: void };
  bugs: Mistake;
}

function resetElectionTimer(node: Node<Election>): void {
  if (node.bug('never-again') && node.durable.term > 0) return;
  node.setTimer('election', ms(node.bug('fixed-timeout') ? 200 : node.random.integer('timeout', 150, 300)));
}

function follow(node: Node<Election>, term: number): void {
  const { durable, volatile } = node;
  if (volatile.role === 'leader') {
    if (node.bug('never-steps-down')) return;
    if (!node.bug('steps-down-silently')) node.mark('stepped-down');
    if (!node.bug('keeps-heartbeats')) node.cancelTimer('heartbeat');
  }
  if (term !== durable.term) {
    durable.term = term;
    if (!node.bug('keeps-old-vote')) durable.votedFor = null;
  } else if (node.bug('heartbeat-clears-vote')) durable.votedFor = null;
  else if (node.bug('ignores-heartbeats')) return;
  volatile.role = 'follower';
  resetElectionTimer(node);
}

function votesNeeded(node: Node<Election>): number {
  const { length } = node.members;
  if (node.bug('a-few-votes')) return 2;
  if (node.bug('half-the-votes')) return length / 2;
  if (node.bug('all-votes')) return length;
  return Math.floor(length / 2) + (node.bug('too-many-votes') ? 2 : 1);
}

/** The reference solution to the election exercise. */
export const protocol = defineProtocol<Election>({
  name: 'election',
  summary: 'Elects a leader.',
  durable: () => ({ term: 0, votedFor: null }),
  volatile: () => ({ role: 'follower', votes: [] }),
  roles: ['follower', 'candidate', 'leader'],
  role: (node) => ({ name: node.volatile.role, term: node.durable.term }),
  onStart(node) {
    if (node.bug('forgets-vote') || node.bug('forgets-term')) node.durable.votedFor = null;
    if (node.bug('forgets-term')) node.durable.term = 0;
    if (!node.bug('never-elects')) resetElectionTimer(node);
  },
  onTimer: {
    election(node) {
      const { durable, volatile } = node;
      durable.term += 1;
      durable.votedFor = node.bug('own-vote-unrecorded') ? null : node.id;
      volatile.role = 'candidate';
      if (!node.bug('keeps-old-tally') || volatile.votes.length === 0) volatile.votes = [node.id];
      node.broadcast({ type: 'RequestVote', term: durable.term });
      if (!node.bug('never-retries')) resetElectionTimer(node);
    },
    heartbeat(node) {
      node.broadcast({ type: 'Heartbeat', term: node.durable.term });
      node.setTimer('heartbeat', ms(50));
    },
  },
  onMessage: {
    RequestVote(node, { term }, from) {
      const { durable } = node;
      if (term > durable.term) follow(node, term);
      if (term < durable.term && node.bug('answers-old-requests'))
        node.send(from, { type: 'Vote', term: durable.term });
      const isFree = durable.votedFor === null || durable.votedFor === from || node.bug('two-votes');
      if (term !== durable.term || !isFree) return;
      durable.votedFor = from;
      node.send(from, { type: 'Vote', term });
    },
    Vote(node, { term }, from) {
      const { durable, volatile } = node;
      if (volatile.role !== 'candidate' || (term !== durable.term && !node.bug('counts-old-votes'))) return;
      if (!volatile.votes.includes(from) || node.bug('counts-twice')) volatile.votes.push(from);
      if (volatile.votes.length < votesNeeded(node)) return;
      volatile.role = 'leader';
      node.mark('became-leader', { term: durable.term });
      if (!node.bug('leader-stands-again')) node.cancelTimer('election');
      node.broadcast({ type: 'Heartbeat', term: durable.term });
      if (!node.bug('no-heartbeats')) node.setTimer('heartbeat', ms(50));
    },
    Heartbeat(node, { term }) {
      if (term >= node.durable.term || node.bug('follows-old-leaders')) follow(node, term);
    },
  },
  bugs: Object.fromEntries(
    Object.entries(MISTAKES).map(([name, summary]) => [
      name,
      { summary, property: 'a goal of the exercise', source: 'This file.', scenario: 'election' },
    ]),
  ) as never,
});
