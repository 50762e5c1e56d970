import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { newLibraryFiles } from '../../cli/templates/new-library.js';
import { Workplace } from '../cli/workplace.js';
import { fencesOf } from '../tidy/repository.js';
import { itMatchesShownOutput } from './shown-output.js';

const page = 'docs/guides/libraries.md';
const text = readFileSync(new URL(`../../${page}`, import.meta.url), 'utf8');
const place = new Workplace();
afterAll(() => place.remove());

it.each(['adapter.js', 'scenario.yaml'])("shows the template's %s", (name) =>
  expect(text).toContain(newLibraryFiles('my-raft')[name]),
);

for (const fence of fencesOf(page, text)) {
  if (fence.info !== 'diff') itMatchesShownOutput(fence, place);
  else
    it('applies the fix', () => {
      const [before, after] = fence.text.split('\n').map((line) => line.slice(1));
      const library = readFileSync(join(place.folder, 'my-raft/raft.js'), 'utf8');
      expect(library).toContain(before);
      place.write('my-raft/raft.js', library.replace(before!, after!));
    });
}
