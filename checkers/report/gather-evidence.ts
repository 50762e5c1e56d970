import type { History } from '../../engine/history.js';
import { operationsOf, type Operation } from '../history/operation.js';
import type { Judgement } from '../verdict/judgement.js';
import { describe, type AnyModel } from '../models/model.js';
import { textOf, transactionsOf } from '../transactions/transaction.js';
import { numbered, showValue } from '../values.js';
import { bandsOf } from './bands.js';
import type { EvidenceBar, EvidenceData, EvidenceOrder } from './evidence-data.js';
import { momentsOf } from './orders.js';
import { pictureOfKeys } from './pictures.js';

/** The input of `evidenceData`. */
export interface EvidenceSource {
  readonly history: History;
  /** Fault and leader events, if they are not part of `history`. */
  readonly nemesis?: History | undefined;
  /** Undefined for transactions and workloads. */
  readonly model?: AnyModel | undefined;
  /** The check result to draw. */
  readonly judgement?: Judgement | undefined;
}

/** Builds the data for a timeline diagram from a history and its check result. */
export function evidenceData(source: EvidenceSource): EvidenceData {
  const operations = operationsOf(source.history);
  const timed = operations.some(({ invokedAt, call }) => invokedAt !== call);
  const lanes = new Map<string, number>();
  const keys = new Map<string, number>();
  const processes = [...new Set(operations.map(({ process }) => Number(process)))].sort((a, b) => a - b);
  for (const process of processes) numbered(lanes, `p${process}`);
  const texts = textsOf(source, operations);
  const bars = operations.map((operation, i): EvidenceBar => {
    const { id, process, outcome, key, call, invokedAt, returnedAt } = operation;
    const end = operation.return === Infinity ? null : timed ? (returnedAt ?? null) : operation.return;
    return {
      id,
      lane: numbered(lanes, `p${process}`),
      from: timed ? invokedAt : call,
      to: end,
      text: texts[i] as string,
      outcome,
      key: key === undefined ? -1 : numbered(keys, showValue(key)),
    };
  });
  const byId = new Map(bars.map((bar) => [bar.id, bar]));
  const orders = (source.judgement?.orders() ?? []).map((order): EvidenceOrder => {
    const moments = momentsOf(order.operations.map((id) => byId.get(id) as EvidenceBar));
    return { ...order, moments: moments ?? null };
  });
  const {
    verdict,
    title,
    findings,
    assumed = [],
  } = source.judgement?.picture() ?? pictureOfKeys({ verdict: 'ok', keys: [] });
  return {
    title,
    verdict,
    timed,
    lanes: [...lanes.keys()],
    keys: [...keys.keys()],
    bars,
    bands: bandsOf(source.nemesis ?? source.history, timed),
    findings,
    orders,
    assumed,
  };
}

function textsOf({ history, model, judgement }: EvidenceSource, operations: readonly Operation[]): string[] {
  if (model !== undefined || judgement?.kind === 'workload')
    return operations.map((operation) => describe(model, operation));
  return transactionsOf(history, 'auto').transactions.map(
    ({ id, operations: steps }) => `T${id}: ${steps.map(textOf).join(', ')}`,
  );
}
