import { formatDuration, type Fault, type ScriptedOperation } from '../../engine/index.js';
import { unansweredRequests } from '../check/progress.js';
import type { ScenarioRun } from './run.js';
import type { ScenarioInput } from '../schema/schema.js';

const SHOWN_MAX = 3;
/** In microseconds. Below this nothing that is worth a look has happened, whatever the protocol. */
const SHORT = 1_000;

/** The parts of a scenario's plan that never happened, as the run ended before, and requests that `progress` does not cover. */
export function planNotes(run: ScenarioRun): string[] {
  const { scenario, added, progress, verdict } = run;
  const nothing = whatNeverBegan(run);
  if (nothing !== null) return [nothing];
  const end = formatDuration(scenario.until);
  const notes = [
    // Those of a repro's plan were read with their units.
    ...(scenario.plan === undefined ? withoutUnit(scenario.input) : []),
    ...lateFaults([...(scenario.faults ?? []), ...(added.faults ?? [])], scenario.until),
    ...lateScript(scenario.script ?? [], scenario.until),
  ];
  const { start = 0, stop = scenario.until } = scenario.clients ?? {};
  if (start > scenario.until)
    notes.push(`clients never ask: they begin at ${formatDuration(start)}, and the run ends at ${end}`);
  else if (stop < start)
    notes.push(`clients never ask: they stop at ${formatDuration(stop)}, and begin at ${formatDuration(start)}`);
  if (verdict === 'ok' && progress?.unjudged === null)
    for (const request of unansweredRequests(scenario, run.result))
      notes.push(
        `no ${request} was answered after the last fault, and progress asks for any request; for this one, add the property ` +
          `{ property: eventually, holds: { event: ok, name: ${request} }, within: ${formatDuration(scenario.progress!).replace(' ', '')} }`,
      );
  return notes;
}

function dueAt({ at, after, when }: Fault): number {
  return when === undefined ? (at ?? 0) + (after ?? 0) : 0;
}

function lateFaults(faults: readonly Fault[], until: number): string[] {
  const late = faults.flatMap((fault, i) => (dueAt(fault) > until ? [{ fault, number: i + 1 }] : []));
  const notes = late.slice(0, SHOWN_MAX).map(({ fault, number }) => {
    const when = `it is due at ${formatDuration(dueAt(fault))}, and the run ends at ${formatDuration(until)}`;
    return `fault ${number} (${fault.do}) never strikes: ${when}`;
  });
  const others = late.length - notes.length;
  return others === 0 ? notes : [...notes, `as late, and never to strike: ${others} more`];
}

function lateScript(script: readonly ScriptedOperation[], until: number): string[] {
  const late = script.filter(({ at }) => at > until);
  if (late.length === 0) return [];
  const [{ request, client, at }] = late as [ScriptedOperation];
  const others = late.length === 1 ? '' : `, nor later operations of the script (${late.length})`;
  return [
    `${client} never asks for its ${request} at ${formatDuration(at)}, as the run ends at ${formatDuration(until)}${others}`,
  ];
}

/** A run so short that neither clients nor nodes have said anything: its end was meant otherwise. */
function whatNeverBegan({ scenario, result }: ScenarioRun): string | null {
  const { until, clients, script, input } = scenario;
  const { delivered, dropped } = result.statistics;
  if (result.ending !== 'finished' || result.history.length > 0 || delivered + dropped > 0) return null;
  const begins = (clients?.count ?? 0) > 0 && (clients?.start ?? 0) <= Math.min(clients?.stop ?? until, until);
  const asked = begins || (script ?? []).some(({ at }) => at <= until);
  if (!asked && until >= SHORT) return null;
  const written = input.until;
  const meant =
    typeof written === 'number' && written > 0
      ? ` (a number without a unit is microseconds); was ${written}${written < 1_000 ? 's' : 'ms'} meant?`
      : '';
  return `nothing happened, as the run ended after ${formatDuration(until)}${meant}`;
}

/** Times of the plan that are written as small plain numbers, as if they were seconds. */
function withoutUnit({ progress, clients, faults, script }: ScenarioInput): string[] {
  const times: readonly (readonly [string, unknown])[] = [
    ['progress', progress],
    ...(['start', 'stop', 'timeout'] as const).map((key) => [`clients.${key}`, clients?.[key]] as const),
    ...(faults ?? []).flatMap((fault, i) =>
      (['at', 'after', 'for', 'every'] as const).map((key) => [`faults.${i}.${key}`, fault[key]] as const),
    ),
    ...(script ?? []).map(({ at }, i) => [`script.${i}.at`, at] as const),
  ];
  return times
    .filter(([, time]) => typeof time === 'number' && time > 0 && time < SHORT)
    .slice(0, SHOWN_MAX)
    .map(([path, time]) => `${path} is ${String(time)} us, as it has no unit; was ${String(time)}s meant?`);
}
