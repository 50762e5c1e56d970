import { cpSync, readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, it } from 'vitest';
import {
  HELD_OUT_DRAFTS,
  LIVENESS_HELD_OUT_DRAFTS,
  LIVENESS_TUNING_DRAFTS,
  TUNING_DRAFTS,
} from '../../bench/first-drafts/drafts.js';
import { loadScenario } from '../../runner/input/loading/load.js';
import { Workplace } from '../cli/workplace.js';

const FOLDER = fileURLToPath(new URL('../../bench/first-drafts', import.meta.url));
const SAFETY_DRAFTS = [...TUNING_DRAFTS, ...HELD_OUT_DRAFTS];
const LIVENESS_DRAFTS = [...LIVENESS_TUNING_DRAFTS, ...LIVENESS_HELD_OUT_DRAFTS];
const DRAFTS = [...SAFETY_DRAFTS, ...LIVENESS_DRAFTS];

const place = new Workplace();
cpSync(FOLDER, place.path('bench/first-drafts'), { recursive: true });
afterAll(() => place.remove());

/** Returns true if the witness ends in a violation. */
async function violates(file: string, text: string): Promise<boolean> {
  place.write(file, text);
  if (file.endsWith('.txt')) {
    const { status, stderr } = await place.run(['script', file, '--update']);
    expect(status, stderr).toBe(0);
    return readFileSync(place.path(file), 'utf8').includes('BROKEN');
  }
  const { status, stderr } = await place.run(file.endsWith('.json') ? ['replay', file, '--runs', '1'] : ['run', file]);
  expect([0, 1], stderr).toContain(status);
  return status === 1;
}

it('each draft belongs to one set, and a third are held out', () => {
  expect(readdirSync(FOLDER).filter((name) => !name.includes('.'))).toEqual(DRAFTS.toSorted());
  expect(3 * HELD_OUT_DRAFTS.length).toBeGreaterThanOrEqual(SAFETY_DRAFTS.length);
  expect(3 * LIVENESS_HELD_OUT_DRAFTS.length).toBeGreaterThanOrEqual(LIVENESS_DRAFTS.length);
});

it.each(DRAFTS)('each bug of %s has a witness, which the corrected twin passes', async (draft) => {
  const { protocol } = await loadScenario(`${FOLDER}/${draft}/scenario.ts`);
  const witnesses = readdirSync(`${FOLDER}/${draft}/witnesses`);
  expect(witnesses.map((name) => name.split('.')[0]).sort()).toEqual(Object.keys(protocol.bugs).sort());
  for (const name of witnesses) {
    const file = `bench/first-drafts/${draft}/witnesses/${name}`;
    const text = readFileSync(place.path(file), 'utf8');
    expect(await violates(file, text), name).toBe(true);
    expect(await violates(file, text.replace(/^ *"?bug"?: .*\n/m, '')), name).toBe(false);
  }
});

it('replay rejects a longer timeout that fixes nothing', async () => {
  cpSync(`${FOLDER}/isr`, place.path('edited'), { recursive: true });
  const repro = fileURLToPath(new URL('../fixtures/deposed-leader.json', import.meta.url));
  // This process would keep the code from before the edit.
  expect(place.spawn(['replay', repro, '--runs', '1']).status).toBe(1);
  const source = readFileSync(place.path('edited/protocol.ts'), 'utf8');
  place.write('edited/protocol.ts', source.replace('SESSION = ms(200)', 'SESSION = ms(400)'));
  const report = JSON.parse((await place.run(['replay', repro, '--json'])).stdout);
  expect(report).toMatchObject({ run: { verdict: 'ok' }, failure: 'there' });
});

it.each([
  ['chain', 'lease-from-earlier-boot', 'linearizable'],
  ['isr', 'admits-after-restart', 'Committed Entries Agree'],
])('a default campaign on %s finds %s', async (draft, bug, property) => {
  const file = `bench/first-drafts/${draft}/scenario.ts`;
  const { stdout } = await place.run(['fuzz', file, '--bug', bug, '--no-shrink', '--json']);
  expect(JSON.parse(stdout).failures).toMatchObject([{ property }]);
});
