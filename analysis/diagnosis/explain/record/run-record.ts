import { applyChanges, type Plain, type TraceEvent, type TraceLog } from '../../../../engine/index.js';
import type { ProbedLine } from '../../../../base/stack-frames.js';
import type { RunOptions, Scenario, ScenarioRun } from '../../../../harness/index.js';
import type { Repro } from '../../repro/repro.js';
import type { Focus, SourcePosition } from '../data-flow/source-position.js';
import type { Path } from '../data-flow/state-reads.js';
import type { Execution } from '../data-flow/watched-call.js';
import type { LibrarySteps } from '../library/library-steps.js';
import type { ChainLink } from '../narrator.js';
import type { CodePositions } from '../programs/code-positions.js';
import type { Statements } from '../programs/statements.js';
import type { FailingRepro } from '../suspect.js';
import type { DocumentHistory } from './document-history.js';

/** One step of any kind of node. */
export interface Step {
  /** The start, delivery, timer or event of a connection that triggered the step. */
  readonly event: TraceEvent;
  /** The `send` event of a delivered message. */
  readonly received: TraceEvent | undefined;
  readonly sends: readonly TraceEvent[];
  /** For a restart, `before` is the state before the crash. */
  readonly state: { readonly before: Plain; readonly after: Plain };
  /** For handlers: the state that the handler was given. For a restart, it has the disk as the crash left it. */
  readonly given?: Plain;
  /** The conditions and assignments that a library has run, in order. Only a `StallSupport` has them. */
  readonly lines?: readonly ProbedLine[];
}

export type Rerun = (
  scenario: Scenario,
  repro: Repro,
  options: Partial<RunOptions>,
) => { readonly run: ScenarioRun; readonly steps: readonly Step[] };

/** Runs a step's handler again, on any state. */
export type Execute = (step: Step, state: Plain, withStacks?: boolean) => Execution;

/** The means to examine a stall. A library's steps include the completions of their file calls here. */
interface StallSupport {
  readonly steps: () => readonly Step[];
  readonly rerun: Rerun;
  readonly execute?: Execute;
}

/** An event that proves a fact: a step, or the drop of a message. */
export interface Witness {
  readonly event: TraceEvent;
  /** The step's write that the fact is about. */
  readonly path?: Path;
  /** A clause to add to the key step. */
  readonly note?: string;
  /** True if the step is an example of those that repeat in a stall. */
  readonly isRepeated?: true;
  /** A further effect of the step, to be listed with the others. */
  readonly effect?: string;
  /** A reply of the step, which the story must show. */
  readonly reply?: TraceEvent;
  /** The step's part in the life of a lost value, with the line that played it. */
  readonly stage?: { readonly name: NonNullable<ChainLink['stage']>; readonly position: SourcePosition | undefined };
}

/** An event that the key steps may show. */
export interface Candidate {
  /** True if a rule of the story asks for the event. Any other is shown only if there is room. */
  readonly isEssential: boolean;
  /** Returns its link, and those without which a reader could not understand it. */
  readonly describe: () => readonly ChainLink[];
}

/** The events that the key steps may show, with the most relevant first. */
export interface Candidates {
  readonly all: readonly Candidate[];
  /** Returns the links of equal steps at other nodes, which are shown if they fold into the same line. */
  parallelTo?(link: ChainLink): readonly ChainLink[];
  /** Adds the position of its code to a link. That is slow, so it waits until the story is complete. */
  locate?(link: ChainLink): ChainLink;
}

/** A failing run, as far as its kind of node can see it. A fact that lacks one of the optional parts is not found. */
export interface RunRecord extends FailingRepro {
  readonly trace: TraceLog;
  /** The id of the last event that can have caused the failure. */
  readonly last: number;
  /** The steps up to `last`, in time order. */
  readonly steps: readonly Step[];
  readonly lineOf: (event: number, focus?: Focus) => SourcePosition | undefined;
  /** The steps on which the failure depends, with their writes that matter. The most relevant is first. */
  readonly causes: ReadonlyMap<Step, readonly Path[]>;
  /**
   * Returns the witnesses of the facts, the required events and the others that matter.
   *
   * @param isBackground given for a stall: true for an event that its steady state makes redundant
   */
  readonly candidates: (
    witnesses: readonly Witness[],
    required: readonly Witness[],
    isBackground?: (event: number) => boolean,
  ) => Candidates;
  readonly stalls?: StallSupport;
  /** Returns the fields of a step's message that its handler has neither read nor passed on. */
  readonly unreadBy?: (step: Step) => readonly string[];
  /** The elections and commits of a replicated log. */
  readonly log?: LibrarySteps | undefined;
  /** The documents of replicas that have failed a check of convergence. */
  readonly documents?: DocumentHistory | undefined;
  /** The lines behind file operations and queries. */
  readonly code?: CodePositions;
  readonly statements?: Statements;
}

/** The contribution of a kind of node to an explanation. */
export interface Recording {
  readonly failing: FailingRepro;
  /** The id of the last event that can have caused the failure. */
  readonly last: number;
  /** Absent if the run cannot be traced. */
  readonly record?: RunRecord;
  /** The key steps of a failure that no single steps explain, such as an overload. They replace the candidates. */
  readonly summary?: readonly ChainLink[] | undefined;
  /** @param isOptional true to leave the causal chain out if it would take further runs */
  readonly chain: (isOptional: boolean) => Promise<readonly ChainLink[]>;
}

/** Returns the steps of a trace. A program's state is the part that it exposes. */
export function stepsIn(trace: TraceLog, last = trace.length): Step[] {
  const stepOf = stepReader(trace);
  const states = new Map<string | null, Plain>();
  const events = [...trace.events(['start', 'deliver', 'timer', 'connection'])].filter(({ id }) => id <= last);
  return events.map((event) => {
    const before = states.get(event.node);
    const after = applyChanges(before, event.changes ?? []);
    states.set(event.node, after);
    return { ...stepOf(event), state: { before, after } };
  });
}

/** Returns a function that makes the step of an event, with the parts that every trace has. */
export function stepReader(trace: TraceLog): (event: TraceEvent) => Omit<Step, 'state'> {
  const sends = Map.groupBy(trace.events(['send']), ({ cause }) => cause);
  return (event) => ({
    event,
    received: event.kind === 'deliver' ? trace.event(event.cause) : undefined,
    sends: sends.get(event.id) ?? [],
  });
}

/** Returns a key that is equal for the steps of one handler. */
export function handlerKey({ event: { kind, name, why } }: Step): string {
  return kind === 'start' ? `start ${why === 'first'}` : `${kind} ${name}`;
}
