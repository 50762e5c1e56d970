import { formatLongDuration } from '../../../engine/time.js';
import type { OutageThresholds } from '../../../harness/timeline/fault-free-thresholds.js';
import { configurationText } from '../../../analysis/report/html/configuration-text.js';
import type { ServiceWarning } from '../../../analysis/report/json/study-report.js';
import { mapInParallel, type Task } from '../task.js';
import { isRunError } from './failed-runs.js';
import { groupsOf, someOf, type Measured } from './measured.js';
import { simulationSeedOf, sourceOf, type Configuration, type Study } from './plan.js';

/** The default thresholds of the configurations that serve requests without faults. */
export type OwnThresholds = ReadonlyMap<Configuration, OutageThresholds>;

/** Thresholds that are closer than this factor differ by accident. */
const DIFFERENCE_RATIO = 1.25;

/** Runs each scenario without its faults, unless the study states `outageAfter`. */
export async function ownThresholds(study: Study, task: Task): Promise<OwnThresholds> {
  if (study.measuring.outageAfter !== undefined) return new Map();
  const { executor, signal } = task;
  const runs = study.configurations.flatMap((configuration, index) =>
    configuration.kind === 'scenario' ? seedsToTry(study, index).map((seed) => ({ configuration, index, seed })) : [],
  );
  const found = await mapInParallel(runs, task, async ({ configuration, index, seed }) => {
    const source = { ...sourceOf(study, index, seed), seed: simulationSeedOf(study, index, seed) };
    const thresholds = await executor.submit({ kind: 'thresholds', ...source }, { signal }).catch((error: unknown) => {
      // The runs themselves will report the error.
      if (!signal.aborted && !isRunError(error)) throw error;
      return null;
    });
    return thresholds === null ? undefined : { configuration, ...thresholds };
  });
  const byConfiguration = Map.groupBy(found, ({ configuration }) => configuration);
  return new Map(Array.from(byConfiguration, ([configuration, own]) => [configuration, longestOf(own)]));
}

/** The first seed stands for all, unless their placements have different latencies. */
function seedsToTry({ replays }: Study, configuration: number): number[] {
  const replay = replays?.[configuration];
  return replay?.variesLatencies === true ? replay.runs.map((_, index) => index + 1) : [1];
}

function longestOf(all: readonly OutageThresholds[]): OutageThresholds {
  const longest = (name: keyof OutageThresholds): number => all.reduce((most, one) => Math.max(most, one[name]), 0);
  return { outageAfter: longest('outageAfter'), partOutageAfter: longest('partOutageAfter') };
}

/** Gives all configurations the longest of their thresholds, so that the ordinary waits of none count as downtime. */
export function withCommonThresholds(study: Study, own: OwnThresholds): Study {
  if (own.size === 0) return study;
  return { ...study, measuring: { ...study.measuring, thresholds: longestOf([...own.values()]) } };
}

/** Warns if a configuration had silences that only the threshold of a slower one excuses. */
export function hiddenOutageWarnings(
  study: Study,
  measured: readonly Measured[],
  own: OwnThresholds,
): ServiceWarning[] {
  const common = study.measuring.thresholds?.outageAfter;
  const slowest = [...own].find(([, { outageAfter }]) => outageAfter === common)?.[0];
  if (common === undefined || slowest === undefined) return [];
  const hidden = groupsOf(study, measured, 'scenario').flatMap(({ configuration, group }) => {
    const threshold = own.get(configuration)?.outageAfter ?? Infinity;
    const silence = group.reduce((most, { longestExcused = 0 }) => Math.max(most, longestExcused), 0);
    if (silence <= DIFFERENCE_RATIO * threshold) return [];
    const name = configurationText(configuration);
    const text = `${name} (up to ${formatLongDuration(silence)}, against its own ${formatLongDuration(threshold)})`;
    return { name, text };
  });
  if (hidden.length === 0) return [];
  const message =
    `An outage is a silence of over ${formatLongDuration(common)}, the threshold of ${configurationText(slowest)}. ` +
    `That hides shorter outages in ${someOf(hidden.map(({ text }) => text))}. ` +
    'Set `outageAfter`, or study the slower configuration separately.';
  return [{ kind: 'hidden-outages', message, configurations: hidden.map(({ name }) => name) }];
}
