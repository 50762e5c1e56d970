import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { NIGHTLY, sampled } from '../../optional.js';
import { toyScenario, Workplace } from './workplace.js';

// The pool reads this variable once, so set it before the command is loaded.
vi.hoisted(() => (process.env['SPLITBRAIN_HANG_MS'] = '600'));

let place: Workplace;
beforeAll(() => {
  place = new Workplace();
});
afterAll(() => place.remove());

const FOR_EVER_ASLEEP = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);';

const LOOP = 'for (;;) ;';
const anInvariant = (body: string): string => `invariants: [{ name: "L", says: "x", ${body} }],`;

describe('misbehaving protocols', () => {
  const outcome = async (change: Parameters<typeof toyScenario>[0], verb: readonly string[] = ['run']) => {
    place.write('toy.ts', toyScenario(change));
    const { status, stdout } = await place.run([...verb, 'toy.ts']);
    return [status, stdout.replace(/\s+/g, ' ')];
  };
  it.each([
    ['throw', { onMessage: 'throw new Error("boom");' }, /no-exceptions .*onMessage\.Ping at n\d threw Error: boom/],
    ['loop at one instant', { onTimer: 'return void node.setTimer("tick", 0);' }, /no-livelock .*onTimer\.tick/],
    ['send to an unknown node', { onMessage: 'node.send("n9", { type: "Ping" });' }, /known-receivers .*"n9"/],
    [
      'send a function',
      { onMessage: 'node.send(from, { type: "Ping", f: () => 1 });' },
      /plain-data .*the function f at f/,
    ],
    [
      "throw in an invariant's memory",
      { more: anInvariant('memory() { throw new Error("boom"); }, afterStep() {}') },
      /no-exceptions the invariant "L" threw Error: boom/,
    ],
    [
      'throw a value that cannot be printed',
      { onMessage: 'throw Object.create(null);' },
      /onMessage\.Ping .* cannot be converted to a string/,
    ],
    [
      'exit the process',
      { onMessage: 'process.exit(0);' },
      /onMessage\.Ping at n\d threw Error: protocol code must not call process\.exit/,
    ],
    ['wait', { onMessage: FOR_EVER_ASLEEP }, /onMessage\.Ping .* is blocked/],
    [
      'leave an unhandled rejection behind',
      { onMessage: 'Promise.reject(Object.create(null));' },
      /no-waiting .* cannot be converted to a string/,
    ],
  ])('%s', async (_, change, message) => expect(await outcome(change)).toEqual([1, expect.stringMatching(message)]));

  // Each of these waits for the watchdog.
  const loops = [
    [
      'loop in an invariant',
      {
        more: 'invariants: [invariant({ name: "L", says: "x", memory: () => ({}), afterStep() { for (;;) ; } })],',
      },
      /✗ toy.* the invariant "L" is stuck in a loop/,
    ],
    [
      'loop while creating volatile state',
      { more: `volatile: () => { ${LOOP} },` },
      /toy's volatile\(\) is stuck in a loop/,
    ],
    [
      'loop while creating durable state',
      { more: `durable: () => { ${LOOP} },` },
      /toy's durable\(\) is stuck in a loop/,
    ],
    [
      'loop in role() while a fault selects its target',
      {
        more: `role: () => { ${LOOP} },`,
        world: "faults: [{ do: 'crash', target: 'leader', at: '50ms', for: '10ms' }],",
      },
      /toy's role is stuck in a loop/,
    ],
    [
      "loop in an invariant's memory",
      { more: anInvariant(`memory() { ${LOOP} }, afterStep() {}`) },
      /the invariant "L" is stuck in a loop/,
    ],
    [
      'loop in an invariant at the end',
      { more: anInvariant(`memory: () => ({}), afterStep() {}, atEnd() { ${LOOP} }`) },
      /the invariant "L" is stuck in a loop/,
    ],
  ];
  it.each(sampled(loops, { every: 6 }))('%s', async (_, change, message) =>
    expect(await outcome(change)).toEqual([1, expect.stringMatching(message)]),
  );

  it.each([
    [
      'ambient randomness',
      { onMessage: 'node.durable.seen += Math.random();' },
      /not deterministic: it changes with the result of Math\.random at Ping \(\S+:\d+:\d+\)/,
    ],
    [
      'the real clock',
      { onMessage: 'node.durable.seen = Date.now();' },
      /not deterministic: it changes with the result of Date\.now at Ping \(\S+:\d+:\d+\)/,
    ],
    [
      'the process id',
      { onMessage: 'node.volatile.last = process.pid;' },
      /process\.pid is not deterministic.*onMessage\.Ping/,
    ],
    [
      'environment variables',
      { onMessage: 'node.volatile.last = process.env.HOME;' },
      /process\.env\.HOME is not deterministic.*Ping/,
    ],
    [
      'the host name',
      { outside: 'import { hostname } from "node:os";', onMessage: 'node.volatile.last = hostname();' },
      /os\.hostname is not deterministic.*onMessage\.Ping/,
    ],
    [
      'waiting',
      { onMessage: 'return (async () => { await 1; node.durable.seen++; })();' },
      /onMessage\.Ping at n\d returned a promise/,
    ],
    [
      'state outside the node',
      { outside: 'let n = 0;', onMessage: 'node.durable.seen = ++n;' },
      /two runs of one seed diverge at event \d+/,
    ],
    [
      'state outside the node that no event shows',
      { outside: 'let n = 0;', onMessage: 'node.volatile.hidden = ++n;' },
      /two runs of one seed: the events are identical, but n\d ends with volatile\.hidden = \d+ versus \d+/,
    ],
    [
      'inherited properties, which are lost in a copy',
      { onMessage: 'if (message.value.n < 3) node.send(from, { type: "Ping", value: Object.create({ n: 9 }) });' },
      /recording of states diverge at event \d+: .*n\d's message must be plain data, but contains an object with a custom prototype at value/,
    ],
  ])('are caught by verify: %s', async (_, change, message) => {
    expect(await outcome(change, ['verify', '--seeds', '1'])).toEqual([1, expect.stringMatching(message)]);
  });

  const LOGS = 'console.log(new Date(), performance.now(), process.hrtime(), Math.random(), crypto.randomUUID());';

  it('do not include a handler that only logs real times and random values', async () => {
    expect(await outcome({ onMessage: LOGS }, ['verify', '--seeds', '1'])).toEqual([
      0,
      expect.stringContaining('identical'),
    ]);
  });

  it('are not blamed for the readings that they only log', NIGHTLY, async () => {
    const onMessage = `${LOGS} node.durable.seen = Date.now();`;
    const [status, text] = await outcome({ onMessage }, ['verify', '--seeds', '1']);
    expect([status, String(text).match(/(?<=of )\S+( Date\(\))?(?= at)/g)]).toEqual([1, ['Date.now']]);
  });

  it('do not include a handler that modifies its message', async () => {
    const onMessage = 'message.value.n++; node.durable.seen += message.value.n;';
    expect(await outcome({ onMessage }, ['verify', '--seeds', '1'])).toEqual([0, expect.stringContaining('identical')]);
  });

  it('with a cycle in their state get the same error with --html', async () => {
    place.write('toy.ts', toyScenario({ onMessage: 'const a: any = {}; a.a = a; a.b = a; node.volatile.last = a;' }));
    const plain = await place.run(['run', 'toy.ts', '--json']);
    const drawn = await place.run(['run', 'toy.ts', '--json', '--html', 'cycle.html', '--trace', 'cycle.jsonl']);
    const found = (text: string): unknown => (JSON.parse(text) as { readonly violations: unknown }).violations;
    expect([plain.status, drawn.status]).toEqual([1, 1]);
    expect(found(drawn.stdout)).toEqual(found(plain.stdout));
    expect(plain.stdout).toContain(
      'volatile state must be plain data, but contains a cycle, or nesting deeper than 100 at last.a',
    );
    expect((await place.run(['replay', 'cycle.jsonl'])).status).toBe(1);
  });

  it('that loop in a schedule of phases get a repro with its steps', NIGHTLY, async () => {
    const onMessage = `if (node.durable.seen++ === 0 && node.volatile.last > 2) ${LOOP}`;
    const world = "swarm: { strategies: 'phases', families: ['link'] }";
    place.write('toy.ts', toyScenario({ onMessage, onTimer: 'node.volatile.last++;', world }));
    const [{ repro, message }] = JSON.parse((await place.run(['fuzz', 'toy.ts', '-w', '1', '--json'])).stdout).failures;
    expect(JSON.parse(readFileSync(place.path(repro), 'utf8')).interventions.at(-1)).toMatchObject({ do: 'deliver' });
    const { status, stdout } = await place.run(['replay', repro]);
    expect([status, stdout]).toEqual([1, expect.stringContaining(/\S+ at n\d/.exec(message)![0])]);
  });

  it('that loop while loading are reported with their file', NIGHTLY, async () => {
    place.write('toy.ts', toyScenario({ outside: LOOP }));
    expect(await place.refusal(['run', 'toy.ts'])).toMatch(/toy\.ts has not finished loading .*infinite loop/);
  });

  it('that are stuck in a native call do not stop the command from exiting', NIGHTLY, () => {
    place.write('toy.ts', toyScenario({ onTimer: 'new Array(2 ** 32 - 1).fill(0);' }));
    const { status, stdout, stderr } = place.spawn(['run', 'toy.ts'], { env: { SPLITBRAIN_HANG_MS: '500' } });
    expect([status, stdout, stderr]).toEqual([1, expect.stringMatching(/onTimer\.tick at n\d is stuck in a loop/), '']);
  });

  it('whose thread is slow to end are waited for', NIGHTLY, () => {
    // The pool hears of each thread's end only after it has stopped waiting. Only an ordinary exit emits `exit`.
    const preload = place.write(
      'slow-end.cjs',
      `const { Worker, isMainThread } = require('node:worker_threads');
       const { terminate } = Worker.prototype;
       Worker.prototype.terminate = function () {
         return terminate.call(this).then(() => new Promise((ended) => setTimeout(ended, 800)));
       };
       if (isMainThread) process.on('exit', () => console.error('ordinary exit'));`,
    );
    place.write('toy.ts', toyScenario({}));
    const { status, stderr } = place.spawn(['run', 'toy.ts'], { env: { NODE_OPTIONS: `--require ./${preload}` } });
    expect([status, stderr]).toEqual([0, 'ordinary exit\n']);
  });

  it('keep their output out of the result on standard output', () => {
    const printing = 'if (node.durable.seen++ === 0) { console.log("one"); process.stdout.write("two\\n"); }';
    place.write('toy.ts', toyScenario({ onMessage: printing }));
    const { stdout, stderr } = place.spawn(['run', 'toy.ts', '--json']);
    const { verdict, story } = JSON.parse(stdout) as { verdict: string; story: { text: string }[] };
    expect([verdict, story.map(({ text }) => text)]).toEqual(['ok', ['one', 'one', 'one']]);
    expect(stderr).toBe('two\n'.repeat(3));
  });

  it('that loop in a timer show a progress line until they are stopped', NIGHTLY, async () => {
    place.write('toy.ts', toyScenario({ onTimer: 'for (;;) ;' }));
    const { status, stdout, stderr } = await place.run(['run', 'toy.ts'], { columns: 24 });
    expect([status, stdout]).toEqual([1, expect.stringMatching(/toy's onTimer\.tick at n\d .*is stuck in a loop/)]);
    const [before, ...lines] = stderr.split('\r\u001b[2K');
    expect([before, lines.at(-1)]).toEqual(['', '']);
    expect(lines[0]).toMatch(/^toy\.ts {3}(starting|\d+ steps) {3}\d/);
    expect(Math.max(...lines.map((line) => line.length))).toBeLessThan(24);
  });

  it.each([
    [
      'uses its node',
      'node.broadcast({ type: "Ping" });',
      /no-waiting a handler used its node after returning.*new\s+library/s,
    ],
    [
      'throws',
      'null.x;',
      /no-waiting code that kept running after its handler had returned threw TypeError.*new\s+library/s,
    ],
  ])('that start asynchronous code which %s after the run', async (_, later, message) => {
    const change = { onMessage: `Promise.resolve().then(() => { ${later} });` };
    expect(await outcome(change)).toEqual([1, expect.stringMatching(message)]);
    const [status, text] = await outcome(change, ['fuzz', '--runs', '2', '--workers', '1', '--out', 'late']);
    expect([status, text]).toEqual([1, expect.stringMatching(message)]);
    expect(text).toMatch(/reproduce: npx splitbrain replay late\/toy-ts-1\.json/);
  });

  it('that loop are found by fuzz, with a repro', async () => {
    const [status, text] = await outcome({ onMessage: 'if (node.durable.seen++ > 20) for (;;) ;' }, [
      'fuzz',
      '--runs',
      '20',
      '--workers',
      '1',
      '--out',
      'hung',
    ]);
    expect([status, text]).toEqual([
      1,
      expect.stringMatching(/onMessage\.Ping at n\d .*reproduce: npx splitbrain replay hung\/toy-ts-1\.json/),
    ]);
    expect(await place.run(['replay', 'hung/toy-ts-1.json', '--html', 'hung.html'])).toMatchObject({
      status: 1,
      stdout: expect.stringContaining('seed 1 '),
      stderr: expect.stringContaining('cannot write hung.html'),
    });
  });
});

describe("a loop in a user's check", () => {
  const scenarioWith = (check: string): string => `import { defineProtocol } from 'splitbrain';
import { defineModel } from 'splitbrain/checkers';
import { defineScenario } from 'splitbrain/scenarios';
export const scenario = defineScenario({
  protocol: defineProtocol({ name: 'one', onRequest: { take: (node, { ref }) => node.reply(ref, 1) } }),
  name: 'one',
  summary: 'A correct service.',
  nodes: 1,
  until: '100ms',
  clients: { count: 1, operations: [{ request: 'take', args: {} }] },
  check: ${check},
});`;
  const model = `defineModel({ name: 'tickets', init: () => ({}), requests: { take() { ${LOOP} } } })`;

  it.each([
    ['run', `{ consistency: 'linearizable', model: ${model} }`, 'the request take of model tickets'],
    ['explore', `{ consistency: 'linearizable', model: ${model} }`, "a function of the check's model"],
    ['run', `{ history: function numbersGrow() { ${LOOP} } }`, 'the function numbersGrow of check.history'],
  ])('is reported by %s as one in a handler is', async (verb, check, name) => {
    const { status, stdout, stderr } = await place.run([verb, place.write('loops.ts', scenarioWith(check))]);
    expect([status, stdout + stderr]).toEqual([1, expect.stringContaining(`${name} is stuck in a loop`)]);
  });
});
