import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { failuresInRun } from '../../../analysis/diagnosis/causes/failures-in-run.js';
import { haveSameCause } from '../../../analysis/diagnosis/causes/signature.js';
import { chainOf } from '../../../analysis/diagnosis/explain/chain.js';
import { defineScenario, runScenario, type RunOptions, type ScenarioInput } from '../../../harness/index.js';
import { rankedGaps, scaleGaps } from '../../../harness/reach/gaps.js';
import { whyNoCommand } from '../../../programs/command-program.js';
import { definePrograms, inMacrotask } from '../../../host/api/runtime.js';
import { testActivity } from '../../../base/node/tool-activity.js';
import { testArguments, timeoutIn } from '../../../programs/wasm/go/test/test-arguments.js';
import { confirmFix } from '../../../analysis/search/fixes/confirm-fix.js';
import { localFixHost } from '../../../analysis/search/fixes/local-fix-host.js';
import { fuzzSeed } from '../../../analysis/search/index.js';
import { printed } from '../programs.js';
import { NIGHTLY } from '../../optional.js';
import { BUILD_MS, findsLeaks, lacksGo, lineThat, notChecked } from './probes.js';

const FOLDER = fileURLToPath(new URL('go-test/', import.meta.url));
const TESTS = join(FOLDER, 'lab/counter_test.go');
const lineOf = (comment: string) => lineThat(comment, join(FOLDER, 'lab/settling_linux_test.go'));
const at = (comment: string) => `settling_linux_test.go:${lineOf(comment).line}`;

it.each([
  ['go test -race ./lab', 'the race detector does not work'],
  ['go test ./lab -bench .', 'the flag -bench of go test is not supported'],
  ['go test ./lab -run', 'needs a value'],
  ['go test ./...', 'expected one package'],
  ['go test ./missing', 'there is no Go package at ./missing'],
])('rejects the command line %s', (line, message) => {
  expect(whyNoCommand(line, join(FOLDER, 'scenario.yaml'))).toContain(message);
});

it('reads flags before and after the package, in every spelling', () => {
  const { target, args } = testArguments('-v --count=2 ./lab -test.run A=B -short=false -args -update x'.split(' '));
  expect(target).toBe('./lab');
  expect(args.slice(-6).join(' ')).toBe('-test.v=true -test.count=2 -test.run=A=B -test.short=false -update x');
});

it.each([
  ['', 600],
  ['-timeout 1h1m1.5s', 3_661.5],
  ['-timeout=500ms', 0.5],
  ['-timeout 0', Infinity],
])('takes "%s" for a limit of %d seconds', (flags, seconds) => {
  expect(timeoutIn(testArguments(`./lab ${flags}`.trim().split(' ')).args)).toBe(seconds * 1e6);
});

describe.skipIf(lacksGo)('go test as a program', () => {
  let protocol: ReturnType<typeof definePrograms>;
  beforeAll(() => {
    protocol = definePrograms({ base: FOLDER, programs: 'go test ./lab $FLAGS', env: { FLAGS: '', FIXED: '' } });
  }, BUILD_MS);

  const scenarioWith = (FLAGS: string, input: Partial<ScenarioInput> = {}) =>
    defineScenario({ name: 'test', summary: 'A test.', nodes: 1, until: '5s', protocol, options: { FLAGS }, ...input });
  const run = (FLAGS: string, how: Partial<RunOptions> = {}, input: Partial<ScenarioInput> = {}) => {
    const scenario = scenarioWith(FLAGS, input);
    return inMacrotask(() => runScenario(scenario, { seed: '1', choices: { missing: 'default' }, ...how }));
  };

  it.each(['TwoAdds', 'LongLoop', 'Parallel', 'MisleadingOutput'])('passes Test%s', async (name) => {
    expect(await run(`-run ${name}`)).toMatchObject({ verdict: 'ok', warnings: [] });
  });

  it.each([
    ['Broken/error', 'TestBroken/error failed: two lines', 'reports an error'],
    ['Broken/panic', 'TestBroken/panic panicked: assignment to entry in nil map', 'panics'],
    ['Broken/goroutine', 'a goroutine, during TestBroken/goroutine, panicked: elsewhere', 'panics elsewhere'],
    ['Broken/exit', 'the test binary exited with status 3 during TestBroken/exit', 'exits'],
    ['Broken/stuck', 'TestBroken/stuck has not ended by the end of the run: it is blocked in a chan', 'waits for ever'],
    ['Broken/stuck -timeout 1s', 'TestBroken/stuck has not ended within -timeout', 'waits for ever'],
  ])('reports -run %s', async (pattern, message, comment) => {
    const { violations } = await run(`-run ${pattern}`);
    expect(violations).toMatchObject([{ message: expect.stringContaining(message) }]);
    expect(violations[0]!.stack![0]).toMatchObject(lineThat(comment, TESTS));
  });

  it('shows who waits for whom in a deadlock', async () => {
    const [first, second] = ['lab.TestLockOrder', 'lab.TestLockOrder.func1'];
    const state = 'blocked in sync.Mutex.Lock, held by';
    expect((await run('-run LockOrder')).violations[0]!.details).toEqual([
      `${first} is at ${at('wants the second')}, ${state} ${second} since ${at('takes the second')}, which waits at ${at('wants the first')}`,
      `${second} is at ${at('wants the first')}, ${state} ${first} since ${at('takes the first')}, which waits at ${at('wants the second')}`,
    ]);
  });

  it('does not call a waiting writer the holder of a lock', async () => {
    expect((await run('-run RecursiveRead')).violations[0]!.details).toContain(
      `lab.TestRecursiveRead is at ${at('locks again')}, blocked in sync.RWMutex.RLock, behind the writer lab.TestRecursiveRead.func1, which waits at ${at('wants to write')}`,
    );
  });

  it('keeps the holders of locks in a campaign and in an explanation', async () => {
    const scenario = scenarioWith('-run LockOrder');
    const outcome = await inMacrotask(() => fuzzSeed(scenario, '1', { settings: {} }));
    const { details, suspects } = await inMacrotask(() => chainOf(scenario, outcome.repro!));
    expect(outcome.details).toEqual([expect.stringContaining('held by'), expect.stringContaining('held by')]);
    expect(details).toEqual(outcome.details);
    expect(suspects![0]).toMatchObject({ ...lineOf('wants the second'), says: 'never returns' });
  });

  it('tells apart two tests that hang in the same helper', async () => {
    const failureOf = async (test: string, seed: string) => {
      const scenario = scenarioWith(`-run ${test}`);
      const { repro } = await inMacrotask(() => fuzzSeed(scenario, seed, { settings: {} }));
      const examiner = { scenario, host: {}, simulate: inMacrotask, locate: (suspects) => suspects };
      return (await failuresInRun(repro!, examiner, { failuresMax: 1 }))[0]!;
    };
    const first = await failureOf('FirstCaller', '1');
    expect(haveSameCause(first, await failureOf('FirstCaller', '2'))).toBe(true);
    expect(haveSameCause(first, await failureOf('SecondCaller', '1'))).toBe(false);
  });

  it('confirms the fix of a test that takes several seconds', NIGHTLY, async () => {
    const FLAGS = '-run FirstCaller';
    const { repro } = await inMacrotask(() => fuzzSeed(scenarioWith(FLAGS), '1', { settings: {} }));
    const resultWith = async (FIXED: string) => {
      const options = { FLAGS, FIXED };
      const shrunk = { ...repro!, plan: { nodes: 1, until: 5_000_000, options } };
      const host = await localFixHost(scenarioWith(FLAGS, { options }), shrunk, inMacrotask);
      return confirmFix(shrunk, host, 41);
    };
    expect(await resultWith('')).toMatchObject({ result: 'found' });
    expect(await resultWith('yes')).toMatchObject({ result: 'gone', variations: 20 });
  });

  it('does not suggest a second server', async () => {
    const { reach } = await inMacrotask(() => fuzzSeed(scenarioWith('-run TwoAdds'), '1', { settings: {} }));
    expect(rankedGaps(reach!, [], 'campaign')).toEqual([]);
    expect(scaleGaps(reach!)).toEqual([]);
  });

  it.each([
    ['[A-C]', [`TestVerdictC failed: second, at ${at('fails later')}`, 'passed: TestVerdictB']],
    ['[ADE]', [`TestVerdictD panicked: third, at ${at('panics later')}`, 'not run: TestVerdictE']],
    ['[AF]', [expect.stringMatching(/^TestVerdictF was refused: .* epoll_create1/)]],
  ])('gives each of the tests %s its verdict', async (letters, details) => {
    expect((await run(`-run Verdict${letters}`)).violations).toMatchObject([
      { message: expect.stringContaining('TestVerdictA failed: first'), details },
    ]);
  });

  it('explains the step in which a test failed, and not the end of the later tests', async () => {
    const FLAGS = '-run EarlyFailure|SecondCaller';
    const scenario = scenarioWith(FLAGS, { options: { FLAGS, FIXED: 'yes' } });
    const { repro } = await inMacrotask(() => fuzzSeed(scenario, '1', { settings: {} }));
    const { violations, result } = await inMacrotask(() => runScenario(scenario, { seed: '1' }));
    const { keySteps } = await inMacrotask(() => chainOf(scenario, repro!));
    const seconds = [keySteps!.at(-1)!.time, violations[0]!.time!, result.virtualTime].map((time) => time / 1e6);
    expect(seconds.map(Math.floor)).toEqual([1, 1, 4]);
    expect(keySteps!.at(-1)!.says).toContain('TestEarlyFailure failed');
  });

  describe('at the end of the run', () => {
    const unfinished = (name: string, until = '40s') => run(`-run Unfinished/^${name}$ -timeout 2m`, {}, { until });

    it.each(['sleep', 'worker', 'clock'])('is undecided about the test "%s", which needs more time', async (name) => {
      const { verdict, undecided, warnings } = await unfinished(name);
      expect({ verdict, warnings }).toEqual({ verdict: 'undecided', warnings: [] });
      expect(undecided).toMatch(/during TestUnfinished \(1 of 1\).* raise until above -timeout \(120 s\)$/);
    });

    it.each(['spin', 'socket', 'deadlock'])('reports the test "%s", which cannot go on', async (name) => {
      expect((await unfinished(name)).violations).toMatchObject([{ property: 'tests-end' }]);
    });

    it.each([
      ['poll', 'polls for ever'],
      ['receive', 'waits beside a ticker'],
    ])('follows the test "%s" up to -timeout', async (name, comment) => {
      const message = expect.stringContaining(`TestUnfinished/${name} has not ended within -timeout`);
      const short = await unfinished(name);
      expect(short).toMatchObject({ verdict: 'violation', violations: [{ message }] });
      expect(short.violations[0]!.stack![0]).toMatchObject(lineThat(comment, join(FOLDER, 'lab/unfinished_test.go')));
      expect((await unfinished(name, '3m')).violations).toMatchObject([{ message }]);
    });
  });

  describe('in the code under test', () => {
    const inFeed = (comment: string) => lineThat(comment, join(FOLDER, 'lab/feed.go'));

    it('lists the goroutines beside a failed assertion', async () => {
      const [closes, locks, sends] = ['locks to close', 'locks to publish', 'sends its event'].map(
        (comment) => `feed.go:${inFeed(comment).line}`,
      );
      expect((await run('-run Feed/fails')).violations[0]!.details).toEqual([
        expect.stringContaining(`at ${closes}, blocked in sync.Mutex.Lock, held by lab.(*Feed).Publish since ${locks}`),
        `lab.(*Feed).Publish is at ${sends}, blocked in a channel send (last active at 0.000 s)`,
      ]);
    });

    it.each(['fails', 'hangs'])('suspects the lines that hold up a test that %s', async (name) => {
      const scenario = scenarioWith(`-run Feed/${name}`);
      const { repro } = await inMacrotask(() => fuzzSeed(scenario, '1', { settings: {} }));
      const { suspects } = await inMacrotask(() => chainOf(scenario, repro!));
      expect(suspects!.slice(1)).toMatchObject([
        { ...inFeed('locks to publish'), says: expect.stringContaining('takes a lock') },
        { ...inFeed('sends its event'), says: expect.stringContaining('blocks a goroutine') },
      ]);
    });
  });

  it('announces each test, without its subtests', async () => {
    const tests: unknown[] = [];
    const note = (test: unknown): void => void tests.push(test);
    testActivity.subscribe(note);
    onTestFinished(() => void testActivity.unsubscribe(note));
    await run('-run TwoAdds|Parallel');
    expect(tests).toEqual(['TestTwoAdds (1 of 2)', 'TestParallel (2 of 2)']);
  });

  describe('after the tests', () => {
    const leave = (names: string, until = '60s') => run(`-run Leaves/^(${names})$`, {}, { until });
    const warnings = async (names: string, until?: string) =>
      (await leave(names, until)).warnings.map(({ kind, message, stack }) => ({ kind, message, ...stack?.[0] }));

    it.each([
      ['lock', 'hang', 'finds it locked', `held by a goroutine since ${at('forgets to unlock')}, which has returned`],
      ['upgrade', 'hang', 'upgrades', `RWMutex.Lock, held by itself since ${at('reads')}`],
      ['receiver', 'hang', 'gets no answer', 'a channel receive'],
      ['senders', 'leak', 'has no receiver', '5 goroutines'],
      ['halfway', 'hang', 'stops halfway', 'a channel receive'],
      ['after-select', 'hang', 'stops after its select', 'a channel receive'],
      ['shared-sender', 'hang', 'sends on a global', 'a channel send'],
      ['shared-mutex|ticker', 'hang', 'locks a global', 'held by itself'],
    ])('warns of %s', async (names, kind, comment, text) => {
      expect(await warnings(names)).toMatchObject([
        { kind, message: expect.stringContaining(text), ...lineOf(comment) },
      ]);
    });

    it.skipIf(!findsLeaks)(
      'asks the garbage collector if a ticker still runs, also after the end of the run',
      async () => {
        for (const until of ['60s', '3s'])
          expect(await warnings('receiver|ticker', until), until).toMatchObject([lineOf('gets no answer')]);
      },
    );

    it.skipIf(!findsLeaks).each([
      ['shared-channel', 'waits on a global'],
      ['generator', 'generates'],
    ])('does not warn of %s, which other code can still wake', async (name, comment) => {
      const settled = await leave(name);
      expect(settled.warnings).toEqual([]);
      expect(notChecked(settled)).toContain(`the goroutine at ${at(comment)}`);
    });

    it.each([
      ['ticker', []],
      ['stopped', []],
      ['worker', [`the goroutine at ${at('waits for work')}`]],
      ['shared-channel|ticker', [`the goroutine at ${at('waits on a global')}`]],
      ['context', [`the goroutine at ${at('can be cancelled')}`]],
      ['panic', ['goroutines after the tests']],
    ])('does not warn of %s, and lists what it cannot decide', async (names, undecided) => {
      const settled = await leave(names);
      expect(settled).toMatchObject({ verdict: 'ok', warnings: [] });
      expect(notChecked(settled)).toEqual(['data races', ...undecided]);
    });
  });

  it('limits the sum of the delays in one test', async () => {
    expect((await run('-run Deadline', { choices: {} })).violations).toEqual([]);
  });

  it('does not hold up a loop that forwards equal messages', async () => {
    expect(await run('-run Forwarding')).toMatchObject({ verdict: 'ok' });
  });

  describe('with a long computation', () => {
    const slow = (names: string, flags = '') => run(`-run Slow/^(${names})$ ${flags}`, {}, { until: '300ms' });

    it.each([
      ['timer', '', 'TestSlow/timer failed: no result, at slow_test.go:'],
      ['panic', '', 'TestSlow/panic panicked: no result'],
      ['stopwatch', '', 'TestSlow/stopwatch failed: took '],
      ['endless', '', 'TestSlow/endless has not ended by the end of the run'],
      ['endless', '-timeout 50ms', 'TestSlow/endless has not ended within -timeout'],
    ])('is undecided if Slow/%s %s misses its deadline', async (name, flags, message) => {
      const { verdict, undecided } = await slow(name, flags);
      expect(verdict).toBe('undecided');
      expect(undecided).toContain(message);
      expect(undecided).toMatch(/the simulator charged \d+ ms of these \d+ ms for computation/);
    });

    it.each([
      ['wrong', 'wrong sum'],
      ['stuck', 'no result'],
      ['spinning', 'no result'],
      ['deadlock', 'no result'],
      ['nil-map', 'assignment to entry in nil map'],
    ])('still reports Slow/%s', async (name, message) => {
      expect((await slow(name)).violations).toMatchObject([{ message: expect.stringContaining(message) }]);
    });

    it('lists an undecided test beside a failed one', async () => {
      expect((await slow('stopwatch|wrong')).violations).toMatchObject([
        {
          message: expect.stringContaining('TestSlow/wrong failed: wrong sum'),
          details: [expect.stringMatching(/^undecided: TestSlow.stopwatch/)],
        },
      ]);
    });
  });

  it('preempts goroutines in a bubble of testing/synctest', async () => {
    expect(await run('-run Bubble', { choices: {} })).toMatchObject({ verdict: 'ok' });
  });

  it('reports an example with the wrong output', async () => {
    expect((await run('-run Example')).violations[0]!.message).toContain('Example_wrong failed: got: 0; want: 1');
  });

  it('loses an update with one preemption', async () => {
    const overrides = new Map([['preempt:lab.(*Counter).Add n1#1', 0.9]]);
    const failed = await run('-run TwoAdds', { choices: { missing: 'default', overrides }, trace: 'events' });
    expect(failed.violations[0]!.stack![0]).toMatchObject(lineThat('loses an update', TESTS));
    expect(printed(failed)).toEqual([
      'TestTwoAdds: expected 2 additions, got 1',
      '--- FAIL: TestTwoAdds (0.00s)',
      '    counter_test.go:19: expected 2 additions, got 1',
      'FAIL',
    ]);
  });

  it("runs an external test for Linux in its package's folder", async () => {
    const [violation] = (await run('-run Files')).violations;
    expect(violation!.message).toContain('lab [counter.go counter_test.go] from testdata <nil>');
    expect(violation!.stack![0]).toMatchObject(lineThat('shows its files', join(FOLDER, 'lab/external_linux_test.go')));
  });

  it.each(['-run Nothing', '-run Parallel/nothing', '-run Short -short'])('is undecided with %s', async (flags) => {
    expect(await run(flags)).toMatchObject({ verdict: 'undecided', undecided: expect.stringContaining('ran no test') });
  });

  it('lists skipped tests', async () => {
    const { verdict, result } = await run('-run Short|TwoAdds -short');
    expect(verdict).toBe('ok');
    expect(result.reportedNotChecked).toContainEqual({ check: 'skipped tests', reason: 'TestShort' });
  });

  it('does not blame a test that a crash has cut short', async () => {
    const faults = [{ do: 'crash', target: 'n1', at: '1s', for: '1s' }] as const;
    expect((await run('-run Broken/stuck', {}, { faults })).verdict).toBe('undecided');
  });

  it.each([
    ['-count x', 'invalid value "x" for flag -test.count'],
    ['-run (', 'invalid regexp'],
    ['-args -update', 'flag provided but not defined: -update'],
  ])('refuses %s', async (flags, message) => {
    await expect(run(flags)).rejects.toThrow(message);
  });
});
