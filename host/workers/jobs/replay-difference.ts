import type { HostEnvironment } from '../../../engine/trace/record.js';
import { formatDuration, readTraceEvents, type TraceEvent, type TraceFrame } from '../../../engine/index.js';
import { linesOf } from '../../input/files/text-pieces.js';
import type { ScenarioRun } from '../../../harness/index.js';

/** Returns a note that names what has changed on the real machine since a run was recorded, if anything has. */
export function environmentNote(recorded: HostEnvironment = {}, { result }: ScenarioRun): string[] {
  const changes = Object.entries(result.hostEnvironment ?? {})
    .filter(([name, now]) => Object.hasOwn(recorded, name) && recorded[name] !== now)
    .map(([name, now]) => `${name} was ${recorded[name]!} and is now ${now}`);
  return changes.length === 0 ? [] : [`this machine differs from the recording's: ${changes.join(', ')}`];
}

/** Describes how a replay differs from its trace, and the changes of the machine that may explain it. */
export function differenceFrom(
  trace: TraceFrame,
  text: Iterable<string>,
  run: ScenarioRun,
  mismatch: string | null,
): string {
  const recorded = trace.footer.violations
    .slice(0, 1)
    .map(({ property }) => `the trace records a violation of ${property}`);
  const changes = environmentNote(trace.header.recordedWith, run);
  return [firstDifference(trace, text, run, mismatch), ...recorded, ...changes].join('; ');
}

/**
 * Describes where a replay diverges from the trace. The trace's events were not kept in memory, because they are needed
 * only when a replay diverges, so this reads the file again.
 */
function firstDifference(trace: TraceFrame, text: Iterable<string>, run: ScenarioRun, mismatch: string | null): string {
  const log = run.result.trace!;
  let difference: string | null = null;
  readTraceEvents(linesOf(text), (recorded) => {
    if (difference !== null) return;
    const now = recorded.id > log.length ? null : log.event(recorded.id);
    if (now !== null && sameEvent(recorded, now)) return;
    difference = `event ${recorded.id} differs: the trace has ${describeEvent(recorded)}, but this run has ${now === null ? 'ended' : describeEvent(now)}`;
  });
  const written = trace.header.by;
  return (
    difference ??
    mismatch ??
    `all events match but the digests differ, so a message or a state has changed (the trace was written by version ${written})`
  );
}

function sameEvent(a: TraceEvent, b: TraceEvent): boolean {
  return (
    a.time === b.time &&
    a.kind === b.kind &&
    a.node === b.node &&
    a.peer === b.peer &&
    a.name === b.name &&
    // The text of a mark (an annotation from the protocol) or of a violation may have been reworded since the trace was
    // written. It is not part of the digest, so it is not compared.
    (a.kind === 'mark' || a.kind === 'violation' || a.why === b.why)
  );
}

function describeEvent({ time, kind, node, peer, name }: TraceEvent): string {
  const what = [node, kind, name, peer === undefined ? undefined : `(${peer})`].filter(
    (part) => part !== undefined && part !== null,
  );
  return `"${what.join(' ')}" at ${formatDuration(time)}`;
}
