import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Workplace } from './workplace.js';

let place: Workplace;
beforeAll(() => {
  place = new Workplace();
});
afterAll(() => place.remove());

function stored(name: string): Buffer {
  return readFileSync(new URL(`../../golden/legacy/${name}`, import.meta.url));
}

describe('a file that release 1.3.0 wrote before its protocol was corrected', () => {
  it.each([
    { name: 'silent-fallback', status: 3, says: 'recorded under earlier rules' },
    { name: 'unconfirmed-answer', status: 3, says: 'recorded under earlier rules' },
    { name: 'presumed-commit', status: 3, says: 'all events match but the' },
  ])('the trace $name says $says', async ({ name, status, says }) => {
    const trace = place.write('run.jsonl', gunzipSync(stored(`${name}.jsonl.gz`)).toString());
    expect(await place.run(['replay', trace])).toMatchObject({ status, stdout: expect.stringContaining(says) });
  });

  it('a repro that still fails says that its run has changed, unlike a new one', async () => {
    const note = "the digest differs from the saved run's";
    const earlier = await place.run(['replay', place.write('repro.json', stored('lost-hint.json').toString())]);
    expect(earlier.stdout).toContain('the failure still occurs');
    expect(earlier.stdout).toContain(`${note} (f38e9ae2d0f487b7)`);
    await place.run(['fuzz', 'quorum/bug-lost-hint', '--bug', 'forgets-hint-at-once', '--runs', '1', '--no-shrink']);
    expect(await place.run(['replay'])).toMatchObject({ status: 1, stdout: expect.not.stringContaining(note) });
  });
});
