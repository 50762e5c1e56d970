import { countEach } from '../../../../base/maps.js';
import { shorten } from '../../../../engine/content/format-plain.js';
import type { ProbedLine } from '../../../../base/stack-frames.js';
import { positionOf } from '../data-flow/call-site.js';
import { occasionOf } from '../../event-in-words.js';
import { type ProvenFact } from '../facts/proven-fact.js';
import type { Step } from '../record/run-record.js';
import { isRefusal, isReply, messageKind, redirects, SERVED, stepKind } from './behaviour.js';
import { sinceFact, type LastWrite } from './last-write.js';
import { steadyFact } from './steady-fact.js';
import type { SteadyPeriod } from './steady-period.js';

const CODE_LENGTH = 100;
/** An outcome is normal if a healthy run has it in more than this fraction of the steps that test the line. */
const HEALTHY_FRACTION_MAX = 0.2;
/** A goroutine that waits for a lock tests its condition in another step, so a few steps may lack the condition. */
const CONSTANT_MIN = 0.8;
const SCORE_SPREAD = 2;
const WEIGHT = {
  /** A healthy run tests the condition, and always with another outcome. */
  contrast: 4,
  /** A healthy run never gets to the condition. */
  unreached: 1,
  settledField: 2,
  ofSubject: 1.5,
  unusualStep: 1,
  sendsRefusal: 1,
  redirect: -4,
} as const;

interface Condition {
  readonly step: Step;
  readonly line: ProbedLine;
  readonly write: LastWrite | undefined;
  readonly score: number;
}

/**
 * A library's step cannot be executed again, and its fields are hidden. So this finds the conditions that always have one
 * outcome in the period, and rarely in a healthy run. Their text names the fields.
 *
 * @param trail the steps of a stuck request
 */
export function blockingConditions(period: SteadyPeriod, trail: readonly Step[]): ProvenFact[] {
  const countIn = (keyOf: (line: ProbedLine) => string): Map<string, number> =>
    countEach(period.healthy.steps.flatMap(({ lines = [] }) => [...new Set(lines.map(keyOf))]));
  const tests = countIn(placeOf);
  const outcomes = countIn(outcomeKey);
  const ranked = period.alikeSteps().flatMap((alike) => {
    const step = alike.at(-1)!;
    const ofStep = weightOf(alike, trail, period);
    // Among equals, the last condition of a step is the one that ended it.
    return constantConditions(alike)
      .reverse()
      .flatMap((line): Condition[] => {
        const tested = tests.get(placeOf(line)) ?? 0;
        const fraction = (outcomes.get(outcomeKey(line)) ?? 0) / Math.max(1, tested);
        if (fraction > HEALTHY_FRACTION_MAX) return [];
        const write = lastAssignment(line, step, period);
        const ofLine = tested === 0 ? WEIGHT.unreached : WEIGHT.contrast * (1 - fraction / HEALTHY_FRACTION_MAX / 2);
        return [{ step, line, write, score: ofStep + ofLine + (write === undefined ? 0 : WEIGHT.settledField) }];
      });
  });
  ranked.sort((a, b) => b.score - a.score);
  const [best, ...others] = Array.from(Map.groupBy(ranked, ({ line }) => placeOf(line)).values(), ([first]) => first!);
  if (best === undefined) return [];
  // A refusal is often right, and the mistake is in the opposite refusal, or in the code that handles it.
  const second =
    others.find(({ step, score }) => score === best.score && areMutual(best.step, step)) ??
    others.find((other) => handlesRefusalOf(best.step, other.step, period)) ??
    others.find(({ score }) => score >= best.score - SCORE_SPREAD);
  return [best, ...(second ? [second] : [])].flatMap((condition) => factsOf(condition, period));
}

/** True if two nodes treat each other in the same way, such as two candidates that refuse each other's requests. */
function areMutual(first: Step, second: Step): boolean {
  const isOpposite = first.event.node === second.event.peer && first.event.peer === second.event.node;
  return isOpposite && stepKind(first) === stepKind(second);
}

function handlesRefusalOf({ sends }: Step, { received }: Step, { healthy }: SteadyPeriod): boolean {
  const kind = received && messageKind(received);
  return kind !== undefined && !healthy.sendsOften(kind) && sends.some((send) => messageKind(send) === kind);
}

function constantConditions(alike: readonly Step[]): ProbedLine[] {
  const counts = countEach(alike.flatMap(({ lines = [] }) => lines.map(outcomeKey)));
  const { lines = [] } = alike.at(-1)!;
  return lines.filter(
    (line) =>
      line.outcome !== 'write' &&
      line.code !== undefined &&
      counts.get(outcomeKey(line))! >= CONSTANT_MIN * alike.length,
  );
}

function weightOf(alike: readonly Step[], trail: readonly Step[], period: SteadyPeriod): number {
  const step = alike.at(-1)!;
  const { event, received = event, sends } = step;
  if (redirects(step)) return WEIGHT.redirect;
  const isOfSubject = period.namesSubject(received) || alike.some((other) => trail.includes(other));
  return (
    (isOfSubject ? WEIGHT.ofSubject : 0) +
    (period.isRoutine(step) ? 0 : WEIGHT.unusualStep) +
    (sends.some((send) => !period.healthy.sends(messageKind(send))) ? WEIGHT.sendsRefusal : 0)
  );
}

/**
 * Finds the node's last assignment to a field of a condition. A statement that still runs is about another peer or key,
 * so it counts only where it last came with a message for the subject.
 */
function lastAssignment(condition: ProbedLine, { event }: Step, period: SteadyPeriod): LastWrite | undefined {
  const fields = fieldsNamedIn(condition.code!);
  const isAssignment = ({ outcome, code = '' }: ProbedLine): boolean =>
    outcome === 'write' && fieldsNamedIn(code.split(/[=(]/)[0]!).some((field) => fields.includes(field));
  const lastContact = period
    .historyOf(event.node)
    .findLast(({ sends, lines = [] }) => lines.some(isAssignment) && sends.some((send) => period.namesSubject(send)));
  const stillRunning = new Set<string>();
  for (const step of period.historyOf(event.node).toReversed()) {
    for (const line of step.lines?.filter(isAssignment).reverse() ?? []) {
      if (step.event.time >= period.from) stillRunning.add(placeOf(line));
      const isOfSubject = step.event.time < period.from && step === lastContact;
      if (isOfSubject || !stillRunning.has(placeOf(line)))
        return { step, did: `executes ${quoted(line)}`, position: positionOf(line) };
    }
  }
  return undefined;
}

/** Returns the last name of each chain, so `this.state.term > r.next[peer]` gives `term` and `next`. */
function fieldsNamedIn(code: string): string[] {
  const withoutMethods = code.replace(/\.(length|size|has|get|includes|push|splice|set|add)\b/g, '');
  return Array.from(withoutMethods.matchAll(/\.(#?\w+)\b(?!\.)/g), ([, name]) => name!);
}

function factsOf({ step, line, write }: Condition, period: SteadyPeriod): ProvenFact[] {
  const { event } = step;
  const position = positionOf(line);
  const says = `${occasionOf(event)}, finds ${quoted(line)} ${line.outcome}, and ${reactionOf(step, period)}`;
  const suspect = { ...position, event: event.id, says: `${event.node} tests this condition during the stall` };
  const because = { witnesses: [], suspect, steady: steadyFact('because', event, says, position) };
  return write === undefined ? [because] : [because, sinceFact(write, period)];
}

function reactionOf({ event, sends }: Step, { subject }: SteadyPeriod): string {
  if (sends.some(isRefusal)) return 'refuses the request';
  const messages = new Set(sends.flatMap((send) => (isReply(send) ? [] : `${messageKind(send)} to ${send.peer}`)));
  const isSkipped =
    subject.node !== undefined && ![event.node, ...sends.map(({ peer }) => peer)].includes(subject.node);
  if (messages.size > 0)
    return `sends ${[...messages].join(' and ')}${isSkipped ? `, but nothing to ${subject.node}` : ''}`;
  return sends.some(({ name }) => name === SERVED) ? 'serves a request' : 'sends nothing';
}

function quoted({ code = '' }: ProbedLine): string {
  return `\`${shorten(code.replace(/\s+/g, ' '), CODE_LENGTH)}\``;
}

function placeOf({ file, line, outcome }: ProbedLine): string {
  return `${file}:${line} ${outcome === 'write'}`;
}

function outcomeKey(line: ProbedLine): string {
  return `${placeOf(line)} ${line.outcome} ${line.code}`;
}
