import { UsageError } from '../../../base/errors.js';
import type { Settings } from '../../../harness/index.js';
import type { CapacityReport } from '../../../analysis/report/json/capacity-report.js';
import { terminalMask } from '../../workers/secret-settings.js';
import { mapInParallel, type Task } from '../task.js';
import { LoadSearch, roundRate } from './load-search.js';

type Configuration = Pick<CapacityReport['configurations'][number], 'label' | 'scenario' | 'settings'>;

/** The values to compare for each setting. */
export type Variations = Readonly<Record<string, readonly string[]>>;

/** The number of evenly spaced rates that are measured in addition to those of the search. */
const GRID = 6;
const CONFIGURATIONS_MAX = 100;

/** Combines each scenario with each combination of the varied settings. */
export function configurationsOf(scenarios: readonly string[], set: Settings, vary: Variations): Configuration[] {
  const count = Object.values(vary).reduce((product, { length }) => product * length, scenarios.length);
  if (count > CONFIGURATIONS_MAX)
    throw new UsageError('option', `expected at most ${CONFIGURATIONS_MAX} configurations, got ${count}`);
  if ('clients.rate' in vary) throw new UsageError('option', '--vary cannot name clients.rate, which the search sets');
  let combinations: Settings[] = [{}];
  for (const [key, values] of Object.entries(vary))
    combinations = combinations.flatMap((before) => values.map((value) => ({ ...before, [key]: value })));
  const mask = terminalMask(set, vary);
  return scenarios.flatMap((scenario) =>
    combinations.map((own) => {
      const words = Object.entries(own).map((pair) => mask(pair.join('=')));
      const label = (scenarios.length > 1 || words.length === 0 ? [scenario, ...words] : words).join(' ');
      return { label, scenario, settings: { ...set, ...own } };
    }),
  );
}

/** Finds the load at which each configuration fails, with and without its faults. */
export async function measureCapacity(
  configurations: readonly Configuration[],
  { seeds, rateMax }: { readonly seeds: readonly string[]; readonly rateMax: number | undefined },
  task: Task,
): Promise<CapacityReport> {
  const searches = configurations.map(() => new LoadSearch(seeds, rateMax));
  let done = 0;
  /** An undefined rate stands for the scenario's own. Returns false if there was nothing to measure. */
  const measure = async (ratesOf: (search: LoadSearch) => readonly (number | undefined)[]): Promise<boolean> => {
    const points = searches.flatMap((search, i) =>
      ratesOf(search).map((rate) => ({ ...configurations[i]!, search, rate })),
    );
    const jobs = points.flatMap(({ scenario: target, settings: own, rate }) => {
      const settings = { ...own, history: 'kept', ...(rate !== undefined && { 'clients.rate': String(rate) }) };
      return seeds.map((seed) => ({ kind: 'load-trial', target, settings, seed }) as const);
    });
    const trials = await mapInParallel(jobs, task, async (job) => {
      const trial = await task.executor.submit(job, { signal: task.signal });
      done += 2;
      task.progress({ stage: 'run', done, total: null, text: `${done} runs   ${trial.rate} operations/s` });
      return trial;
    });
    task.signal.throwIfAborted();
    for (const { search } of points) search.trials.set(trials[0]!.rate, trials.splice(0, seeds.length));
    return points.length > 0;
  };
  await measure(() => [undefined]);
  while (await measure((search) => search.nextRates()));
  // The grid gives all curves the same extent. It may also reveal a failure below the one that the search has found.
  const highest = Math.min(rateMax ?? Infinity, Math.max(...searches.flatMap(({ trials }) => [...trials.keys()])));
  const grid = Array.from({ length: GRID }, (_, i) => roundRate((highest * (i + 1)) / GRID));
  await measure(({ trials }) => grid.filter((rate) => !trials.has(rate)));
  while (await measure((search) => search.nextRates()));
  return {
    seeds,
    configurations: searches.map((search, i) => ({
      ...configurations[i]!,
      withFault: search.curve('withFault'),
      withoutFault: search.curve('withoutFault'),
    })),
  };
}
