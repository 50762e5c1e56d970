import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { DRAFT_SETS, scenarioFileOf } from '../../bench/first-drafts/drafts.js';
import { deadlinesOf, MACHINE_TOLERANCE, meanChangeOf, WARM_UP_SECONDS } from '../../bench/rates/falling-rates.js';
import { measureRate } from '../../bench/rates/measure-rate.js';
import { readRates, recordRate, type Rate } from '../../bench/rates/recorded-rates.js';
import { PlanRandom } from '../../harness/search-entry.js';
import { loadScenario } from '../../host/input/loading/load.js';

const RECORDED: Rate = { name: 'xa bug', failures: 10, seeds: 300, seconds: 10, referenceMs: 40 };

/** Returns the times of the first failures of a Poisson process. */
function failureTimes(random: PlanRandom, count: number, secondsPerFailure: number): number[] {
  let time = 0;
  return Array.from({ length: count }, () => (time -= secondsPerFailure * Math.log(1 - random.unit())));
}

/** Returns the fraction of the checks that miss a deadline, on the slowest machine that is tolerated. */
function alarmsOf(failures: number, loss: number, trials: number): number {
  const random = new PlanRandom('rates');
  const ofOneSecond = deadlinesOf({ ...RECORDED, failures, seconds: 1 }, RECORDED.referenceMs);
  let alarms = 0;
  for (let trial = 0; trial < trials; trial++) {
    const recordedSeconds = failureTimes(random, failures, 1).at(-1)!;
    const times = failureTimes(random, failures, loss * MACHINE_TOLERANCE);
    if (times.some((time, index) => time > recordedSeconds * (ofOneSecond[index]! - WARM_UP_SECONDS))) alarms++;
  }
  return alarms / trials;
}

describe('the deadlines of a check', () => {
  it.each([4, 10])('are rarely missed by an unchanged rate with %i recorded failures', (failures) => {
    expect(alarmsOf(failures, 1, 100_000)).toBeLessThan(0.0007);
  });

  it('are usually missed by a tenth of the rate', () => {
    expect(alarmsOf(10, 10, 1_000)).toBeGreaterThan(0.8);
  });

  it('follow the speed of the machine', () => {
    // All ten failures fall into the record's fraction q of the time with a probability of q^10 = 0.00017.
    const fraction = 0.00017 ** (1 / 10);
    const seconds = (MACHINE_TOLERANCE * RECORDED.seconds * (1 - fraction)) / fraction;
    expect(deadlinesOf(RECORDED, RECORDED.referenceMs)[0]).toBeCloseTo(WARM_UP_SECONDS + seconds);
    expect(deadlinesOf(RECORDED, 3 * RECORDED.referenceMs)[0]).toBeCloseTo(WARM_UP_SECONDS + 3 * seconds);
  });
});

it.each([
  { bugs: 100, seconds: 20, referenceMs: 40, change: 0.5, hasFallen: true },
  { bugs: 100, seconds: 20, referenceMs: 80, change: 1, hasFallen: false },
  { bugs: 100, seconds: 12.5, referenceMs: 40, change: 0.8, hasFallen: false },
  { bugs: 2, seconds: 20, referenceMs: 40, change: 0.5, hasFallen: false },
])(
  'the mean of $bugs bugs at $change of their rates has fallen: $hasFallen',
  ({ bugs, change, hasFallen, ...times }) => {
    const pairs = Array.from({ length: bugs }, () => ({ recorded: RECORDED, measured: { ...RECORDED, ...times } }));
    expect(meanChangeOf(pairs)).toEqual({ change: expect.closeTo(change), hasFallen });
  },
);

it('a measurement ends with its last failure, or at the deadline that it misses', async () => {
  const subject = { name: 'xa', scenario: await loadScenario(scenarioFileOf('xa')) };
  expect(measureRate({ ...subject, bug: 'retries-unknown-branch' }, [Infinity, Infinity]).failures).toBe(2);
  expect(measureRate(subject, [Number.MIN_VALUE, Infinity])).toMatchObject({ failures: 0, seeds: 1 });
});

describe('the record', () => {
  function fileWith(text: string): string {
    const folder = mkdtempSync(join(tmpdir(), 'splitbrain-rates-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    writeFileSync(join(folder, 'rates.tsv'), text);
    return join(folder, 'rates.tsv');
  }

  it('has one row for each benchmark bug', () => {
    const bugs = Object.values(DRAFT_SETS)
      .flat()
      .flatMap((draft) =>
        readdirSync(`bench/first-drafts/${draft}/witnesses`).map((file) => `${draft} ${file.split('.')[0]}`),
      );
    expect(readRates().map(({ name }) => name)).toEqual(bugs.toSorted());
  });

  it('keeps the other rows when one is replaced', () => {
    const file = fileWith('heading\n');
    const other = { ...RECORDED, name: 'isr bug' };
    for (const rate of [{ ...RECORDED, failures: 3 }, other, RECORDED]) recordRate(rate, file);
    expect(readRates(file)).toEqual([other, RECORDED]);
  });

  it('names the line of a broken row', () => {
    expect(() => readRates(fileWith('heading\nxa bug\t10\tmany\n'))).toThrow(/rates\.tsv:2: expected the columns/);
  });
});
