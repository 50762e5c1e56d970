import { linkOf, type ChainLink } from './narrator.js';

/** Messages with the same content, to several nodes or from several, are told together. */
export function sideBySide(links: readonly ChainLink[]): ChainLink[] {
  const together: ChainLink[] = [];
  for (const link of links) {
    const before = together.at(-1);
    const both = before && joined(before, link);
    if (both) together[together.length - 1] = both;
    else together.push(link);
  }
  return together;
}

function joined(a: ChainLink, b: ChainLink): ChainLink | null {
  if (a.message === undefined || b.message === undefined || a.message.says !== b.message.says) return null;
  const [sameFrom, sameAt] = [String(a.message.from) === String(b.message.from), String(a.at) === String(b.at)];
  if (sameFrom && sameAt) return a.did === b.did ? b : null;
  if (sameFrom && a.did === b.did) return linkOf({ ...b, at: [...new Set([...a.at, ...b.at])] });
  if (!sameAt || sameFrom || a.did !== '') return null;
  return linkOf({ ...b, message: { ...b.message, from: [...new Set([...a.message.from, ...b.message.from])] } });
}

/** A message that came again and again before it changed anything is told once: `b → lock  Acquire (×9)`. So are lost ones of one type on one link. */
export function toldOnce(links: readonly ChainLink[]): ChainLink[] {
  const keyOf = ({ at, message, did, says }: ChainLink): string | null => {
    if (message === undefined || did !== '') return null;
    return message.isLost === true ? [message.from, at, message.says.split(/[ ,]/, 1)].join() : says;
  };
  const same = grouped(links, keyOf);
  return links.flatMap((link) => {
    const { message } = link;
    const equal = same.get(keyOf(link) ?? '');
    if (message === undefined || equal === undefined || equal.length <= OFTEN_MAX) return link;
    return link === equal[0]
      ? linkOf({ ...link, message: { ...message, says: `${message.says} (×${equal.length})` } })
      : [];
  });
}

const OFTEN_MAX = 3;

/**
 * Where something never happens, a run goes in circles: each thing is told once, and at the end what came again and again.
 *
 * @param decisive events that are told in any case
 */
export function withoutRepeats(links: readonly ChainLink[], decisive: ReadonlySet<number>): ChainLink[] {
  const kinds = grouped(links, ({ at, message, did }) => {
    if (did.startsWith('no answer to ')) return 'no answer';
    // The nodes, the name of the message, and the first thing that was done.
    const first = did.replace(/^timer [^;]+; /, '').split(/ \(|;/)[0];
    // An answer is known by its request: `answer: read`.
    const name = /^(?:answer[^:]*: )?\S+/.exec(message?.says ?? '')?.[0];
    return [at, message?.from, name, first].join();
  });
  const firstOfKind = new Set([...kinds.values()].map(([link]) => link!));
  const stops = beforeStops(links);
  const first = links.filter((link) => firstOfKind.has(link) || stops.has(link) || decisive.has(link.event));
  const often = [...kinds.values()].filter((same) => same.length > 2).sort((a, b) => b.length - a.length);
  const news = first.at(-1)?.event ?? 0;
  const circles = often
    .map((same) => ({ link: same.at(-1)!, times: same.length }))
    .filter(({ link }) => link.event > news);
  const last = circles
    .slice(0, OFTEN_MAX)
    .map(({ link: { says: _, ...parts }, times }) => linkOf({ ...parts, did: `${parts.did} (×${times})`.trimStart() }));
  return [...first, ...last.sort((a, b) => a.event - b.event)];
}

/** How many steps before a node stops for good are told. */
const STEPS_MAX = 3;

/** What a node did before it stopped itself, the crash included. */
function beforeStops(links: readonly ChainLink[]): ReadonlySet<ChainLink> {
  const stops = links.flatMap((link, i) => (link.did.startsWith('stops: ') ? [{ node: link.at[0]!, i }] : []));
  return new Set(
    stops.flatMap(({ node, i }) => {
      const own = links.slice(0, i).filter(({ at, did }) => at.includes(node) || did.startsWith(`crash ${node}`));
      return own.slice(-STEPS_MAX);
    }),
  );
}

/** @param keyOf null for those that belong to no group */
function grouped(links: readonly ChainLink[], keyOf: (link: ChainLink) => string | null): Map<string, ChainLink[]> {
  const groups = new Map<string, ChainLink[]>();
  for (const link of links) {
    const key = keyOf(link);
    if (key === null) continue;
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [link]);
    else group.push(link);
  }
  return groups;
}
