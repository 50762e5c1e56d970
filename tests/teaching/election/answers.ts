import type { Answers, Edits } from '../answers.js';

const SAFETY = 'one leader per term';
const LIVENESS = 'there is exactly one leader';

const TIMEOUT = "node.random.integer('timeout', 150, 300)";
const TOO_FEW = 'volatile.votes.length <= node.members.length / 2';
const STALE_VOTE = ' || term !== durable.term';
const STALE_REQUEST = 'if (term < durable.term) return;';
const HAS_VOTED = 'durable.votedFor !== null && durable.votedFor !== from';
const NEW_TERM = 'if (term !== durable.term) durable';
const onStart = (code: string): Edits => ({ 'onStart(node) {': `onStart(node) { ${code}` });
const onTimeout = (code: string): Edits => ({ 'durable.term += 1;': `${code} durable.term += 1;` });

const slow = { [TIMEOUT]: "node.random.integer('timeout', 500, 1000)", 'ms(50)': 'ms(200)' };
const fast = { [TIMEOUT]: "node.random.integer('timeout', 50, 100)", 'ms(50)': 'ms(20)' };
const patientVoters = { 'durable.votedFor = from;': 'durable.votedFor = from; resetElectionTimer(node);' };

/** Mistakes that show only if two candidates compete in one term, which depends on the election timeout. */
const races: Readonly<Record<string, Edits>> = {
  'votes twice in a term': { [HAS_VOTED]: 'false' },
  'changes its vote for a higher name': { [HAS_VOTED]: 'durable.votedFor > from' },
  'changes its vote for a lower name': { [HAS_VOTED]: 'durable.votedFor !== null && durable.votedFor < from' },
  'does not record its own vote': { 'durable.votedFor = node.id;': 'durable.votedFor = null;' },
  'clears its vote on a heartbeat': { [NEW_TERM]: 'durable' },
  'forgets its vote in a crash': onStart('node.durable.votedFor = null;'),
  'forgets a vote for itself in a crash': onStart(
    'if (node.durable.votedFor === node.id) node.durable.votedFor = null;',
  ),
  'counts votes from earlier terms': { [STALE_VOTE]: '' },
  'counts votes from the previous term': { [STALE_VOTE]: ' || term < durable.term - 1' },
  'grants old requests in its own term': {
    [STALE_REQUEST]: "if (term < durable.term) return node.send(from, { type: 'Vote', term: durable.term });",
  },
  'does not persist a term that it began': onStart('if (node.durable.votedFor === node.id) node.durable.term -= 1;'),
};

const withTiming = (timing: string, edits: Edits): Record<string, Edits> =>
  Object.fromEntries(Object.entries(races).map(([name, race]) => [`${name}, ${timing}`, { ...race, ...edits }]));

export const answers: Answers = {
  correct: {
    'the model answer': {},
    'voters restart their timers': patientVoters,
    'long timeouts': { ...slow, ...patientVoters },
    'candidates repeat their requests': {
      'heartbeat: sendHeartbeats,': `heartbeat: sendHeartbeats, ask(node) {
        if (node.volatile.role !== 'candidate') return;
        node.broadcast({ type: 'RequestVote', term: node.durable.term });
        node.setTimer('ask', ms(30));
      },`,
      ...onTimeout("node.setTimer('ask', ms(30));"),
    },
    'a candidate withdraws for a higher name': {
      [STALE_REQUEST]: `${STALE_REQUEST}
        if (node.volatile.role === 'candidate' && from > node.id) { follow(node, term); durable.votedFor = null; }`,
    },
  },
  wrong: [
    {
      goal: 1,
      violates: LIVENESS,
      answers: {
        'does nothing': onStart('return;'),
        'has a fixed timeout': { [TIMEOUT]: '200' },
        'sends one heartbeat': { "node.setTimer('heartbeat', ms(50));": '' },
        'ignores heartbeats of its own term': { 'term >= node.durable.term': 'term > node.durable.term' },
      },
    },
    {
      goal: 1,
      violates: 'there is no further election',
      answers: { 'stands again while it leads': { "node.cancelTimer('election');": '' } },
    },
    {
      goal: 2,
      violates: LIVENESS,
      answers: {
        'never elects a second leader': {
          "node.setTimer('election'": "if (node.durable.term === 0) node.setTimer('election'",
        },
        'keeps its vote in a new term': { [NEW_TERM]: 'if (false) durable' },
        'needs one vote too many': { [TOO_FEW]: `${TOO_FEW} + 1` },
        'needs all votes': { [TOO_FEW]: 'volatile.votes.length < node.members.length' },
      },
    },
    {
      goal: 3,
      violates: SAFETY,
      answers: {
        'needs two votes': { [TOO_FEW]: 'volatile.votes.length < 2' },
        'counts a duplicated vote twice': { 'if (!volatile.votes.includes(from))': '' },
        'keeps the votes of its last election': {
          'volatile.votes = [node.id];': 'if (volatile.votes.length === 0) volatile.votes = [node.id];',
        },
        'follows leaders of earlier terms': { 'term >= node.durable.term': 'true' },
      },
    },
    {
      goal: 3,
      violates: LIVENESS,
      answers: {
        'never steps down': { "node.mark('stepped-down');": 'return;' },
        'steps down without the mark': { "node.mark('stepped-down');": '' },
        'sends heartbeats after stepping down': { "node.cancelTimer('heartbeat');": '' },
      },
    },
    {
      goal: 4,
      violates: SAFETY,
      answers: {
        'needs half of the votes': { [TOO_FEW]: 'volatile.votes.length < node.members.length / 2' },
        'forgets its term in a crash': onStart('node.durable.term = 0; node.durable.votedFor = null;'),
      },
    },
    {
      goal: 4,
      violates: LIVENESS,
      answers: {
        'does not retry an election': { 'resetElectionTimer(node);\n      node.broadcast': 'node.broadcast' },
      },
    },
    {
      goal: 5,
      violates: SAFETY,
      answers: {
        ...races,
        ...withTiming('with long timeouts', { ...slow, ...patientVoters }),
        ...withTiming('with short timeouts', fast),
        'counts only the nodes that it has heard from in five seconds': {
          'RequestVote(node, { term }, from) {': 'RequestVote(node, { term }, from) { hear(node, from);',
          ' Vote(node, { term }, from) {': ' Vote(node, { term }, from) { hear(node, from);',
          [TOO_FEW]: `volatile.votes.length <= node.members.filter((one) => one === node.id ||
            node.monotonic() - (volatile.heard[one] ?? volatile.started) < ms(5000)).length / 2`,
          ...onStart('node.volatile.heard = {}; node.volatile.started = node.monotonic();'),
          'function follow(':
            'function hear(node, from) { node.volatile.heard[from] = node.monotonic(); } function follow(',
        },
        'stands in the term of a vote that timed out': {
          'durable.term += 1;': 'if (durable.votedFor === null || durable.votedFor === node.id) durable.term += 1;',
        },
        'lets a vote expire after a second': {
          'durable.votedFor = from;': "durable.votedFor = from; node.setTimer('expire', ms(1000));",
          'heartbeat: sendHeartbeats,': 'heartbeat: sendHeartbeats, expire(node) { node.durable.votedFor = null; },',
        },
        'counts votes as a follower': {
          "volatile.role !== 'candidate' || term !== durable.term":
            "volatile.role === 'leader' || term < durable.term - (volatile.role === 'follower' ? 1 : 0)",
        },
      },
    },
    {
      goal: 6,
      violates: SAFETY,
      answers: {
        'grants old requests': { [STALE_REQUEST]: '' },
        'grants old requests, with long timeouts': { [STALE_REQUEST]: '', ...slow, ...patientVoters },
        'grants old requests, with short timeouts': { [STALE_REQUEST]: '', ...fast },
      },
    },
  ],
};
