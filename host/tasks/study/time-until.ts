import { nearestName } from '../../../checkers/values.js';
import { US_PER_MS } from '../../../engine/time.js';
import { configurationText } from '../../../analysis/report/html/configuration-text.js';
import type { MarkWarning, StudyMetric, TimingCounts } from '../../../analysis/report/json/study-report.js';
import type { EventPattern } from '../../../harness/schema/property-schema.js';
import { mean } from '../../../harness/statistics.js';
import { neverFinished, type WeightedTiming } from './estimator/timer-estimates.js';
import { timerKey, type Timing } from './mark-timer.js';
import { groupsOf, someOf, type Measured } from './measured.js';
import type { Study, Timer } from './plan.js';

/** Describes a timer as a metric: `time from crash to became-leader, in ms`. */
export function timerText({ rule: { marks, after, sameNode } }: Timer): string {
  const start = after.length === 0 ? 'the start of the run' : patternsText(after);
  return `time from ${start} to ${patternsText(marks)}${sameNode ? ' at the same node' : ''}, in ms`;
}

function patternsText(patterns: readonly EventPattern[]): string {
  const texts = patterns.map(({ mark, event, name, node, detail }) =>
    [mark ?? event, name, detail && JSON.stringify(detail), node && `at ${node}`].filter(Boolean).join(' '),
  );
  return texts.join(' or ');
}

export function timingOf({ timings }: Measured, { rule }: Timer): Timing | undefined {
  return timings?.[timerKey(rule)];
}

/** Returns the mean of a run's complete intervals, or null if there was none. */
export function meanIntervalMs(timing: Timing | undefined): number | null {
  return timing === undefined || timing.intervals === 0 ? null : timing.totalUs / timing.intervals / US_PER_MS;
}

/** Returns the time for which a run waited for a mark that never came, or null if one came or the timer never started. */
export function waitedMs(timing: Timing | undefined): number | null {
  return timing !== undefined && neverFinished(timing) ? mean(timing.waitedUs) / US_PER_MS : null;
}

/** Returns the timings of a configuration's runs, each with the weight of its run. */
export function weightedTimings(weights: ReadonlyMap<Measured, number>, timer: Timer): WeightedTiming[] {
  return Array.from(weights, ([run, weight]) => ({ timing: timingOf(run, timer)!, weight }));
}

const PERCENTILES = [
  { suffix: 'median', says: 'median', fraction: 0.5 },
  { suffix: 'p95', says: '95th percentile', fraction: 0.95 },
  { suffix: 'p99', says: '99th percentile', fraction: 0.99 },
] as const;

/** A metric that is a percentile of a timer's intervals in all runs. */
export interface Percentile extends StudyMetric {
  readonly timer: Timer;
  readonly percentile: NonNullable<StudyMetric['percentile']>;
}

/** Returns the percentiles of all timers. A timer keeps its name if a percentile would have the same one. */
export function percentilesOf({ timers }: Study): Percentile[] {
  const all = timers.flatMap((timer) =>
    PERCENTILES.map(({ suffix, says, fraction }) => ({
      name: `${timer.name} ${suffix}`,
      says: `${says} of ${timer.name} over all runs, in ms`,
      unit: 'ms',
      percentile: { metric: timer.name, fraction },
      timer,
    })),
  );
  return all.filter(({ name }) => timers.every((timer) => timer.name !== name));
}

/** The ways in which a run's timing can be incomplete. */
const GAPS = {
  'no-start': ({ starts }: Timing) => starts === 0,
  'no-mark': neverFinished,
  unfinished: ({ intervals, unfinished }: Timing) => intervals > 0 && unfinished > 0,
} as const;

export function timingCounts(group: readonly Measured[], timer: Timer): TimingCounts {
  const timings = group.map((run) => timingOf(run, timer)!);
  const total = (field: keyof Timing & keyof TimingCounts): number =>
    timings.reduce((sum, timing) => sum + timing[field], 0);
  return {
    runsWithoutStart: timings.filter(GAPS['no-start']).length,
    runsWithoutMark: timings.filter(GAPS['no-mark']).length,
    starts: total('starts'),
    intervals: total('intervals'),
    unfinished: total('unfinished'),
  };
}

type Groups = ReturnType<typeof groupsOf>;

/** Reports mark names that never occurred, and the runs and intervals without a complete time. */
export function markWarnings(study: Study, measured: readonly Measured[]): readonly MarkWarning[] {
  const groups = groupsOf(study, measured, 'scenario').filter(({ group }) => group.length > 0);
  return study.timers.flatMap((timer) => {
    const unknown = [timer.rule.marks, timer.rule.after].flatMap((patterns) => unknownMarks(timer, patterns, groups));
    // A mark that never occurs already explains why a configuration has no value.
    const explained = new Set(unknown.flatMap(({ configurations }) => configurations));
    const others = groups.filter(
      ({ configuration, group }) =>
        !explained.has(configurationText(configuration)) || timingCounts(group, timer).intervals > 0,
    );
    return [...unknown, ...gapWarnings(timer, others)];
  });
}

/**
 * Reports each scenario in which none of the patterns matches a mark's name. A list may name one mark for each
 * protocol, so a name that is missing beside a matching one is reported only if it occurs in no scenario at all.
 */
function unknownMarks({ name: metric, rule }: Timer, patterns: readonly EventPattern[], groups: Groups): MarkWarning[] {
  const marksIn = (some: Groups) => new Set(some.flatMap(({ group }) => group.flatMap(({ marks = [] }) => marks)));
  const anywhere = marksIn(groups);
  const wanted = patterns.flatMap(({ mark }) => mark ?? []);
  return [...new Set(groups.map(({ configuration }) => configuration.scenario))].flatMap((scenario) => {
    const own = groups.filter(({ configuration }) => configuration.scenario === scenario);
    const seen = marksIn(own);
    const canMatch = patterns.some(({ mark }) => mark === undefined || seen.has(mark));
    const missing = canMatch ? wanted.filter((mark) => !anywhere.has(mark)) : wanted;
    if (missing.length === 0) return [];
    const names = [...seen].sort();
    const similar = missing.flatMap((mark) => nearestName(mark, names) ?? []);
    const message = [
      `${metric}: no run of ${scenario} has the mark ${missing.map((mark) => JSON.stringify(mark)).join(' or ')}.`,
      ...(similar.length === 0 ? [] : [`Did you mean ${similar.join(' or ')}?`]),
      names.length === 0 ? 'Its runs have no marks; see `node.mark`.' : `Marks that occurred: ${names.join(', ')}.`,
      ...(patterns === rule.after ? ['`after` also accepts the events `crash` and `fault`.'] : []),
    ].join(' ');
    const configurations = own.map(({ configuration }) => configurationText(configuration));
    return [{ kind: 'unknown-mark', message, metric, configurations }];
  });
}

function gapWarnings(timer: Timer, groups: Groups): MarkWarning[] {
  const { name: metric, rule } = timer;
  const [mark, start] = [patternsText(rule.marks), patternsText(rule.after)];
  const absent = start === '' ? `${mark} never occurred` : `${mark} never followed ${start}`;
  const messages: Readonly<Record<keyof typeof GAPS, (runs: string) => string>> = {
    'no-start': (runs) => `${start} never occurred in ${runs}. These runs have no value.`,
    'no-mark': (runs) =>
      `${absent} in ${runs}. These runs count with the time that they waited, so results with ≥ are lower bounds. If they ended too early, raise \`until\`.`,
    unfinished: (runs) =>
      `the last ${start} was not followed by ${mark} in ${runs}. The mean leaves out that interval.`,
  };
  return (Object.keys(GAPS) as (keyof typeof GAPS)[]).flatMap((kind) => {
    const affected = groups.flatMap(({ configuration, group }) => {
      const runs = group.filter((run) => GAPS[kind](timingOf(run, timer)!)).length;
      const name = configurationText(configuration);
      return runs === 0 ? [] : [{ name, says: `${runs} of ${group.length} runs of ${name}` }];
    });
    if (affected.length === 0) return [];
    const message = `${metric}: ${messages[kind](someOf(affected.map(({ says }) => says)))}`;
    return [{ kind, message, metric, configurations: affected.map(({ name }) => name) }];
  });
}
