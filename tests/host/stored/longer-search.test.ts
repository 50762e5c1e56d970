import { readdirSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import { Workplace } from '../cli/workplace.js';
import { NIGHTLY } from '../../optional.js';

const place = new Workplace();
afterAll(() => place.remove());

const SCENARIO = `name: mine
summary: A register.
protocol: abd
nodes: 3
until: 500ms
clients: { count: 2, operations: [{ request: read }, { request: write }] }
check: { model: kv, consistency: linearizable }
`;
const EDITED = `${SCENARIO}# A comment.\n`;

const filesIn = (folder: string, extension: string) =>
  readdirSync(place.path(folder)).filter((name) => name.endsWith(extension));

async function fuzz(source: string, out: string, runs: number, ...more: string[]) {
  place.write('mine.yaml', source);
  const { stdout, stderr } = await place.run([
    'fuzz',
    'mine.yaml',
    '--runs',
    `${runs}`,
    '--out',
    out,
    '--json',
    ...more,
  ]);
  return { runs: stdout === '' ? undefined : JSON.parse(stdout).runs, stderr };
}

it('a longer campaign of other code is kept aside, and --resume finds it again', async () => {
  await fuzz(SCENARIO, 'kept', 6);
  expect((await fuzz(EDITED, 'kept', 2)).stderr).toContain('mine-yaml.earlier.campaign');
  expect(await fuzz(SCENARIO, 'kept', 1, '--resume')).toMatchObject({ runs: 6 });
  expect(filesIn('kept', '.campaign')).toEqual(['mine-yaml.campaign']);
});

it('--resume prefers the longest campaign of this code', NIGHTLY, async () => {
  await fuzz(SCENARIO, 'longest', 6);
  await fuzz(EDITED, 'longest', 2);
  await fuzz(SCENARIO, 'longest', 3);
  expect(await fuzz(SCENARIO, 'longest', 1, '--resume')).toMatchObject({ runs: 6 });
});

it('a campaign of other code that is not longer is replaced', NIGHTLY, async () => {
  await fuzz(SCENARIO, 'replaced', 2);
  expect((await fuzz(EDITED, 'replaced', 2)).stderr).not.toContain('earlier');
  expect(filesIn('replaced', '.campaign')).toEqual(['mine-yaml.campaign']);
  expect((await fuzz(SCENARIO, 'replaced', 2, '--resume')).stderr).toContain('was written before a change');
});

it('a larger exploration of other code is kept aside, and --resume finds it again', async () => {
  const explore = async (source: string, states: number, ...more: string[]) => {
    place.write('mine.yaml', source);
    const bounds = ['--bound', 'requests=2', '--states', `${states}`];
    return place.run(['explore', 'mine.yaml', ...bounds, '--out', 'explored', '--json', ...more]);
  };
  await explore(SCENARIO, 3_000);
  expect((await explore(EDITED, 100)).stderr).toContain('.earlier.checkpoint');
  const resumed = await explore(SCENARIO, 200, '--resume');
  expect(resumed.status).toBe(3);
  expect(JSON.parse(resumed.stdout).states).toBeGreaterThanOrEqual(3_000);
});
