import { expect, test } from 'vitest';
import { invariant } from '../../../../engine/index.js';
import type { ScenarioRun } from '../../../../harness/index.js';
import { runPrograms, type Setup } from '../../programs.js';

const CLASSES = `const { id } = splitbrain;
const secrets = new WeakMap();
class Private { type = 'set'; #value; constructor(value) { this.#value = value; } get value() { return this.#value; } }
class Serializable extends Private { toJSON() { return { value: this.value }; } }
class Weak { type = 'set'; constructor(value) { secrets.set(this, value); } get value() { return secrets.get(this); } }
class Put { static #count = 0; key = 'x'; constructor() { Put.#count++; this.#check(); } #check() {} }
class Delete { key = 'x'; }
`;

const run = (code: string, setup: Setup): Promise<ScenarioRun> =>
  runPrograms(`${CLASSES}${code}; setInterval(() => {}, 1000);`, { nodes: 2, until: '1s', ...setup });
const unseenIn = ({ coverage }: ScenarioRun) => coverage.filter(({ code }) => code === 'unseen-value');
const AGREEMENT: Setup = { define: { consensus: ['agreement'] } };

test.each([
  ['new Private(id)', 'the private state of an instance of Private'],
  ['{ batch: [new Private(id)] }', 'the private state of an instance of Private at batch.0'],
  ['new Map([[1, new Weak(id)]])', 'the private state of an instance of Weak at 1'],
  ['{ toJSON: () => new Private(id) }', 'the private state of an instance of Private'],
  ['{ value: () => id }', 'the private state of an object with methods'],
  ["{ type: 'set', value: () => id }", 'a function at value'],
  ["{ type: 'set', [Symbol('value')]: id }", 'the hidden field Symbol(value)'],
  ["Object.defineProperty({ type: 'set' }, 'value', { value: id })", 'the hidden field value'],
  ["id === 'n1' ? new Put() : new Delete()", 'the class Delete'],
])('different commands %s do not pass as equal', async (command, part) => {
  const result = await run(`splitbrain.applied(1, ${command})`, AGREEMENT);
  expect(result.outcome).toBe('undecided');
  expect(unseenIn(result)).toMatchObject([
    { check: 'the command of splitbrain.applied', reason: expect.stringContaining(`cannot see ${part} (`) },
  ]);
  expect(unseenIn(result)[0]!.reason).toContain('main.js:8');
});

test.each([
  ['new Serializable(id)', 'violation'],
  ['{ id, rest: new Private(1) }', 'violation'],
  ['new Serializable(1)', 'ok'],
  ['new Put()', 'ok'],
  ["id === 'n1' ? new Put() : { key: 'x' }", 'ok'],
  ["id === 'n1' ? { key: 'x', callback() {} } : { key: 'x' }", 'ok'],
  ['{ at: new Date(0), bytes: Buffer.from([1]), keys: new Set([1]), empty: {} }', 'ok'],
])('the commands %s have the outcome %s', async (command, outcome) => {
  expect((await run(`splitbrain.applied(1, ${command})`, AGREEMENT)).outcome).toBe(outcome);
});

const anything = invariant({ name: 'Anything', says: 'It holds.', afterStep: () => null });
const serving = (request: string): Setup => ({
  define: { requests: [request] },
  script: [{ at: '1ms', client: 'c1', request, args: { key: 'x', value: 1 } }],
  check: { consistency: 'linearizable', model: 'kv' },
  finalReads: false,
});

test.each<[string, string, Setup, Setup]>([
  ['the command of splitbrain.applied', 'applied(1, VALUE)', AGREEMENT, { define: { consensus: ['order'] } }],
  [
    'the exposed log',
    'expose(() => ({ log: [VALUE] }))',
    { define: { invariants: [anything] } },
    { define: { consensus: true } },
  ],
  [
    'the detail of the mark chosen',
    "mark('chosen', VALUE)",
    { properties: [{ property: 'always', holds: { not: { mark: 'chosen', detail: { value: 'n2' } } } }] },
    {},
  ],
  ['the result of read', 'serve({ read: () => VALUE, write: () => VALUE })', serving('read'), serving('write')],
])('%s must be visible, but only if a check reads it', async (check, call, checked, unchecked) => {
  const code = (value: string): string => `splitbrain.${call.replaceAll('VALUE', value)}`;
  expect(unseenIn(await run(code('new Private(id)'), checked))).toMatchObject([{ check }]);
  expect(unseenIn(await run(code('new Serializable(id)'), checked))).toEqual([]);
  expect(unseenIn(await run(code('new Private(id)'), unchecked))).toEqual([]);
});

test('an invariant does not pass on an exposed promise', async () => {
  const setup = { define: { invariants: [anything] } };
  expect((await run('splitbrain.expose(() => ({ log: Promise.resolve(id) }))', setup)).outcome).toBe('undecided');
});

test('a scenario can accept private state that does not matter', async () => {
  const notChecked = { 'the command of splitbrain.applied': 'the private field is a cache' };
  expect((await run('splitbrain.applied(1, new Private(1))', { ...AGREEMENT, notChecked })).outcome).toBe('ok');
});

test.each([
  ['voted(1, VALUE)', 'main.js:8: the candidate'],
  ['voted(VALUE, id)', 'main.js:8: the term'],
  ["expose(() => ({ role: 'leader', term: VALUE }))", 'the exposed term'],
])('%s is refused with private state, which would make different ballots equal', async (call, subject) => {
  const runWith = (value: string) => run(`splitbrain.${call.replace('VALUE', value)}`, { define: { consensus: true } });
  await expect(runWith('new Private(id)')).rejects.toThrow(`${subject}: a check cannot see the private state`);
  expect((await runWith('new Serializable(id)')).violations).toEqual([]);
});
