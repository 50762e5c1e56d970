import { existsSync, readFileSync } from 'node:fs';
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { ModelSource } from '../../../../host/tasks/explore/load-model.js';
import type * as Workers from '../../../../host/tasks/explore/search-on-workers.js';
import { Workplace } from '../../cli/workplace.js';
import { NIGHTLY } from '../../../optional.js';

const built = new URL('../../../../dist/runner/search-on-workers.js', import.meta.url);
const { SearchWorkers } = (await import(built.href)) as typeof Workers;

function searchOnWorkers(source: ModelSource, options: Workers.WorkerSearchOptions = {}) {
  const workers = new SearchWorkers(source, options);
  return workers.search(source.bounds).finally(() => workers.close());
}

const here = new Workplace();
afterAll(() => here.remove());

/** Writes a scenario in which each node sends the numbers 1 to 6 to the next, which handles them with `code`. */
function ring(name: string, code: string, imports = ''): ModelSource {
  const file = here.write(
    `${name}.mjs`,
    `import { readFileSync } from 'node:fs';
     ${imports}
     import { defineProtocol } from 'splitbrain';
     import { defineScenario } from 'splitbrain/scenarios';
     const protocol = defineProtocol({
       name: 'ring',
       volatile: () => ({ sent: 0, largest: 0 }),
       onStart: (node) => node.setTimer('send', 1000),
       onTimer: {
         send(node) {
           const next = node.members[(node.members.indexOf(node.id) + 1) % 3];
           node.send(next, { type: 'Number', value: ++node.volatile.sent });
           if (node.volatile.sent < 6) node.setTimer('send', 1000);
         },
       },
       onMessage: { Number(node, { value }) { ${code} } },
     });
     export default defineScenario({ name: 'ring/run', summary: 'A ring.', protocol, nodes: 3, until: '1s' });`,
  );
  return { target: here.path(file), settings: {}, bounds: { faults: 0, timeouts: Infinity, messages: Infinity } };
}

describe('two workers', () => {
  it('visit each state once, across a time limit, an abort and a memory limit', async () => {
    const source = ring('largest', 'node.volatile.largest = Math.max(node.volatile.largest, value);');
    // Partial-order reduction removes smaller numbers, so a link has 28 states: 0 ≤ largest ≤ sent ≤ 6.
    const states = 28 ** 3;
    const checkpointFile = here.path('ring.checkpoint');
    const saving = { checkpointFile, resumeFile: checkpointFile };

    const first = await searchOnWorkers(source, { workers: 2, checkpointFile, statesMax: Math.floor(states / 2) });
    expect(first).toMatchObject({ verdict: 'undecided', stopped: 'states', checkpointFile });
    const abort = new AbortController();
    for (const [stopped, limit] of [
      ['time', { timeMsMax: 0 }],
      ['aborted', { signal: abort.signal, onProgress: () => abort.abort() }],
      ['memory', { memoryBytesMax: first.visitedBytes + 1 }],
    ] as const)
      expect(await searchOnWorkers(source, { ...saving, ...limit })).toMatchObject({ verdict: 'undecided', stopped });

    const last = await searchOnWorkers(source, { workers: 2, ...saving });
    expect(last).toMatchObject({ verdict: 'ok', states, partialOrder: { used: true } });
    await expect(searchOnWorkers({ ...source, bounds: { timeouts: 1 } }, saving)).rejects.toThrow(
      'is from another search: its bound faults is 0, but now it is 1',
    );
  });
});

it('does not resume a search after a file that its handlers read has changed', async () => {
  const limit = here.path(here.write('limit.txt', '9'));
  const source = ring('reads', `if (value > readFileSync(${JSON.stringify(limit)}, 'utf8')) throw new Error('large');`);
  const checkpointFile = here.path('reads.checkpoint');
  const resuming = { checkpointFile, resumeFile: checkpointFile, statesMax: 1 };
  await searchOnWorkers(source, { checkpointFile, statesMax: 20 });
  // This search runs no handler, so its checkpoint must take over the reads of the first.
  expect(await searchOnWorkers(source, resuming)).toMatchObject({ stopped: 'states', checkpointFile });
  here.write('limit.txt', '0');
  await expect(searchOnWorkers(source, resuming)).rejects.toThrow('limit.txt changed after it was saved');
});

it('does not resume after a change to a package, an environment variable or a setting', NIGHTLY, async () => {
  onTestFinished(() => void vi.unstubAllEnvs());
  here.write('node_modules/limits/package.json', '{ "type": "module", "main": "index.js" }');
  here.write('node_modules/limits/index.js', 'export const limit = 9;');
  const imports = `import { limit } from 'limits'; import { env } from 'node:process'; const { RING_UNSET } = env;`;
  const source = ring('inputs', 'if (value > limit || !process.env.RING_SECRET) throw new Error("large");', imports);
  const checkpointFile = here.path('inputs.checkpoint');
  const resuming = { checkpointFile, resumeFile: checkpointFile, statesMax: 1 };
  vi.stubEnv('RING_SECRET', 'swordfish');
  await searchOnWorkers(source, { checkpointFile, statesMax: 20 });
  expect(readFileSync(checkpointFile, 'latin1')).not.toContain('swordfish');
  // Only the compiler reads this variable. This search runs no handler, so it must take over the reads of the first.
  vi.stubEnv('JITI_DEBUG', 'false');
  expect(await searchOnWorkers(source, resuming)).toMatchObject({ stopped: 'states', checkpointFile });
  await expect(searchOnWorkers({ ...source, settings: { nodes: '4' } }, resuming)).rejects.toThrow(
    'its list of settings is empty, but now it is nodes=4',
  );
  here.write('node_modules/limits/index.js', 'export const limit = 0;');
  vi.stubEnv('RING_SECRET', 'tuna').stubEnv('RING_UNSET', '');
  await expect(searchOnWorkers(source, resuming)).rejects.toThrow(
    /index.js, the environment variable RING_UNSET, the environment variable RING_SECRET changed after it was saved/,
  );
});

it('does not resume with a new environment variable if the scenario has copied them all', NIGHTLY, async () => {
  onTestFinished(() => void vi.unstubAllEnvs());
  const source = ring('copies', '', `process.env.PATH += ''; const { RING_NEW } = { ...process.env };`);
  const checkpointFile = here.path('copies.checkpoint');
  await searchOnWorkers(source, { checkpointFile, statesMax: 2 });
  vi.stubEnv('RING_NEW', '1');
  await expect(searchOnWorkers(source, { resumeFile: checkpointFile })).rejects.toThrow(
    ': the list of environment variables changed',
  );
});

describe('a faulty handler', () => {
  it('is a violation if it throws', async () => {
    const checkpointFile = here.path('unused.checkpoint');
    const { counterexample } = await searchOnWorkers(ring('throws', 'throw new Error("oops");'), { checkpointFile });
    expect(counterexample).toMatchObject({ kind: 'safety', violation: { message: expect.stringContaining('oops') } });
    expect(existsSync(checkpointFile)).toBe(false);
  });

  it('is reported if it loops forever', () => {
    const { target } = ring('loops', 'for (;;);');
    const { status, stdout, stderr } = here.spawn(['explore', target, '-w', '1'], {
      env: { SPLITBRAIN_HANG_MS: '500' },
    });
    expect([status, stdout, stderr]).toEqual([1, '', expect.stringContaining('a message handler is stuck in a loop')]);
  });

  it('does not keep an abort from ending the search if it hangs', NIGHTLY, async () => {
    const abort = new AbortController();
    const onProgress = (): void => void setTimeout(() => abort.abort(new Error('interrupted')), 300);
    const source = ring('hangs', 'for (;;);');
    await expect(searchOnWorkers(source, { signal: abort.signal, onProgress })).rejects.toThrow('interrupted');
  });
});
