import { formatDuration, type Fault, type ScriptedOperation } from '../../engine/index.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import { LOST_DATA, OTHER_SETTINGS } from '../../engine/programs/stored-state.js';
import { faultModelNotes } from './fault-model-notes.js';
import { stringResultNote, whyNoPacketMatched } from '../wording/program-notes.js';
import type { ScenarioRun } from '../check/scenario-run.js';
import { smallerClusterNotes } from './smaller-cluster-notes.js';
import { setupEnd } from '../../engine/config.js';
import { byzantineLimits } from '../swarm/byzantine-limits.js';
import { didYouMean } from '../nearest.js';
import { dueAt } from '../check/written-faults.js';

const SHOWN_MAX = 3;
/**
 * Durations below this many microseconds are probably mistakes, because no protocol does anything useful in so little
 * time.
 */
const SHORT = 1_000;

/**
 * Returns notes about the plan, such as faults and operations that were scheduled after the end of the run.
 *
 * @param ofFuzzer the result of `fuzzerNotes`, if the caller already has it
 */
export function planNotes(run: ScenarioRun, ofFuzzer: readonly string[] = fuzzerNotes(run)): string[] {
  const { scenario, added } = run;
  const nothing = tooShortNote(run);
  if (nothing !== null) return [nothing];
  const end = formatDuration(scenario.until);
  const notes = [
    ...(scenario.plan === undefined ? postponed(scenario) : []),
    ...lateFaults([...(scenario.faults ?? []), ...(added.faults ?? [])], scenario.until),
    ...lateScript(scenario.script ?? [], scenario.until),
    ...(nodeKindOf(scenario.protocol).declaresMessages ? [] : programNotes(run)),
    ...byzantineNotes(run),
    ...stopNotes(run),
    ...ofFuzzer,
  ];
  const { start = 0, stop = scenario.until } = scenario.clients ?? {};
  if (start > scenario.until)
    notes.push(`clients send no requests: they start at ${formatDuration(start)}, but the run ends at ${end}`);
  else if (stop < start)
    notes.push(
      `clients send no requests: they stop at ${formatDuration(stop)}, before they start at ${formatDuration(start)}`,
    );
  return notes;
}

/** Returns notes about what the fuzzer chose and the scenario does not show: a smaller cluster, or a default fault. */
export function fuzzerNotes(run: ScenarioRun): string[] {
  return [...smallerClusterNotes(run.scenario), ...faultModelNotes(run)];
}

/** Says whether a run with `stopAt` has ended there. */
function stopNotes({ scenario: { stopAt }, result }: ScenarioRun): string[] {
  if (stopAt === undefined) return [];
  const wanted = [stopAt.mark].flat();
  const mark = `the mark ${wanted.map((name) => `"${name}"`).join(' or ')}`;
  if (result.ending === 'reached-mark')
    return [`the run stopped at ${mark}, after ${formatDuration(result.finalPhase?.from ?? result.virtualTime)}`];
  if (result.ending !== 'finished') return [];
  const names = [...result.marks.keys()];
  const hint = wanted.some((name) => names.includes(name)) ? '' : didYouMean(wanted[0]!, names);
  const absence = stopAt.after === undefined ? 'never occurred' : `never followed "${stopAt.after}"`;
  return [`the run did not stop early: ${mark} ${absence} (marks in this run: ${names.join(', ') || 'none'})${hint}`];
}

function byzantineNotes({ scenario, result: { byzantine } }: ScenarioRun): string[] {
  if (byzantine === undefined) return [];
  return byzantineLimits(scenario).flatMap(({ protocol, nodes, tolerated }) => {
    const names = nodes.filter((node) => byzantine.includes(node)).join(', ');
    const limit = `${protocol} tolerates ${tolerated} of ${nodes.length}`;
    return names === '' ? [] : `Byzantine, and so not checked by invariants and properties: ${names} (${limit})`;
  });
}

function postponed(scenario: ScenarioRun['scenario']): string[] {
  const end = setupEnd(scenario);
  const early = [...(scenario.faults ?? []), ...(scenario.script ?? [])].filter(({ at = end }) => at < end);
  const advice = `schedule them after clients.start, which is ${formatDuration(end)}`;
  return early.length === 0
    ? []
    : [`${early.length} of the faults and scripted operations waited for the end of the set-up phase; ${advice}`];
}

function programNotes({ scenario, result, judgement, verdict }: ScenarioRun): string[] {
  const unmatched = (scenario.faults ?? []).flatMap((fault, i) => {
    const why = whyNoPacketMatched(fault, result);
    return why === null ? [] : [`fault ${i + 1} (${fault.do}) had no effect: ${why}`];
  });
  const mistyped = judgement?.verdict === 'violation' ? stringResultNote(result.history) : null;
  const limits = verdict === 'violation' ? (result.reportedNotChecked ?? []) : [];
  const possibleCauses = limits.filter(({ check }) => check === LOST_DATA || check === OTHER_SETTINGS);
  return [...unmatched, mistyped ?? [], possibleCauses.map(({ reason }) => reason)].flat();
}

function lateFaults(faults: readonly Fault[], until: number): string[] {
  const late = faults.flatMap((fault, i) => (dueAt(fault) > until ? [{ fault, number: i + 1 }] : []));
  const notes = late.slice(0, SHOWN_MAX).map(({ fault, number }) => {
    const when = `it is due at ${formatDuration(dueAt(fault))}, but the run ends at ${formatDuration(until)}`;
    return `fault ${number} (${fault.do}) is never injected: ${when}`;
  });
  const others = late.length - notes.length;
  return others === 0 ? notes : [...notes, `and ${others} more scheduled after the end of the run`];
}

function lateScript(script: readonly ScriptedOperation[], until: number): string[] {
  const late = script.filter(({ at }) => at > until);
  if (late.length === 0) return [];
  const [{ request, client, at }] = late as [ScriptedOperation];
  const others = late.length === 1 ? '' : ` (${late.length} scripted operations are too late in total)`;
  return [
    `${client} never sends its ${request}: it is due at ${formatDuration(at)}, but the run ends at ${formatDuration(until)}${others}`,
  ];
}

/** Returns a note if the run was too short for any request or message, which suggests a mistake in `until`. */
function tooShortNote({ scenario, result }: ScenarioRun): string | null {
  const { until, clients, script } = scenario;
  const { delivered, dropped } = result.statistics;
  if (result.ending !== 'finished' || result.history.length > 0 || delivered + dropped > 0) return null;
  const begins = (clients?.count ?? 0) > 0 && (clients?.start ?? 0) <= Math.min(clients?.stop ?? until, until);
  const asked = begins || (script ?? []).some(({ at }) => at <= until);
  if (!asked && until >= SHORT) return null;
  return `nothing happened because the run ended after ${formatDuration(until)}`;
}
