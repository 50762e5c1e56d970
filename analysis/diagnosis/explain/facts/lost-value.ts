import { formatSeconds } from '../../../../base/format-time.js';
import { isObject } from '../../../../base/objects.js';
import { plainEquals, type Plain } from '../../../../engine/index.js';
import { formatPath, valueAt } from '../../../../engine/trace/changes.js';
import type { Path } from '../data-flow/state-reads.js';
import type { RunRecord, Step } from '../record/run-record.js';
import { abridgeValue } from '../story/abridge.js';
import { crashBefore, focusOn, hasDiskFaultBefore, unsyncedPromise } from '../value/unsynced-promise.js';
import { isEmpty, isTimestamp } from '../words.js';
import { acknowledgementOf, contains } from './client-writes.js';
import { occasionOf } from '../../event-in-words.js';
import { suspectAt, type ProvenFact } from './proven-fact.js';

const VALUE_LENGTH = 36;
const STEPS_MAX = 12;

/** Finds the durable values that a restart has lost, and where each was written, copied and acknowledged. */
export function lostValues(record: RunRecord): ProvenFact[] {
  const restarts = [...record.causes].slice(0, STEPS_MAX).filter(([{ event }]) => event.kind === 'start');
  return restarts.flatMap(([restart, paths]) => {
    const path = paths.map(wholeEntry).find((written) => isLoss(restart, written));
    return path === undefined ? [] : (lifeOf(record, restart, path) ?? []);
  });
}

/** The trace shows an overwritten entry of a log as changes of its fields. */
function wholeEntry(path: Path): Path {
  return typeof path[2] === 'number' ? path.slice(0, 3) : path;
}

function isLoss({ state }: Step, path: Path): boolean {
  const was = valueAt(state.before, path);
  const is = valueAt(state.after, path);
  if (path[0] !== 'durable' || isEmpty(was) || isTimestamp(path)) return false;
  return typeof was !== 'number' || typeof is !== 'number' || is < was;
}

function lifeOf(record: RunRecord, loss: Step, path: Path): ProvenFact | undefined {
  const value = valueAt(loss.state.before, path);
  const holds = (state: Plain): boolean => plainEquals(valueAt(state, path), value);
  const earlier = record.steps.filter(({ event }) => event.id < loss.event.id);
  const writes = earlier.filter(({ state }) => holds(state.after) && !holds(state.before));
  const own = writes.findLast(({ event }) => event.node === loss.event.node);
  // A log that drops its first entries moves the others.
  const hasMoved = isObject(value) && contains(valueAt(loss.state.after, path.slice(0, 2)), value);
  if (own === undefined || hasMoved) return undefined;
  // Two nodes may have the same number by coincidence, but hardly the same record.
  const first = isObject(value) ? writes[0]! : own;
  const acknowledgement = acknowledgementOf(first, earlier);
  const stages = [
    stageText('written', first),
    ...(own === first ? [] : [stageText('stored', own)]),
    ...(acknowledgement === undefined ? [] : [stageText('acknowledged', acknowledgement)]),
  ];
  const subject = `${formatPath(path.slice(1))} = ${abridgeValue(value, VALUE_LENGTH)}`;
  const says = `${occasionOf(loss.event)} and loses ${subject}, which was ${stages.join(', ')}`;
  const witnesses = [
    ...[loss, own, first].map(({ event }) => ({ event, path })),
    ...(acknowledgement ? [acknowledgement] : []),
  ];
  if (loss.given === undefined) return { witnesses };
  if (holds(loss.given))
    return { witnesses, suspect: suspectAt(record, loss.event, says, { achieves: (state) => !holds(state) }) };
  // The crash has lost the value, so no line of the restart is to blame.
  const promise = hasDiskFaultBefore(loss, record) ? undefined : unsyncedPromise(own, loss, record);
  if (promise === undefined) return { witnesses };
  const { event } = promise.step;
  const action = promise.send.name === 'reply:ok' ? `replies to ${promise.send.peer}` : `sends ${promise.send.name}`;
  const early = `${occasionOf(event)} and ${action} before ${subject} is on disk, and ${crashBefore(loss, record)} loses it`;
  return { witnesses: [...witnesses, { event }], suspect: suspectAt(record, event, early, focusOn(promise.send)) };
}

function stageText(verb: string, { event }: Step): string {
  return `${verb} by ${event.node} at ${formatSeconds(event.time)}`;
}
