import { plainEquals } from '../../../../engine/index.js';
import { valueAt } from '../../../../engine/trace/changes.js';
import { evidenceOf } from '../data-flow/operations.js';
import type { RunRecord, Witness } from '../record/run-record.js';
import { blameFor, decisiveLoss, type Blame } from '../value/blame.js';
import { ClientValues, valueName, type ClientValue, type Miss } from '../value/client-value.js';
import { copiesIn, type Half } from '../value/copies.js';
import { gainWitness, lifeWitnesses, whereabouts } from '../value/life-witnesses.js';
import { ValueLife, type Move } from '../value/value-life.js';
import { occasionOf } from '../../event-in-words.js';
import { suspectAt, type ProvenFact } from './proven-fact.js';

/** Each value that is followed costs a pass over all steps. */
const FOLLOWED_MAX = 8;
const CAUSES_MAX = 12;

/**
 * Follows a client's value that the failure lacks: who acknowledged it, where its copies were, and which step or crash
 * removed the last one. Only handlers reveal all their copies.
 */
export function lostWrites(record: RunRecord): ProvenFact[] {
  if (record.steps[0]?.given === undefined) return [];
  const values = new ClientValues(record);
  if (evidenceOf(record.failed).length === 0) return lostInRestart(values, record);
  const miss = values.miss();
  return miss === undefined ? [] : missedByClient(miss, values, record);
}

function missedByClient(miss: Miss, values: ClientValues, record: RunRecord): ProvenFact[] {
  const { step, send } = miss.reply;
  const reader = step.event.node!;
  const life = latestLife(miss, values, record);
  if (life.stored.length + life.inMemory.length === 0) return [];
  const blame = blameFor(life, reader, record);
  const loss = decisiveLoss(life, reader);
  const { witnesses, suspect } = factOf(life, blame, loss, record);
  const place = whereabouts(life, life.end, record);
  const read = {
    event: step.event,
    reply: send,
    ...(place !== '' && { effect: `misses ${valueName(life.value)}${place}` }),
  };
  const isWeak = blame !== undefined && isReplaced(blame.loss, life.value, values, record);
  return [
    {
      witnesses: [...witnesses, ...returnOf(miss.seen, life, loss, record), read],
      suspect: suspect && { ...suspect, ...(isWeak && { isWeak }) },
    },
  ];
}

/** A value may rightly give way to a newer one, which is then the one that was lost. */
function latestLife({ missed, seen, reply }: Miss, { all }: ClientValues, { steps }: RunRecord): ValueLife {
  const { id: end, node } = reply.step.event;
  const newer = all
    .slice(all.indexOf(missed) + 1)
    .filter((value) => value !== seen && !value.isAppend && plainEquals(value.key, missed.key))
    .filter(({ acknowledgement }) => acknowledgement !== undefined && acknowledgement.send.id < end);
  let life = new ValueLife(missed, steps, end);
  for (const value of newer.slice(-FOLLOWED_MAX)) {
    const loss = decisiveLoss(life, node!);
    if (loss?.kind === 'removal' && isHeldAfter(loss, value)) life = new ValueLife(value, steps, end);
  }
  return life;
}

function isHeldAfter({ step, path: [half] }: Move, value: ClientValue): boolean {
  return copiesIn(step.state.after, half as Half, value).length > 0;
}

/** If an old value has returned from the dead, finds the step that made its surviving copy, and its next copy. */
function returnOf(
  seen: ClientValue | undefined,
  life: ValueLife,
  loss: Move | undefined,
  record: RunRecord,
): Witness[] {
  if (seen === undefined || loss?.kind !== 'removal' || seen.arrival.event.id > life.value.arrival.event.id) return [];
  const { id } = loss.step.event;
  const old = new ValueLife(seen, record.steps, life.end);
  const next = old.stored.find(({ kind, step }) => kind === 'gain' && step.event.id >= id);
  // The copy must outlast the step that removes the newer value, and last until it is copied again or read.
  const usedAt = next === undefined ? life.end : Math.max(id, next.step.event.id - 1);
  const survivors = old.holders(old.stored, usedAt).filter((gain) => gain !== next);
  const informed = new Set(life.stored.map(({ step }) => step.event.node));
  const survivor = survivors.find(({ step }) => !informed.has(step.event.node)) ?? survivors[0];
  if (survivor === undefined) return next === undefined ? [] : [gainWitness(next, old, record, ' again')];
  const isBefore = survivor.step.event.id < life.value.arrival.event.id;
  const remark = `, where it ${isBefore ? 'will outlast the later' : 'outlasts the'} ${changeName(life.value)}`;
  return [
    gainWitness(survivor, old, record, remark),
    ...(next === undefined ? [] : [gainWitness(next, old, record, ' again')]),
  ];
}

function changeName(change: ClientValue): string {
  return change.value === null ? 'deletion' : `write of ${valueName(change)}`;
}

/** An invariant names no operation, so this looks for a value that is lost in a restart on which the failure depends. */
function lostInRestart(values: ClientValues, record: RunRecord): ProvenFact[] {
  const restarts = [...record.causes]
    .slice(0, CAUSES_MAX)
    .filter(([{ event }]) => event.kind === 'start' && event.why !== 'first');
  for (const [restart, paths] of restarts) {
    const { id, node } = restart.event;
    const isTraced = ({ step, kind, path }: Move): boolean =>
      step === restart && kind !== 'gain' && paths.some(([half, field]) => half === path[0] && field === path[1]);
    const hasLostWrites = !plainEquals(valueAt(restart.state.before, ['durable']), valueAt(restart.given, ['durable']));
    for (const value of values.all.filter(({ arrival }) => arrival.event.id < id).slice(-FOLLOWED_MAX)) {
      const life = new ValueLife(value, record.steps, id);
      const blame = blameFor(life, node!, record);
      const loss = blame?.loss ?? removalOfAcknowledged(life, node!);
      if (loss?.step.event.node !== node || isReplaced(loss, value, values, record)) continue;
      // A step may have removed the value in favour of a newer one, which the crash has lost.
      const isRelevant = loss.step === restart ? [...life.stored, ...life.inMemory].some(isTraced) : hasLostWrites;
      if (isRelevant) return [factOf(life, blame, loss, record)];
    }
  }
  return [];
}

function removalOfAcknowledged(life: ValueLife, node: string): Move | undefined {
  const loss = decisiveLoss(life, node);
  return loss?.kind === 'removal' && life.value.acknowledgement !== undefined ? loss : undefined;
}

/**
 * True if another value of the key has taken the place of a removed copy, or if a newer one outlasts it. The mistake is
 * then usually in the step that chose that value, and not in the one that stores it.
 */
function isReplaced(loss: Move, lost: ClientValue, { all }: ClientValues, { steps }: RunRecord): boolean {
  if (loss.kind !== 'removal' || lost.isAppend) return false;
  const { event, state } = loss.step;
  const half = loss.path[0] as Half;
  const restart = steps.find(
    (step) => step.event.id > event.id && step.event.node === event.node && step.event.kind === 'start',
  );
  const survivors = half === 'durable' && restart !== undefined ? restart.given : state.after;
  return all.some((other) => {
    if (other === lost || other.arrival.event.id > event.id || !plainEquals(other.key, lost.key)) return false;
    const copies = copiesIn(state.after, half, other);
    if (copies.length === 0 || copiesIn(survivors, half, other).length === 0) return false;
    return other.arrival.event.id > lost.arrival.event.id || copies.some((copy) => plainEquals(copy, loss.path));
  });
}

function factOf(life: ValueLife, blame: Blame | undefined, lastLoss: Move | undefined, record: RunRecord): ProvenFact {
  const losses = [...new Set([blame?.loss, lastLoss])].filter((loss) => loss !== undefined);
  const witnesses = lifeWitnesses(life, losses, record);
  if (blame === undefined) return { witnesses };
  const { event } = blame.step;
  const suspect = suspectAt(record, event, `${occasionOf(event)} and ${blame.says}`, blame.focus);
  return { witnesses: [...witnesses, { event }], suspect };
}
