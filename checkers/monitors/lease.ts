import type { Value } from '../../engine/history.js';
import { merged } from '../history/merged.js';
import type { Operation } from '../history/operation.js';
import { isPure, type Monitor, type MonitorVerdict } from '../models/model.js';
import { partitionPoint } from '../partition-point.js';
import { ValueMap } from '../value-map.js';
import { inOrderOfRanks } from './ranks.js';
import { inOrderOfZones, newCluster, widen, type Cluster } from './register.js';

/**
 * An operation on a lease or on the store that the lease guards. The token of an indeterminate acquire is undefined.
 */
export type LeaseRole =
  | { readonly acquired: Value | undefined }
  | { readonly written: Value; readonly token: number }
  | { readonly stale: number }
  | { readonly read: Value }
  | 'nothing';

/** A write that the store accepted, with the reads of its value. */
interface AcceptedWrite extends Cluster {
  readonly write: Operation;
  readonly token: number;
}

/**
 * Checks a lease with fencing tokens, and the store that it guards, in O(n log n) time. The monitor only applies if
 * every value that was read was written once.
 *
 * The lease and the store are checked separately. The lease must issue strictly increasing tokens. The store must
 * accept writes in token order, and writes with the same token are ordered like the writes of a register (by the zones
 * of Gibbons and Korach, 1997). A rejected write must follow an accepted write with a higher token. For example, a
 * write with token 3 may be rejected only after a write with token 4 or above. The first write of each token is
 * therefore placed as early as possible.
 */
export function leaseMonitor(role: (operation: Operation) => LeaseRole): Monitor {
  return {
    name: 'lease',
    judge(model, operations, cut) {
      const returned = ({ return: at }: Operation): number => (at <= cut ? at : Infinity);
      const given: Operation[] = [];
      const idle: Operation[] = [];
      const store = new Store(returned);
      for (const operation of operations) {
        const what = role(operation);
        if (isPure(model, operation) && returned(operation) === Infinity) continue;
        if (what === 'nothing') idle.push(operation);
        else if (!('acquired' in what)) store.add(what, operation);
        else if (returned(operation) !== Infinity) given.push(operation);
      }
      const tokens = inOrderOfTokens(given);
      const found = tokens.verdict === 'ok' ? store.judge() : tokens;
      if (tokens.verdict === 'violation' || found?.verdict !== 'ok') return found;
      return { verdict: 'ok', order: merged([tokens.order, found.order, idle]) };
    },
  };
}

function violation(...part: readonly Operation[]): MonitorVerdict {
  return { verdict: 'violation', part: [...new Set(part)] };
}

/** Checks that the tokens are positive, unique and increasing in real time. */
function inOrderOfTokens(given: readonly Operation[]): MonitorVerdict {
  const wrong = given.find(({ output }) => !(typeof output === 'number' && output > 0));
  if (wrong !== undefined) return violation(wrong);
  const token = ({ output }: Operation): number => output as number;
  const sorted = [...given].sort((a, b) => token(a) - token(b));
  const twice = sorted.findIndex((operation, i) => i > 0 && token(operation) === token(sorted[i - 1] as Operation));
  if (twice !== -1) return violation(sorted[twice - 1] as Operation, sorted[twice] as Operation);
  return inOrderOfRanks(sorted, [...sorted.keys()], (operation) => operation.return, []);
}

/** Collects and checks the reads and writes of the store that the lease guards. */
class Store {
  private readonly written: AcceptedWrite[] = [];
  private readonly ofValue = new ValueMap<AcceptedWrite | typeof TWICE>();
  private readonly reads: { readonly value: Value; readonly operation: Operation }[] = [];
  private readonly stale: { readonly token: number; readonly operation: Operation }[] = [];
  private readonly clusterOf = new Map<Operation, AcceptedWrite>();

  constructor(private readonly returned: (operation: Operation) => number) {}

  add(
    what: { readonly written: Value; readonly token: number } | { readonly stale: number } | { readonly read: Value },
    operation: Operation,
  ): void {
    if ('read' in what) this.reads.push({ value: what.read, operation });
    else if ('stale' in what) this.stale.push({ token: what.stale, operation });
    else {
      const cluster: AcceptedWrite = { ...newCluster(), write: operation, token: what.token };
      widen(cluster, operation, this.returned(operation));
      this.written.push(cluster);
      this.ofValue.set(what.written, this.ofValue.get(what.written) === undefined ? cluster : TWICE);
      this.clusterOf.set(operation, cluster);
    }
  }

  judge(): MonitorVerdict | undefined {
    const first: Operation[] = [];
    for (const { value, operation } of this.reads) {
      const cluster = this.ofValue.get(value);
      if (cluster === TWICE || (cluster !== undefined && value === null)) return undefined;
      if (value === null) first.push(operation);
      else if (cluster === undefined) return violation(operation);
      else {
        if (operation.return < cluster.write.call) return violation(cluster.write, operation);
        cluster.reads.push(operation);
        widen(cluster, operation, operation.return);
        this.clusterOf.set(operation, cluster);
      }
    }
    // Drop indeterminate writes that no read observed, since they may never have taken effect.
    const kept = this.written.filter(({ firstReturn }) => firstReturn !== Infinity);
    if (kept.some(({ token }) => Number.isNaN(token))) return undefined;
    const below = kept.find(({ token }) => token < 0);
    if (below !== undefined) return violation(below.write, below.reads[0] ?? below.write);
    const groups = groupsOf(kept);
    return this.outOfOrder(first, groups) ?? this.ordered(first, groups, kept.length < this.written.length);
  }

  /** Finds a pair of operations whose real-time order contradicts the order of their tokens. */
  private outOfOrder(first: readonly Operation[], groups: readonly Group[]): MonitorVerdict | undefined {
    const operations = [...first];
    const ranks = first.map(() => 0);
    for (const [g, { clusters }] of groups.entries()) {
      for (const operation of clusters.flatMap(operationsOf)) {
        operations.push(operation);
        ranks.push(g + 1);
      }
    }
    const found = inOrderOfRanks(operations, ranks, this.returned, []);
    if (found.verdict === 'ok') return undefined;
    return violation(...found.part.flatMap((one) => this.proofOf(one)));
  }

  /**
   * Returns the operations that a counterexample needs for `operation`: the operation itself, the write of its value,
   * and proof that the write took effect. The proof is whichever returned first, the write or a read of its value.
   */
  private proofOf(operation: Operation): Operation[] {
    const { write = operation, first = operation } = this.clusterOf.get(operation) ?? {};
    return [write, operation, first];
  }

  private ordered(
    first: readonly Operation[],
    groups: readonly Group[],
    mayExplainMore: boolean,
  ): MonitorVerdict | undefined {
    const order = [...first];
    // For each group of writes with the same token, the number of operations in `order` up to and including the group's
    // first write. From that point on, the store has seen the token.
    const seenAfter: number[] = [];
    for (const { clusters } of groups) {
      const found = inOrderOfZones(clusters);
      if (found.verdict === 'violation') return found;
      const early = earliest(clusters);
      seenAfter.push(order.length + 1);
      order.push(...operationsOf(early), ...found.order.filter((one) => this.clusterOf.get(one) !== early));
    }
    let moment = -1;
    const placed = order.map((operation) => ({ operation, moment: (moment = Math.max(moment, operation.call)) }));
    for (const { token, operation } of this.stale) {
      const group = firstAbove(groups, token);
      const seen = token < 0 ? -1 : (placed[(seenAfter[group] ?? 0) - 1]?.moment ?? Infinity);
      if (seen > operation.return) {
        if (mayExplainMore) return undefined;
        const before = order.slice(0, (seenAfter[group] ?? 0) - 1).find((one) => one.call > operation.return);
        const why = before === undefined ? (groups[group]?.clusters ?? []).flatMap(operationsOf) : [before];
        return violation(operation, ...why.flatMap((one) => this.proofOf(one)));
      }
      placed.push({ operation, moment: Math.max(operation.call, seen) });
    }
    return { verdict: 'ok', order: placed.sort((a, b) => a.moment - b.moment).map(({ operation }) => operation) };
  }
}

const TWICE = Symbol('twice');

/** The accepted writes that carry the same token. */
interface Group {
  readonly token: number;
  readonly clusters: AcceptedWrite[];
}

function groupsOf(clusters: readonly AcceptedWrite[]): Group[] {
  const groups: Group[] = [];
  for (const cluster of [...clusters].sort((a, b) => a.token - b.token)) {
    const last = groups.at(-1);
    if (last?.token === cluster.token) last.clusters.push(cluster);
    else groups.push({ token: cluster.token, clusters: [cluster] });
  }
  return groups;
}

/** Returns the index of the first group with a higher token, or the number of groups if there is none. */
function firstAbove(groups: readonly Group[], token: number): number {
  return partitionPoint(groups, (group) => !(group.token > token));
}

function operationsOf({ write, reads }: AcceptedWrite): Operation[] {
  return [write, ...reads];
}

/** Among the writes that real time allows to come first, returns the one that was invoked earliest. */
function earliest(clusters: readonly AcceptedWrite[]): AcceptedWrite {
  const [first, second] = [...clusters].sort((a, b) => a.firstReturn - b.firstReturn) as [
    AcceptedWrite,
    AcceptedWrite | undefined,
  ];
  const can = clusters.filter(
    (one) => one.lastCall <= (one === first ? (second?.firstReturn ?? Infinity) : first.firstReturn),
  );
  return can.reduce((a, b) => (b.write.call < a.write.call ? b : a));
}
