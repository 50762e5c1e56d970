import { z } from 'zod';
import type { AnyModel, Judgement, OnlineAnswer, Operation, StalenessBound } from '../../checkers/index.js';
import type { Signature } from '../../checkers/history/signature.js';
import type { RunFates } from '../../engine/clients/request-fates.js';
import type { FinalRead } from '../../engine/clients/final-reads-config.js';
import type { History, HistoryEvent, Micros, Plain, RunResult } from '../../engine/index.js';
import type { Path, Problem } from '../fields/problems.js';
import { name } from '../fields/schema-parts.js';
import type { ServedHistory } from './as-served.js';
import type { UpdateRemoval } from './history-corruptions.js';
import { viewFor } from './check-view.js';

/** A scenario's or a part's `check`, parsed. Other code asks it for a capability, and never looks at its settings. */
export interface HistoryCheck {
  /** The level or the workload, such as `linearizable` or `bank`. */
  readonly name: string;
  /** The properties that hold if the check passes: its level and all weaker ones, or the anomalies of its workload. */
  readonly covers: readonly string[];
  /** The name of the specification that the operations must fit, such as `kv` or `bank`. */
  readonly specification: string;
  /** The sequential specification, if the check has one. */
  readonly model?: AnyModel;
  /** True for a user's function of the whole history, which does not say which requests read. */
  readonly isOwnFunction?: boolean;
  /** False with `requireInput: false`. */
  readonly isRequired: boolean;
  /** False with `sessions: false`, which lets each attempt of an update take effect. */
  readonly hasSessions: boolean;
  /** The requests that the check ignores. */
  readonly leaveOut: readonly string[];
  /** The arguments that do not affect any reply. */
  readonly ignoreArgs: readonly string[];
  /** The requests that the check reads, with their arguments and replies. */
  readonly signature: Signature;
  /** The settings with which the command `check` repeats this check. Absent if the command cannot. */
  readonly repetition?: Repetition;
  readonly reads: Reads;
  /** If reads may be stale: the property that is violated if replicas never agree. */
  readonly divergence?: string | undefined;
  /** The time that replicas have to converge. */
  readonly settle?: Micros | undefined;
  /** True if the check may need the end of the run, so that a passing run must not end early. */
  readonly needsFullRun?: boolean;
  /** True for a level of eventual consistency, which fails on updates that are still spreading when the run ends. */
  readonly isEventual?: boolean;
  /** See `Workload.isEndToEnd`. */
  readonly isEndToEnd?: boolean;
  /** True if an operation continues from the earlier ones of its client, as the poll of a consumer does. */
  readonly followsClients?: boolean;
  /** True if each operation is a transaction with a list of steps. */
  readonly isTransactional?: boolean;
  /** True if the scenario asks to stop every run at the first violation. */
  readonly isOnline?: boolean;
  /** True if the check can pass sooner, or more often, on the history as the nodes saw it. See `asServed`. */
  readonly usesFates?: boolean;
  /** True if a node's refusal with this error is an answer that the specification requires. */
  readonly isAnswer?: (request: string, args: Plain, error: string) => boolean;
  /** With `settle`: the time from which it is counted. */
  quietSince?(history: History, result: RunResult): Micros;
  /**
   * Checks a history from `checkedPart`.
   *
   * @returns null if there is no operation to examine
   * @throws HistoryError if the history does not fit the check
   */
  judge(history: History, options: JudgeOptions): Judgement | null;
  /** True if the check learns nothing from this request unless it has the same key as the others. */
  needsSharedKey(request: string): boolean;
  /** True if the operation may change the state. */
  readonly isUpdate: (operation: Operation) => boolean;
  /** Returns copies of a passing history that a broken system could have produced, the likeliest to be rejected first. */
  corruptions(history: History): Iterable<History>;
  /** Returns copies whose rejection shows that the check can fail, but not that it would notice a lost update. */
  lesserCorruptions?(history: History): Iterable<History>;
  /** Returns copies for each request that updates. Those that the check accepts are gaps in the reach. */
  updateRemovals?(history: History): Iterable<UpdateRemoval>;
  /** Checks linearizability or strict serializability, whatever the level is. Absent if neither is defined. */
  judgeAtomicity?(history: History, evidence: boolean): Judgement;
  /** Returns a checker that can stop a run early, unless the level needs the complete history. */
  watch?(): OnlineChecker | undefined;
}

/** The facts about a run that decide from when its replicas must agree. */
export interface SettlingFacts {
  /** The time from which reads are final. If it is set, `settle` does not apply. */
  readonly settledAt?: Micros | undefined;
  /** See `HistoryCheck.quietSince`. */
  readonly quietSince?: Micros | undefined;
}

/** The options of the command `check` that are equivalent to a scenario's check. */
interface Repetition {
  /** The name of a built-in model or workload. */
  readonly model?: string;
  readonly consistency?: string;
  readonly staleness?: StalenessBound;
  readonly isTransactional?: boolean;
  /** The canonical values of the scenario's `state`. */
  readonly given?: readonly string[];
}

export interface JudgeOptions extends SettlingFacts {
  /** Whether to search for a minimal counterexample. */
  readonly evidence: boolean;
  /** The budget of a search for an order of the operations. */
  readonly stepsMax?: number | undefined;
  /** Returns the history as the nodes saw it, in a form such as `asServed`. Absent unless the run has recorded its fates. */
  readonly served?: ((form: (history: History, fates: RunFates) => ServedHistory) => ServedHistory) | undefined;
}

export interface OnlineChecker {
  feed(event: HistoryEvent): OnlineAnswer;
}

/** The requests that read a whole object. */
export interface Reads {
  /** Best first. Empty if there is no such request, as for a lock. */
  readonly names: readonly string[];
  /** The names that stand for the removal of one element. */
  readonly removals: readonly string[];
  /** The arguments of a final read, if they are not a record with a `key`. */
  readonly args?: Plain;
  /** If one request cannot read everything: the requests that do so together, in order. */
  readonly sequence?: readonly FinalRead[] | undefined;
  /** True if only the clients that have written or seen a value are sure to read it. */
  readonly needsEveryClient?: boolean;
}

/** One form of a scenario's `check`. */
export interface HistoryCheckKind<Schema extends z.ZodType = z.ZodType> {
  /** The field that only this form has. */
  readonly field: string;
  readonly schema: Schema;
  /** Finds the mistakes that the schema cannot express. `path` leads to the check. */
  problems?(settings: z.output<Schema>, path: Path): Problem[];
  /**
   * Called only for settings without problems.
   *
   * @param given the values in the scenario's `state`, if it has one
   */
  create(
    settings: z.output<Schema>,
    given?: ReadonlySet<string>,
  ): Omit<HistoryCheck, 'isRequired' | 'hasSessions' | 'leaveOut' | 'ignoreArgs'>;
}

/** The fields that every form of `check` has. */
export const commonFields = {
  leaveOut: z
    .array(name)
    .optional()
    .describe('Requests to exclude from the check because they do not touch data, such as membership changes'),
  ignoreArgs: z
    .array(name)
    .optional()
    .describe('Arguments that the check does not read, and on which no reply depends, such as a session token'),
  sessions: z
    .boolean()
    .optional()
    .describe(
      'If false, the system does not recognize retries, so a resent update is a further operation with an unknown outcome. Default: true',
    ),
  requireInput: z
    .boolean()
    .optional()
    .describe(
      'If false, a history with nothing to check is reported as not checked but does not make the run undecided. Default: true',
    ),
};

/** The operations of a container that remove one element. A container can be read only by emptying it. */
export const REMOVALS: readonly string[] = ['dequeue', 'pop', 'extract-min'];

/** Returns the operations that a check examines, in the form in which it reads them. */
export function checkedPart(check: HistoryCheck, whole: History): History {
  return viewFor(check, whole).history;
}
