// Protocol definitions: shapes, handlers and invariants.
export {
  defineProtocol,
  type AnyProtocol,
  type Definition,
  type DiskHandlers,
  type MessageHandlers,
  type OptionsToTry,
  type PlantedBug,
  type PlantedBugFor,
  type Protocol,
  type RequestHandlers,
  type ResultHandlers,
  type Role,
  type TimerHandlers,
} from './protocol/protocol.js';
export type { StopAt } from './events/stop-mark.js';
export type {
  ExpandedState,
  GivenStateHooks,
  ImpossibleState,
  StateLine,
  StateNotation,
} from './protocol/given-state.js';
export type { ProtocolService, ReplyService, StateService } from './protocol/service.js';
export { invariant, type Invariant } from './protocol/invariant.js';
export { agreedLeader, type AgreedLeaderOptions } from './election/agreed-leader.js';
export type {
  NarratedMark,
  NarratedStep,
  NodeFacts,
  PicturedNode,
  ProtocolNarration,
  ReceivedMessage,
  RunningNode,
  StepCaption,
} from './protocol/narration.js';
export {
  nodeId,
  type BugOf,
  type CheckedPlain,
  type DeepReadonly,
  type DeepWritable,
  type DurableOf,
  type Message,
  type MessageOfType,
  type InboundMessage,
  type MessageType,
  type NodeId,
  type OptionsOf,
  type Plain,
  type PortName,
  type Request,
  type RequestName,
  type RequestRef,
  type Session,
  type Signed,
  type Shape,
  type TimerName,
  type VolatileOf,
} from './protocol/shape.js';
export type { Damage, Node, NodeView, Random, Start, StartReason, World } from './protocol/node.js';
export type { Guarantee } from './protocol/guarantee.js';
export type { AnyRequest, Backend, CallOptions, CallResult, RequestOutcome, Port } from './protocol/ports.js';
export type {
  Exploration,
  ExplorationBounds,
  ExplorationClock,
  ExplorationFault,
  FairStep,
  LivenessGoal,
} from './protocol/exploration.js';
export type { OptionRule, ValidOptions } from './protocol/valid-options.js';
export type { RequestKinds } from './protocol/request-kinds.js';

// Deterministic helpers for protocol code.
export { formatDuration, ms, parseDuration, seconds, type Micros } from './time.js';
export { exp, inverseNormal, ln, pow } from './random/math.js';
export { plainEquals } from './content/plain.js';
export { emptyLine, enterLine, leaveLine, type Line } from './protocol/line.js';

// Simulations and their configuration.
export type { RunResult } from './run-result.js';
export { Simulation, type RunPosition } from './simulation.js';
export type { AnswerFigures, WindowFigures, Latencies } from './operations/latencies.js';
export type { LoadShape } from './clients/load-curve.js';
export type { PartResult } from './parts/boundaries.js';
export type { PartFigures } from './parts/part-meter.js';
export type {
  Budget,
  HostServices,
  LinkException,
  NetworkConfig,
  ObservedEvent,
  Observer,
  ExecutionMode,
  SimulationConfig,
  SimulationInput,
} from './config.js';
export type {
  AfterRequest,
  ClientsConfig,
  OpeningPhase,
  WarmUpConfig,
  NextRequest,
  OperationSpec,
  RequestSpec,
  ScriptedOperation,
  TargetPolicy,
} from './clients/clients-config.js';
export type {
  ClientSession,
  SessionAction,
  SessionChoices,
  SessionClient,
  SessionOutcome,
} from './sessions/session.js';
export type { Distribution } from './random/distribution.js';
export type { LinkRule } from './network/links.js';
export type { DiskConfig } from './nodes/disk.js';
export { TRUE_CLOCKS, type ClockConfig } from './nodes/clock.js';
export type { FaultFamily, FaultModel, QuorumContext, StorageFault, StorageTolerance } from './protocol/fault-model.js';
export type { Action, Fault, FaultDetails, FaultInput, Trigger } from './faults/fault.js';
export type { NodeSelector } from './selectors/node-selector.js';
export type { PartitionShape } from './network/partition.js';
export type { IdleFault } from './faults/idle-fault.js';
export type { IgnoredField } from './faults/ignored-fields.js';
export type { Statistics } from './kernel/kernel.js';
export { choiceKey, type ChoiceLog, type ChoicesOptions } from './random/choices.js';
export { InternalError, ProtocolFault, ReplayMismatch, UsageError } from '../base/errors.js';

// Interactive runs.
export type { HandAction, Intervention } from './control/intervention.js';
export type { UnusedIntervention } from './control/driver.js';
export type { RunBranch } from './control/time-travel.js';
export type { ClockLook, DiskLook, LinkLook, PendingLook } from './control/inspection.js';

// Histories and traces.
export type { History, HistoryEvent, ProcessId, Value } from './history.js';
export type { FaultNote } from './faults/fault-note.js';
export type {
  Change,
  Ending,
  NotChecked,
  RunRecord,
  TimerChange,
  TraceEvent,
  HostEnvironment,
  TraceFooter,
  TraceHeader,
  TraceKind,
  TraceLevel,
  RecordedViolation,
  Violation,
  ViolationKind,
  PartLoad,
  TraceLayout,
  TracePart,
} from './trace/record.js';
export type { StackFrame } from '../base/stack-frames.js';
export type { TraceLog } from './trace/log.js';
export {
  historyOf,
  readTrace,
  readTraceEvents,
  TraceFileError,
  writeTrace,
  type TraceFile,
  type TraceFrame,
} from './trace/file.js';
export { applyChanges } from './trace/apply-changes.js';
export { formatPath } from './trace/changes.js';
export { digestOf } from './content/signatures.js';
export { clone } from './content/clone.js';
export { fromJson, toJson } from './content/plain.js';
export { happenedBefore, vectorClocks, type VectorClock } from './trace/vector-clock.js';

export type { ReplicaPosition } from './protocol/position.js';
export type { ClusterConfiguration, LogEntryId } from './protocol/configuration.js';
export type { ChangeRequest, MembershipConfig } from './membership/membership-config.js';
