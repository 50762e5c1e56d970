import { fileURLToPath } from 'node:url';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { judge, runCells } from '../../bench/matrix/cells.js';
import { DEFECTS } from '../../bench/matrix/defects.js';
import { WAYS } from '../../bench/matrix/ways.js';
import { BUILD_MS, lacksGo } from '../runtime/wasm/probes.js';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const SYSTEMS = `${ROOT}bench/matrix/systems`;
const SEED = 1;

function sample(items, count, seed) {
  return fc.sample(fc.subarray(items, { minLength: count, maxLength: count }), { seed, numRuns: 1 })[0];
}

/** The correct system is run in each way too, so that a line which every result has does not count. */
function wrongCells(language, wayCount, defectCount) {
  const candidates = WAYS.filter((way) => way.language === language && way.hasCheck);
  const cells = sample(candidates, wayCount, SEED).flatMap((way, i) =>
    runCells(ROOT, SYSTEMS, way, ['none', ...sample(Object.keys(DEFECTS), defectCount, SEED + i)]),
  );
  expect(cells).toHaveLength(wayCount * (defectCount + 1));
  return cells.filter((cell) => judge(cell, cells).startsWith('FALSE')).map(({ output }) => output);
}

it('a sample of the broken handlers gets no false ✓', () => {
  expect(wrongCells('handlers', 2, 2)).toEqual([]);
});

it('a sample of the broken Node servers gets no false ✓', () => {
  expect(wrongCells('node', 2, 1)).toEqual([]);
});

it.skipIf(lacksGo)('a sample of the broken Go servers gets no false ✓', { timeout: BUILD_MS }, () => {
  expect(wrongCells('go', 2, 1)).toEqual([]);
});

it('a ✓ is false unless it names a limit of its own that can hide the defect', () => {
  const green = (defect, ...notChecked) => ({ way: WAYS[0], defect, status: 0, isGreen: true, notChecked });
  const noCrash = 'faults: no crash fault was injected';
  const forgetful = green('forgets-after-a-crash', noCrash);
  expect(judge(forgetful, [forgetful, green('none')])).toBe('limit named');
  expect(judge(forgetful, [forgetful, green('none', noCrash)])).toBe('FALSE ✓');
  expect(judge(green('drops-writes', noCrash), [green('none')])).toBe('FALSE ✓');
});
