import { sameValue } from '../../../../checkers/values.js';
import { hasFields } from '../../../../engine/content/plain.js';
import type { StepCaption, TraceEvent } from '../../../../engine/index.js';
import { listed, type DetailedCaption } from '../../../../protocols/parts/narration.js';
import { topicOf, type CaptionDraft } from './caption.js';
import { messageLabel, messageText, valuesOf } from '../message-label.js';
import type { MessageLeg } from '../messages.js';
import { marksOf, narratedStep, reachedAt, sendsOf } from './narration-input.js';
import { READS } from './operation-captions.js';
import type { OperationSpan } from '../operations.js';
import { attempt, narrationOf, perRun } from '../protocol-views.js';
import { redirectReason, redirectTarget } from './redirects.js';
import type { RunModel } from '../run-model.js';
import { describeEvent, isCallTimeout } from '../../../diagnosis/event-in-words.js';
import { spacedName } from '../sentences.js';

const MARK_VALUES_MAX = 48;
/** PostgreSQL records this mark so that faults can aim at a commit. It means nothing to an audience. */
const TRIGGER_ONLY_MARK = 'commit-wait';

/** The role changes that the story reports, by position. */
const roleChangesOf = perRun(({ story }) => new Set(story.flatMap(({ kind, at }) => (kind === 'role' ? at : []))));

const wipedNodesOf = perRun(
  ({ events }) => new Set(events.flatMap(({ kind, name, node }) => (kind === 'disk' && name === 'wiped' ? node : []))),
);

/** The caption of a step, before it is attributed to its node. */
type StepText = Pick<CaptionDraft, 'text' | 'note' | 'isDecisive' | 'entry'> & {
  readonly topic: string | null;
  readonly kind?: 'message';
};

/**
 * Describes the step at position `at` in the words of the protocol's narration. Failing that, it describes the step's
 * role change, its last mark or its messages, in this order of preference.
 */
export function stepCaption(model: RunModel, at: number): CaptionDraft | null {
  const { node, id, role } = model.events[at]!;
  if (node === null || model.clients.includes(node)) return null;
  const shown = (sendsOf(model).get(id) ?? []).filter((leg) => leg.to !== node && !model.background.has(leg));
  const trigger = model.messages.endedBy.get(at);
  const isBackground = trigger !== undefined && shown.length === 0 && model.background.has(trigger);
  // A mere heartbeat may bring a node a new term, or reveal that it has lost its disk.
  if (isBackground && role === undefined && !wipedNodesOf(model).has(node)) return null;
  const own = ownCaption(model, node, at);
  if (own === null || (own === undefined && isBackground)) return null;
  const explained = marksOf(model)
    .get(id)
    ?.findLast(({ why }) => why !== undefined);
  const step = own === undefined ? genericText(model, at, explained, shown) : narratedText(own);
  if (step === null) return null;
  const isRival = own !== undefined && isBidToLead(model, at);
  const topic = step.topic && `${isRival ? node : model.copies.get(node)?.part.name} ${step.topic}`;
  return withWait(model, trigger, {
    kind: 'protocol',
    ...step,
    topic,
    nodes: [node],
    explains: explained !== undefined,
  });
}

/** Makes a routine step a stop if its message is late, because the audience is waiting for that step. */
function withWait(model: RunModel, trigger: MessageLeg | undefined, draft: CaptionDraft): CaptionDraft {
  if (trigger === undefined || draft.topic !== null) return draft;
  const note = waitNote(model, trigger);
  return note === undefined ? draft : { ...draft, note, topic: `${trigger.to} late ${topicOf(draft.text)}` };
}

/** Says why a message is handled late, if it is. */
function waitNote(
  { lanes, faults, timeOf }: RunModel,
  { type, from, to, sentAt, endedAt }: MessageLeg,
): string | undefined {
  const isInFlight = (at: number): boolean => sentAt < at && at < endedAt;
  const pause = lanes.get(to)?.statuses.findLast((span) => span.status === 'paused' && isInFlight(span.to));
  if (pause !== undefined && timeOf(pause.to) === timeOf(endedAt))
    return `${to} catches up on the messages that arrived during its pause.`;
  const isDelayed = faults.some(
    ({ manualKind, message, beginsAt }) =>
      manualKind === 'delay' && isInFlight(beginsAt) && sameValue(message, [type, from, to]),
  );
  return isDelayed ? `A message from ${from} to ${to} was delayed.` : undefined;
}

/** True for a candidacy or a victory, which is news even if a rival has taken the same step. */
function isBidToLead({ events, roles }: RunModel, at: number): boolean {
  const { kind, role } = events[at]!;
  return role !== undefined && (kind === 'timer' || roles.get(role.name)?.leads === true);
}

function narratedText(own: NonNullable<StepCaption> | DetailedCaption): StepText {
  if (typeof own === 'string') return { text: own, topic: topicOf(own) };
  if ('caption' in own) {
    const { caption, entry, topic, note } = own;
    return {
      ...narratedText(caption),
      ...(entry !== undefined && { entry }),
      ...(topic !== undefined && { topic }),
      ...(note !== undefined && { note }),
    };
  }
  if ('routine' in own) return { text: own.routine, topic: null };
  return { text: own.decisive, topic: topicOf(own.decisive), isDecisive: true };
}

/**
 * @param explained the step's last mark that gives a reason
 * @param shown the step's messages, without background traffic
 */
function genericText(
  model: RunModel,
  at: number,
  explained: TraceEvent | undefined,
  shown: readonly MessageLeg[],
): StepText | null {
  const event = model.events[at]!;
  const { node, role } = event;
  if (role !== undefined && explained === undefined && roleChangesOf(model).has(at)) {
    const isLeader = model.roles.get(role.name)?.leads === true;
    const term = /\d/.test(String(role.term)) ? ` in ${model.termNameOf(node!)} ${role.term}` : '';
    const text = `${node} is now ${roleText(role.name, isLeader)}${term}`;
    return { text, topic: isLeader ? `${node} leads` : `role ${role.name}`, isDecisive: isLeader };
  }
  const marks = marksOf(model).get(event.id) ?? [];
  const mark = explained ?? marks.findLast(({ name }) => name !== TRIGGER_ONLY_MARK);
  if (mark !== undefined) return { text: markText(mark), topic: `mark ${mark.name}` };
  if (isCallTimeout(event)) return { text: describeEvent(event), topic: `timeout ${event.name}` };
  if (shown.length === 0) return null;
  const trigger = model.messages.endedBy.get(at);
  // Sentences about calls differ in their arguments, so only the kinds of message count for the topic.
  const topic = [trigger?.type, shown[0]!.type].map((type = '') => type.replace(/^request:.*/, 'request')).join(' ');
  return { text: trafficText(model, event, trigger, shown), topic, kind: 'message' };
}

function ownCaption(model: RunModel, node: string, at: number): StepCaption | DetailedCaption {
  const recorded = model.record.narration?.captions[at];
  if (recorded !== undefined) return recorded;
  const { caption } = narrationOf(model, node);
  const step = caption && narratedStep(model, at);
  return step ? attempt(() => caption(step, (peer) => reachedAt(model, node, at).includes(peer))) : undefined;
}

/** Adds the article that a role needs: `the leader`, `a follower`, but `blocked` and `waiting`. */
function roleText(role: string, isLeader: boolean): string {
  if (/(ed|ing|ive|ain|idle|outside|down)$/.test(role)) return role;
  if (isLeader) return `the ${role}`;
  const isPerson = /(er|or|ant|ate|ica|up|ary|ness)$/.test(role);
  return isPerson ? `${/^[aeiou]/.test(role) ? 'an' : 'a'} ${role}` : `in the state “${role}”`;
}

const STARTS_WITH_VERB = /^(\w\w+ed|became|took|gave|found|lost|sent|began|won|wrote|kept|left|got|held|fell|waits)\b/;

/**
 * Describes a mark. If its name starts with a verb, the node is the subject: `n3 suspected n5`. Otherwise the name is
 * taken as a noun: `Cache miss at n1 (key x)`. A reason replaces the details, which it usually repeats.
 */
function markText({ node, name = '', body, why }: TraceEvent): string {
  const words = spacedName(name);
  const isVerb = STARTS_WITH_VERB.test(words);
  const head = isVerb ? `${node} ${words}` : `${words.charAt(0).toUpperCase()}${words.slice(1)} at ${node}`;
  if (why !== undefined) return `${head}: ${why}`;
  const values = valuesOf(body, MARK_VALUES_MAX);
  if (values === '') return head;
  return isVerb && !words.includes(' ') && !hasFields(body) ? `${head} ${values}` : `${head} (${values})`;
}

/** Describes a step by the first message that it sent and by the message that triggered it. */
function trafficText(
  model: RunModel,
  { node, kind, name = '' }: TraceEvent,
  trigger: MessageLeg | undefined,
  sent: readonly MessageLeg[],
): string {
  const first = sent[0]!;
  if (first.type.startsWith('reply:')) return replyText(model, first, trigger);
  const alike = sent.filter(({ type }) => type === first.type);
  const receivers = listed(alike.map(({ to }) => to));
  const texts = alike.map((leg) => messageText(model, leg));
  const message = new Set(texts).size === 1 ? texts[0]! : messageLabel(model, first).name;
  if (trigger === undefined || trigger.from === node) {
    const hasTimedOut = kind === 'timer' && /timeout|retr|resend|again|overdue/i.test(name);
    return `${node} ${hasTimedOut ? 'times out and ' : ''}sends ${message} to ${receivers}`;
  }
  const { from, type } = trigger;
  if (type === 'reply:redirect') return `${node} is redirected by ${from}, and sends ${message} to ${receivers}`;
  if (type.startsWith('reply:')) {
    const news = type === 'reply:ok' ? 'an answer' : 'an error';
    return `${node} gets ${news} from ${from}, and sends ${message} to ${receivers}`;
  }
  const received = messageText(model, trigger);
  if (received === message && receivers !== from) return `${node} passes ${message} from ${from} on to ${receivers}`;
  if (receivers === from) return `${node} answers ${received} from ${from} with ${message}`;
  return `${node} receives ${received} from ${from}, and sends ${message} to ${receivers}`;
}

/** Describes a step that redirects a client. Narrations skip such steps, but a user must learn why a request waits. */
export function redirectCaption(model: RunModel, at: number, { f }: OperationSpan): CaptionDraft | null {
  const reply = sendsOf(model)
    .get(model.events[at]!.id)
    ?.find(({ type }) => type === 'reply:redirect');
  if (reply === undefined) return null;
  const text = replyText(model, reply, model.messages.endedBy.get(at));
  const draft = { kind: 'message', text, nodes: [reply.from], topic: 'redirect' } as const;
  const reason = redirectReason(model, reply);
  if (reason !== undefined) {
    const { rule, note } = reason;
    return { ...draft, text: `${text}: ${rule}`, topic: `redirect ${rule}`, ...(note !== undefined && { note }) };
  }
  const role = model.states.at(at).get(redirectTarget(model, reply) ?? '')?.role?.name ?? '';
  if (!READS.has(f) || model.roles.get(role)?.leads !== true) return draft;
  return {
    ...draft,
    note: `In this run, reads go through the leader, because the data of ${reply.from} may be out of date.`,
  };
}

function replyText(model: RunModel, reply: MessageLeg, trigger: MessageLeg | undefined): string {
  const { from, to, type } = reply;
  const { values } = messageLabel(model, reply);
  const request = trigger?.type.startsWith('request:') === true ? messageText(model, trigger) : 'the request';
  if (type === 'reply:redirect')
    return `${from} cannot serve ${request}, and tells ${to} to ${values || 'try elsewhere'}`;
  if (type !== 'reply:ok') return `${from} rejects ${request} from ${to}${values === '' ? '' : `: ${values}`}`;
  if (trigger?.type === type) return `${from} passes the answer from ${trigger.from} back to ${to}`;
  return `${from} answers ${request} from ${to}`;
}
