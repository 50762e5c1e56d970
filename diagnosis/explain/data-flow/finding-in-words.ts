import { append } from '../../../checkers/maps.js';
import { formatPlain } from '../../../engine/content/format-plain.js';
import { formatDuration, type Plain, type TraceEvent } from '../../../engine/index.js';
import { formatPath, valueAt } from '../../../engine/trace/changes.js';
import { requestInWords, resultInWords, timeoutInWords } from '../call-in-words.js';
import { shiftInWords } from '../changes-in-words.js';
import { contentInWords, linkOf, type ChainLink } from '../narrator.js';
import { silentTimers } from '../silent-timers.js';
import { exactValue, inWords, isRecord } from '../words.js';
import type { MissedMessage } from './dependencies.js';
import type { Fact } from './fact.js';
import { fingerprint } from './probe.js';
import type { RecordedStep } from './recorded-steps.js';
import { startsWith, type Path } from './state-reads.js';
import type { StepHistory } from './step-history.js';
import { identityOf, isTwin } from '../../../engine/byzantine/twin-names.js';
import { isAuthentic } from '../../../engine/byzantine/signatures.js';

const WRITES_MAX = 2;
const TEXT_MAX = 60;

/** Describes a step by its trigger and by the facts that the failure depends on. */
export function stepLink(step: RecordedStep, facts: readonly Fact[], history: StepHistory): ChainLink {
  const { event } = step;
  const parts = { event: event.id, time: event.time, at: [step.node.id] };
  const effects = effectsInWords(step, facts, history);
  if (event.kind !== 'deliver')
    return linkOf({ ...parts, did: [triggerInWords(step, history), ...effects].join('; ') });
  const latency = history.latencyOf(event);
  const call = history.calls.endedAt(event.id);
  const isIntact =
    call !== undefined || fingerprint(step.args[0]) === fingerprint(history.trace.event(event.cause).body);
  const notes = [
    ...(history.isDuplicate(step) ? ['a duplicate'] : []),
    ...(isIntact ? [] : [isLie(event, history) ? 'a lie' : 'corrupted']),
    ...(history.isLate(event.name!, latency) ? [`${formatDuration(latency)} in flight`] : []),
  ];
  const content = call ? resultInWords(call, event, history.trace) : messageInWords(event.name!, step.args[0] as Plain);
  const says = [content, ...notes].join(', ');
  return linkOf({
    ...parts,
    message: { from: [event.peer!], says },
    did: effects.join('; ') || (history.changedBy(step).length === 0 ? 'state unchanged' : ''),
  });
}

/** Describes a message that did not arrive, or not in time, with the locations that it would have changed. */
export function missedLink({ send, paths }: MissedMessage, history: StepHistory): ChainLink {
  const [drop] = history.caused(send.id, 'drop');
  const [arrival] = history.caused(send.id, 'deliver');
  const late = arrival === undefined ? 'still in flight' : `arrives ${formatDuration(arrival.time - send.time)} later`;
  const fate = drop === undefined ? late : drop.why === 'lost' ? 'lost' : `lost (${drop.why})`;
  const fields = [...new Set(paths.map((path) => String(path[1])))].slice(0, WRITES_MAX);
  const effect = fields.length === 0 ? '' : `; it would have changed ${fields.join(' and ')}`;
  const says = `${messageInWords(send.name!, send.body)}, ${fate}${effect}`;
  const message = { from: [send.node!], says, ...(drop && { isLost: true }) };
  return linkOf({ event: send.id, time: send.time, at: [send.peer!], message, did: '' });
}

function isLie({ msg }: TraceEvent, { trace }: StepHistory): boolean {
  return [...trace.events(['corrupt'])].some((one) => one.msg === msg && one.why === 'lie');
}

/** A signed statement is too long to show whole, so its own fields take its place. */
function messageInWords(name: string, body: Plain): string {
  const signed = isRecord(body) ? Object.entries(body).find(([, field]) => isAuthentic(field)) : undefined;
  const statement = signed && (signed[1] as { readonly value: Plain }).value;
  const shown = isRecord(statement) ? { ...statement, ...(body as object), [signed![0]]: undefined } : body;
  return abridged(contentInWords(name, shown));
}

/** Shortens `Name (field 1, field 2)` by whole fields, because a truncated number looks like a different number. */
function abridged(text: string): string {
  const start = text.indexOf(' (') + 2;
  if (text.length <= TEXT_MAX || start < 2 || !text.endsWith(')')) return text;
  let [cut, depth] = [start, 0];
  for (let i = start; i < TEXT_MAX - 4; i++) {
    if ('[{'.includes(text[i]!)) depth++;
    else if (']}'.includes(text[i]!)) depth--;
    else if (depth === 0 && text.startsWith(', ', i)) cut = i + 2;
  }
  return `${text.slice(0, cut)}…)`;
}

function triggerInWords({ event, node }: RecordedStep, history: StepHistory): string {
  const { kind, name, why, body, peer, id } = event;
  const call = history.calls.endedAt(id);
  if (call !== undefined) return timeoutInWords(call);
  if (kind === 'timer') {
    const isSilent = silentTimers(history.trace).has(id);
    return `${inWords(`timer ${name} fires`, body)}${isSilent ? ' and is not set again' : ''}`;
  }
  if (kind === 'connection') return `connection to ${peer} ${name === 'open' ? 'opens' : 'is reset'}`;
  if (kind === 'sync') return name === 'onDisk.synced' ? 'disk sync completes' : 'disk sync fails';
  if (isTwin(node.id)) return `starts as a twin of ${identityOf(node.id)}`;
  if (why === 'first') return 'starts';
  const own = [...history.trace.events(['crash', 'halt', 'disk', 'start'])].filter(
    (one) => one.node === node.id && one.id < id,
  );
  const since = own.slice(own.findLastIndex((one) => one.kind === 'start') + 1);
  return `restarts after ${since.map(stopInWords).join(' and ')}`;
}

/** Describes the crash or the disk fault at which an invariant failed. No handler runs at such an event. */
export function stopLink(event: TraceEvent): ChainLink {
  const did = stopInWords(event);
  return { event: event.id, time: event.time, at: [event.node!], did, says: `${event.node}: ${did}` };
}

/** Describes the first start of each twin. A failure may depend on it only through what the original never heard. */
export function twinLinks({ trace }: StepHistory): ChainLink[] {
  const starts = [...trace.events(['start'])].filter(({ node }) => isTwin(node!));
  return starts
    .filter((start) => starts.find(({ node }) => node === start.node) === start)
    .map(({ id, time, node }) =>
      linkOf({ event: id, time, at: [node!], did: `starts as a twin of ${identityOf(node!)}` }),
    );
}

function stopInWords({ kind, name, body, time, why }: TraceEvent): string {
  if (kind === 'disk') return `a disk fault (${name})`;
  const lost = typeof body === 'number' ? ` that lost ${body} unsynced write${body === 1 ? '' : 's'}` : '';
  return `${why === 'upgrade' ? 'an upgrade' : `a ${kind}`} at ${formatDuration(time)}${lost}`;
}

function effectsInWords(step: RecordedStep, facts: readonly Fact[], history: StepHistory): string[] {
  const { id } = step.event;
  const sends = history.caused(id, 'send');
  const replies = sends.filter(({ name }) => name!.startsWith('reply:'));
  const traced = facts.flatMap(({ paths = [] }) => paths);
  // The line of a message's receiver names the sender, so sends are left out if a write matters more. Calls stay.
  const isShown = (send: TraceEvent): boolean =>
    history.calls.of(send.id) !== undefined ||
    (facts[0]!.paths === undefined &&
      facts.some(({ selects }) =>
        selects?.({ kind: 'send', name: send.name!, to: identityOf(send.peer!), body: undefined }),
      ));
  const messages = sendsInWords(sends.filter((send) => !replies.includes(send) && isShown(send)));
  const paths = traced.length > 0 || messages.length + replies.length > 0 ? traced : history.changedBy(step);
  const marks = history
    .caused(id, 'mark')
    .slice(-1)
    .map(({ name, body }) => abridged(inWords(name!.replaceAll('-', ' '), body)));
  const writes = writesInWords(step, paths, history);
  const hasRoom = [...marks, ...writes].join('; ').length <= TEXT_MAX;
  return [
    ...marks,
    ...(hasRoom ? writes : writes.slice(0, 1)),
    ...messages,
    ...replies.slice(0, WRITES_MAX).map(replyInWords),
    ...history.caused(id, 'halt').map(({ why }) => `halts: ${why}`),
  ];
}

/** Describes sends by message type, and calls by their request. */
function sendsInWords(sends: readonly TraceEvent[]): string[] {
  const receivers = new Map<string, string[]>();
  for (const { name = '', peer = '', body } of sends)
    append(
      receivers,
      name.startsWith('request:') ? `calls ${requestInWords(name, body)} at` : `sends ${name} to`,
      peer,
    );
  return Array.from(receivers, ([action, peers]) => `${action} ${[...new Set(peers)].join(', ')}`);
}

function replyInWords({ name, peer, body }: TraceEvent): string {
  const { result, reason, to } = body as Readonly<Record<string, Plain>>;
  if (name === 'reply:ok') return `replies to ${peer} with ${exactValue(result ?? null)}`;
  if (name === 'reply:unknown') return `tells ${peer} that the outcome is unknown`;
  return name === 'reply:fail'
    ? `rejects ${peer}: ${formatPlain(reason)}`
    : `redirects ${peer}${to === null ? '' : ` to ${exactValue(to)}`}`;
}

/** Describes the writes as `commitIndex: 1 → 2`, starting with the values that were erased. */
function writesInWords(step: RecordedStep, paths: readonly Path[], history: StepHistory): string[] {
  const before = history.stateBefore(step);
  const values = (path: Path): string[] => [before, step.after].map((state) => exactValue(valueAt(state, path)));
  const shift = (path: Path): string | null => shiftInWords(valueAt(before, path), valueAt(step.after, path));
  // Several changes within one short value are shown as one, and so are the items of a list that have all moved.
  const isOneChange = (parent: Path): boolean => {
    const text = values(parent).join('');
    const changes = history.changedBy(step).filter((one) => startsWith(one, parent));
    return changes.length > 1 && text.length <= TEXT_MAX && !text.includes('…');
  };
  const shown: Path[] = [];
  for (const path of [...paths.filter((one) => history.erases(step, one)), ...paths]) {
    if (shown.length === WRITES_MAX || shown.some((one) => startsWith(path, one))) continue;
    const parents = path.map((_, i) => path.slice(0, i + 1)).slice(1, -1);
    shown.push(parents.findLast(isOneChange) ?? parents.find((parent) => shift(parent) !== null) ?? path);
  }
  return shown.map((path) => {
    const [was, is] = values(path);
    const name = formatPath(path.slice(1));
    if (valueAt(before, path) === undefined) return `${name} = ${is}`;
    return isOneChange(path) || shift(path) === null ? `${name}: ${was} → ${is}` : `${name} ${shift(path)}`;
  });
}
