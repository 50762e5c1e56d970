import { cpSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import * as fc from 'fast-check';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { cellOf, fuzzArguments, judge, runCells } from '../../bench/matrix/cells.js';
import { DEFECTS } from '../../bench/matrix/defects.js';
import { WAYS } from '../../bench/matrix/ways.js';
import { Workplace } from '../host/cli/workplace.js';
import { BUILD_MS, lacksGo } from '../programs/wasm/probes.js';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const SYSTEMS = `${ROOT}bench/matrix/systems`;

async function sample(items, count, seed) {
  return (await fc.sample(fc.subarray(items, { minLength: count, maxLength: count }), { seed, numRuns: 1 }))[0];
}

/** A line that this result has too is not specific to a cell. */
let reference;
beforeAll(() => {
  reference = runCells(ROOT, SYSTEMS, WAYS[0], ['none']);
});

/** Like `runCells`, but all cells share this process's worker, which loads and optimizes the code only once. */
async function cellsOf(way, defects) {
  const place = new Workplace();
  onTestFinished(() => place.remove());
  cpSync(SYSTEMS, place.folder, { recursive: true });
  const command = (...words) => expect(place.spawn(words)).toMatchObject({ status: 0 });
  const scenario = way.prepare({ folder: place.folder, command });
  const cells = [];
  for (const defect of defects) cells.push(cellOf(way, defect, await place.run(fuzzArguments(scenario, way, defect))));
  return cells;
}

/** Runs the correct system and some broken ones in one way. */
async function wrongCells(language, defectCount, seed) {
  const candidates = WAYS.filter((way) => way.language === language && way.hasCheck);
  const [way] = await sample(candidates, 1, seed);
  const cells = await cellsOf(way, ['none', ...(await sample(Object.keys(DEFECTS), defectCount, seed))]);
  expect(cells).toHaveLength(defectCount + 1);
  return cells.filter((cell) => judge(cell, [...reference, ...cells]).startsWith('FALSE')).map(({ output }) => output);
}

it.each([1, 2])('sample %i of the broken handlers gets no false ✓', async (seed) => {
  expect(await wrongCells('handlers', 2, seed)).toEqual([]);
});

it('a sample of the broken Node servers gets no false ✓', async () => {
  expect(await wrongCells('node', 2, 3)).toEqual([]);
});

it.skipIf(lacksGo)('a sample of the broken Go servers gets no false ✓', { timeout: BUILD_MS }, async () => {
  expect(await wrongCells('go', 1, 4)).toEqual([]);
});

it('a ✓ is false unless it names a limit of its own that can hide the defect', () => {
  const green = (defect, ...notChecked) => ({ way: WAYS[0], defect, status: 0, isGreen: true, notChecked });
  const noCrash = 'faults: no crash fault was injected';
  const forgetful = green('forgets-after-a-crash', noCrash);
  expect(judge(forgetful, [forgetful, green('none')])).toBe('limit named');
  expect(judge(forgetful, [forgetful, green('none', noCrash)])).toBe('FALSE ✓');
  expect(judge(green('drops-writes', noCrash), [green('none')])).toBe('FALSE ✓');
});
