import { cpSync, readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { NIGHTLY } from '../../optional.js';
import { writeRelayYaml } from './relay-files.js';
import { Workplace } from './workplace.js';

/** The project of a broken register. */
let project: Workplace;
/** A project with a correct scenario of another name, in a file of the same name. */
let other: Workplace;
/** A project with a correct scenario of the same name. */
let namesake: Workplace;
let empty: Workplace;
let repro: string;

beforeAll(async () => {
  project = new Workplace();
  other = new Workplace();
  namesake = new Workplace();
  empty = new Workplace();
  writeRelayYaml(project, 'scenario.yaml', { options: { cache: true } });
  writeRelayYaml(other, 'scenario.yaml', { name: 'another' });
  writeRelayYaml(namesake, 'scenario.yaml');
  await project.run(['run', 'scenario.yaml', '--trace', 'run.jsonl']);
  repro = project.path('.splitbrain/last-run.json');
});
afterAll(() => Promise.all([project, other, namesake, empty].map((place) => place.remove())));

async function expectFailure(place: Workplace, file: string): Promise<void> {
  const { stdout, stderr } = await place.run(['replay', file, '--json']);
  expect(stdout, stderr).toContain('"failure": "there"');
}

/** Returns the repro as releases up to 1.6 wrote it. */
function withoutBase(): string {
  return readFileSync(repro, 'utf8').replace(/ *"base": .*\n/, '');
}

describe('a repro', () => {
  it('keeps the path that the command was given, and says from where', () => {
    expect(JSON.parse(readFileSync(repro, 'utf8'))).toMatchObject({ file: 'scenario.yaml', base: '..' });
  });

  it('runs its own scenario from any folder', async () => {
    for (const place of [project, other, namesake, empty]) await expectFailure(place, repro);
  });

  it('moves with its project', async () => {
    cpSync(project.folder, namesake.path('moved'), { recursive: true });
    const { stdout } = await namesake.run(['export', 'moved/.splitbrain/last-run.json', '--to', 'repro']);
    expect(JSON.parse(stdout)).toMatchObject({ file: 'moved/scenario.yaml' });
  });

  it('still works in its project after it has been copied elsewhere', async () => {
    await expectFailure(project, empty.path(empty.write('deep/er/copy.json', readFileSync(repro))));
  });

  it('is shrunk, explained, explored and exported from another project', NIGHTLY, async () => {
    expect((await namesake.run(['shrink', repro, '--out', 'small.yaml'])).stderr).toBe('');
    await expectFailure(empty, namesake.path('small.yaml'));
    expect((await namesake.run(['explain', 'small.yaml'])).stdout).toContain('linearizable');
    expect((await namesake.run(['explore', '--from', repro, '--at', '3', '--bound', 'faults=0'])).status).toBe(1);
    const { stdout } = await namesake.run(['export', repro, '--to', 'test']);
    expect(stdout).toContain(`${project.folder.split('/').at(-1)!}/scenario.yaml`);
  });
});

describe('a file without a base', () => {
  it.each(['.splitbrain/old.json', '.splitbrain/deep/old.json', 'old.json'])(
    'finds its scenario from %s',
    async (file) => {
      project.write(file, withoutBase());
      for (const place of [project, other, empty]) await expectFailure(place, project.path(file));
    },
  );

  it('may be a trace', async () => {
    for (const place of [other, empty]) expect((await place.run(['replay', project.path('run.jsonl')])).status).toBe(1);
    await other.run(['export', project.path('run.jsonl'), '--to', 'repro', '--out', 'of-trace.json']);
    await expectFailure(namesake, other.path('of-trace.json'));
  });

  it('opens if its path leads to a single scenario that has been renamed', async () => {
    other.write('stray.json', withoutBase());
    const { status, stderr } = await other.run(['replay', 'stray.json', '--runs', '1']);
    expect([status, stderr]).toEqual([3, expect.stringMatching(/"relay".*"another"/)]);
  });
});
