import { readFileSync } from 'node:fs';
import { afterAll, describe, expect, it } from 'vitest';
import { readStudy } from '../../host/tasks/study/plan.js';
import { Workplace } from '../host/cli/workplace.js';
import { fencesOf, type Fence } from '../tidy/repository.js';
import { fileNameOf, itMatchesShownOutput, splitbrain, writeFilesOf } from './shown-output.js';

const place = new Workplace();
afterAll(() => place.remove());

function fencesIn(page: string): Fence[] {
  return fencesOf(page, readFileSync(new URL(`../../${page}`, import.meta.url), 'utf8'));
}

describe('docs/reference/studies.md', () => {
  const fences = fencesIn('docs/reference/studies.md');
  writeFilesOf(fences, place);
  for (const fence of fences) itMatchesShownOutput(fence, place);

  it.each([
    { file: 'failover.yaml', configurations: 1 },
    { file: 'replicas.yaml', configurations: 2 },
    { file: 'regions.yaml', configurations: 1 },
  ])('$file is a valid study', ({ file, configurations }) => {
    const { text } = fences.find((fence) => fileNameOf(fence) === file)!;
    expect(readStudy(text, file).configurations).toHaveLength(configurations);
  });
});

it.each([
  { page: 'trace-inputs', table: 0, format: 'outages' },
  { page: 'trace-inputs', table: 1, format: 'latencies' },
  { page: 'link-logs', table: 0, format: 'links' },
])('import reads the example of the page $page as $format', async ({ page, table, format }) => {
  const tables = fencesIn(`docs/reference/${page}.md`).filter(({ info }) => info === 'csv');
  place.write('example.csv', tables[table]!.text);
  const { output, status } = await splitbrain('import example.csv', place);
  expect(status, output).toBe(0);
  expect(output.split('\n')[0]).toMatch(new RegExp(`^example.csv +${format}$`));
});
