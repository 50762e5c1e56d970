import { counted } from '../../../checkers/values.js';
import { formatLongDuration } from '../../../engine/time.js';
import { mean, sumOf } from '../../../harness/statistics.js';
import { exceedsQuorum, fractionsDiffer } from '../../../harness/timeline/service-comparisons.js';
import type { ServiceSummary } from '../../../harness/timeline/service-summary.js';
import { configurationText } from '../../../analysis/report/html/configuration-text.js';
import type { ServiceWarning } from '../../../analysis/report/json/study-report.js';
import {
  fractionText,
  SERVICE_ADVICE,
  SKIPPED_LOSS_TEXT,
  skipLimitTexts,
} from '../../../analysis/report/text/service-lines.js';
import { durabilityLimit } from './durability-limit.js';
import { contradictsElections, runNeedingMoreNodes } from './estimator/count-doubts.js';
import { unobservedTime } from './estimator/counted-estimates.js';
import { MTTDL } from './estimator/durability-estimates.js';
import { placementOf, strataOf } from './estimator/strata.js';
import type { Replay } from './fleet/replay.js';
import { doubtText, excessText, shortfallText, startText } from './fleet/survivors/findings-text.js';
import type { QuorumFindings } from './fleet/survivors/test-quorums.js';
import { groupsOf, hasOverdue, someOf, type Measured } from './measured.js';
import type { Study } from './plan.js';
import { sumUp, type Summed } from './results.js';
import { servicesOf } from './service-metrics.js';

type ServiceRun = Measured & { readonly service: ServiceSummary };

interface Configured {
  readonly estimates: Summed['estimates'];
  readonly replay: Replay | undefined;
}

interface WarningRule {
  readonly kind: ServiceWarning['kind'];
  /** Describes the problem in the runs of one configuration, or returns null. */
  find(runs: readonly ServiceRun[], configuration: Configured): string | null;
  readonly advice: string;
}

const DECLARATION_ADVICE =
  "The calculated uptime uses the observed service. Correct the protocol's `faultModel`; `isQuorum` can describe any quorum.";

const FULL_SIMULATION_ADVICE = 'Set skipSteady: false to simulate all of the time.';

/** A gap that hides the end of an outage gets a warning if it may raise the time without a quorum by more than this factor. */
const LAST_SEEN_RATIO_MAX = 1.25;

const RULES: readonly WarningRule[] = [
  { kind: 'cut-short', find: findCutShort, advice: 'The metrics of such a run cover only the time until then.' },
  { kind: 'stopped', find: findStop, advice: 'A verdict of ok does not rule this out.' },
  {
    kind: 'unanswered',
    find: findUnanswered,
    advice:
      'The latencies leave them out, and so does the availability, unless they waited longer than any served request.',
  },
  { kind: 'uneven-service', find: findUnevenService, advice: 'No single uptime describes both.' },
  {
    kind: 'last-seen-down',
    find: findLastSeenDown,
    advice: 'If the monitor stops probing whatever is down, set `trace.missing` to `lost`.',
  },
  {
    kind: 'unreplaced',
    find: findUnreplaced,
    advice: 'The calculated uptime assumes that every replacement succeeds.',
  },
  {
    kind: 'unsampled',
    find: findUnsampled,
    advice:
      'The intervals allow for any downtime in those placements. Repeat the command to try the missing runs again.',
  },
  {
    kind: 'unsampled',
    find: findUncounted,
    advice: "Check the quorums in the protocol's `faultModel`, and raise `seeds`.",
  },
  { kind: 'unsampled', find: findInTest(shortfallText), advice: DECLARATION_ADVICE },
  { kind: 'exceeds-quorum', find: findInTest(excessText), advice: DECLARATION_ADVICE },
  { kind: 'unsampled', find: findInTest(doubtText), advice: 'The intervals of the uptime allow for either outcome.' },
  {
    kind: 'unsampled',
    find: findInTest(startText),
    advice: 'The intervals allow for downtime until all members are up.',
  },
  {
    kind: 'added-loss',
    find: findAddedLoss,
    advice: 'The mean time to data loss includes such losses, and more seeds narrow its interval.',
  },
  {
    kind: 'durability-bound',
    find: findDurabilityLimit,
    advice: 'A smaller bound does not show that a configuration is less durable.',
  },
  { kind: 'exceeds-quorum', find: findExcess, advice: SERVICE_ADVICE.exceedsQuorum },
  { kind: 'fractions-differ', find: findDifference, advice: SERVICE_ADVICE.fractionsDiffer },
  { kind: 'shortened', find: findSkipLimits, advice: FULL_SIMULATION_ADVICE },
  { kind: 'skipped-loss', find: findSkippedLoss, advice: FULL_SIMULATION_ADVICE },
  { kind: 'skipped-time', find: findSkippedTime, advice: SERVICE_ADVICE.skippedTime },
  {
    kind: 'unchecked',
    find: findUnchecked,
    advice: 'Without a `check`, wrong replies are not counted as violations.',
  },
];

/** Returns the reasons why the availability or the verdicts of some configurations may mislead. */
export function serviceWarnings(
  study: Study,
  measured: readonly Measured[],
  summed: readonly Summed[] = sumUp(study, measured),
): ServiceWarning[] {
  const groups = groupsOf(study, measured, 'scenario').flatMap(({ configuration, group }, index) => {
    const runs = group.filter((run): run is ServiceRun => run.service !== undefined);
    return runs.length === 0
      ? []
      : {
          name: configurationText(configuration),
          runs,
          replay: study.replays?.[index],
          estimates: summed[index]!.estimates,
        };
  });
  return RULES.flatMap(({ kind, find, advice }) => {
    const found = groups
      .map(({ name, runs, ...configured }) => ({ name, text: find(runs, configured) }))
      .filter(({ text }) => text !== null);
    if (found.length === 0) return [];
    const texts = Array.from(
      Map.groupBy(found, ({ text }) => text),
      ([text, same]) =>
        same.length > 1 && same.length === groups.length
          ? `In every configuration, ${text}`
          : `${someOf(same.map(({ name }) => name))}: ${text}`,
    );
    return { kind, message: `${someOf(texts, '. ')}. ${advice}`, configurations: found.map(({ name }) => name) };
  });
}

function findCutShort(runs: readonly ServiceRun[]): string | null {
  const cut = runs.filter(({ cutShortAt }) => cutShortAt !== undefined);
  const [first] = cut;
  if (first === undefined) return null;
  const cause = first.violated === undefined ? 'a limit' : `a violation of ${first.violated}`;
  const example = `with seed ${first.seed}, ${cause} ended it at ${formatLongDuration(first.cutShortAt!)}`;
  return `the simulation ended early in ${cut.length} of ${counted(runs.length, 'run')}; ${example}`;
}

function findLastSeenDown(_: unknown, { replay }: Configured): string | null {
  if (replay?.isCounted !== true || unobservedTime(replay.count) === 0) return null;
  const { placements } = replay.count;
  const replayed = mean(placements.map(({ downtime }) => downtime));
  const unchanged = mean(placements.map((placement) => (placement.gaps?.unchanged ?? placement).downtime));
  if (unchanged <= LAST_SEEN_RATIO_MAX * replayed) return null;
  return `members or links were last seen down before a gap; if they stayed down, there was no quorum for ${formatLongDuration(Math.round(unchanged))}`;
}

function findStop(runs: readonly ServiceRun[]): string | null {
  // Nothing is known about the time after a violation, or after the budget for waiting has run out.
  const decided = runs.filter(({ cutShortAt, skipLimits }) => cutShortAt === undefined && !skipLimits?.undecidedTime);
  const stopped = decided.flatMap((run) => {
    const stop = servicesOf(run).find((service) => service.stopped !== null)?.stopped;
    return stop ? { seed: run.seed, message: `${run.groups ? 'in one group, ' : ''}${stop.message}` } : [];
  });
  const [first] = stopped;
  if (first === undefined) return null;
  const count = `${stopped.length} of ${counted(runs.length, 'run')}`;
  return `service stopped until the end in ${count}; with seed ${first.seed}, ${first.message}`;
}

function findUnanswered(runs: readonly ServiceRun[]): string | null {
  if (!hasOverdue(runs)) return null;
  const waiting = mean(runs.map(({ unanswered }) => unanswered?.all ?? 0));
  const served = mean(runs.map(({ service, unanswered }) => service.servedRequests * (1 - (unanswered?.all ?? 0))));
  return `${fractionText(served)} of the requests were served, and ${fractionText(waiting)} were still waiting at the end`;
}

/** Smaller differences between the uptimes of two slices, as fractions of the time, get no warning. */
const UNEVEN_MIN = 0.1;

function findUnevenService(runs: readonly ServiceRun[], { estimates }: Configured): string | null {
  const slices = runs.flatMap((run) => run.slices ?? []).filter(({ values }) => 'uptime' in values);
  const texts = [...Map.groupBy(slices, ({ by }) => by).values()].flatMap((comparable) => {
    const labels = new Set(comparable.map(({ label }) => label));
    const means = Array.from(labels, (label) => ({ label, uptime: (estimates[`uptime ${label}`]?.mean ?? 0) / 100 }));
    const worst = means.reduce((a, b) => (b.uptime < a.uptime ? b : a));
    const best = means.reduce((a, b) => (b.uptime > a.uptime ? b : a));
    if (best.uptime - worst.uptime < UNEVEN_MIN) return [];
    return `the uptime ${worst.label} was ${fractionText(worst.uptime)}, and that ${best.label} ${fractionText(best.uptime)}`;
  });
  return texts.length === 0 ? null : texts.join('; ');
}

function findUnreplaced(runs: readonly ServiceRun[]): string | null {
  for (const { seed, replacements } of runs) {
    if (replacements !== undefined && replacements.completed < replacements.begun)
      return `with seed ${seed}, the protocol completed ${replacements.completed} of ${counted(replacements.begun, 'replacement')}`;
  }
  return null;
}

function findUnsampled(runs: readonly ServiceRun[], { replay }: Configured): string | null {
  const missed = replay === undefined ? [] : strataOf(replay, runs).filter(({ isRepresented }) => !isRepresented);
  if (missed.length === 0) return null;
  return `no run represents the outages of ${fractionText(sumOf(missed, ({ share }) => share))} of the placements`;
}

function findUncounted(runs: readonly ServiceRun[], { replay }: Configured): string | null {
  if (replay === undefined) return null;
  if (contradictsElections(replay, runs))
    return 'leaders did not survive as the calculation expects, so the uptime rests on the runs alone';
  const run = runNeedingMoreNodes(replay, runs);
  if (run === undefined) return null;
  return `with seed ${run.seed}, service stopped for most of the time in which any member was down, so the intervals allow for that in every placement`;
}

function findInTest(describe: (findings: QuorumFindings) => string | null): WarningRule['find'] {
  return (_, { replay }) => replay?.findings.map(describe).find((text) => text !== null) ?? null;
}

function findAddedLoss(runs: readonly ServiceRun[], { replay }: Configured): string | null {
  if (replay?.isCounted !== true || replay.count.placements.length === 0) return null;
  const added = runs.filter(
    ({ seed, dataLostAt = null }) => dataLostAt !== null && placementOf(replay, seed).dataLostAt === null,
  );
  const [first] = added;
  if (first === undefined) return null;
  const example = `with seed ${first.seed}, at ${formatLongDuration(first.dataLostAt!)}`;
  return `the protocol lost data in ${added.length} of ${counted(runs.length, 'run')} although a copy survived; ${example}`;
}

function findDurabilityLimit(_: readonly ServiceRun[], { estimates, replay }: Configured): string | null {
  const estimate = estimates[MTTDL];
  return estimate ? durabilityLimit(estimate, replay) : null;
}

function findExcess(runs: readonly ServiceRun[], { replay }: Configured): string | null {
  if (replay !== undefined) {
    const refuting = runs.find(({ servesWithoutQuorum }) => servesWithoutQuorum === true);
    return refuting
      ? `with seed ${refuting.seed}, requests were served without the declared quorum, so the uptime rests on the runs alone`
      : null;
  }
  const exceeding = runs.flatMap((run) => servicesOf(run).find(exceedsQuorum) ?? []);
  if (exceeding.length === 0) return null;
  const uptime = fractionText(mean(exceeding.map(({ servedTime }) => servedTime)));
  const quorum = fractionText(mean(exceeding.map(({ quorumTime }) => quorumTime!)));
  return `in ${exceeding.length} of ${counted(runs.length, 'run')}, the uptime was ${uptime}, but a quorum was up for only ${quorum} of the time`;
}

function findDifference(runs: readonly ServiceRun[], { estimates, replay }: Configured): string | null {
  // The uptime of a trace covers all of it, and the requests only the time until a run ended.
  if (replay !== undefined && runs.some(({ cutShortAt }) => cutShortAt !== undefined)) return null;
  const fractions = runs
    .filter(({ groups }) => groups === undefined)
    .map(({ values, service }) => ({ requests: (values['availability'] ?? 0) / 100, service }));
  const differing = fractions.filter(({ requests, service }) => fractionsDiffer(requests, service));
  if (2 * differing.length < runs.length) return null;
  const requests = fractionText((estimates.availability?.mean ?? 0) / 100);
  const uptime = fractionText((estimates['uptime']?.mean ?? 0) / 100);
  return `${requests} of the requests were served, but the uptime was ${uptime}`;
}

function findSkipLimits(runs: readonly ServiceRun[]): string | null {
  // Skipped loss has a warning of its own.
  const texts = runs.map(({ skipLimits, service }) =>
    skipLimits ? skipLimitTexts({ ...skipLimits, isLossy: false }, service) : [],
  );
  const undecided = runs.findIndex(({ skipLimits }) => (skipLimits?.undecidedTime ?? 0) > 0);
  const index = undecided >= 0 ? undecided : texts.findIndex(({ length }) => length > 0);
  return index < 0 ? null : `with seed ${runs[index]!.seed}, ${texts[index]!.join('; ')}`;
}

function findSkippedLoss(runs: readonly ServiceRun[]): string | null {
  return runs.some(({ skipLimits }) => skipLimits?.isLossy === true) ? SKIPPED_LOSS_TEXT : null;
}

function findSkippedTime(runs: readonly ServiceRun[]): string | null {
  const skippedTime = mean(runs.map((run) => run.skippedTime ?? 0));
  return skippedTime === 0 ? null : `${formatLongDuration(Math.round(skippedTime))} per run were skipped as steady`;
}

function findUnchecked(runs: readonly ServiceRun[]): string | null {
  return runs.every(({ isUnchecked }) => isUnchecked === true)
    ? 'there is no consistency check, invariant or property'
    : null;
}
