import type { Operation } from '../history/operation.js';
import { isPure, type AnyModel, type Monitor, type MonitorVerdict } from '../models/model.js';
import { TextFragments } from '../models/text-fragments.js';
import { matchAppends, type Authors } from './append-authors.js';
import { inOrderOfRanks } from './ranks.js';
import { inOrderOfZones, newCluster, widen, type Cluster } from './register.js';
import { epochsOf, violation, type Read, type Updates } from './text-epochs.js';

/** An operation on a string. A write replaces the whole string, and an absent string reads as empty. */
export type TextRole = { readonly write: string } | { readonly append: string } | { readonly read: string };
type Role = readonly [TextRole, Operation];
export type TextRoleOf = (model: AnyModel, operation: Operation) => TextRole | undefined;

/**
 * Checks a string that clients overwrite and append to, provided that almost every update uses a different string. The
 * string written or appended by one update is called a *fragment*.
 *
 * An *epoch* lasts from one write to the next. The longest read in an epoch determines the order of its fragments, and
 * every other read is positioned by its length. Operations of different epochs cannot interleave, so an epoch behaves
 * like a single value of a register, and the zone test of Gibbons and Korach decides whether the epochs can be ordered
 * (see `register.ts`). An update that no read observed forms an epoch of its own.
 *
 * If the same fragment was appended several times, the monitor tries every way to match those appends to the
 * occurrences of the fragment in the reads. Each attempt takes O(n log n) time plus the total length of the reads.
 */
export function appendedTextMonitor(role: TextRoleOf): Monitor {
  return {
    name: 'appended-text',
    judge(model, operations, cut) {
      const roles: Role[] = [];
      for (const operation of operations) {
        // An incomplete read imposes no constraint.
        if (isPure(model, operation) && (operation.outcome === 'unknown' || operation.return > cut)) continue;
        const what = role(model, operation);
        if (what === undefined) return undefined;
        roles.push([what, operation]);
      }
      const texts = roles.flatMap(([what]) => ('write' in what ? what.write : 'append' in what ? what.append : []));
      const pieces = TextFragments.of(texts);
      const found = pieces && judge(roles, pieces, cut);
      if (found?.verdict !== 'violation' || pieces?.size === texts.length) return found;
      return provedWith(found.part, roles, pieces as TextFragments, cut);
    },
  };
}

/**
 * Extends a counterexample until it remains a violation even when all other updates are treated as indeterminate. This
 * is needed when the same string was written or appended several times, because the violation may depend on operations
 * that tell those identical updates apart.
 */
function provedWith(
  part: readonly Operation[],
  roles: readonly Role[],
  pieces: TextFragments,
  cut: number,
): MonitorVerdict {
  const shown = new Set(part);
  const numberOf = (what: TextRole): number | undefined =>
    'read' in what ? undefined : pieces.numberOf('write' in what ? what.write : what.append);
  const times = new Int32Array(pieces.size);
  const wasRead = new Uint8Array(pieces.size);
  for (const [what, operation] of roles) {
    if (!('read' in what)) times[numberOf(what) as number]!++;
    else if (shown.has(operation)) pieces.split(what.read, (number) => (wasRead[number] = 1));
  }
  const isTwin = (what: TextRole): boolean => !('read' in what) && (times[numberOf(what) as number] as number) > 1;
  const more: readonly ((what: TextRole) => boolean)[] = [
    () => false,
    (what) => isTwin(what) && wasRead[numberOf(what) as number] === 1,
    (what) => 'write' in what,
    isTwin,
  ];
  for (const isWanted of more) {
    for (const [what, operation] of roles) if (isWanted(what)) shown.add(operation);
    const alone = roles.flatMap(([what, operation]): Role[] => {
      if (shown.has(operation)) return [[what, operation]];
      return 'read' in what ? [] : [[what, { ...operation, return: Infinity }]];
    });
    if (judge(alone, pieces, cut)?.verdict === 'violation') return violation(...shown);
  }
  return violation(...roles.map(([, operation]) => operation));
}

function judge(roles: readonly Role[], pieces: TextFragments, cut: number): MonitorVerdict | undefined {
  const updates = Array.from({ length: pieces.size }, (): Updates => ({ writes: [], appends: [] }));
  const reads: Read[] = [];
  for (const [what, operation] of roles) {
    if ('read' in what) reads.push({ text: what.read, operation });
    else if ('write' in what) updates[pieces.numberOf(what.write) as number]!.writes.push(operation);
    else updates[pieces.numberOf(what.append) as number]!.appends.push(operation);
  }
  const returned = ({ return: at }: Operation): number => (at <= cut ? at : Infinity);
  const epochs = epochsOf(reads, pieces, updates, returned);
  if (epochs === undefined || 'verdict' in epochs) return epochs;
  const ways = matchAppends(epochs, updates, returned);
  if (ways === undefined || 'verdict' in ways) return ways;
  let first: MonitorVerdict | undefined;
  for (const authors of ways) {
    const found = inOrder(updates, authors, returned);
    if (found.verdict === 'ok') return found;
    first ??= found;
  }
  return first;
}

/**
 * Orders the epochs (the periods between writes), together with the updates that no read observed. `authors` specifies
 * which update produced each part of each read.
 */
function inOrder(
  updates: readonly Updates[],
  authors: Authors,
  returned: (operation: Operation) => number,
): MonitorVerdict {
  const clusterOf = (order: readonly Operation[]): Cluster => {
    const cluster = newCluster();
    for (const operation of order) {
      cluster.reads.push(operation);
      widen(cluster, operation, returned(operation));
    }
    return cluster;
  };
  const clusters: Cluster[] = [];
  const seen = new Set<Operation>();
  for (const [{ begin, fragmentsAt, reads }, own] of authors) {
    for (const author of own) seen.add(author);
    const operations = [...own, ...reads.map((read) => read.operation)];
    const ranks = [...own.map((_, at) => 2 * at + 1), ...reads.map(({ text }) => 2 * fragmentsAt.get(text.length)!)];
    const found = inOrderOfRanks(operations, ranks, returned, []);
    if (found.verdict === 'violation') return withReaders(found.part, authors);
    const cluster = clusterOf(found.order);
    // The epoch before the first write begins before all operations.
    if (begin === undefined) cluster.firstReturn = -1;
    clusters.push(cluster);
  }
  for (const { writes, appends } of updates) {
    for (const operation of [...writes, ...appends]) {
      // Skip an indeterminate update that no read observed, since it may never have taken effect.
      if (!seen.has(operation) && returned(operation) !== Infinity) clusters.push(clusterOf([operation]));
    }
  }
  const found = inOrderOfZones(clusters);
  return found.verdict === 'ok' ? found : withReaders(found.part, authors);
}

/**
 * For each update in `part`, adds the shortest read that observed the update. The read proves which write the update
 * followed and which other updates came before it.
 */
function withReaders(part: readonly Operation[], authors: Authors): MonitorVerdict {
  const readers: Operation[] = [];
  for (const [{ fragmentsAt, reads }, own] of authors) {
    for (const [at, author] of own.entries()) {
      if (!part.includes(author)) continue;
      // The reads are sorted by length, longest first.
      const reader = reads.findLast(({ text }) => (fragmentsAt.get(text.length) as number) > at);
      if (reader !== undefined) readers.push(reader.operation);
    }
  }
  return violation(...part, ...readers);
}
