import { readFileSync } from 'node:fs';
import { afterAll, describe, expect, it } from 'vitest';
import { Workplace } from '../host/cli/workplace.js';
import { fencesOf } from '../tidy/repository.js';
import { editOf } from './shown-edits.js';
import { itMatchesShownOutput, itRunsShownCommands, writeFilesOf } from './shown-output.js';

/* Follows the recipes of docs/how-do-i.md in order, because later ones use and edit the files of earlier ones. */

const PAGE = 'docs/how-do-i.md';

const markdown = readFileSync(new URL(`../../${PAGE}`, import.meta.url), 'utf8');
const fences = fencesOf(PAGE, markdown);
const place = new Workplace();
afterAll(() => place.remove());

const contentOf = (file: string): string => readFileSync(place.path(file), 'utf8');

describe(PAGE, () => {
  writeFilesOf(fences, place);

  for (const fence of fences) {
    const edit = editOf(fence);
    if (edit !== undefined)
      it(`line ${fence.line}: edits ${edit.file}`, () => place.write(edit.file, edit.apply(contentOf(edit.file))));
    itMatchesShownOutput(fence, place);
    itRunsShownCommands(fence, place);
  }

  it.each([
    ['failure.html', 'One Holder'],
    ['one-holder.test.ts', 'expectFixed'],
    ['.splitbrain/lcov.info', 'lock.ts'],
    ['reports/fuzz.xml', '<testcase'],
  ])('writes %s', (file, text) => expect(contentOf(file)).toContain(text));

  it('has a command and a link to another page in every recipe', () => {
    const [, ...recipes] = markdown.split(/^### /m);
    const isComplete = (recipe: string): boolean =>
      recipe.includes('npx splitbrain ') && /\]\([\w/-]+\.md/.test(recipe);
    expect(recipes).not.toHaveLength(0);
    expect(recipes.filter((recipe) => !isComplete(recipe))).toEqual([]);
  });
});
