import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { newDocumentFiles } from '../../host/cli/templates/new-document.js';
import { libraryScenario, newLibraryFiles } from '../../host/cli/templates/new-library.js';
import { Workplace } from '../host/cli/workplace.js';
import { fencesOf } from '../tidy/repository.js';
import { itMatchesShownOutput } from './shown-output.js';

const page = 'docs/guides/libraries.md';
const text = readFileSync(new URL(`../../${page}`, import.meta.url), 'utf8');
const place = new Workplace();
afterAll(() => place.remove());

it.each(['adapter.ts', 'scenario.ts', 'my-raft.test.ts'])("shows the library's %s", (name) => {
  expect(text).toContain(newLibraryFiles('my-raft')[name]);
});

it.each(['adapter.js', 'scenario.yaml'])("shows the document's %s", (name) => {
  expect(text).toContain(newDocumentFiles('notes')[name]);
});

/** The files that the page's diffs change, in their order. */
const fixedFiles = ['my-raft/raft.ts', 'notes/replica.js'];

for (const fence of fencesOf(page, text)) {
  const [, script] = /^# (\S+\.txt)\n/.exec(fence.text) ?? [];
  if (script !== undefined) it('saves the script', () => void place.write(script, fence.text));
  else if (fence.info !== 'diff') itMatchesShownOutput(fence, place);
  else
    it('applies the fix', () => {
      const file = fixedFiles.shift()!;
      const [before, after] = fence.text.split('\n').map((line) => line.slice(1));
      const library = readFileSync(join(place.folder, file), 'utf8');
      expect(library).toContain(before);
      place.write(file, library.replace(before!, after!));
    });
}

const reportOf = async (line: string) => JSON.parse((await place.run(`${line} --json`.split(' '))).stdout);

it('lists the ready-made checks as checked for the fixed library', async () => {
  const { checked } = await reportOf('fuzz my-raft/scenario.ts --runs 2');
  expect(checked.map(({ check }) => check)).toEqual(
    expect.arrayContaining([
      'Election Safety',
      'State Machine Safety',
      'Apply Order',
      'Acknowledged Writes',
      'terms',
      'votes',
    ]),
  );
});

it('classifies the fixed library as CP', async () => {
  place.write('my-raft/operations.yaml', libraryScenario('my-raft', './adapter.ts'));
  const { stdout } = await place.run(['cap', 'my-raft/operations.yaml', '--seeds', '1']);
  expect(stdout).toMatch(/my-raft.* CP\b/);
});

it('studies the fixed library beside the built-in Raft', async () => {
  place.write('both.yaml', 'name: Two Rafts\nscenarios: [my-raft/scenario.ts, raft/happy-path]\nseeds: 2\n');
  const { status, stdout } = await place.run(['study', 'both.yaml', '--out', 'both', '--full']);
  expect([status, stdout]).toEqual([0, expect.stringMatching(/my-raft.* 0 of 2[^]*raft\/happy-path.* 0 of 2/)]);
});

it('has a workload in which later renames do not erase a divergence', async () => {
  // Without a tie-break, each replica keeps the first of two concurrent renames that it sees.
  for (const [name, content] of Object.entries(newDocumentFiles('ties')))
    place.write(`ties/${name}`, content.replace('edit.author > rival.author', 'false'));
  const { stdout } = await place.run(['run', 'ties/scenario.yaml', '--seed', '3']);
  expect(stdout).toMatch(/violation: Convergence\n.*document\.title-/);
});
