import type { Answers, Edits } from '../answers.js';

const ATOMIC = 'atomic commitment';

const ALL_YES = 'open.yes.length === node.peers.length';
const TIMED_OUT = "decide(node, Number(key), 'aborted')";
const INQUIRE = "node.send('n1', { type: 'Inquiry', id: Number(key) });";
const UNKNOWN = "else if (!(id in node.volatile.open)) decide(node, id, 'aborted');";
const SAY_ABORTED = "node.send(from, { type: 'Decision', id, outcome: 'aborted' })";
const ANNOUNCE = "node.broadcast({ type: 'Decision', id, outcome });";
const NOT_OPEN = 'const open = node.volatile.open[id];';
const ON_DECISION = 'Decision: (node, { id, outcome }) => learn(node, id, outcome),';

const onStart = (code: string): Edits => ({ 'onStart(node) {': `onStart(node) { ${code};` });
const onTick = (code: string): Edits => ({ 'tick(node) {': `tick(node) { ${code};` });
const decidesAlone = (outcome: string, ticks: number): Edits => ({
  [INQUIRE]: `if (++node.durable.waiting[key] > ${ticks}) learn(node, Number(key), '${outcome}'); else ${INQUIRE}`,
});
const eachWaiting = (code: string): string => `for (const id of Object.keys(node.durable.waiting).map(Number)) ${code}`;

/** Participants never inquire. The coordinator repeats each decision until this many participants acknowledge it. */
const resends = (acks: number): Edits => ({
  [INQUIRE]: ';',
  'waiting: {} }': 'waiting: {}, acks: {} }',
  'node.reply(ref, null);': 'node.reply(ref, null); node.durable.acks[id] = {};',
  [ON_DECISION]: `Decision(node, { id, outcome }, from) { learn(node, id, outcome); node.send(from, { type: 'Ack', id }); },
    Ack(node, { id }, from) { node.durable.acks[id][from] = true; },`,
  ...onTick(`for (const [id, acks] of Object.entries(node.durable.acks))
    if (!(id in node.volatile.open) && Object.keys(acks).length < ${acks})
      decide(node, Number(id), node.durable.outcomes[id] ?? 'aborted')`),
});

/** Participants also ask each other. The code runs at a participant that does not know the outcome. */
const asksPeers = (code: string): Edits => ({
  [INQUIRE]: "node.broadcast({ type: 'Inquiry', id: Number(key) });",
  [UNKNOWN]: `else if (node.id !== 'n1') { ${code}; } ${UNKNOWN}`,
});

/** The coordinator does not store aborts, and answers that an unknown transaction has aborted. */
const presumesAbort = {
  'node.durable.outcomes[id] = outcome;':
    "if (node.id !== 'n1' || outcome === 'committed') node.durable.outcomes[id] = outcome;",
};
const repeatsPrepare = {
  'ticks: 0,': 'ticks: 0, amount,',
  'open.ticks += 1;': "open.ticks += 1; node.broadcast({ type: 'Prepare', id: Number(key), amount: open.amount });",
};
/** The coordinator forgets an outcome once this many acknowledgements have arrived. */
const forgetsAfter = (acks: number, key: string): Edits => ({
  [ON_DECISION]: `Decision(node, { id, outcome }, from) { learn(node, id, outcome); node.send(from, { type: 'Ack', id }); },
    Ack(node, { id }, from) {
      const acks = ((node.volatile.acks ??= {})[id] ??= {});
      acks[${key}] = true;
      if (Object.keys(acks).length >= ${acks}) delete node.durable.outcomes[id];
    },`,
  [UNKNOWN]: `else if (!(id in node.volatile.open)) ${SAY_ABORTED};`,
});

export const answers: Answers = {
  correct: {
    'the model answer': {},
    'the coordinator repeats decisions': resends(3),
    'the coordinator repeats requests for votes': { ...repeatsPrepare, 'ms(250)': 'ms(50)', 'ticks > 2': 'ticks > 40' },
    'presumed abort': presumesAbort,
    'cooperative termination': asksPeers("if (!(id in node.durable.waiting)) decide(node, id, 'aborted')"),
    'a participant aborts when it votes no': {
      "node.send(from, { type: 'Vote'": "else learn(node, id, 'aborted'); node.send(from, { type: 'Vote'",
    },
    'rare inquiries': { 'ms(250)': 'ms(1000)', 'ticks > 2': 'ticks > 1' },
    'frequent inquiries': { 'ms(250)': 'ms(20)' },
  },
  wrong: [
    {
      goal: 1,
      violates: 'n1 commits transaction 1',
      answers: {
        'does nothing': { 'node.reply(ref, null);': 'return;' },
        'always aborts': { 'if (!yes)': 'if (true)' },
      },
    },
    {
      goal: 2,
      violates: 'n3 refuses an amount above its limit',
      answers: { 'always votes yes': { 'amount <= node.options.limit': 'true' } },
    },
    {
      goal: 2,
      violates: ATOMIC,
      answers: {
        'commits with a majority': { [ALL_YES]: 'open.yes.length === 2' },
        'does not announce aborts': {
          [ANNOUNCE]: `if (outcome === 'committed') ${ANNOUNCE}`,
          'known !== undefined': "known === 'committed'",
        },
      },
    },
    {
      goal: 3,
      violates: ATOMIC,
      answers: {
        'has no timeout': { 'open.ticks > 2': 'false' },
        'treats silence as a yes vote': { [TIMED_OUT]: "decide(node, Number(key), 'committed')" },
      },
    },
    {
      goal: 4,
      violates: ATOMIC,
      answers: {
        'counts a duplicated vote twice': { 'if (!open.yes.includes(from))': '' },
        'never inquires': { [INQUIRE]: ';' },
        'aborts alone after two seconds': decidesAlone('aborted', 8),
        'commits alone after two seconds': decidesAlone('committed', 8),
      },
    },
    {
      goal: 5,
      violates: ATOMIC,
      answers: {
        'forgets its decisions in a crash': onStart('node.durable.outcomes = {}'),
        'forgets its votes in a crash': onStart('node.durable.waiting = {}'),
        'leaves an interrupted transaction open': { [UNKNOWN]: '' },
      },
    },
    {
      goal: 6,
      violates: ATOMIC,
      answers: {
        'aborts after a restart': onStart(eachWaiting("learn(node, id, 'aborted')")),
        'commits after a restart': onStart(eachWaiting("learn(node, id, 'committed')")),
        'presumes commit': { [UNKNOWN]: UNKNOWN.replace('aborted', 'committed') },
        'reports an open transaction as aborted': { [UNKNOWN]: `else ${SAY_ABORTED};` },
        'counts votes after an abort': {
          'delete node.volatile.open[id];':
            "if (outcome === 'committed') delete node.volatile.open[id]; else if (node.volatile.open[id]) node.volatile.open[id].ticks = -1e9;",
        },
        'counts votes for a transaction that it has presumed aborted': {
          ...presumesAbort,
          [NOT_OPEN]:
            'if (id in node.durable.outcomes) return; const open = (node.volatile.open[id] ??= { ticks: 0, yes: [] });',
        },
        'counts votes after a restart, although it has reported an abort': {
          [UNKNOWN]: `else if (!(id in node.volatile.open)) ${SAY_ABORTED};`,
          [NOT_OPEN]:
            'if (id in node.durable.outcomes) return; const open = (node.volatile.open[id] ??= { ticks: 0, yes: [] });',
        },
        'opens a decided transaction for a late vote': {
          [NOT_OPEN]: 'const open = (node.volatile.open[id] ??= { ticks: 0, yes: [] });',
        },
        'aborts when a peer is uncertain too': asksPeers(SAY_ABORTED),
        'votes yes after telling a peer to abort': asksPeers(`if (!(id in node.durable.waiting)) ${SAY_ABORTED}`),
        'commits when both peers have voted yes': {
          ...asksPeers("if (id in node.durable.waiting) node.send(from, { type: 'Ready', id })"),
          'Inquiry(node,': `Ready(node, { id }, from) {
            const ready = ((node.volatile.ready ??= {})[id] ??= {});
            ready[from] = true;
            if (Object.keys(ready).length === 2 && id in node.durable.waiting) learn(node, id, 'committed');
          }, Inquiry(node,`,
        },
        'forgets a commit after two acknowledgements': forgetsAfter(2, 'from'),
        'counts a duplicated acknowledgement twice': forgetsAfter(3, 'Object.keys(acks).length'),
        'stops repeating a decision after two acknowledgements': resends(2),
        'aborts a waiting transaction when the next arrives': {
          'const yes =': `${eachWaiting("if (id < arguments[1].id - 3) learn(node, id, 'aborted');")} const yes =`,
        },
        'ignores a no vote from n2 or n4': { 'if (!yes)': "if (!yes && from === 'n3')" },
        'treats a repeated request as a conflict': {
          'amount <= node.options.limit;':
            "amount <= node.options.limit; if (id in node.durable.waiting) return learn(node, id, 'aborted');",
        },
        'stores a decision only at the next tick': {
          ...onStart('node.durable.outcomes = { ...node.durable.saved }'),
          ...onTick('node.durable.saved = { ...node.durable.outcomes }'),
        },
        'remembers only its last ten outcomes': {
          'delete node.durable.waiting[id];': 'delete node.durable.waiting[id]; delete node.durable.outcomes[id - 10];',
        },
      },
    },
    {
      goal: 7,
      violates: ATOMIC,
      answers: {
        'aborts alone after thirty seconds': decidesAlone('aborted', 120),
        'commits alone after thirty seconds': decidesAlone('committed', 120),
        'stops inquiring after ten seconds': { [INQUIRE]: `if (++node.durable.waiting[key] < 40) ${INQUIRE}` },
        'forgets an outcome after ten seconds': {
          [ANNOUNCE]: `${ANNOUNCE} node.setTimer('forget', ms(10_000), id, String(id));`,
          'onTimer: {': 'onTimer: { forget(node, id) { delete node.durable.outcomes[id]; },',
        },
      },
    },
  ],
};
