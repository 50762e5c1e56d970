import type { Answers, Edits } from '../answers.js';

const QUERIED = 'copies.length < MAJORITY';
const STORED = 'Object.keys(pending.replies).length >= MAJORITY';
const BEGIN = 'node.durable.operations += 1;';
const REPLY = 'node.reply(ref, writes === null ? value : null);';
const RETRY = 'for (const operation of Object.keys(node.volatile.pending)) ask(node, operation);';
const STORE = 'if (isNewer(copy, node.durable.copy)) node.durable.copy = copy;';
const HOLDERS = 'copies.filter((one) => !isNewer(newest, one)).length';

const onStart = (code: string): Edits => ({ 'onStart(node) {': `onStart(node) { ${code}` });
const onRequest = (code: string): Edits => ({ [BEGIN]: `${code}; ${BEGIN}` });
const afterQuery = (code: string): Edits => ({ 'const version =': `${code}; const version =` });
const skipsWriteBack = (condition: string): Edits =>
  afterQuery(`if (pending.writes === null && (${condition})) return finish(node, operation, newest)`);
/** Runs the code, instead of a retry, for an operation that has been retried this often. */
const afterRetries = (retries: number, code: string): Edits => ({
  [RETRY]: `for (const [operation, pending] of Object.entries(node.volatile.pending)) {
    pending.retries = (pending.retries ?? 0) + 1;
    if (pending.retries >= ${retries}) { ${code}; }
    if (operation in node.volatile.pending) ask(node, operation);
  }`,
});
const DROP = 'delete node.volatile.pending[operation]';
const REPLIES = 'Object.keys(pending.replies).length';

/** The coordinator reads and writes its own copy directly, without sending messages to itself. */
const withoutSelfMessages = {
  'copy: null, replies: {} }': 'copy: null, replies: { [node.id]: node.durable.copy } }',
  'pending.replies = {};': `pending.replies = { [node.id]: pending.copy };
    if (isNewer(pending.copy, node.durable.copy)) node.durable.copy = pending.copy;`,
};

const countsWritesInMemory = {
  'writer: operation': 'writer: `${node.id}.${(node.volatile.writes = (node.volatile.writes ?? 0) + 1)}`',
};

export const answers: Answers = {
  correct: {
    'the model answer': {},
    'a read skips the write-back if a majority agrees': skipsWriteBack(`${HOLDERS} >= 3`),
    'a read skips the write-back of a version that it knows is stored': {
      ...skipsWriteBack('node.volatile.stored === newest.version.writer'),
      [REPLY]: `${REPLY} node.volatile.stored = node.volatile.pending[operation].copy?.version.writer;`,
    },
    'no messages to itself': withoutSelfMessages,
    'frequent retries to all replicas': { 'ms(100)': 'ms(20)', '!(member in replies)': 'true' },
    'breaks ties with a volatile counter, but stores its own copy first': countsWritesInMemory,
    'rare retries': { 'ms(100)': 'ms(250)' },
    'random operation names': { '${node.durable.operations}': "${node.random.integer('name', 0, 1e9)}" },
    'a node runs one operation at a time': {
      'replies: {} };\n  ask(node, operation);': 'replies: {} }; next(node, 1);',
      [`${DROP};`]: `${DROP}; next(node, Infinity);`,
      [RETRY]: 'next(node, Infinity);',
      'function finish(': `function next(node, lengthMax) {
        const queue = Object.keys(node.volatile.pending);
        if (queue.length > 0 && queue.length <= lengthMax) ask(node, queue[0]);
      }
      function finish(`,
    },
    'gives up without claiming an outcome': afterRetries(25, DROP),
  },
  wrong: [
    {
      goal: 1,
      violates: 'availability',
      answers: {
        'does nothing': onRequest('return'),
        'refuses requests': onRequest("return node.fail(ref, 'unavailable')"),
        'does not acknowledge writes': { [REPLY]: `if (writes === null) ${REPLY}` },
      },
    },
    { goal: 2, violates: 'availability', answers: { 'waits for all replicas': { 'MAJORITY = 3': 'MAJORITY = 5' } } },
    {
      goal: 3,
      violates: 'linearizable',
      answers: {
        'reads its own copy': onRequest('if (writes === null) return node.reply(ref, node.durable.copy.value)'),
        'never writes back': skipsWriteBack('true'),
        'has quorums of two': { 'MAJORITY = 3': 'MAJORITY = 2' },
        'does not break ties': { 'a.writer > b.writer': 'false' },
        'stores older copies': { [STORE]: 'node.durable.copy = copy;' },
      },
    },
    { goal: 4, violates: 'availability', answers: { 'never retries': { [RETRY]: '' } } },
    { goal: 5, violates: 'linearizable', answers: { 'forgets its copy': onStart('node.durable.copy = empty();') } },
    {
      goal: 6,
      violates: 'linearizable',
      answers: {
        'skips the write-back if two replies agree': skipsWriteBack(`${HOLDERS} >= 2`),
        'skips the write-back if its own copy is the newest': skipsWriteBack('!isNewer(newest, node.durable.copy)'),
        'skips the write-back if two replies and its own copy agree': skipsWriteBack(
          `${HOLDERS} + (isNewer(newest, node.durable.copy) ? 0 : 1) >= 3`,
        ),
        'skips the write-back if the counters agree': skipsWriteBack(
          'copies.every((one) => one.version.counter === newest.version.counter)',
        ),
        'skips the write-back of a version that it has begun to store': afterQuery(`
          if (pending.writes === null && node.volatile.sent === newest.version.writer) return finish(node, operation, newest);
          node.volatile.sent = newest.version.writer`),
        'returns a read as soon as two replies agree': {
          [`if (${QUERIED})`]: `if (pending.writes === null && copies.length === 2 && copies[0].value === copies[1].value)
            return finish(node, operation, copy);
          if (${QUERIED})`,
        },
        'returns a read before the write-back ends': afterQuery(
          'if (pending.writes === null) node.reply(pending.ref, newest.value)',
        ),
        'returns its own copy after the write-back': {
          [REPLY]: 'node.reply(ref, writes === null ? node.durable.copy.value : null);',
        },
        'writes back to two replicas': { [STORED]: `${REPLIES} >= (pending.writes === null ? 2 : 3)` },
        'queries two replicas for a read': { [QUERIED]: 'copies.length < (pending.writes === null ? 2 : 3)' },
        'lets a read join a read in progress': {
          ...onRequest(`const open = Object.values(node.volatile.pending).find((one) => one.writes === null);
            if (writes === null && open) return void (open.joined = [...(open.joined ?? []), ref])`),
          [REPLY]: `${REPLY} for (const one of node.volatile.pending[operation].joined ?? []) node.reply(one, value);`,
        },
      },
    },
    {
      goal: 7,
      violates: 'linearizable',
      answers: {
        'writes to two replicas': { [STORED]: `${REPLIES} >= (pending.writes === null ? 3 : 2)` },
        'queries two replicas for a write': { [QUERIED]: 'copies.length < (pending.writes === null ? 3 : 2)' },
        'writes back with a new version': { '? newest :': '? { version, value: newest.value } :' },
        'breaks ties by node only': { 'writer: operation': 'writer: node.id' },
        'breaks ties by node only, without messages to itself': {
          ...withoutSelfMessages,
          'writer: operation': 'writer: node.id',
        },
        'takes versions from its own copy': { 'newest.version.counter + 1': 'node.durable.copy.version.counter + 1' },
        'takes versions from its clock': { 'newest.version.counter + 1': 'node.wall()' },
        'ignores the writer when it picks the newest reply': {
          'isNewer(one, best)': 'one.version.counter > best.version.counter',
        },
        'counts itself without storing': { 'pending.replies = {};': 'pending.replies = { [node.id]: pending.copy };' },
        'counts late query replies as acknowledgements': {
          'if (pending === undefined || pending.copy !== null) return;':
            'if (pending === undefined) return; if (pending.copy !== null) return void (pending.replies[from] = copy);',
        },
        'counts a duplicated query reply twice': {
          'pending.replies[from] = copy;': `pending.replies[from in pending.replies ? ${REPLIES} : from] = copy;`,
        },
        'counts a duplicated acknowledgement twice': {
          'pending.replies[from] = pending.copy;': `pending.replies[from in pending.replies ? ${REPLIES} : from] = pending.copy;`,
        },
        'treats a write of 0 as a read': { 'pending.writes === null ? newest': '!pending.writes ? newest' },
      },
    },
    {
      goal: 8,
      violates: 'linearizable',
      answers: {
        'reuses operation names after a crash': onStart('node.durable.operations = 0;'),
        'reuses operation names, but not versions': {
          ...onStart('node.durable.operations = 0;'),
          'writer: operation': "writer: `${node.random.integer('tie', 0, 1e9)}`",
        },
        'reuses a version, because it stores its own copy last': {
          ...countsWritesInMemory,
          'pending.replies = {};': 'pending.replies = { [node.id]: pending.copy };',
          [REPLY]: `${REPLY} const { copy } = node.volatile.pending[operation]; ${STORE}`,
        },
        'forgets its version in a crash': onStart(
          'node.durable.copy = { ...node.durable.copy, version: empty().version };',
        ),
        'persists its copy only on a timer': {
          ...onStart('node.durable.copy = node.durable.saved ?? empty();'),
          'retry(node) {': 'retry(node) { node.durable.saved = node.durable.copy;',
        },
        'runs an interrupted write again': {
          ...onStart('if (node.durable.open) begin(node, node.durable.open.ref, node.durable.open.writes);'),
          ...onRequest('if (writes !== null) node.durable.open = { ref, writes }'),
          [REPLY]: `${REPLY} if (writes !== null) node.durable.open = null;`,
        },
      },
    },
    {
      goal: 9,
      violates: 'linearizable',
      answers: {
        'reads its own copy after 1.9 seconds': afterRetries(
          19,
          'if (pending.writes === null) finish(node, operation, node.durable.copy)',
        ),
        'acknowledges a write after five seconds': afterRetries(
          50,
          'if (pending.writes !== null) finish(node, operation, empty())',
        ),
        'skips a write-back that takes 1.9 seconds': afterRetries(
          19,
          'if (pending.writes === null && pending.copy) finish(node, operation, pending.copy)',
        ),
        'acknowledges a store that takes 1.9 seconds': afterRetries(
          19,
          'if (pending.writes !== null && pending.copy) finish(node, operation, pending.copy)',
        ),
        'starts a slow operation again': afterRetries(
          3,
          'pending.retries = 0; pending.copy = null; pending.replies = {}',
        ),
        'fails a write that may have taken effect': afterRetries(19, `node.fail(pending.ref, 'timeout'); ${DROP}`),
      },
    },
  ],
};
