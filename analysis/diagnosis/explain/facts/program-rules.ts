import type { TraceEvent } from '../../../../engine/index.js';
import { isInTestHarness } from '../../../../engine/programs/test-properties.js';
import { positionOf } from '../data-flow/call-site.js';
import type { LibrarySteps } from '../library/library-steps.js';
import type { CodePositions } from '../programs/code-positions.js';
import { throwingStep } from '../programs/exception-source.js';
import { stuckStep } from '../programs/stuck-step.js';
import type { RunRecord } from '../record/run-record.js';
import { SUSPECTS_MAX } from '../suspect.js';
import { factOfLine, type ProvenFact } from './proven-fact.js';

const STUCK_LINES = [
  ['lock', 'takes a lock that is still held when the test fails, and for which a goroutine waits'],
  ['blocked', 'blocks a goroutine that is still waiting when the test fails'],
] as const;

export function hangs({ failed }: RunRecord): ProvenFact[] {
  return stuckStep(failed).flatMap(({ source, at }) =>
    source === undefined ? [] : factOfLine({ ...positionOf(source), says: `waits for ever at ${at.join()}` }),
  );
}

/** Returns the lines of the code under test that hold up goroutines when a Go test fails. */
export function stuckGoroutines({ code, last }: RunRecord): ProvenFact[] {
  const byKind = Map.groupBy(code?.stuckLines ?? [], ({ kind }) => kind);
  return STUCK_LINES.flatMap(([kind, says]) =>
    (byKind.get(kind) ?? []).map((line) => factOfLine({ ...positionOf(line), says, event: last })),
  );
}

export function races({ statements, code, trace }: RunRecord): ProvenFact[] {
  if (statements === undefined || code === undefined) return [];
  return statements.races.flatMap(([first, { read, write }]) => {
    const subject = write.tables[0];
    const accesses = [
      { event: read.event, says: `reads ${subject} without seeing the concurrent ${first.write.command}` },
      { event: write.event, says: `writes ${subject} after that outdated read` },
    ];
    return accesses.flatMap(({ event, says }) => {
      const sender = code.positions.get(trace.event(trace.event(event).cause).cause);
      return sender === undefined ? [] : factOfLine({ ...positionOf(sender.statement ?? sender), says, event });
    });
  });
}

/** Returns the last two lines that changed a node's files before a crash that interrupted or undid a change. */
export function interruptedWrites({ code, last, failed, trace, log }: RunRecord): ProvenFact[] {
  if (code === undefined) return [];
  const thrower = throwingStep(failed) === undefined ? undefined : failed.violations[0]!.node;
  const crashes = [...trace.events(['crash'])].filter(({ id, node }) => id <= last && (thrower ?? node) === node);
  return crashes.toReversed().flatMap((crash) => {
    if (log !== undefined) return announcedWrite(crash, log, code);
    // The uses include those of the run's continuation, whose events are not in the trace.
    const changing = [...code.uses.keys()]
      .filter((id) => id < crash.id)
      .map((id) => trace.event(id))
      .filter(({ node, files }) => node === crash.node && files !== undefined);
    const isInterrupted = changing.at(-1)?.time === crash.time;
    if (!isInterrupted && crash.files === undefined) return [];
    const says = `changes a file ${isInterrupted ? 'while' : 'before'} ${crash.node} crashes`;
    const lines = changing.flatMap(({ id }) =>
      code.uses.get(id)!.flatMap(({ use, ...position }) => (use === 'file' ? { ...position, says, event: id } : [])),
    );
    const byLine = Map.groupBy(lines.toReversed(), ({ file, line }) => `${file}:${line}`);
    return Array.from(byLine.values(), ([latest]) => factOfLine(latest!)).slice(0, 2);
  });
}

/** A replica may lose a pending write without harm, so only a write whose step has already sent something counts. */
function announcedWrite({ id, node }: TraceEvent, log: LibrarySteps, code: CodePositions): ProvenFact[] {
  const write = log.all.findLast((step) => step.id < id && step.node === node && step.statements !== undefined);
  const [sent] = write === undefined ? [] : log.sentBy(write);
  if (sent === undefined) return [];
  const says = `begins a write that ${node} loses in a crash, after it has sent ${sent.name}`;
  return (code.uses.get(id) ?? []).slice(-2).map((use) => factOfLine({ ...positionOf(use), says, event: sent.cause }));
}

/** A minimized run keeps only the preemptions of goroutines that the failure needs. */
export function preemptions({ code, last, trace }: RunRecord): ProvenFact[] {
  const resumed = [...trace.events(['timer'])].filter(({ id, name }) => id <= last && name === 'preempted');
  return resumed.toReversed().flatMap(({ id, node }) => {
    const source = code?.firstLines.get(id);
    const says = `other goroutines of ${node} run while one is at this line`;
    return source === undefined || isInTestHarness(source)
      ? []
      : factOfLine({ ...source, says, event: id, isWeak: resumed.length > SUSPECTS_MAX });
  });
}
