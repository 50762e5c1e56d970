import { readFileSync } from 'node:fs';
import { afterAll, describe, expect, it } from 'vitest';
import { Workplace } from '../host/cli/workplace.js';
import { fencesOf } from '../tidy/repository.js';
import { itMatchesShownOutput, linesOf, splitbrain, writeFilesOf } from './shown-output.js';

const place = new Workplace();
afterAll(() => place.remove());

describe.each(['docs/reference/handlers.md', 'docs/reference/disks.md'])('%s', (page) => {
  const fences = fencesOf(page, readFileSync(new URL(`../../${page}`, import.meta.url), 'utf8'));
  writeFilesOf(fences, place);
  for (const fence of fences) itMatchesShownOutput(fence, place);
  for (const line of linesOf(fences)) {
    it(line, async () => {
      const { output, status } = await splitbrain(line.slice('npx splitbrain '.length), place);
      expect(status, output).toBe(0);
    });
  }
});
