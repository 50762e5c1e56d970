// The steps without which another step of a story would mislead.

import type { TraceEvent } from '../../../../engine/index.js';
import type { Finding, StepFinding } from '../data-flow/backward-search.js';
import type { MissedMessage } from '../data-flow/dependencies.js';
import { behaviourFact, writeFact } from '../data-flow/fact.js';
import type { RecordedStep } from '../data-flow/recorded-steps.js';
import { overlaps, startsWith, type Path } from '../data-flow/state-reads.js';
import type { StepHistory } from '../data-flow/step-history.js';
import { fingerprint } from '../data-flow/watched-call.js';
import { isTimestamp } from '../words.js';

/** A value that changes more often between two steps is a counter or the like, whose writes would fill the story. */
const LINKING_WRITES_MAX = 3;

/**
 * Returns the findings that a story must show together with this one.
 *
 * @param better the findings that the story prefers to this one
 * @param ranked all findings, whose facts are kept
 */
export function companionsOf(
  finding: Finding,
  better: readonly Finding[],
  ranked: readonly Finding[],
  history: StepHistory,
): Finding[] {
  const steps =
    'step' in finding
      ? [history.firstTransmission(finding.step)]
      : [durableSender(finding.missed.send, history), earlierDelivery(finding.missed, history)];
  const known = (step: RecordedStep): Finding | undefined => ranked.find((one) => 'step' in one && one.step === step);
  return [
    ...steps.flatMap((step) => (step === undefined ? [] : (known(step) ?? { step, facts: [behaviourFact(step)] }))),
    ...('step' in finding ? linkingWrites(finding, better, history) : []),
  ];
}

/** A step that stores something as it sends a message may count on its arrival, as a queue does that removes a job. */
function durableSender(send: TraceEvent, history: StepHistory): RecordedStep | undefined {
  const sender = history.causeOf(send);
  return sender && history.changedBy(sender).some(([half]) => half === 'durable') ? sender : undefined;
}

/** If an equal message has arrived in time, a late one is not the whole reason why its effect is missing. */
function earlierDelivery({ send, effect }: MissedMessage, history: StepHistory): RecordedStep | undefined {
  if (effect === undefined || history.caused(send.id, 'drop').length > 0) return undefined;
  const content = fingerprint(send.body);
  return history
    .stepsOf(send.peer!)
    .findLast(
      ({ event, args: [message] }) =>
        event.kind === 'deliver' &&
        event.name === send.name &&
        event.time < effect.time &&
        fingerprint(message) === content,
    );
}

/**
 * Returns the other writes of a traced value, between this step and the nearest better ones that write it too. Otherwise,
 * a status could go from `open` to `done`, and next from `undoing` to `undone`. If the faulty reply depends on the value,
 * they go back to its first write.
 */
function linkingWrites({ step, facts }: StepFinding, better: readonly Finding[], history: StepHistory): Finding[] {
  const writesOf = (path: Path, isReplyInput: boolean): Finding[] => {
    const writers = history
      .stepsOf(step.node.id)
      .filter((other) => other.event.why !== 'first' && history.changedBy(other).some((own) => startsWith(path, own)));
    const index = writers.indexOf(step);
    if (index < 0) return [];
    const isShown = (writer: RecordedStep): boolean =>
      better.some((one) => 'step' in one && one.step === writer && tracesPath(one, path));
    const untilShown = (side: RecordedStep[]): RecordedStep[] => side.slice(0, Math.max(0, side.findIndex(isShown)));
    const earlier = writers.slice(0, index).reverse();
    const isFew = ({ length }: readonly RecordedStep[]): boolean => length <= LINKING_WRITES_MAX;
    const sides = [
      isReplyInput && isFew(earlier) ? earlier : untilShown(earlier),
      untilShown(writers.slice(index + 1)),
    ];
    return sides
      .filter(isFew)
      .flat()
      .filter((writer) => !isShown(writer))
      .map((writer) => ({ step: writer, facts: [writeFact({ step: writer, paths: [path] }, writer.event.id)] }));
  };
  return facts.flatMap(({ paths = [], isReplyInput = false }) =>
    paths.filter((path) => !isTimestamp(path)).flatMap((path) => writesOf(path, isReplyInput)),
  );
}

function tracesPath({ facts }: StepFinding, path: Path): boolean {
  return facts.some(({ paths = [] }) => paths.some((traced) => overlaps(traced, path)));
}
