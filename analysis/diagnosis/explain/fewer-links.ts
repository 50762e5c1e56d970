import { formatSeconds } from '../../../base/format-time.js';
import { append } from '../../../base/maps.js';
import type { TraceLog } from '../../../engine/index.js';
import { linkOf, type ChainLink } from './narrator.js';
import { segmentKey } from './programs/packet-in-words.js';

/** Merges consecutive messages with the same content that have either the same sender or the same receiver. */
export function mergeParallel(links: readonly ChainLink[]): ChainLink[] {
  const together: ChainLink[] = [];
  for (const link of links) {
    const before = together.at(-1);
    const both = before && joined(before, link);
    if (both) together[together.length - 1] = both;
    else together.push(link);
  }
  return together;
}

/**
 * Folds the equal steps of one round into a line, and so too the repetitions of a step. The line is at the last of them,
 * so an earlier step is folded only if no fault and no line about its node comes in between.
 */
export function folded(links: readonly ChainLink[], trace: TraceLog): ChainLink[] {
  const lines: { readonly link: ChainLink; readonly repeats: readonly number[] }[] = [];
  for (const link of links) {
    const index = lines.findLastIndex((line) => line.link.says === link.says || joined(line.link, link) !== null);
    const earlier = lines[index];
    if (earlier === undefined || !lines.slice(index + 1).every((line) => isIndependent(line.link, earlier.link))) {
      lines.push({ link, repeats: [] });
      continue;
    }
    const isRepetition = earlier.link.says === link.says && link.events === undefined && link.at.length > 0;
    const round = earlier.repeats.length === 0 ? joined(earlier.link, link) : null;
    if (isRepetition || round !== null) lines.splice(index, 1);
    lines.push({ link: round ?? link, repeats: isRepetition ? [...earlier.repeats, earlier.link.event] : [] });
  }
  return lines.map(({ link, repeats }) => withCount(link, [...repeats, link.event], trace));
}

function isIndependent({ at, message }: ChainLink, earlier: ChainLink): boolean {
  return at.length > 0 && [...at, ...(message?.from ?? [])].every((node) => !earlier.at.includes(node));
}

/** Makes a link stand for several equal events, as in `(×9 since 0.120 s)`. */
export function withCount(link: ChainLink, events: readonly number[], trace: TraceLog): ChainLink {
  if (events.length < 2) return link;
  const count = countOf(events, trace);
  const note = count < 2 ? '' : ` (×${count} since ${formatSeconds(trace.event(events[0]!).time)})`;
  if (link.did !== '' || link.message === undefined) return linkOf({ ...link, did: link.did + note, events });
  return linkOf({ ...link, message: { ...link.message, says: link.message.says + note }, events });
}

function joined(a: ChainLink, b: ChainLink): ChainLink | null {
  if (a.message === undefined || b.message === undefined || a.message.says !== b.message.says) return null;
  const [sameFrom, sameAt] = [String(a.message.from) === String(b.message.from), String(a.at) === String(b.at)];
  const events = [a, b].flatMap((link) => link.events ?? link.event);
  if (sameFrom === sameAt) return null;
  if (sameFrom && a.did === b.did) return linkOf({ ...b, events, at: [...new Set([...a.at, ...b.at])] });
  if (sameFrom || a.did !== '') return null;
  return linkOf({
    ...b,
    events,
    message: { ...b.message, from: [...new Set([...a.message.from, ...b.message.from])] },
  });
}

/** A merged link has the time of its last message. If another node's message came earlier, this adds that time. */
export function withFirstTime(link: ChainLink, trace: TraceLog): ChainLink {
  const { at, message, did, events = [] } = link;
  const nodes = at.length > 1 ? at : (message?.from ?? []);
  if (message === undefined || nodes.length < 2 || events.length === 0) return link;
  const time = formatSeconds(trace.event(events[0]!).time);
  if (time === formatSeconds(link.time)) return link;
  const note = `(${nodes[0]} first, at ${time})`;
  return did === ''
    ? linkOf({ ...link, message: { ...message, says: `${message.says} ${note}` } })
    : linkOf({ ...link, did: `${did} ${note}` });
}

/** Counts events, with all copies of a message as one. The network makes them by duplication and retransmission. */
export function countOf(events: readonly number[], trace: TraceLog): number {
  const keys = events.map((id) => {
    const { kind, cause } = trace.event(id);
    return kind === 'deliver' || kind === 'drop' ? (segmentKey(trace.event(cause)) ?? cause) : id;
  });
  return new Set(keys).size;
}

/** Returns the count of repeated links, as in ` (×9)`. */
function countText(same: readonly ChainLink[], trace: TraceLog): string {
  const count = countOf(
    same.map(({ event }) => event),
    trace,
  );
  return count === 1 ? '' : ` (×${count})`;
}

/**
 * Replaces consecutive identical messages with one that has a count. For example, two `GET total` before the
 * first `SET total` are the whole explanation of a lost update.
 */
export function countIdentical(links: readonly ChainLink[], trace: TraceLog): ChainLink[] {
  let same: ChainLink[] = [];
  return links.flatMap((link, i) => {
    const { message } = link;
    if (message === undefined) return link;
    same.push(link);
    if (links[i + 1]?.says === link.says) return [];
    const says = message.says + countText(same, trace);
    same = [];
    return linkOf({ ...link, message: { ...message, says } });
  });
}

/**
 * Collapses repeated messages that changed nothing into one entry: `b → lock  Acquire (×9)`. Lost messages of the same
 * type on the same link are collapsed too.
 */
export function collapseRepeats(links: readonly ChainLink[], trace: TraceLog): ChainLink[] {
  const keyOf = ({ at, message, did, says }: ChainLink): string | null => {
    if (message === undefined || did !== '') return null;
    return message.isLost === true ? [message.from, at, message.says.split(/[ ,]/, 1)].join() : says;
  };
  const same = grouped(links, keyOf);
  return links.flatMap((link) => {
    const { message } = link;
    const equal = same.get(keyOf(link) ?? '');
    if (message === undefined || equal === undefined || equal.length <= REPEATS_MAX) return link;
    return link === equal[0]
      ? linkOf({ ...link, message: { ...message, says: message.says + countText(equal, trace) } })
      : [];
  });
}

const REPEATS_MAX = 3;

/**
 * Shortens the causal chain of a liveness violation, where the run typically repeats the same steps many times. The
 * result contains the first event of each kind, followed by the events that repeat most often.
 *
 * @param decisive the ids of events that must be kept
 */
export function withoutRepeats(
  links: readonly ChainLink[],
  decisive: ReadonlySet<number>,
  trace: TraceLog,
): ChainLink[] {
  const kinds = grouped(links, ({ at, message, did }) => {
    if (did.startsWith('no response to ')) return 'no response';
    // Events are grouped by their nodes, their message type and their first effect.
    const first = did.replace(/^timer [^;]+; /, '').split(/ \(|;/)[0];
    // The type of a response includes its operation, as in `response: read`.
    const name = /^(?:response[^:]*: )?\S+/.exec(message?.says ?? '')?.[0];
    return [at, message?.from, name, first].join();
  });
  const firstOfKind = new Set([...kinds.values()].map(([link]) => link!));
  const stops = stepsBeforeHalts(links);
  const first = links.filter((link) => firstOfKind.has(link) || stops.has(link) || decisive.has(link.event));
  const often = [...kinds.values()].filter((same) => same.length > 2).sort((a, b) => b.length - a.length);
  const lastNewEvent = first.at(-1)?.event ?? 0;
  const repeating = often
    .map((same) => ({ link: same.at(-1)!, times: countText(same, trace) }))
    .filter(({ link }) => link.event > lastNewEvent);
  const last = repeating
    .slice(0, REPEATS_MAX)
    .map(({ link: { says: _, ...parts }, times }) => linkOf({ ...parts, did: (parts.did + times).trimStart() }));
  return [...first, ...last.sort((a, b) => a.event - b.event)];
}

/** The number of steps to show leading up to a node's halt. */
const STEPS_MAX = 3;

/** Returns the last few steps that each halted node took before it halted, including any crash of that node. */
function stepsBeforeHalts(links: readonly ChainLink[]): ReadonlySet<ChainLink> {
  const stops = links.flatMap((link, i) => (link.did.startsWith('halts: ') ? [{ node: link.at[0]!, i }] : []));
  return new Set(
    stops.flatMap(({ node, i }) => {
      const own = links.slice(0, i).filter(({ at, did }) => at.includes(node) || did.startsWith(`crash ${node}`));
      return own.slice(-STEPS_MAX);
    }),
  );
}

/** Groups links by key. Links for which `keyOf` returns null are omitted. */
function grouped(links: readonly ChainLink[], keyOf: (link: ChainLink) => string | null): Map<string, ChainLink[]> {
  const groups = new Map<string, ChainLink[]>();
  for (const link of links) {
    const key = keyOf(link);
    if (key === null) continue;
    append(groups, key, link);
  }
  return groups;
}
