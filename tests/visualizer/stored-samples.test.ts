// A stored run has one digest and one outcome, whether it is replayed, opened, dropped on the page, or exported from there
// and replayed. The page's engine runs without a browser here, and page-files.test.ts has the buttons.

import { cpSync, existsSync, globSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { afterAll, describe, expect, it } from 'vitest';
import { fileKind } from '../../analysis/diagnosis/repro/file-kind.js';
import type { PageRecord } from '../../analysis/report/embed/embed-run.js';
import { shownOutcome } from '../../analysis/report/model/shown-verdict.js';
import { Workplace } from '../host/cli/workplace.js';
import { NIGHTLY } from '../optional.js';
import { dataSet } from '../outside-data/data-set.js';
import { engineWith, recordIn } from './engine-of-page.js';

const GOLDEN = fileURLToPath(new URL('../golden', import.meta.url));
const ofAllReleases = dataSet('stored', 'compat');

function textOf(file: string): string {
  const bytes = readFileSync(file);
  return String(file.endsWith('.gz') ? gunzipSync(bytes) : bytes);
}

/** Returns the folder from which a sample names its scenario, or undefined if a browser cannot run that scenario. */
function homeOf(root: string, sample: string): string | undefined {
  const [, file] = /"file": ?"([^"]+)"/.exec(textOf(join(root, sample)).slice(0, 500)) ?? [];
  if (file === undefined) return dirname(sample);
  const home = [dirname(sample), dirname(dirname(sample))].find((folder) => existsSync(join(root, folder, file)));
  const hasPrograms = home !== undefined && /^(programs|gotest):|definePrograms/m.test(textOf(join(root, home, file)));
  return hasPrograms ? undefined : home;
}

function samplesIn(root: string): [sample: string, home: string][] {
  return globSync('**/*.{json,jsonl,gz,yaml}', { cwd: root })
    .filter((file) => ['trace', 'repro'].includes(fileKind(file, textOf(join(root, file))) ?? ''))
    .toSorted()
    .flatMap((sample) => {
      const home = homeOf(root, sample);
      return home === undefined ? [] : [[sample, home] as [string, string]];
    });
}

function resultOf(record: Omit<PageRecord, 'events' | 'history'>) {
  return { digest: record.footer.digest, outcome: shownOutcome(record).verdict };
}

async function replayed(place: Workplace, file: string) {
  const { stdout, stderr } = await place.run(['replay', file, '--runs', '1', '--json']);
  expect(stdout, stderr).not.toBe('');
  const { digest, verdict, run } = JSON.parse(stdout);
  // The page keeps the name of a violation that the scenario expects, and only changes its sign.
  return { digest, outcome: run.verdict === 'violation' ? 'violation' : verdict };
}

function testSamples(root: string, countMin: number): void {
  const samples = existsSync(root) ? samplesIn(root) : [];
  const place = new Workplace();
  afterAll(() => place.remove());

  it('are found', () => expect(samples.length).toBeGreaterThanOrEqual(countMin));

  it.each(samples)('%s', async (sample, home) => {
    if (!existsSync(place.path(sample))) cpSync(root, place.folder, { recursive: true });
    // Older files do not say where their project is, so they are found only from there.
    const file = join(home, basename(sample));
    if (file !== sample) cpSync(place.path(sample), place.path(file));
    const command = await replayed(place, file);
    const { status, stderr } = await place.run(['export', file, '--to', 'html', '--out', 'page.html']);
    expect(status, stderr).toBe(0);
    const opened = recordIn(textOf(place.path('page.html')));
    expect(resultOf(opened), 'opened').toEqual(command);
    if (opened.readOnly !== undefined) return;

    const engine = engineWith(opened.own);
    const dropped = engine.read(textOf(place.path(sample)), basename(sample)) as PageRecord;
    expect(resultOf(dropped), 'dropped').toEqual(command);
    expect(resultOf(engine.openSaved(opened.repro!)), 'executed again').toEqual(command);
    const exported = place.write(join(home, 'exported.json'), dropped.repro!);
    expect(await replayed(place, exported), 'exported').toEqual(command);
  });
}

describe('the samples in tests/golden', () => testSamples(GOLDEN, 15));

describe('the samples of all releases', ofAllReleases.ifPresent.skip ? ofAllReleases.ifPresent : NIGHTLY, () =>
  testSamples(ofAllReleases.path, 50),
);
