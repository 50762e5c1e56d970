// Linearizability with respect to a model.
export { linearizable, type CheckOptions } from './linearizability/linearizable.js';
export type {
  Evidence,
  KeyVerdict,
  LinearizabilityResult,
  ShownOperation,
  Verdict,
} from './linearizability/verdict.js';
export type { FrontierSummary } from './linearizability/frontier-summary.js';
export type { OnlineAnswer } from './history/online-by-key.js';
export { OnlineLinearizability, type OnlineOptions } from './linearizability/online.js';
export { certificateFault } from './linearizability/certificate.js';

// Built-in and custom models.
export { defineModel, type StepsDefinition } from './models/define-model.js';
export type { MachineDefinition } from './models/machine.js';
export { historyFor } from './models/history-for.js';
export {
  modelWith,
  ModelOptionError,
  type AnyModel,
  type InitialValues,
  type Model,
  type ModelDefinition,
  type ModelOptions,
  type OperationRule,
} from './models/model.js';
export { builtInModels, modelNamed, UnknownModelError } from './models/registry.js';
export { appendList } from './models/append-list.js';
export { priorityQueue, queue, stack } from './models/containers.js';
export { counter } from './models/counter.js';
export { kv, kvText } from './models/kv.js';
export { lease, mutex, semaphore, semaphoreOf } from './models/locks.js';
export { log } from './models/log.js';
export { casRegister, register } from './models/register.js';
export { set } from './models/set.js';
export { multiRegister, transactionalRegister } from './models/several-registers.js';
export { exchanger, writeSnapshot } from './models/interval-sequential.js';
export { uniqueIds } from './models/unique-ids.js';
export { writeOnce } from './models/write-once.js';

// Weaker consistency levels.
export { consistency, type ConsistencyResult, type LevelVerdict } from './consistency/consistency.js';
export type { ConsistencyOptions } from './consistency/consistency-options.js';
export {
  CONSISTENCY_LEVELS,
  consistencyLevels,
  consistencyNamed,
  impliesConsistency,
  UnknownConsistencyError,
  type ConsistencyLevel,
} from './consistency/levels.js';
export type { Convergence } from './consistency/registers/convergence.js';
export type { LevelEvidence } from './consistency/evidence.js';
export type { Unjudged } from './consistency/finding.js';
export { OnlineReads, READ_LEVELS, type ReadLevel } from './consistency/online-reads.js';
export type { Staleness, StalenessBound } from './consistency/registers/staleness.js';

// Transaction isolation levels.
export {
  transactions,
  type GraphTaken,
  type TransactionOptions,
  type TransactionsResult,
} from './transactions/transactions.js';
export {
  impliesLevel,
  LEVELS as ISOLATION_LEVELS,
  isolationLevels,
  UnknownLevelError,
  weakLevels,
  type AnomalyClass,
  type AnomalyName,
  type CycleClass,
  type IsolationLevel,
  type Standing,
  type WeakLevel,
} from './transactions/levels.js';
export type { Anomaly, CycleStep, ShownTransaction } from './transactions/anomaly.js';
export { commitOrderFault, type CommitOrder } from './transactions/certificate/commit-order.js';
export type { IsolationVerdict } from './transactions/isolation-verdicts.js';
export { PHENOMENA, phenomena, type Phenomenon } from './transactions/phenomena.js';
export {
  transactionsOf,
  type MicroName,
  type MicroOperation,
  type Transaction,
  type TransactionKind,
} from './transactions/transaction.js';

// Jepsen and Maelstrom workloads.
export { bank, type BankOptions } from './workloads/bank.js';
export { counterBounds } from './workloads/counter-bounds.js';
export { kafka } from './workloads/kafka.js';
export { longFork } from './workloads/long-fork.js';
export { pnCounter } from './workloads/pn-counter.js';
export { setFull, type SetFullOptions } from './workloads/set-full.js';
export { totalQueue } from './workloads/total-queue.js';
export { WorkloadParameterError, workloadNamed, workloadOf, workloads } from './workloads/registry.js';
export type { Workload, WorkloadFinding, WorkloadOptions, WorkloadResult } from './workloads/workload.js';

// Trace properties: broadcast, locks, delivery and progress.
export { broadcastProperties, onlineBroadcast, type BroadcastOptions } from './properties/broadcast.js';
export type { BroadcastEvent, BroadcastProperty } from './properties/broadcast-events.js';
export {
  AtMostOnce,
  Conservation,
  conservation,
  deliveryCounts,
  LeaderUniqueness,
  leaderUniqueness,
  MutualExclusion,
  mutualExclusion,
  type BalanceRead,
  type ConservationOptions,
  type DeliveryEvent,
  type DeliveryOptions,
  type DeliveryProperty,
  type LeadershipEvent,
  type LockEvent,
} from './properties/coordination.js';
export { shortElections, type ElectionBounds, type ElectionEvent, type ElectionTrace } from './properties/elections.js';
export { NoLostUpdate, noLostUpdate, type UpdateEvent } from './properties/lost-update.js';
export {
  always,
  eventually,
  eventuallyAlways,
  leadsTo,
  type ObservedTrace,
  type TimedState,
  type Window,
} from './properties/temporal.js';
export type { PropertyFinding, PropertyOptions, PropertyVerdict } from './properties/finding.js';
export { OnlineProperty } from './properties/online-property.js';

// Histories and their file formats.
export { operationsOf, type Operation } from './history/operation.js';
export { HistoryError, problemsOf, type HistoryProblem } from './history/well-formed.js';
export { readHistory, type ReadHistory, type ReadOptions } from './formats/read-history.js';
export { FormatError, type FormatErrorCode } from './formats/format-error.js';
export type { HistoryFormat } from './formats/history-formats.js';
export { spelledOut } from './formats/spelled-out.js';
export { writeJsonl } from './formats/jsonl.js';
export { writeJepsen } from './formats/write-jepsen.js';
export { writeEtcdLog, writePorcupineKv } from './formats/write-porcupine.js';
export { valueFromJson, valueToJson, type Json } from './formats/json-value.js';

// Text reports and data for diagrams.
export { formatVerdict, type FormatOptions } from './report/format-verdict.js';
export { formatConsistency } from './report/format-consistency.js';
export { formatTransactions } from './report/format-transactions.js';
export { evidenceData, type EvidenceSource } from './report/gather-evidence.js';
export type { EvidenceBar, EvidenceData, EvidenceFinding } from './report/evidence-data.js';
export type { EvidenceBand, NemesisNote } from './report/bands.js';
export type { Breach, Judged, Judgement, JudgementReport } from './verdict/judgement.js';

// Budgets and errors, shared by all checkers.
export { DEFAULT_BUDGET, type Budget, type Exhausted, type Spent } from './budget.js';
export { CheckError } from './check-error.js';
