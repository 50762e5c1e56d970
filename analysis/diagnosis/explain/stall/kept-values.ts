import { hasFields } from '../../../../engine/content/plain.js';
import { plainEquals, type Plain } from '../../../../engine/index.js';
import { RECENTLY_APPLIED } from '../../../../engine/programs/applied-commands.js';
import { valueAt } from '../../../../engine/trace/changes.js';
import type { Path } from '../data-flow/state-reads.js';
import type { ProvenFact } from '../facts/proven-fact.js';
import type { Step } from '../record/run-record.js';
import { isTimestamp } from '../words.js';
import { isRequest } from './behaviour.js';
import type { HealthyRun } from './healthy-run.js';
import { fieldWrite, sinceFact } from './last-write.js';
import { distinctFields, fieldName, fieldsIn, isBlank, isSameField, shownValue } from './state-fields.js';
import { likewise, steadyFact } from './steady-fact.js';
import type { SteadyPeriod } from './steady-period.js';

const FIELDS_MAX = 3;
const NODES_MAX = 2;
const WEIGHT = { flagOrWord: 2, record: 1.5, amount: 1.2, ofSubject: 2, depth: -0.5 } as const;

interface KeptValue {
  readonly path: Path;
  readonly value: Plain;
  readonly writer: Step;
  readonly weight: number;
}

/**
 * Lists values that last although they do not in a healthy run, such as the status `recovering`. A node that waits for a
 * lost message may take no step that reads them.
 *
 * @param blocking the fields that other facts already name
 * @param isOnlyClue true if nothing is known to block, so that the last write of a kept value is the best lead
 */
export function keptValues(period: SteadyPeriod, blocking: readonly Path[], isOnlyClue: boolean): ProvenFact[] {
  const ranked = period.running
    .flatMap((node) => valuesKeptBy(node, period))
    .filter(({ path }) => !blocking.some((named) => isSameField(named, path)))
    // Requests pile up in any stall.
    .filter(({ writer }) => isOnlyClue || !isRequest(writer.event))
    .sort((a, b) => b.weight - a.weight);
  const byNode = [
    ...Map.groupBy(distinctFields(ranked).slice(0, FIELDS_MAX), ({ writer }) => writer.event.node).values(),
  ];
  return byNode.slice(0, NODES_MAX).flatMap((own, position) => {
    const { writer, path } = own[0]!;
    const texts = own.map((kept) => `${fieldName(kept.path)} is ${shownValue(kept.value)}`);
    const alike = ranked
      .map((kept) => kept.writer.event)
      .filter(({ node }) => own.every((kept) => keeps(node, kept, ranked)));
    const says = `at ${writer.event.node}, ${texts.join(', and ')}${likewise(writer.event, alike)}`;
    const steady = steadyFact('stays', writer.event, says);
    const since = isOnlyClue && position === 0 ? [sinceFact(fieldWrite(writer, path, period), period)] : [];
    return [{ witnesses: [], steady }, ...since];
  });
}

function keeps(node: string | null, { path, value }: KeptValue, all: readonly KeptValue[]): boolean {
  return all.some((kept) => kept.writer.event.node === node && plainEquals([kept.path, kept.value], [path, value]));
}

function valuesKeptBy(node: string, period: SteadyPeriod): KeptValue[] {
  const { healthy, subject, stopped } = period;
  const state = period.changesAt(node).at(-1)?.state.after;
  const name = subject.node ?? subject.key;
  const isWanted = (path: Path): boolean =>
    path[1] !== RECENTLY_APPLIED &&
    !isTimestamp(path) &&
    typeof path.at(-1) !== 'number' &&
    !stopped.includes(path.at(-1));
  return fieldsIn(state, isWanted).flatMap((path) => {
    const value = valueAt(state, path);
    if (!isUnusual(path, value, healthy)) return [];
    const writer = period.settledBy(node, path);
    if (writer === undefined || writer.event.why === 'first') return [];
    const isOfSubject = name !== undefined && [node, ...path.map(String)].includes(name);
    const weight = weightOfValue(value) + (isOfSubject ? WEIGHT.ofSubject : 0) + (path.length - 2) * WEIGHT.depth;
    return weight > 0 ? { path, value, writer, weight } : [];
  });
}

/** Without a healthy run, only a flag is worth a line. A flag that is true only briefly is normally false. */
function isUnusual(path: Path, value: Plain, healthy: HealthyRun): boolean {
  if (healthy.steps.length === 0) return typeof value === 'boolean';
  if (healthy.keeps(path, value)) return false;
  if (isBlank(value)) return value === false && healthy.keeps(path, true);
  // A log or a counter differs from run to run, and stands still in any stall.
  return weightOfValue(value) > WEIGHT.amount || healthy.oftenClears(path);
}

function weightOfValue(value: Plain): number {
  if (typeof value === 'boolean' || typeof value === 'string') return WEIGHT.flagOrWord;
  return hasFields(value) ? WEIGHT.record : WEIGHT.amount;
}
