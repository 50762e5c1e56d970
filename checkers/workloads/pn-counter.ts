import type { Micros } from '../../engine/time.js';
import { operationsOf, type Operation } from '../history/operation.js';
import { amountOf, numberRead, requireAdd } from './counter-bounds.js';
import { eachKey } from './each-key.js';
import { endOf, NO_SETTLED_READ, operationsNamed, WorkloadFindings, type Workload } from './workload.js';
import { READ, signatureOf, UPDATE } from '../history/signature.js';

/** The estimated size in bytes of one sum in a set. */
const SUM_BYTES = 40;

/**
 * Maelstrom's `g-counter` and `pn-counter` workloads, which test an eventually consistent counter. Only the last read
 * of each process is checked, and only if it was invoked after all adds had ended. That read must return the sum of the
 * acknowledged adds, plus any subset of the adds whose outcome is unknown.
 */
export const pnCounter: Workload = eachKey({
  name: 'pn-counter',
  also: ['g-counter'],
  summary: 'clients add to an eventually consistent counter; every final read must return the sum of the adds',
  reads: ['read'],
  divergence: 'wrong-sum',
  signature: signatureOf({ add: UPDATE, read: READ }),
  anomalies: { 'wrong-sum': 'a final read returned the wrong sum' },
  judge(history, options = {}) {
    const operations = operationsNamed(operationsOf(history), ['add', 'read'], 'pn-counter');
    const findings = new WorkloadFindings(options);
    const adds = operations.filter(({ f, outcome }) => f === 'add' && outcome !== 'failed');
    const sum = adds.reduce((all, add) => all + (add.outcome === 'ok' ? amountOf(add) : 0), 0);
    const possible = new Set([sum]);
    for (const add of adds) {
      if (add.outcome === 'ok') continue;
      if (!findings.take(possible.size, SUM_BYTES * possible.size)) break;
      for (const one of [...possible]) possible.add(one + amountOf(add));
    }
    const final = findings.take(operations.length) ? finalReads(operations, options.settledAtUs) : [];
    for (const read of final) {
      const shown = numberRead(read);
      if (possible.has(shown)) continue;
      const unanswered = possible.size === 1 ? '' : ` plus any of the indeterminate adds`;
      findings.add('wrong-sum', [read.id], () => {
        const which = options.settledAtUs === undefined ? 'the last' : 'a final read';
        return `read ${read.id}, ${which} by process ${read.process}, returned ${shown}, expected ${sum}${unanswered}`;
      });
    }
    if (final.length === 1 && new Set(operations.map(({ process }) => process)).size > 1)
      findings.notChecked.push({ check: 'agreement between clients', reason: 'there is only one final read' });
    requireAdd(operations, findings);
    if (final.length === 0)
      findings.comparedNothing(
        options.settledAtUs === undefined ? 'there are no reads after the last add ended' : NO_SETTLED_READ,
      );
    return findings.result('pn-counter', operations.length);
  },
});

function finalReads(operations: readonly Operation[], settledAt: Micros | undefined): Operation[] {
  const end = endOf(operations.filter(({ f }) => f === 'add'));
  const reads = operations.filter(({ f, outcome, call }) => f === 'read' && outcome === 'ok' && call > end);
  if (settledAt !== undefined) return reads.filter(({ invokedAt }) => invokedAt >= settledAt);
  return [...new Map(reads.map((read) => [read.process, read])).values()];
}
