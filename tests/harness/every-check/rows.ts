import { LEVEL_NAMES } from '../../../checkers/consistency/levels.js';
import { ISOLATION_LEVELS } from '../../../checkers/index.js';

/* A workload for each model, workload and level. `services.js` has the services that they name. */

export interface Request {
  readonly request: string;
  readonly args: object;
  readonly keep?: string;
  readonly then?: readonly Request[];
}

export interface Row {
  readonly service: string;
  readonly operations: readonly Request[];
  readonly check: object;
}

const ask = (request: string, args: unknown = {}, more = {}): Request => ({ request, args, ...more });
const put = (request: string): Request => ask(request, { value: '$unique' });
const read = ask('read');
const small = { value: { $oneOf: [1, 2, 3] } };
const registerOperations = [put('write'), read];
const withCas = [...registerOperations, ask('cas', { from: '$seen', to: '$unique' })];
const readStep = (key: string) => ['r', key, null];

const model = (service: string, ...operations: Request[]) => ({ service, operations });

const MODELS = {
  register: model('register', ...registerOperations),
  'cas-register': model('register', ...withCas),
  kv: model('register', ...withCas),
  'kv-text': model('register', ask('write', { value: 'text $unique' }), read),
  'multi-register': model(
    'registers',
    ask('write', { value: { x: '$unique', y: '$unique' } }),
    ask('read', ['x', 'y']),
  ),
  'append-list': model('list', put('append'), read),
  counter: model('counter', ask('add', small), read),
  set: model('set', put('add'), ask('contains', small), read),
  queue: model('queue', put('enqueue'), ask('dequeue')),
  stack: model('stack', put('push'), ask('pop')),
  'priority-queue': model('heap', put('insert'), ask('extract-min')),
  mutex: model('mutex', ask('acquire', { value: '$client' }, { then: [ask('release', { value: '$client' })] })),
  semaphore: model('semaphore', ask('acquire', {}, { then: [ask('release')] })),
  lease: model(
    'lease',
    ask('acquire', {}, { keep: 'token', then: [ask('write', { token: '$token', value: '$unique' })] }),
    read,
  ),
  log: model('log', put('append'), ask('read', small), ask('length')),
  'unique-ids': model('ids', ask('generate')),
  'transactional-register': model('transactions', ask('txn', [readStep('x'), ['w', 'x', '$unique']])),
  'write-snapshot': model('snapshot', put('write-snapshot')),
  exchanger: model('exchanger', put('exchange')),
  'write-once': model('write-once', put('propose')),
};

const transfers = ['ab', 'ba'].map(([from, to]) => ask('transfer', { from, to, amount: 30 }));

const WORKLOADS = {
  'bank:100': model('bank', ...transfers, read),
  'long-fork': model(
    'transactions',
    ask('txn', [['w', '$client', 1]], { times: 1 }),
    ask('txn', ['c1', 'c2', 'c3'].map(readStep)),
  ),
  'set-full': model('set', put('add'), read),
  'counter-bounds': model('counter', ask('add', small), read),
  'pn-counter': model('counter', ask('add', small), read),
  'total-queue': model('queue', put('enqueue'), ask('dequeue')),
  kafka: model(
    'kafka',
    ask('send', [['send', 'x', '$unique']]),
    ask('assign', { value: ['x'] }, { then: [ask('poll', [['poll']])] }),
  ),
  echo: model('echo', put('echo')),
  pipeline: model('messages', put('send'), read),
  watch: model('watch', ask('write', [['w', 'x', '$unique']]), ask('read', [readStep('x')]), ask('watch', { from: 1 })),
};

const appends = model('transactions', ask('txn', [readStep('x'), ['append', 'x', '$unique']]));

export const ROWS: Record<'models' | 'workloads' | 'levels' | 'isolation levels', Record<string, Row>> = {
  models: rowsOf(Object.entries(MODELS), (name) => ({ consistency: 'linearizable', model: name })),
  workloads: rowsOf(Object.entries(WORKLOADS), (workload) => ({ workload })),
  levels: rowsOf(
    LEVEL_NAMES.map((level) => [level, MODELS.register]),
    (consistency) => ({ consistency, model: 'register' }),
  ),
  'isolation levels': rowsOf(
    ISOLATION_LEVELS.map((level) => [level, appends]),
    (isolation) => ({ isolation }),
  ),
};

function rowsOf(entries: [string, Omit<Row, 'check'>][], checkOf: (name: string) => object): Record<string, Row> {
  return Object.fromEntries(entries.map(([name, row]) => [name.split(':')[0], { ...row, check: checkOf(name) }]));
}
