import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, it } from 'vitest';
import { defineScenario, runScenario, type RunOptions } from '../../../harness/index.js';
import { definePrograms, inMacrotask } from '../../../host/api/runtime.js';
import { BUILD_MS, lacksGo, lacksRust, lineThat, notChecked, probe, RUST_NODE } from './probes.js';

const NODE = fileURLToPath(new URL('go-waits', import.meta.url));
const lineOf = (comment: string) => lineThat(comment, join(NODE, 'works.go'));

describe.skipIf(lacksGo)('the goroutines at the end of a run', () => {
  let protocol: ReturnType<typeof definePrograms>;
  beforeAll(() => {
    protocol = definePrograms({ programs: NODE, maelstrom: 'echo', env: { SERVER: '', WORK: 'idle', TICK: '1h' } });
  }, BUILD_MS);

  const run = (options: Record<string, string>, how: Partial<RunOptions> = {}) => {
    const clients = { count: 2, think: '100ms', timeout: '300ms', operations: [{ request: 'echo', args: ['x'] }] };
    const scenario = defineScenario({
      name: 'test',
      summary: 'A test.',
      nodes: 1,
      protocol,
      options,
      clients,
      until: '2s',
    });
    return inMacrotask(() => runScenario(scenario, { seed: '1', ...how }));
  };
  const waits = async (SERVER: string, WORK: string) =>
    (await run({ SERVER, WORK })).warnings
      .filter(({ kind }) => kind === 'hang' || kind === 'leak')
      .map(({ kind, message, stack }) => ({ kind, message, ...stack?.[0] }));

  it.each([
    ['goroutines', 'lock', 'hang', 'sync.Mutex.Lock'],
    ['goroutines', 'upgrade', 'hang', 'sync.RWMutex.Lock'],
    ['goroutines', 'read-lock', 'hang', 'sync.RWMutex.RLock'],
    ['goroutines', 'cond', 'hang', 'sync.Cond.Wait'],
    ['goroutines', 'group', 'hang', 'sync.WaitGroup.Wait'],
    ['goroutines', 'receive', 'hang', 'a channel receive'],
    ['goroutines', 'send', 'hang', 'a channel send'],
    ['goroutines', 'select', 'hang', 'a select'],
    ['goroutines', 'poll', 'hang', 'time.Sleep'],
    ['goroutines', 'background', 'hang', 'the goroutine main.'],
    ['goroutines', 'senders', 'leak', 'a channel send'],
    ['goroutines', 'receivers', 'leak', 'a channel receive'],
    ['goroutines', 'tickers', 'leak', 'a channel receive'],
    ['writer', 'receive', 'hang', 'the handler of echo'],
    ['inline-init', 'always', 'hang', 'the handler of echo'],
    ['pool', 'receive', 'hang', 'the goroutine main.'],
    ['loop', 'receive', 'hang', 'the goroutine that reads stdin'],
    ['loop', 'poll', 'hang', 'the goroutine that reads stdin'],
  ])('with the server %s and the work %s, show a %s', async (server, work, kind, text) => {
    expect(await waits(server, work)).toMatchObject([
      { kind, message: expect.stringContaining(text), ...lineOf(work) },
    ]);
  });

  it('show the worker for which the handlers wait', async () => {
    expect(await waits('goroutines', 'owner')).toMatchObject([lineOf('victim'), lineOf('owner')]);
  });

  it.each(['goroutines', 'writer', 'pool', 'loop'])('with the server %s, may be idle or slow', async (server) => {
    for (const work of ['idle', 'slow', 'expiring']) expect(await waits(server, work), work).toEqual([]);
  });

  it('may be a pool whose workers are replaced', async () => {
    expect(await waits('goroutines', 'replaced')).toEqual([]);
  });

  it('come with a note on a late init only if a short timer precedes it', async () => {
    const defaults = { choices: { missing: 'default' } } as const;
    expect(notChecked(await run({ TICK: '100ms' }, defaults))).toEqual(['data races', 'a late init']);
    expect(notChecked(await run({ TICK: '1s' }, defaults))).toEqual(['data races']);
  });
});

it.skipIf(lacksRust)('finds the line at which a Rust node sleeps for ever', { timeout: BUILD_MS }, async () => {
  const run = (await probe(RUST_NODE, ['hang', 'none'])).run();
  const hang = run.warnings.find(({ kind }) => kind === 'hang');
  expect(hang?.stack?.[0]).toMatchObject(lineThat('hangs', join(RUST_NODE, 'src/main.rs')));
  expect(notChecked(run)).toEqual([]);
});
