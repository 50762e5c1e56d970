import type { SearchProgress } from '../../search/explore/search/search-types.js';
import { boundsText } from '../explore-summary.js';
import type { ExploreReport, SearchReport } from '../json/explore-report.js';
import { fileLines } from '../reproduce.js';
import { coverageLines } from './coverage-lines.js';
import { copyLines, flowed, grouped, paragraph, spanText, wrapped } from './layout.js';
import { legibleReport } from './legible-report.js';
import type { Terminal } from './terminal.js';

const MEGABYTE = 1_048_576;

/** Formats the result of an exploration: its summary, then the counterexample or what was covered. */
export function exploreScreen(explored: ExploreReport, terminal: Terminal): string {
  const { paint } = terminal;
  const report = legibleReport(explored);
  const { verdict, states, seconds, counterexample } = report;
  const mark = { ok: paint('green', '✓'), violation: paint('red', '✗'), undecided: paint('magenta', '?') }[verdict];
  const outcome = verdict === 'violation' ? `violation: ${counterexample!.property}` : verdict;
  return [
    `${mark} ${paint('bold', report.scenario)}   ${grouped(states)} states in ${seconds.toFixed(1)} s   ${outcome}`,
    ...paragraph(report.summary, 2, terminal),
    ...(counterexample === undefined ? coverage(report, terminal) : counterexampleLines(counterexample, terminal)),
  ].join('\n');
}

function counterexampleLines(
  { message, steps, cycle, earlyTimer, repro, small: file = repro }: NonNullable<ExploreReport['counterexample']>,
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
    ...(file === undefined ? [] : copyLines(fileLines(file).reproduce, fileLines(file).look, terminal)),
  ];
}

function coverage(report: ExploreReport, terminal: Terminal): string[] {
  const { checked, notChecked, assumptions, marks, symmetry, partialOrder, growing, unfinished, checkpoint } = report;
  const reductions = Object.entries({ symmetry, 'partial order': partialOrder }).map(
    ([name, { used, reason }]) => `${name} ${used ? 'on' : 'off'}${reason === undefined ? '' : ` (${reason})`}`,
  );
  const list = (name: string, items: readonly string[]): string[] =>
    items.flatMap((item, i) => flowed(i === 0 ? name : '', item, terminal));
  const clean = (search: SearchReport): string =>
    `${grouped(search.states)} states without a violation, with ${boundsText(search)}`;
  return [
    ...coverageLines(checked, notChecked, terminal),
    ...wrapped('reached', marks, terminal),
    ...wrapped('unreached', unreachedNames(report), terminal),
    ...list('assumed', assumptions),
    ...list('reductions', reductions),
    ...list('unfinished', unfinished === undefined ? [] : [clean(unfinished)]),
    ...list('finished', (report.smaller ?? []).map(clean)),
    ...list('growing', unfinished?.growing ?? growing),
    ...list(
      'resume',
      checkpoint === undefined ? [] : ['repeat the command with --resume, or start again with a lower --bound'],
    ),
  ];
}

/** A search that did not finish says nothing about what cannot be reached. */
function unreachedNames({ stopped, unreached: { handlers, messages, goals } }: ExploreReport): string[] {
  if (stopped !== 'exhausted') return [];
  return [...handlers, ...messages.map((type) => `message ${type}`), ...goals.map((name) => `goal "${name}"`)];
}

/** Formats the progress of a search on one line. */
export function exploreProgress(target: string, progress: SearchProgress, secondsLeft: number): string {
  const { phase, states, depth, memoryBytes } = progress;
  return [
    target,
    ...(phase === 'safety' ? [] : [phase === 'liveness' ? 'checking liveness' : 'rebuilding the counterexample']),
    `${grouped(states)} states`,
    `depth ${depth}`,
    `${Math.ceil(memoryBytes / MEGABYTE)} MB`,
    `${spanText(Math.max(0, secondsLeft))} left`,
  ].join('   ');
}
