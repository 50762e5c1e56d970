import type { Plain, TraceEvent } from '../../../../engine/index.js';
import type { LibrarySteps } from '../library/library-steps.js';
import { contentInWords } from '../narrator.js';
import type { RunRecord, Step, Witness } from '../record/run-record.js';
import { acknowledgementOf, contains, firstReceipts, writtenBy } from './client-writes.js';
import { occasionOf } from '../../event-in-words.js';
import { suspectAt, type ProvenFact } from './proven-fact.js';

/**
 * Follows a command that a replicated log has lost: one that was acknowledged and never applied, or the two that were
 * applied at one index. The log itself is opaque, so the command is followed through the messages.
 */
export function lostCommands(record: RunRecord): ProvenFact[] {
  const { log, steps } = record;
  if (log === undefined) return [];
  const conflict = log.conflict();
  if (conflict !== undefined)
    return conflict.map(({ step, command }) => ({ witnesses: [{ event: step }, ...lifeOf(command, steps, log)] }));
  const commands = [...log.applications.values()].map(([first]) => first!.command);
  const writes = steps.filter((step) => writtenBy(step) !== undefined);
  // A library may encode its commands, or apply none.
  const isVisible = ({ sends }: Step, value: Plain): boolean => sends.some(({ body }) => contains(body, value));
  for (const arrival of commands.length > 0 ? writes : []) {
    const value = writtenBy(arrival);
    const acknowledgement = contains(commands, value) ? undefined : acknowledgementOf(arrival, steps);
    if (acknowledgement === undefined || !steps.some((step) => isVisible(step, value))) continue;
    const event = log.ownerOf(acknowledgement.event.id);
    const request = contentInWords(arrival.event.name!, arrival.received!.body);
    const says = `${occasionOf(event)} and acknowledges ${request}, which no node has reported as applied`;
    return [{ witnesses: [{ event }, ...lifeOf(value, steps, log)], suspect: suspectAt(record, event, says) }];
  }
  return [];
}

function lifeOf(command: Plain, steps: readonly Step[], log: LibrarySteps): Witness[] {
  return firstReceipts(command, steps)
    .flatMap((receipt) => [receipt.event, acknowledgementOf(receipt, steps)?.event, takeoverAfter(receipt.event, log)])
    .flatMap((event) => (event === undefined ? [] : { event }));
}

/** Returns the node's first write for a later leader, which is where it may overwrite what it has received. */
function takeoverAfter(receipt: TraceEvent, log: LibrarySteps): TraceEvent | undefined {
  const isFromLaterLeader = ({ peer, cause }: TraceEvent): boolean =>
    log.elections.some(({ won }) => won.node === peer && won.id > receipt.id && won.id < cause);
  return log.all.find(
    (step) =>
      step.node === receipt.node && isFromLaterLeader(step) && log.partsOf(step).some((part) => part.statements),
  );
}
