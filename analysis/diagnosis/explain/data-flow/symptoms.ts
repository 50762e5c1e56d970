import { DEADLOCK } from '../../../../harness/check/explored-run.js';
import type { ScenarioRun } from '../../../../harness/index.js';
import { outcomeOf } from '../../shrink/outcome.js';
import { failingStep } from '../last-causes.js';
import type { Lead } from './dependencies.js';
import { behaviourFact, effectFact, writeFact, type Fact } from './fact.js';
import type { MemoryRead, StateRead } from './invariant-reads.js';
import {
  answerOf,
  arrivalsOf,
  boundaryOperations,
  evidenceOf,
  operationsOf,
  resultPath,
  type TracedOperation,
} from './operations.js';
import type { RecordedStep } from './recorded-steps.js';
import { StateReads } from './state-reads.js';
import type { StepHistory } from './step-history.js';
import { warningKindOf } from '../../../../harness/wording/warning.js';

/** The starting points of the backward search. */
export interface Symptoms {
  readonly leads: readonly Lead[];
  /** The steps in which the failure showed, which are always reported. */
  readonly visible: readonly RecordedStep[];
  readonly isLiveness: boolean;
  /** The reply with which a history has come to violate its check. */
  readonly faultyReply?: Fact | undefined;
}

/** The relevance of each kind of symptom, relative to the step in which the failure showed. */
const WEIGHT = {
  /** A value that the invariant took from its memory. */
  remembered: 0.9,
  deadEnd: 0.9,
  /** An earlier operation or mark of the counterexample. */
  earlier: 0.8,
  /** A value that the invariant read, but does not name in its message. */
  unnamed: 0.6,
  /** The step that received an operation's request. */
  request: 0.5,
  /** The invariant's first read. The weight rises to 1 for its last read. */
  firstRead: 0.4,
  lastCall: 0.3,
} as const;

/** The number of operations, from the end of a checker's evidence, that are traced. */
const OPERATIONS_MAX = 4;
/** The number of values, from the end of an invariant's reads, that are traced. */
const READS_MAX = 40;

/**
 * Finds the facts that a violation consists of.
 *
 * @param reads the reads of the broken invariant; empty if the violation is of another kind
 */
export function symptomsOf(
  run: ScenarioRun,
  history: StepHistory,
  reads: readonly (StateRead | MemoryRead)[],
): Symptoms {
  const { message, property, time = Infinity } = run.violations[0]!;
  const { isLiveness, recoveryStart } = outcomeOf(run);
  const operations = evidenceOf(run);
  const isUnserved = property === 'progress' || warningKindOf(property) !== undefined;
  const isStall = isUnserved || (isLiveness && property === DEADLOCK);
  const involved =
    boundaryOperations(run, history) ??
    operationsOf(history).filter(({ index, end }) =>
      isUnserved
        ? end?.kind !== 'ok' && (end?.time ?? Infinity) > (isLiveness ? recoveryStart : recoveryStart - 1)
        : isStall
          ? end === undefined
          : operations.includes(index),
    );
  const traced = isStall ? involved.slice(0, 1) : asOf(involved, time).slice(-OPERATIONS_MAX);
  const ofOperations = traced.map((operation, i) =>
    operationLeads(operation, history, i === traced.length - 1 ? 1 : WEIGHT.earlier),
  );
  const ofInvariant = invariantLeads(reads, message, history);
  const last = isLiveness || traced.length > 0 ? undefined : lastStep(run, history);
  const ofLast = last === undefined ? [] : stepLeads(last, history, ofInvariant);
  const ofStall = stallLeads(history, isLiveness);
  const stopped = ofStall.filter(({ weight }) => weight === 1).slice(-1);
  const visible = [...ofOperations.slice(-2), ofLast, stopped].flatMap(([lead]) =>
    lead && 'fact' in lead ? lead.fact.step : [],
  );
  // In a composed system, show where the last two results came from, and where the last request entered.
  const paths = traced.slice(-2).map((operation) => resultPath(operation, history));
  const relayed = [paths.at(-1)?.request, ...paths.map((path) => path?.source)].filter((fact) => fact !== undefined);
  const ofPaths = relayed.map((fact) => ({ fact, weight: WEIGHT.earlier }));
  const leads = [...ofOperations.flat(), ...ofPaths, ...ofInvariant, ...ofLast, ...ofStall];
  const lastOperation = isUnserved || isLiveness ? undefined : traced.at(-1);
  const faultyReply = lastOperation && answerOf(lastOperation, history);
  return { leads, isLiveness, faultyReply, visible: [...visible, ...relayed.map(({ step }) => step)] };
}

function lastStep(run: ScenarioRun, history: StepHistory): RecordedStep | undefined {
  const id = failingStep(run);
  if (id !== null) return history.stepAt(id) ?? history.causeOf(history.trace.event(id));
  // A property that is checked after the run reports only the time of the last mark in its counterexample.
  const { time = Infinity } = run.violations[0]!;
  return history.steps.findLast(({ event }) => event.time <= time && history.caused(event.id, 'mark').length > 0);
}

/** Returns the leads for the step in which a violation was detected. */
function stepLeads(step: RecordedStep, history: StepHistory, ofInvariant: readonly Lead[]): Lead[] {
  const own = ofInvariant.filter((lead) => 'fact' in lead && lead.fact.step === step);
  if (own.length > 0) return own.slice(0, 1).map((lead) => ({ ...lead, weight: 1 }));
  // A property relates marks, such as two `became-leader` marks for one term, so trace the previous ones as well.
  const marks = history.caused(step.event.id, 'mark').flatMap(({ name }) => {
    const earlier = history.steps.filter(
      ({ event }) => event.id < step.event.id && history.caused(event.id, 'mark').some((mark) => mark.name === name),
    );
    return earlier.slice(-2).map((one) => ({ fact: effectFact(one, 'mark', name), weight: WEIGHT.earlier }));
  });
  return [{ fact: behaviourFact(step), weight: 1 }, ...(ofInvariant.length === 0 ? marks : [])];
}

/**
 * Returns the writes of the values that an invariant read, directly or through its memory. An invariant usually reads
 * the offending values last and names them in its message, so those weigh most.
 */
function invariantLeads(reads: readonly (StateRead | MemoryRead)[], message: string, history: StepHistory): Lead[] {
  const words = new Set(message.split(/[^\w-]+/));
  const isNamed = (value: unknown): boolean => typeof value === 'object' || words.has(String(value));
  const latest = reads
    .filter((read) => !('path' in read) || read.isShape || typeof read.value !== 'object' || read.value === null)
    .slice(-READS_MAX);
  return latest
    .flatMap((read, i) => {
      const weight =
        (isNamed(read.value) ? 1 : WEIGHT.unnamed) *
        (WEIGHT.firstRead + ((1 - WEIGHT.firstRead) * (i + 1)) / latest.length);
      if ('path' in read) return writersOf([read], history, weight).slice(0, 1);
      const { sources, step } = read;
      const writers = writersOf(sources, history, weight * WEIGHT.remembered);
      // The invariant usually stores a value right after the step that wrote it.
      const own = writers.filter(({ fact }) => fact.step === history.steps[step]);
      return own.length > 0 ? own : writers.slice(0, 1);
    })
    .sort((a, b) => b.weight - a.weight);
}

function writersOf(reads: readonly StateRead[], history: StepHistory, weight: number) {
  const last = reads.at(-1);
  if (last === undefined) return [];
  const covered = new StateReads();
  for (const { node, path, isShape } of reads) if (node === last.node) covered.add(path, isShape);
  const readAt = history.steps[last.step]!.event.id + 1;
  const writes = history.lastWrites(last.node, readAt, covered);
  return writes.map((write) => ({ fact: writeFact(write, readAt), weight }));
}

/** Returns the operations as they were at the time of a violation. Those that were still open come first. */
function asOf(operations: readonly TracedOperation[], time: number): TracedOperation[] {
  // A read of a failed write is a violation because of that failure, even if it was reported later.
  const ended = operations.filter(({ end }) => end !== undefined && (end.time <= time || end.kind === 'fail'));
  const open = operations.filter((one) => !ended.includes(one)).map(({ index, requests }) => ({ index, requests }));
  return [...open, ...ended];
}

/**
 * Returns the step that answered an operation. For an unanswered operation, returns the steps at which it got stuck.
 */
function operationLeads(operation: TracedOperation, history: StepHistory, weight: number): Lead[] {
  const arrivals = arrivalsOf(operation, history);
  const answer = answerOf(operation, history);
  if (answer !== undefined) {
    const received = arrivals.slice(-1).map((step) => ({ fact: behaviourFact(step), weight: weight * WEIGHT.request }));
    return [{ fact: answer, weight }, ...received];
  }
  const isRedirect = ({ event }: RecordedStep): boolean =>
    history.caused(event.id, 'send').some(({ name }) => name === 'reply:redirect');
  const accepted = arrivals.findLast((step) => !isRedirect(step)) ?? arrivals.at(-1);
  return accepted === undefined
    ? []
    : [{ fact: behaviourFact(accepted), weight }, ...deadEnds(accepted, history, weight * WEIGHT.deadEnd)];
}

/** The number of messages that are followed forwards from an unanswered request. */
const FOLLOWED_MAX = 30;

/** Follows a step's messages forwards, and returns those that were lost or whose receiver sent nothing further. */
function deadEnds(first: RecordedStep, history: StepHistory, weight: number): Lead[] {
  const leads: Lead[] = [];
  const sends = history.caused(first.event.id, 'send');
  for (let i = 0; i < Math.min(sends.length, FOLLOWED_MAX); i++) {
    const send = sends[i]!;
    const step = history.stepAt(history.caused(send.id, 'deliver')[0]?.id ?? 0);
    const next = step === undefined ? [] : history.caused(step.event.id, 'send');
    if (history.caused(send.id, 'drop').length > 0) leads.push({ missed: { send }, weight });
    if (step !== undefined && next.length === 0) leads.push({ fact: behaviourFact(step), weight });
    sends.push(...next);
  }
  return leads;
}

/**
 * Returns the periodic timers that stopped. For a liveness violation, also returns the last call of each handler at
 * each node, since these calls show the state in which the system is stuck.
 */
function stallLeads(history: StepHistory, isLiveness: boolean): Lead[] {
  const silent = history.silentTimers;
  const latest = new Map((isLiveness ? history.steps : []).map((step) => [`${step.node.id} ${step.title}`, step]));
  return [...new Set([...latest.values(), ...[...silent].map((id) => history.stepAt(id)!)])].map((step) => {
    const hasStopped = silent.has(step.event.id) || history.caused(step.event.id, 'halt').length > 0;
    return { fact: behaviourFact(step), weight: hasStopped ? 1 : WEIGHT.lastCall };
  });
}
