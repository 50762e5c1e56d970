import { formatSeconds } from '../../../../base/format-time.js';
import type { TraceEvent } from '../../../../engine/index.js';
import { overlaps, type Path } from '../data-flow/state-reads.js';
import type { RunRecord, Step } from '../record/run-record.js';
import { isTimestamp } from '../words.js';
import { occasionOf } from '../../event-in-words.js';
import { suspectAt, type ProvenFact } from './proven-fact.js';

/** The reason why a message is outdated, with the step that made it so. */
interface Outdating {
  readonly by: Step;
  readonly says: string;
}

/** Finds the steps that change a node's state for a message which was outdated when it arrived. */
export function outdatedMessages(record: RunRecord): ProvenFact[] {
  return [...record.causes].flatMap(([step, paths]) => {
    const { event, received } = step;
    const path = paths.find((written) => !isTimestamp(written));
    if (received === undefined || path === undefined) return [];
    const earlier = record.steps.filter((other) => other.event.node === event.node && other.event.id < event.id);
    const found = answerToEarlierIncarnation(received, earlier, record) ?? overtaken(received, path, earlier);
    if (found === undefined) return [];
    const says = `${occasionOf(event)} and changes ${path[1]}, although ${found.says} at ${formatSeconds(found.by.event.time)}`;
    return { witnesses: [{ event, path }, found.by], suspect: suspectAt(record, event, says, { writes: path }) };
  });
}

function answerToEarlierIncarnation(
  sent: TraceEvent,
  earlier: readonly Step[],
  { trace }: RunRecord,
): Outdating | undefined {
  const question = sent.cause > 0 ? trace.event(sent.cause) : undefined;
  if (question?.kind !== 'deliver' || question.peer !== sent.peer) return undefined;
  const by = earlier.findLast(({ event }) => event.kind === 'start' && event.id > question.cause);
  return by && { by, says: 'it answers a message from before the restart' };
}

function overtaken(sent: TraceEvent, path: Path, earlier: readonly Step[]): Outdating | undefined {
  const by = earlier.findLast(({ event }) => event.changes?.some((change) => overlaps(change.path, path)));
  const isNewer = by?.received?.node === sent.node && by.received.time > sent.time;
  return isNewer ? { by, says: `a newer message from ${sent.node} has changed it` } : undefined;
}
