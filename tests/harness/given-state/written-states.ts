/*
 * Enumerates the ways to write a state of three nodes, with each term, leader, promise, epoch or version typed or omitted.
 * A written state is reachable if some reachable state has the values that it gives.
 */
import { paxosStates, product, quorumHistories, raftStates, zabStates, type Clock } from './reachable-states.js';

export type Lines = readonly string[];

export interface Enumeration {
  readonly reachable: readonly Lines[];
  /** Each line of these states also occurs in a reachable one, so they are impossible only as a whole. */
  readonly unreachable: readonly Lines[];
}

/** @param states for each node of each reachable state, the lines that describe it */
function enumerationOf(states: Iterable<readonly Lines[]>): Enumeration {
  const known = new Set<string>();
  const keyOf = (lines: Lines): string => lines.toSorted().join('\n');
  for (const nodes of states) for (const lines of product(nodes)) known.add(keyOf(lines));
  const reachable = [...known].map((key) => key.split('\n'));
  const lines = [...new Set(reachable.flat())].sort();
  const all = lines.flatMap((a, i) => lines.slice(i).flatMap((b, j) => lines.slice(i + j).map((c) => [a, b, c])));
  return { reachable, unreachable: all.filter((state) => !known.has(keyOf(state))) };
}

/** Lists the lines that have one clause of each list. An empty clause is omitted. */
function linesWith(...choices: readonly Lines[]): string[] {
  return product(choices).map((clauses) => clauses.filter((clause) => clause !== '').join(', '));
}

function range(from: number, to: number): number[] {
  return Array.from({ length: to - from + 1 }, (_, i) => from + i);
}

export function raftLine(log: string): string {
  return [...log].join(' ') || '-';
}

/** Logs of up to two entries from the terms 1 to 3, and typed terms up to 4. An omitted term may be as high as 7. */
export function raftEnumeration(): Enumeration {
  const typedMax = 4;
  const states = raftStates({ servers: 3, terms: 7, entryTermMax: 3, lengthMax: 2, hasCommits: false });
  return enumerationOf(
    states.map((servers) =>
      servers.map(({ log, term, isLeader }) => {
        const terms = range(term, typedMax).map((typed) => `term ${typed}`);
        const asLeader = isLeader ? linesWith([raftLine(log)], ['', ...terms.slice(0, 1)], ['leader']) : [];
        return [...linesWith([raftLine(log)], ['', ...terms]), ...asLeader];
      }),
    ),
  );
}

/** Three ballots and two values. One node may lead a ballot, which makes it a proposer in phase 2. */
export function paxosEnumeration(): Enumeration {
  const { reachable, unreachable } = enumerationOf(
    paxosStates(3, 3, ['X', 'Y'], true).map((acceptors) =>
      acceptors.map(({ promised, ballot, value, request }) =>
        linesWith(
          [ballot === 0 ? '-' : `accepted ${value} in ${ballot}`],
          ['', `promised ${promised || 'none'}`],
          [request === undefined ? '' : `proposes ${request.value} in ${request.ballot}, phase 2`],
        ),
      ),
    ),
  );
  const leadersIn = (lines: Lines): number => lines.filter((line) => line.includes('proposes')).length;
  return { reachable, unreachable: unreachable.filter((lines) => leadersIn(lines) <= 1) };
}

export function zxidsOf(history: string): string[] {
  return [...history].map((epoch, offset) => `${epoch}.${offset - history.indexOf(epoch) + 1}`);
}

/** Histories of up to two transactions from the epochs 1 and 2, and typed epochs up to 3. An omitted one may be 5. */
export function zabEnumeration(): Enumeration {
  const typed = (clause: string, epoch: number): Lines => (epoch <= 3 ? ['', `${clause} ${epoch}`] : ['']);
  const states = zabStates(3, 5, 2, 2).flatMap((nodes) => {
    const written = (part: (zxids: Lines) => Lines): Lines[] =>
      nodes.map(({ history, epoch, promised }) =>
        linesWith([part(zxidsOf(history)).join(' ') || '-'], typed('epoch', epoch), typed('promised', promised)),
      );
    // If no line has several zxids, each may be only the last of its history.
    const endsWithFirstCounters = nodes.every(({ history }) => history[0] !== history[1] || history === '');
    return [written((zxids) => zxids), ...(endsWithFirstCounters ? [written((zxids) => zxids.slice(-1))] : [])];
  });
  return enumerationOf(states);
}

const VALUES = ['p', 'q', 'r'];

/** Three writes with any values, whose version numbers are typed or omitted. */
export function versionEnumeration(): Enumeration {
  const states = product([VALUES, VALUES, VALUES]).map((values) => {
    const lines = ['-', ...values.flatMap((value, i) => [`x=${value}`, `x=${value} v${i + 1}`])];
    return [lines, lines, lines];
  });
  return enumerationOf(states);
}

export function clockText(clock: Clock): string {
  return `[${clock.map((counter, i) => `${'ABC'[i]}:${counter}`).join(' ')}]`;
}

/** Up to two writes by each of A and B, and one by C. Each write has its own value, so only the clocks can conflict. */
export function clockEnumeration(): Enumeration {
  const states = quorumHistories([2, 2, 1]).map((history) => {
    const lines = ['-', ...history.map((clock) => `x=w${clock.join('')} ${clockText(clock)}`)];
    return [lines, lines, lines];
  });
  return enumerationOf(states);
}
