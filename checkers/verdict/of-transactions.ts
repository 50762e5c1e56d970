import { pictureOfTransactions } from '../report/pictures.js';
import { ranOut } from '../report/exhaustion.js';
import { formatTransactions } from '../report/format-transactions.js';
import { LOST_APPEND } from '../transactions/anomaly.js';
import { breaks, type TransactionsResult } from '../transactions/transactions.js';
import { counted } from '../values.js';
import type { Breach, Judged, JudgementReport } from './judgement.js';

/** Wraps a transaction result as a `Judgement`. */
export function ofTransactions(result: TransactionsResult): Judged<'transactions', TransactionsResult> {
  const { verdict, consistency, kind, transactions, exhausted, certificate } = result;
  return {
    kind: 'transactions',
    result,
    verdict,
    judged: [`${consistency} (${kind}, ${counted(transactions, 'transaction')})`],
    breaches: verdict === 'violation' ? [violationOf(result)] : [],
    open: verdict === 'undecided' ? `${consistency} is undecided: ${ranOut(exhausted ?? 'steps')}` : null,
    orders: () => (certificate === undefined ? [] : [{ of: '', operations: certificate.order }]),
    text: (options) => formatTransactions(result, options),
    report: () => reportOf(result),
    picture: () => pictureOfTransactions(result),
  };
}

/** Describes the violation, using the first anomaly that the requested level forbids. */
function violationOf({ consistency, anomalies }: TransactionsResult): Breach {
  const found = anomalies.find((anomaly) => breaks(anomaly, consistency));
  if (found === undefined) {
    return { property: consistency, message: `not ${consistency}`, at: undefined, evidence: { operations: [] } };
  }
  const operations = found.transactions.map(({ id }) => id);
  // SQL has no name for a lost append.
  const common = found.alias === LOST_APPEND ? LOST_APPEND : found.sql;
  return {
    property: consistency,
    message: `not ${consistency}: ${found.name}${common === undefined ? '' : `, ${common}`}: ${found.says}`,
    at: operations.at(-1),
    evidence: { operations, explanation: found.says },
  };
}

function reportOf(result: TransactionsResult): JudgementReport {
  const { verdict, kind, consistency, transactions, anomalies, levels, steps, memoryBytes, exhausted } = result;
  const { graph, counts, phenomena, strongest, not, notAlso, assumptions, certificate } = result;
  return {
    verdict,
    model: kind,
    consistency,
    operations: transactions,
    violations: anomalies.map((one) => ({ ...one, verdict: 'violation', operations: one.transactions.length })),
    keys: [],
    steps,
    memoryBytes,
    exhausted: exhausted ?? null,
    isolation: { graph, counts, phenomena, strongest, not, notAlso, assumptions },
    ...(certificate !== undefined && { certificate }),
    ...(consistency === 'all' && { levels: levels.map((one) => ({ ...one })), strongest: [...strongest] }),
  };
}
