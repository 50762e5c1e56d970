import type { ConsistencyResult } from '../consistency/consistency.js';
import type { LinearizabilityResult } from '../linearizability/verdict.js';
import type { Anomaly } from '../transactions/anomaly.js';
import type { AnomalyName } from '../transactions/levels.js';
import type { TransactionsResult } from '../transactions/transactions.js';
import { showValue } from '../values.js';
import type { EvidenceArrow, EvidenceData, EvidenceFinding, Picture } from './evidence-data.js';
import { strongestText } from './format-transactions.js';

/**
 * Builds the diagram data for a transaction result. Each anomaly is shown with its dependency cycle or, if it has no
 * cycle, with arrows between the two transactions involved.
 */
export function pictureOfTransactions(found: TransactionsResult): Picture {
  const findings = found.anomalies.map((one): EvidenceFinding => ({
    title: [one.name, one.alias, one.sql && `SQL: ${one.sql}`].filter((name) => name !== undefined).join(', '),
    says: one.says,
    operations: one.transactions.map(({ id }) => id),
    fitsNowhere: -1,
    orders: [],
    ...cycleOf(one.cycle),
    ...(one.cycle.length === 0 && { arrows: arrowsOf(one) }),
  }));
  const { verdict, consistency: level, strongest = [] } = found;
  return { verdict, title: level === 'all' ? strongestText(strongest) : headOf(verdict, level), findings };
}

/**
 * Builds the diagram data for a linearizability result. Each key with a violation gets one entry, which highlights the
 * operation that cannot be linearized.
 */
export function pictureOfKeys({ verdict, keys }: Pick<LinearizabilityResult, 'verdict' | 'keys'>): Picture {
  return { verdict, title: headOf(verdict, 'linearizable'), findings: keysFound(keys) };
}

/**
 * Builds the diagram data for a consistency result. If a level is violated only because a weaker level is violated, it
 * gets no entry of its own.
 */
export function pictureOfLevels({ verdict, levels, strongest, linearizability }: ConsistencyResult): Picture {
  const findings = keysFound(linearizability?.keys ?? []);
  for (const { level, evidence } of levels) {
    if (evidence === undefined) continue;
    findings.push({
      title: `not ${level}: ${evidence.pattern}`,
      says: evidence.says,
      operations: evidence.operations.map(({ id }) => id),
      fitsNowhere: -1,
      orders: [],
      ...cycleOf(evidence.steps),
    });
  }
  const [only] = levels;
  const holds = strongest.length === 0 ? 'no level holds' : `holds: ${strongest.join(', ')}`;
  return { verdict, title: levels.length === 1 && only !== undefined ? headOf(verdict, only.level) : holds, findings };
}

function keysFound(keys: LinearizabilityResult['keys']): EvidenceFinding[] {
  return keys.flatMap(({ key, evidence }) => {
    if (evidence === undefined) return [];
    const text = evidence.part.find(({ id }) => id === evidence.fitsNowhere)?.text ?? '';
    return [
      {
        title: `not linearizable${key === undefined ? '' : ` (key ${showValue(key)})`}`,
        says: `${text} ${evidence.why}`,
        operations: evidence.part.map(({ id }) => id),
        fitsNowhere: evidence.fitsNowhere,
        orders: evidence.longest.map(({ order, state }) => ({ operations: order, state })),
        ...cycleOf([]),
      },
    ];
  });
}

function cycleOf(
  steps: readonly { readonly from: number; readonly to: number; readonly type: string; readonly says: string }[],
): Pick<EvidenceFinding, 'steps' | 'arrows'> {
  const labelled = steps.map(({ from, to, type, says }) => ({ from, to, label: type, says }));
  return { steps: labelled, arrows: labelled };
}

/**
 * Arrow labels for anomalies that involve two transactions but have no cycle. The first label is for the arrow from the
 * first transaction to the second, and the optional second label is for the reverse arrow.
 */
const BETWEEN: Readonly<Partial<Record<AnomalyName, readonly [there: string, back?: string]>>> = {
  'duplicate-append': ['wr'],
  G1a: ['wr'],
  G1b: ['wr'],
  'dirty-update': ['ww'],
  'fractured-read': ['wr', 'rw'],
  'lost-update': ['rw', 'rw'],
};

function arrowsOf({ name, transactions: [first, second] }: Anomaly): EvidenceArrow[] {
  if (first === undefined || second === undefined) return [];
  const [there, back] = BETWEEN[name] ?? [];
  return [
    ...(there === undefined ? [] : [{ from: first.id, to: second.id, label: there }]),
    ...(back === undefined ? [] : [{ from: second.id, to: first.id, label: back }]),
  ];
}

function headOf(verdict: EvidenceData['verdict'], level: string): string {
  return verdict === 'ok' ? level : verdict === 'violation' ? `not ${level}` : `${level}: undecided`;
}
