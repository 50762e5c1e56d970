import { constants as fsConstants } from 'node:fs';
import { constants as osConstants } from 'node:os';
import { fileURLToPath } from 'node:url';
import { getSystemErrorMap } from 'node:util';
import { expect, test } from 'vitest';
import { Simulation } from '../../engine/index.js';
import { simulationConfig } from '../../harness/index.js';
import { loadScenario } from '../../host/input/loading/load.js';
import { inMacrotask } from '../../programs/index.js';
import { FS_CONSTANTS, OS_CONSTANTS } from '../../programs/system/linux-constants.js';
import { linuxErrorMap } from '../../programs/system/linux-errors.js';

// .ci/arm64 replays the same programs on arm64, and compares the digests.
const SCENARIO = fileURLToPath(new URL('../fixtures/platforms/scenario.yaml', import.meta.url));

test('programs see Linux on x64', async () => {
  const simulation = new Simulation(simulationConfig(await loadScenario(SCENARIO), { seed: '1' }));
  expect((await inMacrotask(() => simulation.run())).violations).toEqual([]);
  expect(Object.fromEntries(simulation.world.nodes.map(({ id, volatile }) => [id, volatile]))).toEqual({
    numbers: {
      flags: [0o4010000, 0o200000, 32],
      errorName: 'ECONNREFUSED 111',
      gzipSystem: [3, 3],
      file: 'ENOENT -2',
      tcp: 'ECONNREFUSED -111',
      udp: 'EADDRINUSE -98',
      signal: 'SIGUSR2 12',
    },
    modules: {
      resolved: 'theme/index.js',
      beside: 'red',
      module: ['modules.cjs', 'node_modules', 'modules.cjs'],
      isCached: true,
      stack: 'modules.cjs',
      fromWorkingDirectory: 'theme',
      written: [3, 4],
      wrongCase: ['ERR_MODULE_NOT_FOUND', 'ERR_MODULE_NOT_FOUND', 'ENOENT'],
      backslash: 'MODULE_NOT_FOUND',
      worker: 'child.js',
      child: 'child.js',
    },
    typed: { level: 3, delay: 2.197 },
    // Stored runs depend on every bit of these results, so a change needs a new rule.
    arithmetic: { functions: '51a7a4da', operator: 'a414b890' },
  });
});

test.runIf(process.platform === 'linux' && process.arch === 'x64')('the tables equal those of real Linux', () => {
  expect(fsConstants).toMatchObject(FS_CONSTANTS);
  expect(JSON.parse(JSON.stringify(osConstants))).toEqual(OS_CONSTANTS);
  expect(linuxErrorMap()).toEqual(getSystemErrorMap());
});
