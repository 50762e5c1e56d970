import { readdirSync, rmSync } from 'node:fs';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { NIGHTLY } from '../../optional.js';
import { Workplace } from './workplace.js';

let place: Workplace;
beforeEach(() => void (place = new Workplace()));
afterEach(() => place.remove());

const STALE_READ = 'raft/bug-stale-read';

it.each(['explain', 'replay', 'shrink'])('%s says how to get a failure if there is none', async (command) => {
  expect(await place.refusal([command])).toBe(
    `splitbrain: nothing to ${command}: no failure has been saved in this folder\n` +
      '  name a repro file, or find a failure first: splitbrain fuzz SCENARIO\n',
  );
});

it('a failing run becomes the latest failure, and a passing run does not replace it', async () => {
  const failed = JSON.parse((await place.run(['run', STALE_READ, '--seed', '5', '--json'])).stdout) as {
    digest: string;
  };
  expect((await place.run(['run', STALE_READ, '--bug', 'none'])).status).toBe(0);
  const { status, stdout, stderr } = await place.run(['replay', '--json']);
  expect([status, stderr]).toEqual([1, 'using the latest failure: .splitbrain/last-run.json\n']);
  expect(JSON.parse(stdout)).toMatchObject({ failure: 'there', digest: failed.digest });
});

it('fuzz and shrink each update the latest failure, regardless of --out', async () => {
  await place.run(['fuzz', 'lcr/random-placement', '--bug', 'relays-smaller', '--no-shrink', '--out', 'found']);
  const found = 'found/lcr-random-placement-relays-smaller-1';
  const shrunk = await place.run(['shrink', '--runs', '50', '--json']);
  expect([shrunk.status, shrunk.stderr]).toEqual([0, `using the latest failure: ${found}.json\n`]);
  const explained = await place.run(['explain', '--json']);
  expect([explained.status, explained.stderr]).toEqual([0, `using the latest failure: ${found}-small.json\n`]);

  rmSync(place.path('found'), { recursive: true });
  expect(await place.refusal(['replay'])).toContain(`the latest failure, ${found}-small.json, no longer exists`);
});

it('shrink continues from a minimized repro, and keeps that file', async () => {
  await place.run(['fuzz', 'lcr/random-placement', '--bug', 'relays-smaller', '--no-shrink']);
  const brief = JSON.parse((await place.run(['shrink', '--runs', '3', '--json'])).stdout);
  const further = await place.run(['shrink', '--runs', '50', '--json']);
  expect(further.status).toBe(0);
  expect(JSON.parse(further.stdout)).toMatchObject({ of: brief.repro, repro: brief.repro.replace('.json', '-2.json') });
});

it('a run reports its failure as usual if the repro cannot be saved', async () => {
  place.write('.splitbrain', 'a file, not a folder');
  expect(await place.run(['run', STALE_READ])).toMatchObject({ status: 1, stderr: '' });
});

it('explain saves the repro that it has shrunk, and that repro has the same key steps', NIGHTLY, async () => {
  await place.run(['fuzz', 'lcr/random-placement', '--bug', 'relays-smaller', '--no-shrink', '--out', 'found']);
  const found = 'found/lcr-random-placement-relays-smaller-1';
  const { stdout } = await place.run(['explain', `${found}.json`]);
  expect(stdout).toContain(`reproduce: npx splitbrain replay ${found}-small.json`);

  const ofOriginal = await place.run(['explain', `${found}.json`, '--json']);
  expect(ofOriginal.stderr).toContain(`${found}-small.json`);
  const ofSaved = await place.run(['explain', `${found}-small.json`, '--json']);
  expect(JSON.parse(ofSaved.stdout).keySteps).toEqual(JSON.parse(ofOriginal.stdout).keySteps);
  expect(
    readdirSync(place.path('found')).filter((name) => name.includes('-small.') || name.includes('-small-')),
  ).toHaveLength(1);
});
