import { readFileSync } from 'node:fs';
import { afterAll, describe } from 'vitest';
import { Workplace } from '../host/cli/workplace.js';
import { fencesOf } from '../tidy/repository.js';
import { itMatchesShownOutput, itRunsShownCommands, writeFilesOf } from './shown-output.js';

const place = new Workplace();
afterAll(() => place.remove());

describe.each(['docs/reference/handlers.md', 'docs/reference/disks.md'])('%s', (page) => {
  const fences = fencesOf(page, readFileSync(new URL(`../../${page}`, import.meta.url), 'utf8'));
  writeFilesOf(fences, place);
  for (const fence of fences) itMatchesShownOutput(fence, place);
  for (const fence of fences) itRunsShownCommands(fence, place);
});
