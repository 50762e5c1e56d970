import { countEach } from '../../../../base/maps.js';
import { hasFields } from '../../../../engine/content/plain.js';
import { plainEquals, type TraceEvent } from '../../../../engine/index.js';
import { valueAt } from '../../../../engine/trace/changes.js';
import { roughly } from '../../../../harness/wording/warning-text.js';
import { textWithoutBase64 } from '../library/base64.js';
import { lossInWords } from '../../event-in-words.js';
import { abridge, RANK, type Leaf } from '../story/abridge.js';
import { informativeFields } from '../words.js';
import { isIdle, isReply, isRequest, messageKind, REDIRECT, SERVED } from './behaviour.js';
import { steadyFact, type SteadyFact } from './steady-fact.js';
import type { SteadyPeriod } from './steady-period.js';

const LOOPS_MAX = 3;
const REPETITIONS_MIN = 2;
/** A rarer course of one type of message on one link is an exception, such as a reordering. */
const FRACTION_MIN = 0.1;
const VARYING_MAX = 2;
const FIELDS_LENGTH = 44;
const HEADER_TYPES_MIN = 3;
const INTEREST = { unusual: 2, lost: 2, namesSubject: 1 } as const;

/** A message, and the answer that its receiver has sent back in the same step. */
interface Exchange {
  readonly send: TraceEvent;
  readonly answer: TraceEvent | undefined;
}

/** Exchanges of one kind on one link, in time order. */
type Loop = readonly Exchange[];

/** Describes the messages and timers that repeat, except for healthy traffic that has nothing to do with the subject. */
export function loops(period: SteadyPeriod): SteadyFact[] {
  const all = loopsIn(period);
  const isToRunningNode = ([first]: Loop): boolean => period.running.includes(first!.send.peer!);
  const ranked = all
    .filter(isToRunningNode)
    .map((loop) => ({ loop, interest: interestOf(loop.at(-1)!, period) }))
    .filter(({ interest }) => interest > 0)
    .sort((a, b) => b.interest - a.interest)
    .map(({ loop }) => loop);
  // Messages to a stopped node are to be expected, so they matter only if nothing else stands out.
  if (ranked.length === 0) ranked.push(...all.filter((loop) => !isToRunningNode(loop)));
  const byKind = [...Map.groupBy(withoutAnswers(ranked), ([first]) => exchangeKind(first!)).values()];
  // Two candidates that refuse each other show the problem only together.
  const opposites = byKind.flatMap(([best, ...others]) => others.filter((other) => isOpposite(best!, other)));
  const shown = [...byKind.map(([best]) => best!), ...opposites].slice(0, LOOPS_MAX);
  return [...shown.map((loop) => loopFact(loop, period)), ...silentTimerFacts(period)].slice(0, LOOPS_MAX);
}

function loopsIn(period: SteadyPeriod): Loop[] {
  const exchanges = period.steps
    .flatMap(({ sends }) => sends)
    .filter((send) => !isReply(send) && (period.receiverOf(send) ?? period.dropOf(send)) !== undefined)
    .map((send) => ({ send, answer: period.receiverOf(send)?.sends.find(({ peer }) => peer === send.node) }));
  const keyOf = (exchange: Exchange): string => {
    const { send } = exchange;
    return [send.node, send.peer, period.namesSubject(send), exchangeKind(exchange), endingOf(exchange, period)].join();
  };
  const linkOf = ({ send }: Exchange): string => [send.node, send.peer, send.name, period.namesSubject(send)].join();
  const totals = countEach(exchanges.map(linkOf));
  return [...Map.groupBy(exchanges, keyOf).values()]
    .filter((loop) => new Set(loop.map(({ send }) => send.time)).size >= REPETITIONS_MIN)
    .filter((loop) => loop.length >= FRACTION_MIN * totals.get(linkOf(loop[0]!))!);
}

function exchangeKind({ send, answer }: Exchange): string {
  return [send, ...(answer ? [answer] : [])].map(messageKind).join();
}

function interestOf({ send, answer }: Exchange, period: SteadyPeriod): number {
  const steps = [send, answer].flatMap((message) => (message && period.receiverOf(message)) ?? []);
  return (
    (steps.some((step) => !period.isRoutine(step)) ? INTEREST.unusual : 0) +
    (period.dropOf(answer ?? send) === undefined ? 0 : INTEREST.lost) +
    (period.namesSubject(send) ? INTEREST.namesSubject : 0)
  );
}

/** An answer needs a line of its own only if it leads to a further kind of message. */
function withoutAnswers(ranked: readonly Loop[]): Loop[] {
  const answers = new Set(ranked.flatMap((loop) => loop.map(({ answer }) => answer)));
  const isAnswer = (loop: Loop): boolean => 2 * loop.filter(({ send }) => answers.has(send)).length >= loop.length;
  const openings = ranked.filter((loop) => !isAnswer(loop));
  const told = new Set(openings.map(([first]) => first!.send.name));
  return ranked.filter((loop) => {
    const { send, answer } = loop[0]!;
    if (openings.includes(loop)) return true;
    if (answer === undefined || told.has(answer.name)) return false;
    told.add(send.name);
    return true;
  });
}

function isOpposite([a]: Loop, [b]: Loop): boolean {
  return a!.send.node === b!.send.peer && a!.send.peer === b!.send.node;
}

function loopFact(loop: Loop, period: SteadyPeriod): SteadyFact {
  const last = loop.at(-1)!;
  const { send } = last;
  const sends = loop.map((exchange) => exchange.send);
  const answers = loop.flatMap(({ answer }) => answer ?? []);
  const answered = answers.length === 0 ? '' : `, answered by ${commonContent(answers, period)}`;
  const says = `${send.node} → ${send.peer} ${commonContent(sends, period)} ${rateOf(sends)}${answered}${endingOf(last, period)}`;
  const position = period.record.log === undefined ? senderLine(send, period) : undefined;
  return steadyFact('repeats', send, says, position);
}

function senderLine(send: TraceEvent, { record, steps }: SteadyPeriod): SteadyFact['position'] {
  const { event } = steps.findLast(({ sends }) => sends.includes(send))!;
  return record.lineOf(event.id, { sends: send.name! });
}

function endingOf({ send, answer }: Exchange, period: SteadyPeriod): string {
  const last = answer ?? send;
  const drop = period.dropOf(last);
  if (drop !== undefined) return `, which is ${lossInWords(drop)}`;
  const receiver = period.receiverOf(last);
  // A library may change state that it does not expose.
  const isIgnored = receiver !== undefined && isIdle(receiver) && period.record.log === undefined;
  return isIgnored ? `, which changes nothing at ${last.peer}` : '';
}

/** Formats the type of some messages, with the fields that are the same in all of them. */
function commonContent(sends: readonly TraceEvent[], period: SteadyPeriod): string {
  const first = sends[0]!;
  const { name = '' } = first;
  if (name === SERVED || name === REDIRECT) return name === SERVED ? 'a result' : 'a redirect';
  const contents = sends.map(({ body }) => (isRequest(first) ? valueAt(body, ['args']) : body));
  const all = hasFields(contents[0]) ? informativeFields(contents[0]) : [];
  const constant = all.filter(([key, value]) =>
    contents.every((content) => plainEquals(valueAt(content, [key]), value)),
  );
  const varying = all.filter((field) => !constant.includes(field)).map(([key]) => key);
  const values = abridge(Object.fromEntries(constant), {
    length: FIELDS_LENGTH,
    rankOf: (leaf) => {
      if (typeof leaf.value === 'boolean') return RANK.decisive;
      return isHeader(leaf, first, period) ? RANK.unused : RANK.used;
    },
  });
  const others = varying.length === 0 || varying.length > VARYING_MAX ? '' : `changing ${varying.join(' and ')}`;
  const readable = period.record.log === undefined ? values : textWithoutBase64(values);
  const text = [readable, others].filter((part) => part !== '').join(', ');
  const type = isReply(first) ? 'an error' : name.replace(/^request:/, '');
  return text === '' ? type : `${type} (${text})`;
}

/** True for a field such as the sender's address, which has had one value in several types of message throughout the run. */
function isHeader({ path, value }: Leaf, { node }: TraceEvent, period: SteadyPeriod): boolean {
  const sent = period.historyOf(node).flatMap(({ sends }) => sends);
  const filled = sent.filter(({ body }) => Boolean(valueAt(body, path)));
  const isConstant = filled.every(({ body }) => plainEquals(valueAt(body, path), value));
  return isConstant && new Set(filled.map(({ name }) => name)).size >= HEADER_TYPES_MIN;
}

function rateOf(events: readonly TraceEvent[]): string {
  return `every ${roughly(Math.round((events.at(-1)!.time - events[0]!.time) / (events.length - 1)))}`;
}

/** Describes a timer that keeps firing in vain. The timers of a library have no names. */
function silentTimerFacts(period: SteadyPeriod): SteadyFact[] {
  const { record } = period;
  const timers = period.steps.filter(({ event }) => event.kind === 'timer' && record.log === undefined);
  const silent = [...Map.groupBy(timers, ({ event }) => `${event.node} ${event.name}`).values()].find(
    (own) => own.length >= REPETITIONS_MIN && own.every((step) => step.sends.length === 0 && !period.isRoutine(step)),
  );
  if (silent === undefined) return [];
  const { event } = silent.at(-1)!;
  const says = `${event.node} runs the timer ${event.name} ${rateOf(silent.map((step) => step.event))}, and sends nothing`;
  return [steadyFact('repeats', event, says, record.lineOf(event.id))];
}
