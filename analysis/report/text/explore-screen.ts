import { DEADLOCK } from '../../../harness/check/explored-run.js';
import { KNOWN_VIOLATIONS } from '../../search/explore/known-violations.js';
import type { SearchProgress } from '../../search/explore/search/search-types.js';
import { boundsText } from '../explore-summary.js';
import type { ExploreReport, SearchReport } from '../json/explore-report.js';
import { fileLines } from '../reproduce.js';
import { coverageLines, reachedLines } from './coverage-lines.js';
import { copyLines, counted, flowed, many, paragraph, spanText } from './layout.js';
import { legibleReport } from './legible-report.js';
import type { Terminal } from './terminal.js';
import { paintedSign } from './painted-sign.js';

const MEGABYTE = 1_048_576;
const RESUME_ADVICE = {
  ok: 'repeat the command with --resume to continue the unfinished search',
  undecided: 'repeat the command with --resume, or start again with a lower --bound',
};
const DEADLOCK_ADVICE =
  'if the protocol may give up on a request and let its client time out, add --no-deadlock to search past such states';
const STILL_CLOCKS = 'handlers read a clock, so a lease or a failure detector may never have expired';
const CLOCK_ADVICE = [
  'to let time pass, add to the protocol, with about half of that timeout: exploration: { clock: { tickMs: 100 } }',
  "if no failover waits for a clock, give the reason: exploration: { untimed: 'clock readings are only timestamps' }",
];

/**
 * Formats the result of an exploration: its summary, then the counterexample or what was covered.
 *
 * @param isBuiltIn true for a scenario of the catalogue, whose protocol is not the user's to edit
 */
export function exploreScreen(explored: ExploreReport, terminal: Terminal, isBuiltIn = false): string {
  const { paint } = terminal;
  const report = legibleReport(explored);
  const { verdict, states, seconds, counterexample } = report;
  const outcome = {
    ok: verdict,
    violation: `violation: ${counterexample?.property}`,
    undecided: report.whyUndecided === undefined ? verdict : `undecided: ${report.whyUndecided}`,
  }[verdict];
  return [
    `${paintedSign(verdict, terminal)} ${paint('bold', report.scenario)}   ${many(states, 'state')} in ${seconds.toFixed(1)} s   ${outcome}`,
    ...paragraph(report.summary, 2, terminal),
    ...(report.oldCheckpoint === undefined ? [] : flowed('notice', restartNotice(report.oldCheckpoint), terminal)),
    ...(counterexample === undefined ? coverage(report, terminal, isBuiltIn) : violationLines(report, terminal)),
  ].join('\n');
}

function restartNotice(old: NonNullable<ExploreReport['oldCheckpoint']>): string {
  const { file, version, bounds, transport, nodes, states, depth } = old;
  const size = nodes === undefined ? '' : ` with ${counted(nodes, 'node')}`;
  const limits =
    bounds && transport
      ? ` with ${boundsText({ bounds, transport })}`
      : `${size} (version ${version} does not store the ${size && 'other '}bounds)`;
  return (
    `${file} is from another build of splitbrain. Its search had reached ${many(states, 'state')} and depth ` +
    `${depth}${limits}. That build's states cannot be trusted, so the file was kept and the search started again.`
  );
}

function violationLines(report: ExploreReport, terminal: Terminal): string[] {
  const { counterexample, violations, continued, unfinished, checkpoint } = report;
  if (violations === undefined || continued === undefined) return counterexampleLines(counterexample!, terminal);
  return [
    ...violations.flatMap((one, i) => [
      '',
      ...flowed(`${i + 1} of ${violations.length}`, one.property, terminal),
      ...(one.unconfirmed === undefined ? [] : flowed('unconfirmed', one.unconfirmed, terminal)),
      ...counterexampleLines(one, terminal),
    ]),
    '',
    ...flowed('kept going', keptGoingText(continued, unfinished), terminal),
    ...(checkpoint === undefined ? [] : flowed('resume', RESUME_ADVICE.ok, terminal)),
  ];
}

/** Describes how far the search for further violations got, and where others may remain. */
function keptGoingText(continued: SearchReport, unfinished: SearchReport | undefined): string {
  const extent = (search: SearchReport): string => `${many(search.states, 'state')} with ${boundsText(search)}`;
  const hiding = [continued, unfinished].some((search) => (search?.cutOff[KNOWN_VIOLATIONS] ?? 0) > 0);
  return [
    continued.stopped === 'exhausted'
      ? `found nothing more in ${extent(continued)}`
      : `the search is unfinished, and found nothing more in the first ${extent(continued)}`,
    ...(unfinished === undefined ? [] : [`a larger search is unfinished after ${extent(unfinished)}`]),
    ...(hiding ? ['a run ends at its first violation, so those above may hide others'] : []),
    ...continued.obstacles,
  ].join('; ');
}

/** A search that did not finish says nothing about what cannot be reached. */
function unreachedLines({ stopped, unreached: { handlers, messages, timers, goals } }: SearchReport): string[] {
  if (stopped !== 'exhausted') return [];
  return Object.entries({ handlers, 'message types': messages, timers, goals }).flatMap(([kind, names]) =>
    names.length === 0 ? [] : `${kind}: ${names.join(', ')}`,
  );
}

function counterexampleLines(
  {
    property,
    message,
    steps,
    cycle,
    earlyTimer,
    repro,
    small: file = repro,
  }: NonNullable<ExploreReport['counterexample']>,
  terminal: Terminal,
): string[] {
  const numbered = (name: string, list: readonly string[], first: number): string[] =>
    list.flatMap((step, i) => flowed(i === 0 ? name : '', `${first + i}. ${step}`, terminal));
  const early = `${earlyTimer} has to fire early: with the timers' real durations, the engine did not reproduce this order`;
  return [
    ...flowed('violation', message, terminal),
    ...numbered('steps', steps, 1),
    ...numbered('then forever', cycle, steps.length + 1),
    ...(earlyTimer === undefined ? [] : flowed('timing', early, terminal)),
    ...(property === DEADLOCK ? flowed('if intended', DEADLOCK_ADVICE, terminal) : []),
    ...(file === undefined ? [] : copyLines(fileLines(file).reproduce, fileLines(file).look, terminal)),
  ];
}

function coverage(report: ExploreReport, terminal: Terminal, isBuiltIn: boolean): string[] {
  const { checked, notChecked, assumptions, marks, symmetry, partialOrder, growing, unfinished, checkpoint } = report;
  const reductions = Object.entries({ symmetry, 'partial order': partialOrder }).map(
    ([name, { used, reason }]) => `${name} ${used ? 'on' : 'off'}${reason === undefined ? '' : ` (${reason})`}`,
  );
  const list = (name: string, items: readonly string[]): string[] =>
    items.flatMap((item, i) => flowed(i === 0 ? name : '', item, terminal));
  const clean = (search: SearchReport): string =>
    `${many(search.states, 'state')} without a violation, with ${boundsText(search)}`;
  return [
    ...list('clocks', report.needsClock ? [STILL_CLOCKS, ...(isBuiltIn ? [] : CLOCK_ADVICE)] : []),
    ...coverageLines(checked, notChecked, terminal),
    ...reachedLines(marks, terminal),
    ...list('unreached', unreachedLines(report)),
    ...list('assumed', assumptions),
    ...list('reductions', reductions),
    ...list('unfinished', unfinished === undefined ? [] : [clean(unfinished)]),
    ...list('finished', (report.smaller ?? []).map(clean)),
    ...list('samples', report.samples === undefined ? [] : [samplesText(report.samples)]),
    ...(report.samples?.otherViolations ?? []).flatMap(({ property, message, repro }) => [
      ...flowed('warning', `a random run violates ${property}, which the search does not check: ${message}`, terminal),
      ...copyLines(fileLines(repro).reproduce, fileLines(repro).look, terminal),
    ]),
    ...list('growing', unfinished?.growing ?? growing),
    ...list('resume', checkpoint === undefined ? [] : [RESUME_ADVICE[report.verdict === 'ok' ? 'ok' : 'undecided']]),
  ];
}

function samplesText({ seeds, events }: NonNullable<ExploreReport['samples']>): string {
  return `no violation of these properties in ${many(seeds, 'random seed')} (${many(events, 'event')}) beyond the bounds`;
}

/** Formats the progress of a search on one line. */
export function exploreProgress(target: string, progress: SearchProgress, secondsLeft: number): string {
  const { phase, states, depth, memoryBytes } = progress;
  return [
    target,
    ...(phase === 'safety' ? [] : [phase === 'liveness' ? 'checking liveness' : 'rebuilding the counterexample']),
    many(states, 'state'),
    `depth ${depth}`,
    `${Math.ceil(memoryBytes / MEGABYTE)} MB`,
    `${spanText(Math.max(0, secondsLeft))} left`,
  ].join('   ');
}
