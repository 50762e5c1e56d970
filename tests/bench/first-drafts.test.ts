import { cpSync, readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, it } from 'vitest';
import {
  DRAFT_SETS,
  HELD_OUT_DRAFTS,
  LIVENESS_HELD_OUT_DRAFTS,
  LIVENESS_TUNING_DRAFTS,
  scenarioFileOf,
  TUNING_DRAFTS,
} from '../../bench/first-drafts/drafts.js';
import { keysOf, type Step } from '../../bench/first-drafts/list-append.js';
import { runScenario, withSettings } from '../../harness/index.js';
import { loadScenario } from '../../host/input/loading/load.js';
import { Workplace } from '../host/cli/workplace.js';

const FOLDER = fileURLToPath(new URL('../../bench/first-drafts', import.meta.url));
const SAFETY_DRAFTS = [...TUNING_DRAFTS, ...HELD_OUT_DRAFTS];
const LIVENESS_DRAFTS = [...LIVENESS_TUNING_DRAFTS, ...LIVENESS_HELD_OUT_DRAFTS];
const DRAFTS = Object.values(DRAFT_SETS).flat();
const TRANSACTION_DRAFTS = ['intents', 'row-locks'];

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
  if (file.endsWith('.json')) {
    const { failure } = JSON.parse((await place.run(['replay', file, '--runs', '1', '--json'])).stdout);
    expect(['there', 'gone']).toContain(failure);
    return failure === 'there';
  }
  const { status, stderr } = await place.run(['run', file]);
  expect([0, 1], stderr).toContain(status);
  return status === 1;
}

/** Returns true if clients ask for a key in the second half of the witness, and no transaction with it succeeds. */
async function blocksKey(file: string, text: string): Promise<boolean> {
  place.write(file, text);
  const scenario = await loadScenario(place.path(file));
  const { result, verdict, bug } = runScenario(scenario, { seed: '1' });
  if (bug === undefined) expect(verdict, file).toBe('ok');
  const late = result.history.filter(({ time }) => time > scenario.until / 2);
  const keysIn = (type: string): string[] =>
    keysOf(late.filter((event) => event.type === type).flatMap(({ value }) => value as Step[]));
  const served = keysIn('ok');
  return keysIn('invoke').some((key) => !served.includes(key));
}

it('each draft belongs to one set, and a third are held out', () => {
  expect(readdirSync(FOLDER).filter((name) => !name.includes('.'))).toEqual(DRAFTS.toSorted());
  expect(3 * HELD_OUT_DRAFTS.length).toBeGreaterThanOrEqual(SAFETY_DRAFTS.length);
  expect(3 * LIVENESS_HELD_OUT_DRAFTS.length).toBeGreaterThanOrEqual(LIVENESS_DRAFTS.length);
});

it.each(DRAFTS)('each bug of %s has a witness, which the corrected twin passes', async (draft) => {
  const { protocol } = await loadScenario(scenarioFileOf(draft));
  const showsHarm = TRANSACTION_DRAFTS.includes(draft) ? blocksKey : violates;
  const witnesses = readdirSync(`${FOLDER}/${draft}/witnesses`);
  expect(witnesses.map((name) => name.split('.')[0]).sort()).toEqual(Object.keys(protocol.bugs).sort());
  for (const name of witnesses) {
    const file = `bench/first-drafts/${draft}/witnesses/${name}`;
    const text = readFileSync(place.path(file), 'utf8');
    expect(await showsHarm(file, text), name).toBe(true);
    expect(await showsHarm(file, text.replace(/^ *"?bug"?: .*\n/m, '')), name).toBe(false);
  }
});

it.each([
  ['gossip', ['n1', 'n5']],
  ['regions', ['d1', 'd2', 'd3']],
  ['leader-latch', ['app1', 'app2', 'app3']],
  ['row-locks', ['cn1', 'cn2', 'cn3']],
  ['auto-failover', ['db1', 'db2', 'db3']],
])('the corrected %s survives the loss of any of %j', async (draft, replaceable) => {
  const written = await loadScenario(scenarioFileOf(draft));
  for (const target of replaceable) {
    const faults = JSON.stringify([{ do: 'crash', target, at: '1s' }]);
    const scenario = withSettings(written, { faults, 'swarm.permanent': 'true' });
    const { verdict, warnings } = runScenario(scenario, { seed: '1' });
    expect({ verdict, warnings }, target).toEqual({ verdict: 'ok', warnings: [] });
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
