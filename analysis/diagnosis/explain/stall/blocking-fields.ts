import { isObject } from '../../../../base/objects.js';
import { applyChanges, plainEquals, type Plain } from '../../../../engine/index.js';
import { valueAt } from '../../../../engine/trace/changes.js';
import { decidingLine } from '../data-flow/call-site.js';
import type { Path } from '../data-flow/state-reads.js';
import { occasionOf } from '../../event-in-words.js';
import { type ProvenFact } from '../facts/proven-fact.js';
import { handlerKey, type Execute, type Step } from '../record/run-record.js';
import { carries, isIdle, isRequest, redirects } from './behaviour.js';
import { fieldWrite, sinceFact } from './last-write.js';
import { Omissions, type Omission } from './omissions.js';
import { distinctFields, fieldName, fieldsIn, isBlank, keysOf, shownValue } from './state-fields.js';
import { likewise, steadyFact } from './steady-fact.js';
import type { SteadyPeriod } from './steady-period.js';

const STEPS_MAX = 60;
const TICKS_MAX = 6;
const READS_MAX = 60;
const EARLIER_VALUES_MAX = 3;
const VALUES_MAX = 8;
const FIELDS_MAX = 2;
/** A field is shown if its score is at least `min`, and at most `spread` below the best. */
const SCORE = { min: 5, spread: 4 } as const;
/** These are added to the weight of the omission. */
const WEIGHT = {
  unusualValue: 3,
  unusualStep: 2,
  ofSubject: 2,
  /** The value would only have to be cleared, or a flag to be flipped. */
  cleared: 0.5,
  /** A whole collection says less than the item or the counter that decides. */
  wholeContainer: -1.5,
  depth: 0.05,
  /** If removing one item of a list helps, then usually its length matters. */
  listItem: -0.2,
  /** A field that has changed since the stall began, such as a queue that has filled, is probably an effect. */
  lateWrite: -2,
  /** A client has sent the value, so it is a part of a waiting request. */
  argument: -4,
  /** Without a leader all nodes redirect, which is a symptom. */
  redirect: -4,
} as const;

/** A field that no longer changes, and with another value of which a step would get further. */
export interface BlockingField {
  readonly step: Step;
  readonly path: Path;
  readonly writer: Step;
  readonly instead: Plain;
  readonly omission: Omission;
  readonly score: number;
  /** The steps of any node that the same value blocks in the same way. */
  readonly alike?: readonly Step[];
}

/**
 * Executes the steps of the period again, with other values in the constant fields that they read.
 *
 * @param trail the steps of a stuck request
 */
export function blockingFields(period: SteadyPeriod, trail: readonly Step[], execute: Execute): BlockingField[] {
  const steps = [...new Set([...trail, ...period.alikeSteps().flatMap(samplesOf)])];
  const weighted = steps.map((step) => ({ step, weight: weightOfStep(step, trail, period) }));
  const ranked = weighted
    .sort((a, b) => b.weight - a.weight)
    .slice(0, STEPS_MAX)
    .flatMap(({ step, weight }) => fieldsOf(step, weight, period, execute))
    .sort((a, b) => b.score - a.score);
  const likely = ranked.filter(({ score }) => score >= Math.max(SCORE.min, ranked[0]!.score - SCORE.spread));
  const certain = likely.filter(({ omission }) => omission.isDoubtful !== true);
  return distinctFields(certain.length > 0 ? certain : likely)
    .slice(0, FIELDS_MAX)
    .map((field) => ({ ...field, alike: ranked.filter((other) => isAlike(field, other)).map(({ step }) => step) }));
}

function isAlike(a: BlockingField, b: BlockingField): boolean {
  const traitsOf = ({ step, path, omission }: BlockingField): Plain => [
    handlerKey(step),
    path,
    valueAt(step.state.before, path),
    omission.text,
  ];
  return plainEquals(traitsOf(a), traitsOf(b));
}

/** A timer often counts ticks, and tries again only at every fourth or so. */
function samplesOf(alike: readonly Step[]): Step[] {
  return alike.slice(alike[0]!.event.kind === 'timer' ? -TICKS_MAX : -1);
}

function weightOfStep(step: Step, trail: readonly Step[], period: SteadyPeriod): number {
  const { event, received = event } = step;
  return (
    (period.isRoutine(step) ? 0 : WEIGHT.unusualStep) +
    (trail.includes(step) || period.namesSubject(received) ? WEIGHT.ofSubject : 0) +
    (redirects(step) ? WEIGHT.redirect : 0)
  );
}

function fieldsOf(step: Step, weight: number, period: SteadyPeriod, execute: Execute): BlockingField[] {
  const { before } = step.state;
  const { healthy } = period;
  const isRoutine = period.isRoutine(step);
  const actual = execute(step, before);
  const omissions = new Omissions(step, actual, period);
  const reads = fieldsIn(before, (path) => actual.reads.covers(path)).slice(0, READS_MAX);
  return reads.flatMap((path) => {
    const value = valueAt(before, path);
    const writer = period.settledBy(step.event.node, path);
    const isUsual = healthy.keeps(path, value) || (value === null && writer?.event.why === 'first');
    if (writer === undefined || writer.event.id >= step.event.id) return [];
    if ((isUsual && isRoutine) || healthy.keepsExactly(path, value)) return [];
    const base = weight + (isUsual ? 0 : WEIGHT.unusualValue) + weightOfField(path, value, writer, period);
    const isOutOfOrder = !isRoutine && (!isUsual || isIdle(step));
    return otherValues(step, path, period).flatMap((instead) => {
      const omission = omissions.shownBy(execute(step, withValue(before, path, instead)));
      if (omission === undefined || (omission.isDoubtful === true && !isOutOfOrder)) return [];
      return { step, path, writer, instead, omission, score: base + weightOfValue(instead) + omission.weight };
    });
  });
}

function weightOfField(path: Path, value: Plain, { event, received }: Step, { subject, onset }: SteadyPeriod): number {
  const isInList = path.some((part) => /^\d+$/.test(String(part)));
  const isArgument = isInList && isRequest(event) && !isObject(value) && carries(received!, String(value));
  return (
    (path.map(String).includes(subject.node ?? subject.key ?? '') ? WEIGHT.ofSubject : 0) +
    (isInList ? WEIGHT.listItem : path.length * WEIGHT.depth) +
    (event.time > onset ? WEIGHT.lateWrite : 0) +
    (isArgument ? WEIGHT.argument : 0)
  );
}

function weightOfValue(value: Plain): number {
  if (isBlank(value) || value === true) return WEIGHT.cleared;
  return isObject(value) ? WEIGHT.wholeContainer : 0;
}

/** Returns values that a field could plausibly have: its earlier ones, a neighbour's, and those in the step's message. */
function otherValues({ event, state, received }: Step, path: Path, period: SteadyPeriod): Plain[] {
  const value = valueAt(state.before, path);
  if (typeof value === 'boolean') return [!value];
  const valuesIn = (steps: readonly Step[]): Plain[] => [
    ...new Set(steps.map((step) => valueAt(step.state.after, path))),
  ];
  const own = valuesIn(period.historyOf(event.node));
  const carried = isObject(value) ? [] : keysOf(received?.body).filter((key) => key !== 'type' && key !== 'ref');
  const neighbour = neighbourOf(state.before, path, period);
  const all = [
    ...own.slice(-EARLIER_VALUES_MAX - 1),
    own[0],
    ...(neighbour ? [valueAt(state.before, neighbour)] : []),
    ...valuesIn(period.healthy.steps).slice(-2),
    ...carried.map((key) => valueAt(received!.body, [key])).filter((part) => typeof part === typeof value),
  ];
  // An entry can be missing from a dictionary, but a record's field is missing only where the whole record is.
  const canBeUnset = period
    .historyOf(event.node)
    .some(({ state: { after } }) => valueAt(after, path) === undefined && isObject(valueAt(after, path.slice(0, -1))));
  const isPossible = (other: Plain): boolean => other !== undefined || canBeUnset;
  return [...new Set(all)].filter((other) => !plainEquals(other, value) && isPossible(other)).slice(0, VALUES_MAX);
}

function withValue(state: Plain, path: Path, value: Plain): Plain {
  const parent = valueAt(state, path.slice(0, -1));
  if (value !== undefined) return applyChanges(state, [{ path, to: value }]);
  if (!Array.isArray(parent)) return applyChanges(state, [{ path }]);
  return applyChanges(state, [{ path: path.slice(0, -1), to: (parent as Plain[]).toSpliced(Number(path.at(-1)), 1) }]);
}

/** Returns the same field of a running peer, or of another key, if it has another value. */
function neighbourOf(state: Plain, path: Path, period: SteadyPeriod): Path | undefined {
  const { running, subject } = period;
  const at = path.findIndex(
    (part, depth) => depth > 1 && (running.includes(String(part)) || String(part) === subject.key),
  );
  if (at < 0) return undefined;
  const siblings = keysOf(valueAt(state, path.slice(0, at)));
  const others =
    String(path[at]) === subject.key ? period.servedKeys() : siblings.filter((key) => running.includes(String(key)));
  return others
    .map((key) => path.with(at, key))
    .find((other) => !plainEquals(valueAt(state, other), valueAt(state, path)));
}

/** Says what a field blocks, and since when. Its line is a guess, because the mistake is usually a missing write. */
export function blockingFieldFacts(field: BlockingField, period: SteadyPeriod, execute: Execute): ProvenFact[] {
  const { step, path, writer, instead, omission, alike = [] } = field;
  const { event, state } = step;
  const valueText = (place: Path): string => `${fieldName(place)} is ${shownValue(valueAt(state.before, place))}`;
  const neighbour = neighbourOf(state.before, path, period);
  const contrast = neighbour === undefined ? '' : `, whereas ${valueText(neighbour)}`;
  const others = likewise(
    event,
    alike.map((other) => other.event),
  );
  const says = `${occasionOf(event)}, but ${omission.text} while ${valueText(path)}${contrast}${others}`;
  const evidence = `${event.node} reads ${fieldName(path)}, and would act differently if it were ${shownValue(instead)}`;
  const edited = withValue(state.before, path, instead);
  const position = decidingLine(execute(step, state.before, true), execute(step, edited, true), path);
  const suspect = position && { ...position, says: evidence, event: event.id, isWeak: true };
  return [
    { witnesses: [], suspect, steady: steadyFact('because', event, says, position) },
    sinceFact(fieldWrite(writer, path, period), period),
  ];
}
