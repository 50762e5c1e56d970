import { operationsOf, type Operation } from '../history/operation.js';
import { showValue } from '../values.js';
import { eachKey } from './each-key.js';
import { badOperation, operationsNamed, WorkloadFindings, type Workload } from './workload.js';
import { READ, signatureOf, UPDATE } from '../history/signature.js';

/**
 * Jepsen's `counter` workload: clients add to and read a number that starts at 0. A read must include every add that
 * was acknowledged before the read was invoked, and cannot include adds invoked after the read returned. The `counter`
 * model is stricter, because it also requires reads to agree with each other.
 */
export const counterBounds: Workload = eachKey({
  name: 'counter-bounds',
  summary: 'clients add to a counter; each read must be between the acknowledged total and the attempted total',
  reads: ['read'],
  signature: signatureOf({ add: UPDATE, read: READ }),
  anomalies: { 'out-of-bounds': 'a read is below the acknowledged total or above the attempted total' },
  judge(history, options = {}) {
    const operations = operationsNamed(operationsOf(history), ['add', 'read'], 'counter-bounds');
    const findings = new WorkloadFindings(options);
    const done = { more: 0, less: 0 };
    const tried = { more: 0, less: 0 };
    const doneAtCall = new Map<Operation, typeof done>();
    let reads = 0;
    for (const { operation, returns } of eventsInOrder(operations)) {
      if (!findings.take(1)) break;
      const { f, outcome, id, process } = operation;
      if (f === 'add') {
        const amount = amountOf(operation);
        const sums = returns ? done : tried;
        // Failed adds have no effect.
        if (outcome !== 'failed') sums[amount < 0 ? 'less' : 'more'] += amount;
      } else if (!returns) doneAtCall.set(operation, { ...done });
      else if (outcome === 'ok') {
        reads++;
        const shown = numberRead(operation);
        const before = doneAtCall.get(operation) as typeof done;
        const [least, most] = [before.more + tried.less, tried.more + before.less];
        if (shown >= least && shown <= most) continue;
        findings.add('out-of-bounds', [id], () => {
          return `read ${id} by process ${process} returned ${shown}, expected a value from ${least} to ${most}`;
        });
      }
    }
    requireAdd(operations, findings);
    if (reads === 0) findings.comparedNothing('the counter was never read');
    return findings.result('counter-bounds', operations.length);
  },
});

/** Marks the check as vacuous if the counter stayed at 0 because no add succeeded. */
export function requireAdd(operations: readonly Operation[], findings: WorkloadFindings): void {
  const isObserved = operations.some(
    ({ f, outcome, output }) => f === 'read' && outcome === 'ok' && (output ?? 0) !== 0,
  );
  findings.requireWrite(
    operations.filter(({ f }) => f === 'add'),
    isObserved,
  );
}

/** Returns all invocations and returns in history order. */
function eventsInOrder(operations: readonly Operation[]): { operation: Operation; at: number; returns: boolean }[] {
  const calls = operations.map((operation) => ({ operation, at: operation.call, returns: false }));
  const returns = operations.map((operation) => ({ operation, at: operation.return, returns: true }));
  return [...calls, ...returns.filter(({ at }) => at !== Infinity)].sort((a, b) => a.at - b.at);
}

export function amountOf(add: Operation): number {
  if (Number.isSafeInteger(add.input)) return add.input as number;
  throw badOperation(add, `the amount added is ${showValue(add.input)}`, 'an integer');
}

/** Returns the result of a read. Null means that the counter is absent, which counts as 0. */
export function numberRead(read: Operation): number {
  if (read.output === null) return 0;
  if (typeof read.output === 'number') return read.output;
  throw badOperation(read, `the read returned ${showValue(read.output)}`, 'a number');
}
