import { readFileSync } from 'node:fs';
import { afterAll, describe, expect, it } from 'vitest';
import { Workplace } from '../host/cli/workplace.js';
import { NIGHTLY } from '../optional.js';
import { fencesOf } from '../tidy/repository.js';
import { modelDowntimes } from './election-model.js';
import { editOf } from './shown-edits.js';
import { itMatchesShownOutput, splitbrain, writeFilesOf } from './shown-output.js';

/* Follows docs/guides/forks.md in order, and compares its study with an independent model. */

const page = 'docs/guides/forks.md';
const markdown = readFileSync(new URL(`../../${page}`, import.meta.url), 'utf8');
const fences = fencesOf(page, markdown);
const place = new Workplace();
afterAll(() => place.remove());

const SEEDS = 500;
const MODEL_SAMPLES = 10_000;
/** The accepted distance from the model, in standard errors. Each of 18 comparisons exceeds it with probability 0.0005. */
const Z = 3.5;

interface Estimate {
  readonly mean: number;
  readonly low: number;
  readonly high: number;
}

interface Row {
  readonly settings: Readonly<Record<string, string>>;
  readonly estimates: Readonly<Record<string, Estimate>>;
  readonly difference?: { readonly estimates: Readonly<Record<string, Estimate>> };
}

const meanOf = (values: readonly number[]): number => values.reduce((sum, value) => sum + value) / values.length;
const whole = (value: number): string => Math.round(value).toLocaleString('en').replace('-', '−');

describe(page, () => {
  writeFilesOf(fences, place);
  for (const fence of fences) {
    const edit = editOf(fence);
    if (edit !== undefined)
      it(`line ${fence.line}: edits ${edit.file}`, () => {
        place.write(edit.file, edit.apply(readFileSync(place.path(edit.file), 'utf8')));
      });
    itMatchesShownOutput(fence, place);
  }

  it("the table has the study's results, which agree with the model", { ...NIGHTLY, timeout: 300_000 }, async () => {
    const { output } = await splitbrain('study elections.yaml --out elections --json', place);
    const { scenarios } = JSON.parse(output) as { scenarios: Row[] };
    expect(scenarios.length).toBe(6);
    const lines = scenarios.map(({ settings, estimates, difference }) => {
      const isFork = settings['protocol'] !== 'raft';
      const follower = [150, Number(settings['options.electionTimeoutMsMax'])] as const;
      const model = modelDowntimes({ follower, candidate: isFork ? [23, 46] : follower }, MODEL_SAMPLES);
      const [mean, median, p95] = ['', ' median', ' p95'].map((name) => estimates[`new leader${name}`]!.mean);
      const expected = meanOf(model);
      const deviation = Math.sqrt(meanOf(model.map((value) => (value - expected) ** 2)));
      const error = Math.sqrt(1 / SEEDS + 1 / MODEL_SAMPLES);
      expect(Math.abs(mean! - expected)).toBeLessThan(Z * deviation * error);
      for (const [fraction, value] of [
        [0.5, median!],
        [0.95, p95!],
      ] as const) {
        const below = model.filter((one) => one <= value).length / MODEL_SAMPLES;
        expect(Math.abs(below - fraction)).toBeLessThan(Z * Math.sqrt(fraction * (1 - fraction)) * error);
      }
      const paired = difference?.estimates['new leader'];
      const change = paired ? `${whole(paired.mean)} (${whole(paired.low)} to ${whole(paired.high)}) ` : '';
      const figures = [median!, p95!, mean!, expected].map(whole).join(' | ');
      return `| ${follower.join('–')} | ${isFork ? '23–46' : 'the same'} | ${figures} | ${change}|`;
    });
    const shown = markdown.split('\n').filter((line) => line.startsWith('| 150–'));
    expect(shown.toSorted()).toEqual(lines.toSorted());
  });
});
