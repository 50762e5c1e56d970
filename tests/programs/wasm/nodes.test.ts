import { execFileSync } from 'node:child_process';
import { basename, join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { ClockReadings } from '../../../programs/wasm/wasi/clock-readings.js';
import { nativeExecutable } from '../../../programs/wasm/wasm-program.js';
import { folderWith, printed } from '../programs.js';
import { NIGHTLY } from '../../optional.js';
import {
  answersOfSeeds,
  BUILD_MS,
  GO_NODE,
  lacksGo,
  lacksRust,
  lineThat,
  notChecked,
  probe,
  RUST_NODE,
} from './probes.js';

const crash = (scope: string) => ({ faults: [{ do: 'crash', target: 'n1', scope, at: '2s', for: '1s' }] });
const times = (count: number, name: string) => Array<string>(count).fill(name);

describe.each([
  { name: 'Go', node: GO_NODE, main: 'main.go', lacks: lacksGo, panic: 'assignment to entry in nil map' },
  { name: 'Rust', node: RUST_NODE, main: 'src/main.rs', lacks: lacksRust, panic: 'a number: ParseIntError' },
])('a node in $name', ({ node, main, lacks, panic }) => {
  const test = it.skipIf(lacks);
  const file = join(node, main);
  beforeAll(async () => void (lacks || (await probe(node, []))), BUILD_MS);

  test('takes its randomness from the seed, whether or not the run is observed', async () => {
    const names = ['random', 'sync', 'timeout', 'random'];
    const observed = { host: { codeReporter: () => () => {} } };
    const runs = [
      await probe(node, names),
      await probe(node, names, observed),
      await probe(node, names, { trace: undefined }),
    ];
    expect(runs[0]!.answers).toHaveLength(4);
    expect(new Set(runs.map(({ digest }) => digest)).size).toBe(1);
    expect(await answersOfSeeds(4, node, ['random'])).toHaveLength(4);
  });

  test('sleeps in virtual time, and for longer if it is paused', async () => {
    const faults = [{ do: 'pause', target: 'n1', at: '7s', for: '2500ms' }] as const;
    expect((await probe(node, ['timeout', 'timeout'], {}, { faults })).answers).toEqual([2, 3]);
  });

  test('loses or tears only unsynced writes, and only in a power failure', NIGHTLY, async () => {
    const lengths = (await answersOfSeeds(20, node, ['write', 'load'], crash('machine'))) as number[];
    expect(lengths).toContain(0);
    expect(lengths.some((length) => length > 0 && length < 4000)).toBe(true);
    expect(await answersOfSeeds(10, node, ['sync', 'load'], crash('machine'))).toEqual([4000]);
    expect(await answersOfSeeds(5, node, ['write', 'load'], crash('process'))).toEqual([4000]);
  });

  test('can be killed between two system calls, or shut down', async () => {
    const killed = { do: 'crash', target: 'n1', scope: 'process', when: { systemCall: 'write' }, for: '1s' } as const;
    expect((await probe(node, ['sync', 'load'], {}, { faults: [killed] })).answers).toEqual([0]);
    const faults = [{ do: 'shutdown', target: 'n1', at: '2s', for: '1s' }] as const;
    expect(await probe(node, ['sync', 'load'], {}, { faults })).toMatchObject({
      violations: [],
      answers: [null, 4000],
    });
  });

  test('reports the line of a panic', async () => {
    const [violation] = (await probe(node, ['panic'])).violations;
    const message = `n1 panicked: ${panic}`;
    expect(violation).toMatchObject({ property: 'no-exceptions', message: expect.stringContaining(message) });
    expect(violation!.message).not.toContain('timer callback');
    expect(violation!.stack!.slice(0, 2)).toMatchObject([lineThat('panics', file), lineThat('calls the probe', file)]);
  });

  test("is refused more memory than the simulator's limit", async () => {
    const { line } = lineThat('allocates', file);
    await expect(probe(node, ['allocate'])).rejects.toThrow(`${basename(main)}:${line}: n1 uses more than 256 MB`);
  });

  test('must not exit', async () => {
    const [violation] = (await probe(node, ['exit'])).violations;
    expect(violation!.message).toContain('n1 exited with status 3');
    expect(violation!.stack).toContainEqual(expect.objectContaining(lineThat('calls the probe', file)));
  });

  test('is refused a socket, even if it ignores the error', async () => {
    const { line } = lineThat('listens', file);
    await expect(probe(node, ['socket'])).rejects.toThrow(`${basename(main)}:${line}: n1 uses a socket`);
  });
});

it.skipIf(lacksRust)('refuses a thread and a process id in Rust', async () => {
  await expect(probe(RUST_NODE, ['pid'])).rejects.toThrow('uses std::process::id');
  await expect(probe(RUST_NODE, ['thread'])).rejects.toMatchObject({
    message: expect.stringContaining('uses a thread'),
    hint: expect.stringContaining('--real-time'),
  });
});

describe.skipIf(lacksGo)('goroutines', () => {
  it.each(['mutex', 'channel', 'atomic-type', 'atomic-function', 'sync-map'])(
    'lose an update between two %s operations, but not with default choices',
    async (name) => {
      expect((await probe(GO_NODE, times(30, name))).answers).toEqual(expect.arrayContaining([3, 4]));
      expect((await probe(GO_NODE, times(30, name), { choices: { missing: 'default' } })).answers).toEqual(
        Array(30).fill(4),
      );
    },
  );

  it('lose no update within one critical section', async () => {
    expect((await probe(GO_NODE, times(200, 'one-section'))).answers).toEqual(Array(200).fill(4));
  });

  it('see map order, select and math/rand each vary', async () => {
    const answers = (await answersOfSeeds(6, GO_NODE, ['random'])) as unknown[][];
    for (const part of [0, 1, 2]) expect(new Set(answers.map((answer) => answer[part])).size).toBeGreaterThan(1);
  });

  it('may poll, and may wait for signals', async () => {
    const { answers } = await probe(GO_NODE, ['signal', 'poll', 'timeout'], { choices: { missing: 'default' } });
    expect(answers).toEqual(['listening', 'done', 2]);
  });

  it('park outside their lock if they spin, and share one timer', async () => {
    const { answers, run } = await probe(GO_NODE, ['spinners'], { choices: { missing: 'default' } });
    expect(answers).toEqual([0]);
    // The timer fires every 10 ms for two seconds.
    expect(run().result.events).toBeLessThan(250);
  });

  it('are not taken for spinners in a long loop, which takes 10 ms for every 10,000 points', async () => {
    expect((await probe(GO_NODE, ['long-loop'], { choices: { missing: 'default' } })).answers).toEqual([[90, true]]);
  });

  it('are not taken for spinners if they count with a float64', async () => {
    expect((await probe(GO_NODE, ['float-loop'], { choices: { missing: 'default' } })).answers).toEqual([30]);
  });

  it('never get the same reading of the clock twice, and may count their readings', async () => {
    const { answers, run } = await probe(GO_NODE, ['readings', 'fast-ticker'], { choices: { missing: 'default' } });
    expect(answers).toEqual([0, 'done']);
    expect(run().result.events).toBeLessThan(100);
  });

  it('spin if they only watch a duration grow', async () => {
    const readings = vi.spyOn(ClockReadings.prototype, 'take');
    onTestFinished(() => readings.mockRestore());
    expect((await probe(GO_NODE, ['stopwatch'], { choices: { missing: 'default' } })).answers).toEqual(['done']);
    // Each of the two loops takes 1,024 readings to recognize. Unrecognized, they would make 10,000 in each slice.
    expect(readings.mock.calls.length).toBeLessThan(5_000);
  });

  it('are not notified of a shutdown, and the result says so', async () => {
    const limits = async (input: object) => notChecked((await probe(GO_NODE, ['signal'], {}, input)).run());
    expect(await limits({ faults: [{ do: 'shutdown', target: 'n1', at: '2s', for: '1s' }] })).toContain(
      'signal handlers',
    );
    expect(await limits(crash('process'))).not.toContain('signal handlers');
  });

  it('see a jump on the wall clock only', async () => {
    const faults = [{ do: 'clock', target: 'n1', jump: '3600s', at: '2s' }] as const;
    expect((await probe(GO_NODE, ['clocks', 'clocks'], {}, { faults })).answers).toEqual([
      ['2030-01-01 00:00:01', 1],
      ['2030-01-01 01:00:06', 6],
    ]);
  });

  it('start at different nanoseconds on different nodes', async () => {
    const script = [1, 2].map((i) => ({
      at: `${i}s`,
      client: 'c1',
      target: `n${i}`,
      request: 'echo',
      args: ['started'],
    }));
    const { answers } = await probe(GO_NODE, [''], { choices: { missing: 'default' } }, { nodes: 2, script });
    expect(new Set(answers).size).toBe(2);
  });

  it('log to the story', async () => {
    expect(printed((await probe(GO_NODE, ['log'])).run())).toEqual(['grüße from n1']);
  });

  it('are stopped in an endless recursion, and are refused a child process', async () => {
    expect((await probe(GO_NODE, ['recurse'])).violations[0]!.message).toContain('n1 crashed: Maximum call stack size');
    await expect(probe(GO_NODE, ['exec'])).rejects.toThrow('uses a child process');
  });

  it('get the same results from files as a native build', { timeout: BUILD_MS }, async () => {
    const executable = nativeExecutable({ language: 'go', path: GO_NODE });
    const real = JSON.parse(execFileSync(executable, ['files'], { cwd: folderWith({}), encoding: 'utf8' }));
    expect((await probe(GO_NODE, ['files'])).answers).toEqual([real]);
  });
});
