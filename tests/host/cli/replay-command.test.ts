import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Workplace } from './workplace.js';
import { RUNTIME_VERSION } from '../../../harness/stored/runtime-version.js';

let place: Workplace;
beforeAll(() => {
  place = new Workplace();
});
afterAll(() => place.remove());

/** Writes a repro file as a user would. Its scenario has a stale read only if the planted bug is enabled. */
function repro(fields: object): string {
  const about = {
    format: 'splitbrain-repro',
    version: 1,
    scenario: 'raft/bug-stale-read',
    seed: '1',
    runtimeVersion: RUNTIME_VERSION,
  };
  return place.write('repro.json', JSON.stringify({ ...about, ...fields }));
}

const stale = { bug: 'reads-local', property: 'linearizable' };
// This scenario expects a violation: its disks never sync, so a crash makes a majority lose data.
const careless = { scenario: 'raft/unsynced-disk-careless' };

describe('the saved run of a repro', () => {
  it.each([
    ['still fails', stale, 1, 'there', '✗ the failure still occurs'],
    [
      'passes without a read to check',
      { property: 'linearizable' },
      3,
      'gone',
      '? undecided: the saved run passes, but a gap',
    ],
    [
      'no longer fails',
      { property: 'Election Safety' },
      3,
      'gone',
      '? undecided: the failure is gone from this one run',
    ],
    ['fails differently', { ...stale, property: 'Log Matching' }, 1, 'another', '✗ a different failure occurs: '],
    ['names no property and fails', { bug: 'reads-local' }, 1, 'there', '✗ the failure still occurs'],
    ['names no property and passes', {}, 0, 'gone', '✓ the run passes'],
    ['was saved from a passing run', { digest: 'b3a1d879810a4c71' }, 0, 'gone', '✓ identical to the saved run'],
    [
      'ends undecided',
      { ...stale, settings: { 'budget.events': '20' } },
      3,
      null,
      '? undecided: this run does not show',
    ],
    [
      'names the violation that its scenario expects',
      { ...careless, property: 'Leader Completeness' },
      1,
      'there',
      '✗ the failure',
    ],
    ['hits the violation that its scenario expects', careless, 0, 'gone', '✓ the run passes'],
  ])('that %s is reported in the output and the exit status', async (_, fields, status, failure, says) => {
    const file = repro(fields);
    const replayed = await place.run(['replay', file, '--runs', '1']);
    expect([replayed.status, replayed.stdout.slice(0, says.length)]).toEqual([status, says]);
    expect(JSON.parse((await place.run(['replay', file, '--runs', '1', '--json'])).stdout)).toMatchObject({
      of: 'repro',
      failure,
    });
  });
});

describe('the HTML page of a replayed file', () => {
  const offered = (page: string): unknown => /"reproduce":"[^"]*"/.exec(readFileSync(place.path(page), 'utf8'))?.[0];

  it('shows the command that replays the repro or the trace', async () => {
    await place.run(['replay', repro(stale), '--html', 'repro.html']);
    expect(offered('repro.html')).toBe('"reproduce":"npx splitbrain replay repro.json"');
    await place.run(['run', 'raft/bug-stale-read', '--bug', 'none', '--trace', 'run.jsonl', '--html', 'run.html']);
    expect(offered('run.html')).toBe('"reproduce":"npx splitbrain run raft/bug-stale-read --seed 1 --bug none"');
    await place.run(['replay', 'run.jsonl', '--html', 'trace.html']);
    expect(offered('trace.html')).toBe('"reproduce":"npx splitbrain replay run.jsonl"');
  });
});

it('opens a trace from before its scenario was shortened, and calls it undecided', async () => {
  const stored = gunzipSync(readFileSync(new URL('../../golden/longer-intro.jsonl.gz', import.meta.url)));
  expect(await place.run(['replay', place.write('intro.jsonl', stored.toString())])).toMatchObject({ status: 3 });
});
