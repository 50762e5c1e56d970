import { expect, test } from 'vitest';
import { printed, runPrograms, type Setup } from '../../programs.js';

/** Runs `sender` on n1, while n2 handles messages with `handler`. */
function exchange(sender: string, handler = '(message) => message', setup: Setup = {}) {
  const main = `import assert from 'node:assert';
if (splitbrain.id === 'n1') { ${sender} } else splitbrain.onMessage(${handler});`;
  return runPrograms({ 'main.mjs': main }, { nodes: 2, until: '3s', define: { library: true }, ...setup });
}

const labelsOf = (run) => Array.from(run.result.trace.events(['send']), ({ name }) => name);

test.each([
  ["{ type: 'Vote', term: 1 }", 'Vote'],
  ['{ type: 3, term: 1 }', 'type3'],
  ["{ from: 'n1', body: { type: 'Ask' } }", 'Ask'],
  ["{ type: 'Hop', via: 'tcp', decoded: 1, $envelope: 2 }", 'Hop'],
  ["{ type: 'reply:ok' }", 'message'],
  ["{ bytes: Buffer.from('ab'), map: new Map([[1, new Set(['a'])]]), big: 2n ** 70n }", 'message'],
  ["Buffer.from('ab')", 'message'],
  ["[1, 'two', null]", 'message'],
  ['undefined', 'message'],
])('%s is labelled %s, and returns unchanged from an echo', async (message, label) => {
  const run = await exchange(`assert.deepStrictEqual(await splitbrain.request('n2', ${message}), ${message});`);
  expect([run.violations, labelsOf(run)]).toEqual([[], [label, `${label}Reply`]]);
});

test('an instance arrives as its fields at the time of sending, and its class names it', async () => {
  const run = await exchange(
    "class Beat { term = 1; at = new Date(0); stop = () => {} } const beat = new Beat(); splitbrain.send('n2', beat); beat.term++;",
    '(message, from) => console.log(from, message)',
  );
  expect([labelsOf(run), printed(run)]).toEqual([['Beat'], ["n1 { term: 1, at: '1970-01-01T00:00:00.000Z' }"]]);
});

test.each([
  ["send('n2', { entry: { data: Promise.resolve() } })", 'has an instance of Promise at entry.data'],
  ["send('n2', { terms: [1, NaN] })", 'has NaN at terms.1'],
  ["send('n2', ((loop) => (loop.self = loop))({}))", 'has a cycle'],
  ["send('n9', {})", 'expected the name of a node, got "n9"'],
  ["request('n2', {}, { timeout: 5 })", 'unknown option timeout'],
  ["applied('1', {})", 'expected an integer'],
  ['storage.setSync(1, 2)', 'expected a string as the key'],
])('%s is refused with its line, even if the program catches the error', async (call, problem) => {
  await expect(exchange(`try { splitbrain.${call} } catch {}`)).rejects.toThrow(new RegExp(`main.mjs:2: .*${problem}`));
});

test('a fault selects messages by their type, and a lost request times out', async () => {
  const run = await exchange(
    "for (const type of ['A', 'B']) await splitbrain.request('n2', 1, { type, timeoutMs: 80 }).then(console.log, ({ code }) => console.log(code));",
    undefined,
    { network: { links: [{ types: ['B'], loss: 1 }] } },
  );
  expect(printed(run)).toEqual(['1', 'ETIMEDOUT']);
});

test("a handler's error reaches the caller, unless it is a programming error", async () => {
  const ask = "await splitbrain.request('n2', {}).catch(({ message }) => console.log(message));";
  expect(printed(await exchange(ask, "() => { throw new Error('busy'); }"))).toEqual(['busy']);
  expect((await exchange(ask, '(message) => message.entry.term')).violations[0]!.message).toContain('TypeError');
});

test('a reply to an earlier incarnation does not answer a new request', async () => {
  const run = await exchange(
    "console.log(process.pid === await splitbrain.request('n2', process.pid));",
    '(pid) => new Promise((reply) => setTimeout(reply, 300, pid))',
    { faults: [{ do: 'crash', target: 'n1', at: '100ms', for: '50ms' }] },
  );
  expect(printed(run)).toEqual(['true']);
});

test('connections keep the order of messages, also of those that arrive before the handler', async () => {
  const received = async (transport: 'connection' | 'datagram') => {
    const handler = 'await new Promise((resolve) => setTimeout(resolve, 100, (number) => console.log(number)))';
    const run = await exchange("for (let i = 0; i < 9; i++) splitbrain.send('n2', i);", handler, {
      network: { transport },
    });
    return printed(run).join('');
  };
  expect(await received('connection')).toBe('012345678');
  expect(await received('datagram')).not.toBe('012345678');
});

test('a message that no handler ever takes is a warning', async () => {
  const { warnings } = await exchange("splitbrain.send('n1', {});");
  expect(warnings[0]!.message).toContain('has not called splitbrain.onMessage');
});

test.each(['return', 'throw'])('clients follow a redirect by %s, even from a named target', async (verb) => {
  const main = `splitbrain.serve({ ping() { if (splitbrain.id !== 'n3') ${verb} splitbrain.redirect('n3'); return 'pong'; } });`;
  const script = [{ at: '10ms', client: 'c1', request: 'ping', args: {}, target: 'n1' }];
  const run = await runPrograms(main, { nodes: 3, script, define: { requests: ['ping'] } });
  expect(labelsOf(run)).toEqual(['request:ping', 'reply:redirect', 'request:ping', 'reply:ok']);
});

test('a datagram is labelled with a nested type', async () => {
  const main = `require('node:dgram').createSocket('udp4').send('{"from":1,"message":{"type":"ask"}}', 7, 'n2');`;
  expect(labelsOf(await runPrograms(main, { nodes: 2 }))).toEqual(['ask']);
});

test.each(["{ type: 'Add', list: [] }", '{ list: [] }', "{ via: 'me', list: [] }"])(
  'a handler that changes %s does not change its duplicate',
  async (message) => {
    const handler = '({ list }) => console.log(list.push(0))';
    const run = await exchange(`splitbrain.send('n2', ${message});`, handler, { network: { duplicate: 1 } });
    expect(printed(run)).toEqual(['1', '1']);
  },
);
