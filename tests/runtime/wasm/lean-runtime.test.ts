import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, it } from 'vitest';
import { defineScenario, runScenario } from '../../../harness/index.js';
import { definePrograms, inMacrotask } from '../../../runtime/index.js';
import { buildGo } from '../../../runtime/wasm/go/go-project.js';
import { BUILD_MS, findsLeaks as isLatestGo, lacksGo } from './probes.js';

const FOLDER = fileURLToPath(new URL('go-locks/', import.meta.url));
const SEEDS = 40;

describe.skipIf(lacksGo)('the lean runtime', () => {
  let protocol: ReturnType<typeof definePrograms>;
  beforeAll(() => {
    protocol = definePrograms({ base: FOLDER, programs: 'go test . -run $TEST', env: { TEST: '' } });
  }, BUILD_MS);

  const run = (TEST: string, seed = 1) => {
    const input = { name: 'test', summary: 'A test.', nodes: 1, until: '5s', protocol, options: { TEST } };
    return inMacrotask(() => runScenario(defineScenario(input), { seed: String(seed) }));
  };

  // An edit that does not match is skipped, and one that does not compile leads to an earlier overlay.
  it.skipIf(!isLatestGo)('is part of the module', () => {
    const { bytes } = buildGo(FOLDER, { isTest: true });
    expect(bytes.includes('runtime.splitbrainIdle')).toBe(true);
    expect(bytes.includes('runtime.stealWork')).toBe(false);
  });

  it('preempts less often at a mutex that no other goroutine has locked', async () => {
    const [alone, shared] = [await run('Private'), await run('Shared')];
    expect([alone.verdict, shared.verdict]).toEqual(['ok', 'ok']);
    expect(alone.result.events).toBeLessThan(0.7 * shared.result.events);
  });

  it.each([
    { test: 'SecondUserIsStarted', failuresMin: 4 },
    { test: 'SecondUserWakes', failuresMin: 8 },
  ])('still finds the race of Test$test', async ({ test, failuresMin }) => {
    let failures = 0;
    for (let seed = 1; seed <= SEEDS; seed++) if ((await run(test, seed)).verdict === 'violation') failures++;
    expect(failures).toBeGreaterThanOrEqual(failuresMin);
  });
});
