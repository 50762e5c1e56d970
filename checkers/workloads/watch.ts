import type { Value } from '../../engine/history.js';
import type { Operation } from '../history/operation.js';
import { partitionPoint } from '../partition-point.js';
import { canonical, counted, sameValue, showValue } from '../values.js';
import { identityOf, WatchHistory, type Access, type Change, type Delivery } from './watch-history.js';
import { WorkloadFindings, type Workload } from './workload.js';
import { signatureOf, TRANSACTION } from '../history/signature.js';

/**
 * The guarantees of a store that numbers its changes and streams them to watchers, as etcd's "KV API guarantees" state
 * them. The `kafka` workload does not fit, because it identifies a message by its value, which a deletion lacks, and
 * orders each key separately.
 */
export const watch: Workload = {
  name: 'watch',
  summary: 'clients update and watch a store with revisions; each change must arrive once, in order and without gaps',
  reads: ['read', 'watch'],
  signature: signatureOf({ watch: { takes: 'record', replies: 'result' } }, TRANSACTION),
  anomalies: {
    'watch-skip': 'a watch left out a change in the range of revisions that it covered',
    'nonmonotonic-watch': 'a watch moved backwards or repeated a change',
    'unexpected-event': 'a watch delivered a change that no operation made, or one of another key',
    'inconsistent-revision': 'two operations disagree about the changes of one revision',
    'stale-read': 'a read returned an older revision than an operation that had already ended',
    'nonmonotonic-revision': 'any other operation did so, or an update reused such a revision',
    'wrong-read': 'a read returned a value that its key did not have at that revision',
  },
  knows: ({ f }) => f === 'watch',
  judge(history, options = {}) {
    const log = new WatchHistory(history);
    const findings = new WorkloadFindings(options);
    const rules = new WatchRules(log, findings);
    let events = 0;
    for (const result of log.results) {
      const items = 'events' in result ? result.events : result.steps;
      if (!findings.take(1 + items.length)) break;
      rules.check(result);
      if ('events' in result) events += items.length;
    }
    if (events === 0) findings.comparedNothing('no watch delivered a change');
    return { ...findings.result('watch', log.operations.length), measured: [counted(events, 'event')] };
  },
};

/** Compares results with the log. They must be passed in the order in which they returned. */
class WatchRules {
  /** The results that had a higher revision than all earlier ones. */
  private readonly records: (Access | Delivery)[] = [];
  /** For each key and value, the number of revisions that are attributed to operations with an unknown outcome. */
  private readonly attributed = new Map<string, number>();
  /** For each key, the last read whose value only an operation with an unknown outcome explains. */
  private readonly revealed = new Map<string, Change>();

  constructor(
    private readonly log: WatchHistory,
    private readonly findings: WorkloadFindings,
  ) {}

  check(result: Access | Delivery): void {
    if ('events' in result) {
      this.checkOrder(result);
      this.checkGaps(result);
      for (const event of result.events) this.checkEvent(event);
    } else {
      this.checkRevision(result);
      this.checkReads(result);
    }
    if (result.revision > (this.records.at(-1)?.revision ?? 0)) this.records.push(result);
  }

  private checkOrder({ operation, from, events }: Delivery): void {
    const delivered = new Set<string>();
    for (const [i, event] of events.entries()) {
      const previous = events[i - 1];
      const isRepeated = delivered.has(identityOf(event));
      if (isRepeated || event.revision < (previous?.revision ?? from)) {
        const context = previous ? `after revision ${previous.revision}` : `although it continued from ${from}`;
        const says = (): string =>
          `${nameOf(operation)} delivered ${describeChange(event)} ${isRepeated ? 'twice' : context}`;
        return this.report('nonmonotonic-watch', [operation], says);
      }
      delivered.add(identityOf(event));
    }
  }

  /** The last revision must be complete too, because a client that reconnects continues after it. */
  private checkGaps({ operation, from, revision, events }: Delivery): void {
    const delivered = new Set(events.map(identityOf));
    const changes = this.log.changesOf(operation.key);
    for (let i = partitionPoint(changes, (change) => change.revision < from); i < changes.length; i++) {
      const change = changes[i]!;
      if (change.revision > revision) return;
      if (delivered.has(identityOf(change))) continue;
      const says = (): string =>
        `${nameOf(operation)} covered revisions ${from} to ${revision}, but left out ${describeChange(change)}, ` +
        `which ${nameOf(change.witness)} reported`;
      return this.report('watch-skip', [change.witness, operation], says);
    }
  }

  private checkEvent(event: Change): void {
    const { witness: operation, revision, key, value } = event;
    const delivered = (): string => `${nameOf(operation)} delivered ${describeChange(event)}`;
    const known = this.log.counterpartOf(event);
    if (operation.key !== undefined && !sameValue(operation.key, key)) {
      this.report('unexpected-event', [operation], () => `${delivered()}, but it watches ${showValue(operation.key)}`);
    } else if (known === undefined || !sameValue(known.value, value)) {
      const other = known?.witness ?? this.log.authors.get(revision)!;
      const claim = (): string => (known ? describeChange(known) : `no change of that key at revision ${revision}`);
      const says = (): string => `${delivered()}, but ${nameOf(other)} reported ${claim()}`;
      this.report('inconsistent-revision', [other, operation], says);
    } else if (known === event && !this.attribute(event)) {
      this.report('unexpected-event', [operation], () => `${delivered()}, but no operation can have made that change`);
    }
  }

  /** Assigns an unacknowledged change to an operation with an unknown outcome. Returns false if none is left. */
  private attribute({ key, value, witness }: Change): boolean {
    const write = canonical([key, value]);
    const count = (this.attributed.get(write) ?? 0) + 1;
    this.attributed.set(write, count);
    return count <= this.log.countUnknownWriters(key, value, witness);
  }

  /** A watch may lag, so only the other operations have to respect the order in real time. */
  private checkRevision({ operation, revision, steps, isUpdate }: Access): void {
    const returned = (): string => `${nameOf(operation)} ${isUpdate ? 'created' : 'returned'} revision ${revision}`;
    const earlier = this.records[partitionPoint(this.records, (one) => one.operation.return < operation.call) - 1];
    const author = this.log.authors.get(revision);
    if (earlier !== undefined && revision < earlier.revision + (isUpdate ? 1 : 0)) {
      const isRead = !isUpdate && steps.length > 0;
      const says = (): string =>
        `${returned()}, although it began after ${nameOf(earlier.operation)} had returned revision ${earlier.revision}`;
      this.report(isRead ? 'stale-read' : 'nonmonotonic-revision', [earlier.operation, operation], says);
    } else if (isUpdate && author !== operation) {
      this.report('inconsistent-revision', [author!, operation], () => `${returned()}, but so did ${nameOf(author!)}`);
    }
  }

  private checkReads({ operation, revision, steps, isUpdate }: Access): void {
    const written = new Map<string, Change>();
    const snapshot = isUpdate ? revision - 1 : revision;
    for (const [f, key, value] of steps) {
      if (f === 'w') {
        written.set(canonical(key), { revision, key, value, witness: operation });
        continue;
      }
      this.checkRead({ revision: snapshot, key, value, witness: operation }, written.get(canonical(key)));
    }
  }

  /** @param own the earlier write of that key in the same operation */
  private checkRead(read: Change, own: Change | undefined): void {
    const { revision, key, value, witness: operation } = read;
    const latest = own ?? this.latestChange(key, revision);
    if (sameValue(value, latest?.value ?? null)) return;
    const since = latest?.revision ?? 0;
    const mayHaveChanged = own === undefined && !this.log.isComplete(since, revision);
    const evidence = [latest?.witness ?? operation, operation];
    const seen = (): string =>
      `${nameOf(operation)} read ${showValue(key)} = ${showValue(value)} at revision ${revision}`;
    if (!mayHaveChanged || this.log.countUnknownWriters(key, value, operation) === 0) {
      const truth = (): string =>
        latest ? `${nameOf(latest.witness)} reported ${describeChange(latest)}` : 'that key had not been written';
      this.report('wrong-read', evidence, () => `${seen()}, but ${truth()}`);
    } else if (this.log.isCovered(key, since, revision)) {
      const says = (): string =>
        `${seen()}, but the watches that covered revisions ${since + 1} to ${revision} left out that change`;
      this.report('watch-skip', evidence, says);
    } else this.revealed.set(canonical(key), read);
  }

  /** Returns the latest change of a key up to a revision, or a later read that has revealed another change. */
  private latestChange(key: Value, revision: number): Change | undefined {
    const changes = this.log.changesOf(key);
    const logged = changes[partitionPoint(changes, (change) => change.revision <= revision) - 1];
    const read = this.revealed.get(canonical(key));
    const isReadLater = read !== undefined && read.revision <= revision && read.revision > (logged?.revision ?? 0);
    return isReadLater ? read : logged;
  }

  private report(anomaly: string, evidence: readonly Operation[], says: () => string): void {
    this.findings.add(anomaly, [...new Set(evidence.map(({ id }) => id))], says);
  }
}

/** Failures are grouped by their messages, so the request's name would split one cause into several. */
function nameOf({ id }: Operation): string {
  return `operation ${id}`;
}

function describeChange({ revision, key, value }: Change): string {
  const change = value === null ? `the deletion of ${showValue(key)}` : `${showValue(key)} = ${showValue(value)}`;
  return `${change} at revision ${revision}`;
}
