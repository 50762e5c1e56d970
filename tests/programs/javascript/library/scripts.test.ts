import { describe, expect, test } from 'vitest';
import { runScript, type ScriptOutcome } from '../../../../harness/index.js';
import { inMacrotask, type ProgramsDefinition } from '../../../../host/api/runtime.js';
import { scenarioOf } from '../../programs.js';

const KV = 'check: { consistency: linearizable, model: kv }';

function outcomeOf(program: string, script: string, define: Partial<ProgramsDefinition> = {}): Promise<ScriptOutcome> {
  const { protocol } = scenarioOf(
    { 'adapter.js': `const { id, peers, storage } = splitbrain;\n${program}` },
    { define: { library: true, requests: ['read', 'write'], ...define } },
  );
  return inMacrotask(() => runScript(`protocol: library\n${script}\n`, { protocolNamed: () => protocol }));
}

/** Returns a script with its output. */
const transcript = async (...given: Parameters<typeof outcomeOf>): Promise<string> => (await outcomeOf(...given)).text;

const register = (write: string): string => `splitbrain.serve({
  read: async ({ key }) => (await storage.get(key)) ?? null,
  write: async ({ key, value }) => { ${write} },
});`;
const STORES = register('await storage.set(key, value)');
const ONE_NODE = `nodes: 1\n${KV}\ndisk: { syncLatency: 10ms }\n\nask n1 write key: x, value: 1`;

describe('wait', () => {
  test('completes a call of storage when its time has passed, in all', async () => {
    const text = await transcript(STORES, `${ONE_NODE}\nwait 6ms\nwait 3ms\nwait 2ms`);
    expect(text).toMatch(/wait 6ms\nwait 3ms\nwait 2ms\n.*storage fsync.*\n *n1 answers c1/);
  });

  test('completes calls that follow each other, but neither fires a timer nor moves the clock', async () => {
    const write = `const before = Date.now(); setTimeout(() => console.log('timer'), 1);
      await storage.set('a', 1); await storage.set('b', 1); console.log('took', Date.now() - before)`;
    const text = await transcript(register(write), `${ONE_NODE}\nwait 50ms`);
    expect(text.match(/prints .*/g)).toEqual(['prints "took 0"']);
  });

  test('leaves a paused node alone', async () => {
    const text = await transcript(STORES, `${ONE_NODE}\npause n1\nwait 20ms\nresume n1\nwait 21ms`);
    expect(text).toMatch(/wait 20ms\nresume n1\nwait 21ms\n[^]*n1 answers c1/);
  });

  test('is not needed after a tick', async () => {
    expect(await transcript(STORES, `${ONE_NODE}\ntick n1 10ms`)).toContain('n1 answers c1');
  });
});

describe('judge', () => {
  const verdictOf = async (...given: Parameters<typeof transcript>): Promise<string> =>
    (await transcript(given[0], `${given[1]}\njudge`, given[2])).split('judge\n')[1]!.trim();

  test.each([
    ['stores its writes', STORES, /^ok$/],
    ['forgets its writes', register(''), /^BROKEN linearizable/],
    [
      'answers after a timer',
      register('await new Promise((go) => setTimeout(go, 5)); await storage.set(key, value)'),
      /^ok$/,
    ],
    ['never answers', register('await new Promise(() => {})'), /^BROKEN strict\/hang/],
  ])('reads a register that %s', async (_, program, verdict) => {
    expect(await verdictOf(program, `${ONE_NODE}\nwait 50ms`)).toMatch(verdict);
  });

  test('calls no request hung that only waits for a timer, even without final reads', async () => {
    const program = register('await new Promise((go) => setTimeout(go, 5))');
    expect(await verdictOf(program, 'nodes: 1\n\nask n1 write key: x, value: 1')).not.toContain('BROKEN');
  });

  test('lets a read ask another node, and its own', async () => {
    const program = `splitbrain.onMessage(() => storage.get('x'));
      splitbrain.serve({
        read: async () => (await Promise.all(['n1', 'n2'].map((to) => splitbrain.request(to, { type: 'Get' }))))[0] ?? null,
        write: ({ value }) => storage.set('x', value),
      });`;
    const script = `nodes: 2\n${KV}\n\nhold\nask n1 write key: x, value: 1\nwait 50ms`;
    expect(await verdictOf(program, script)).toBe('ok');
  });

  test.each([
    ['merge', 'items.add(item)', /^ok$/],
    ['ignore each other', '', /^BROKEN Convergence/],
  ])('compares replicas that %s after their next exchange', async (_, merge, verdict) => {
    const program = `const items = new Set();
      setInterval(() => splitbrain.send(peers[0], { type: 'Items', items }), 100);
      splitbrain.onMessage((message) => { for (const item of message.items) { ${merge} } });
      splitbrain.document(() => items);
      splitbrain.serve({ add: ({ value }) => void items.add(value) });`;
    const define = { requests: ['add'], convergence: true };
    expect(await verdictOf(program, 'nodes: 2\n\nask n1 add value: 7', define)).toMatch(verdict);
  });

  test('does not pass commands with private fields', async () => {
    const program =
      'splitbrain.applied(1, new (class { #id = id; get id() { return this.#id; } })()); splitbrain.onMessage(() => {})';
    const { undecided } = await outcomeOf(program, 'nodes: 2\n\njudge\n    ok', { consensus: ['agreement'] });
    expect(undecided).toBe('a check could not see all of the command of splitbrain.applied');
  });
});
