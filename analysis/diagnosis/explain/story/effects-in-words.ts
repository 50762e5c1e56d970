import { counted } from '../../../../checkers/values.js';
import { identityOf } from '../../../../engine/layout/twin-names.js';
import { formatPlain } from '../../../../engine/content/format-plain.js';
import { hasFields } from '../../../../engine/content/plain.js';
import { formatDuration, type Plain, type TraceEvent } from '../../../../engine/index.js';
import { MEMBERSHIP_MARKS } from '../../../../engine/membership/membership-config.js';
import { formatPath, valueAt } from '../../../../engine/trace/changes.js';
import { LEADING_ROLES } from '../../../../engine/membership/service-quorums.js';
import { describeAtNode } from '../../event-in-words.js';
import { askedIn, requestInWords } from '../call-in-words.js';
import { shiftInWords } from '../changes-in-words.js';
import { contrast } from '../contrast.js';
import type { Fact } from '../data-flow/fact.js';
import type { RecordedStep } from '../data-flow/recorded-steps.js';
import { startsWith, type Path } from '../data-flow/state-reads.js';
import type { StepHistory } from '../data-flow/step-history.js';
import { exactValue, isEmpty, isTimestamp, repeats, wholeValue } from '../words.js';
import { abridge, abridgeValue } from './abridge.js';

const WRITES_MAX = 2;
const REPLIES_MAX = 2;
const RECEIVERS_MAX = 2;
const VALUE_LENGTH = 36;
/** Matches the names of fields that usually hold a reading of a clock. */
const TIME_FIELD = /(At|Until|[dD]eadline|[eE]xpir(y|es))$/;
/** Unlike `committedAt` or `appliedUntil`, these do not hold a position in a log. */
const DEADLINE_FIELD = /(leaseUntil|deadline|expiry|expires(At)?)$/i;

/**
 * Describes what a step did, in about `length` characters. Its replies, its last mark and the fact that matters most
 * are always there.
 *
 * @param isNamed true if the violation refers to that fact, so that a reply cannot stand for it
 */
export function effectsInWords(
  step: RecordedStep,
  facts: readonly Fact[],
  history: StepHistory,
  length: number,
  isNamed = false,
): string {
  const { id } = step.event;
  const outgoing = history.caused(id, 'send');
  const replies = outgoing.filter(({ name }) => name!.startsWith('reply:'));
  const isTraced = ({ name = '', peer, body }: TraceEvent): boolean =>
    facts.some(({ selects }) => selects?.({ kind: 'send', name, to: identityOf(peer!), body }));
  const isRoutine = (send: TraceEvent): boolean => send.background === true || step.event.kind === 'start';
  const messages = outgoing.filter((send) => !replies.includes(send) && (!isRoutine(send) || isTraced(send)));
  // An answer to the step's own message is a matter of course.
  const isNews = (send: TraceEvent): boolean =>
    send.peer !== step.event.peer || history.calls.of(send.id) !== undefined;
  const news = new Set(messages.filter(isNews).map(({ name }) => name));
  const sends = sendsInWords(messages.filter(({ name }) => news.has(name)));
  const marks = milestonesOf(step, history);
  const endings = [...repliesInWords(replies, step, facts, history), ...history.caused(id, 'halt').map(describeAtNode)];
  const hasOutput = marks.length + outgoing.length + endings.length > 0;
  const writes = writesInWords(step, shownPaths(step, facts, history, hasOutput), history, marks.join());
  const [first, ...others] = facts[0]!.paths === undefined ? [...sends, ...writes] : [writes[0], ...sends, ...writes];
  const hasStandIn = marks.length > 0 || (endings.length > 0 && !isNamed);
  const { paths: firstPaths = [], isReplyInput = false } = facts[0]!;
  const isFirstNeeded = !hasStandIn || isReplyInput || firstPaths.some((path) => history.erases(step, path));
  const kept = new Set([...marks, ...endings, ...(isFirstNeeded && first !== undefined ? [first] : [])]);
  for (const part of [first, ...others])
    if (part !== undefined && (kept.size === 0 || [...kept, part].join('; ').length <= length)) kept.add(part);
  const text = [...marks, ...writes, ...sends, ...endings].filter((part) => kept.has(part)).join('; ');
  const answers = marks.length > 0 ? [] : sendsInWords(messages.filter(({ name }) => !news.has(name)));
  const longer = [text, ...answers].filter((part) => part !== '').join('; ');
  return text === '' || longer.length <= length ? longer : text;
}

/** Describes all replies on which the failure depends, and the first of the others if there is room. */
function repliesInWords(
  replies: readonly TraceEvent[],
  step: RecordedStep,
  facts: readonly Fact[],
  history: StepHistory,
): string[] {
  const isTraced = ({ name = '', body }: TraceEvent): boolean => {
    const effect = { kind: 'reply', name, to: String(valueAt(body, ['ref'])), body } as const;
    // A fact that selects every reply is about the step as a whole.
    return facts.some(({ selects }) => selects?.(effect) === true && !selects({ ...effect, to: '' }));
  };
  const traced = replies.filter(isTraced);
  const kept = [...traced, ...replies.filter((reply) => !traced.includes(reply))].slice(
    0,
    Math.max(REPLIES_MAX, traced.length),
  );
  const texts = replies
    .filter((reply) => kept.includes(reply))
    .map((reply) => replyInWords(reply, requestSuffix(reply, step, history)));
  const others = replies.length - kept.length;
  return others === 0 ? texts : [...texts, `answers ${counted(others, 'more request')}`];
}

/** Returns a step's last mark, and its node's rise to leader unless the mark says so. */
function milestonesOf({ event, node }: RecordedStep, history: StepHistory): string[] {
  const marks = history
    .caused(event.id, 'mark')
    .filter(({ name }) => name !== MEMBERSHIP_MARKS.leads)
    .slice(-1)
    .map(markText);
  const role = event.role?.name ?? '';
  if (event.kind === 'start' || !LEADING_ROLES.includes(role) || repeats(marks.join(), role)) return marks;
  const previous = history.stepsOf(node.id).findLast((step) => step.event.id < event.id && step.event.role);
  return previous?.event.role?.name === role ? marks : [`becomes ${role}`, ...marks];
}

function markText({ name, body }: TraceEvent): string {
  const detail = hasFields(body)
    ? abridge(body, { length: VALUE_LENGTH })
    : body === undefined
      ? ''
      : abridgeValue(body, VALUE_LENGTH);
  return `${name!.replaceAll('-', ' ')}${detail === '' ? '' : ` (${detail})`}`;
}

/** Describes sends by message type, and calls by their request. */
function sendsInWords(sends: readonly TraceEvent[]): string[] {
  const actionOf = ({ name = '', body }: TraceEvent): string =>
    name.startsWith('request:') ? `calls ${requestInWords(name, body)} at` : `sends ${name} to`;
  return Array.from(Map.groupBy(sends, actionOf), ([action, same]) => {
    const peers = [...new Set(same.map(({ peer }) => peer))];
    return `${action} ${peers.length > RECEIVERS_MAX ? `${peers.length} nodes` : peers.join(', ')}`;
  });
}

function replyInWords({ name, peer, body }: TraceEvent, suffix: string): string {
  const { result, reason, to } = body as Readonly<Record<string, Plain>>;
  if (name === 'reply:ok') return `replies to ${peer}${suffix} with ${exactValue(result ?? null)}`;
  if (name === 'reply:unknown')
    return `tells ${peer} that the outcome ${suffix === '' ? '' : `of ${peer}${suffix} `}is unknown`;
  return name === 'reply:fail'
    ? `rejects ${peer}${suffix}: ${formatPlain(reason)}`
    : `redirects ${peer}${suffix}${to === null ? '' : ` to ${exactValue(to)}`}`;
}

/** Names the request that a reply answers, unless the step's trigger already does. */
function requestSuffix(reply: TraceEvent, { event }: RecordedStep, { trace, calls }: StepHistory): string {
  const ref = valueAt(reply.body, ['ref']);
  const request = [...trace.events(['send'])].find(
    ({ name, body }) => name!.startsWith('request:') && valueAt(body, ['ref']) === ref,
  );
  if (request === undefined || request.id === event.cause) return '';
  const asked = requestInWords(request.name!, request.body);
  const call = calls.endedAt(event.id);
  return call !== undefined && askedIn(call) === asked ? '' : `'s ${asked}`;
}

/** Returns the traced writes, and then the other writes to the disk. Bookkeeping is left out if there is anything else. */
function shownPaths(step: RecordedStep, facts: readonly Fact[], history: StepHistory, hasOutput: boolean): Path[] {
  const traced = facts.flatMap(({ paths = [] }) => paths);
  const changed = history.changedBy(step);
  const all = [...traced, ...changed.filter(([half]) => half === 'durable' || traced.length === 0)];
  // For example, a proposer that starts its next phase empties the list of those who answered the last one.
  const isCleanUp = (path: Path): boolean =>
    hasOutput && step.event.kind !== 'start' && path[0] === 'volatile' && path.length > 2 && history.erases(step, path);
  const inputs = facts.flatMap(({ paths = [], isReplyInput }) => (isReplyInput ? paths : []));
  const telling = all.filter((path) => (inputs.includes(path) || !isTimestamp(path)) && !isCleanUp(path));
  // A removal leads only within the fact that matters most. Otherwise, a compaction would hide the commit that caused it.
  const foremost = facts[0]!.paths ?? traced;
  const erased = telling.filter((path) => foremost.includes(path) && history.erases(step, path));
  return telling.length > 0 || hasOutput ? [...erased, ...telling] : all;
}

/** Describes writes as `commitIndex: 1 → 2`, unless the step's mark already has the value. */
function writesInWords(step: RecordedStep, paths: readonly Path[], history: StepHistory, mark: string): string[] {
  const before = history.stateBefore(step);
  const shift = (path: Path): string | null => shiftInWords(valueAt(before, path), valueAt(step.after, path));
  // A short list is shown whole, and so is a short record with several changes.
  const isOneChange = (parent: Path): boolean => {
    const [was, is] = [valueAt(before, parent), valueAt(step.after, parent)];
    if (Math.max(wholeValue(was).length, wholeValue(is).length) > VALUE_LENGTH) return false;
    return (
      Array.isArray(is) ||
      history.changedBy(step).filter((one) => startsWith(one, parent) && !isTimestamp(one)).length > 1
    );
  };
  const shown: Path[] = [];
  for (const path of paths) {
    if (shown.length === WRITES_MAX || shown.some((one) => startsWith(path, one))) continue;
    const parents = path.map((_, i) => path.slice(0, i + 1)).slice(1, -1);
    const place = parents.findLast(isOneChange) ?? parents.find((parent) => shift(parent) !== null) ?? path;
    if (!repeats(mark, valueAt(step.after, place))) shown.push(place);
  }
  return shown.map((path) => {
    const [was, is] = [valueAt(before, path), valueAt(step.after, path)];
    const name = formatPath(path.slice(1));
    const time = TIME_FIELD.test(name) ? timeInWords(is, clockReadings(step, name, is, history)) : undefined;
    if (shift(path) !== null && !isOneChange(path)) return `${name} ${shift(path)}`;
    if (is === undefined && isEmpty(was)) return `${name} removed`;
    if (time !== undefined || isEmpty(was) || hasGrown(was, is)) return `${name} = ${time ?? newValueInWords(is)}`;
    const change = contrast(name, was, is, [(value) => abridgeValue(value, VALUE_LENGTH), exactValue]);
    return `${change.name}: ${change.was} → ${change.is}`;
  });
}

/** A list that is cut keeps its length. */
function newValueInWords(value: Plain): string {
  const text = abridgeValue(value, VALUE_LENGTH);
  const isCut = Array.isArray(value) && value.length > 1 && text !== wholeValue(value);
  return isCut ? `${text} (length ${value.length})` : text;
}

function hasGrown(was: Plain, is: Plain): boolean {
  return (
    Array.isArray(was) &&
    Array.isArray(is) &&
    is.length > was.length &&
    wholeValue(is.slice(0, was.length)) === wholeValue(was)
  );
}

function readingsOf({ answers }: RecordedStep, clock: 'monotonic' | 'wall'): number[] {
  return answers.flatMap(([question, now]) => (question === clock ? Number(now) : []));
}

/**
 * Returns the times to which a field may refer. A step can compute a deadline from a message, without reading a clock.
 * That deadline refers to the monotonic clock if the node reads no other. So does a field such as `ackedAt`, if its value
 * is too close to that clock to be a position in a log.
 */
function clockReadings(step: RecordedStep, field: string, value: Plain, history: StepHistory): number[] {
  const own = [...readingsOf(step, 'monotonic'), ...readingsOf(step, 'wall')];
  if (own.length > 0 || step.clock === undefined) return own;
  const isNearClock = typeof value === 'number' && Math.abs(value - step.clock) < step.clock / 2;
  if (!isNearClock && !DEADLINE_FIELD.test(field)) return own;
  const readsWallClock = history.stepsOf(step.node.id).some((other) => readingsOf(other, 'wall').length > 0);
  return readsWallClock ? [] : [step.clock];
}

/** A clock starts at an arbitrary value, so a reading is shown relative to the step's own. */
function timeInWords(value: Plain, readings: readonly number[]): string | undefined {
  if (typeof value !== 'number' || value === 0 || !Number.isFinite(value) || readings.length === 0) return undefined;
  const [offset] = readings.map((now) => value - now).sort((a, b) => Math.abs(a) - Math.abs(b));
  return offset === 0 ? 'now' : `now ${offset! > 0 ? '+' : '−'} ${formatDuration(Math.round(Math.abs(offset!)))}`;
}
