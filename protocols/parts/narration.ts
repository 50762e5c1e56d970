import type {
  MessageOfType,
  MessageType,
  NarratedMark,
  NarratedStep,
  NodeFacts,
  PicturedNode,
  Plain,
  ProtocolNarration,
  ReceivedMessage,
  RunningNode,
  Session,
  StepCaption,
  TimerName,
} from '../../engine/index.js';
import type { Idea } from './idea.js';
import { showValue } from './values.js';

export type { NarratedStep, StepCaption };

/**
 * The narration of a built-in protocol. Its code is part of the visualizer, so it also applies to stored traces. Every
 * member is optional: the visualizer derives the missing ones from roles, marks, messages and figures.
 */
export interface Narration<P> extends Omit<ProtocolNarration<P>, 'caption' | 'conclusion'> {
  /** @param reaches returns true if a peer is running, and no partition separates it from the step's node */
  caption?(step: NarratedStep<P>, reaches: (peer: string) => boolean): StepCaption | DetailedCaption;
  /** The problem that the protocol solves, as a clause in lower case. An introduction opens with it. */
  readonly problem?: string;
  /** Gives the reason for a step that has redirected a client. */
  whyRedirected?(step: NarratedStep<P>): RedirectReason;
  /** States the result of a run without a violation. */
  readonly conclusion?: Conclusion<P>;
  /** For a property that the protocol cannot guarantee, the sentence that follows the report of its violation. */
  readonly lessons?: Readonly<Record<string, string | Conclusion<P>>>;
  /** For an invariant, a description of its violation in plain words. Null keeps the invariant's own message. */
  readonly violations?: Readonly<Record<string, Conclusion<P>>>;
  /** For an assumption of the fault model, what may follow in this protocol once a fault has broken it. */
  readonly consequences?: Readonly<Partial<Record<Assumption, string>>>;
  /**
   * Definitions without the last full stop, by the lower-case word that needs them. An introduction gives each below the
   * first stop that uses the word.
   */
  readonly glossary?: Readonly<Record<string, string>>;
  /** The requests that only start something. Their replies get no caption, because they say nothing of the outcome. */
  readonly triggers?: readonly string[];
  /** True if the conclusion and the lessons allow for Byzantine nodes. Otherwise a run with one shows neither. */
  readonly toleratesByzantine?: boolean;
  /** The role to show on the Stage, if it differs from the protocol's own. */
  shownRole?(node: PicturedNode<P>): string | undefined;
  /** For each shown role, a drawing to put in the node in place of an abstract shape. */
  readonly emblems?: Readonly<Record<string, Emblem>>;
  readonly idea?: Idea<P>;
  /** For a key-value store, the value of a key in a node's copy of the data, or undefined if it has none. */
  storedValue?(node: PicturedNode<P>, key: string): Plain;
  /** True if that value is only in the node's log, and the node does not know yet that it is committed. */
  isUncommitted?(node: PicturedNode<P>, key: string): boolean;
  /** True if a node is not among the first `replicas` nodes for a key, so that it stores the key only for another. */
  isStandIn?(node: PicturedNode<P>, key: string, replicas: number): boolean;
  /** The name of the fact that a node shows inside itself, if the picture has no room for its facts. */
  readonly mainFact?: string;
  /** True if the facts make the rows of the figure unnecessary on the Stage. */
  readonly hidesRows?: boolean;
  /**
   * The role of a node that has deleted the state of its finished work. In place of `name`, the Stage shows the role that
   * `after` gives for the latest listed message that the node received.
   */
  readonly idleRole?: { readonly name: string; readonly after: Readonly<Record<string, string>> };
  /** State that is too large to show beside the node, or null for as long as it does not matter. */
  table?(node: RunningNode<P>, nodes: readonly PicturedNode<P>[]): FactTable | null;
  /** The values to show on a message of each type, in about 20 characters. */
  readonly labels?: { readonly [K in MessageType<P>]?: (message: MessageOfType<P, K>) => string | Refusal };
  /** The timers to draw as a ring that runs down. */
  readonly timeouts?: { readonly [K in TimerName<P>]?: Timeout };
  /** Counts the answers that a running node is collecting. */
  tally?(node: RunningNode<P>, context: TallyContext<P>): Tally | null;
}

/** A caption with hints for the Stage. */
export interface DetailedCaption {
  readonly caption: NonNullable<StepCaption>;
  /** The index of the first log entry that the sentence names, which the Stage keeps in sight. */
  readonly entry?: number | undefined;
  /** A presenter stops once for each topic. By default, the topic is the first two long words of the sentence. */
  readonly topic?: string;
  /** Complete sentences for the smaller line below the caption. They replace the definitions of the glossary. */
  readonly note?: string;
}

export interface RedirectReason {
  /** A clause in lower case. It also ends the caption of the request's failure, so it must not depend on the moment. */
  readonly rule: string;
  /** Complete sentences for the smaller line below the caption. */
  readonly note?: string;
}

/** The assumptions that a fault model can make. `analysis/diagnosis/explain/departures.ts` has the faults that break each. */
export type Assumption =
  | 'honesty'
  | 'durability'
  | 'no-crash'
  | 'surviving-majority'
  | 'restart'
  | 'delivery'
  | 'single-delivery'
  | 'timing'
  | 'clocks';

/**
 * Describes the state in which a run has ended, or returns null for the generic sentence. The user may have injected any
 * fault, so every claim must follow from the arguments.
 */
export type Conclusion<P> = (
  nodes: readonly PicturedNode<P>[],
  marks: readonly NarratedMark[],
  faults: LastingFaults<P>,
) => string | null;

/** The effects of faults that the states of the nodes do not show. */
export interface LastingFaults<P = unknown> {
  /**
   * Returns the states of the nodes just before each crash. A crash can remove the only record of a commit, which stays
   * a commit nonetheless.
   */
  readonly beforeCrashes: () => readonly (readonly PicturedNode<P>[])[];
  /** The nodes that have lied or had a twin. A conclusion is not given the twins themselves. */
  readonly byzantine: readonly string[];
  /** True if the run has had no fault, and has lost no message. */
  readonly isUndisturbed: boolean;
  /** The types of the messages that nodes have sent, without heartbeats. Each crash, restart, partition or heal begins a list. */
  readonly sent: readonly (readonly string[])[];
  /** The nodes whose disks have ever been wiped. */
  readonly wiped: readonly string[];
  /**
   * Lists a node and the nodes from which no partition separates it, except those that are down or paused. The list is
   * empty if the node itself is down or paused.
   */
  readonly reachedBy: (node: string) => readonly string[];
}

/** A table with the same facts in each column, such as a leader's record of each follower. */
export interface FactTable {
  readonly title: string;
  readonly columns: Readonly<Record<string, NodeFacts>>;
}

export interface Emblem {
  /** An SVG path, within 16 units of the origin. */
  readonly path: string;
  readonly tone: 'neutral' | 'active' | 'passive';
}

/** The label of a message that says no. */
interface Refusal {
  readonly refusal: string;
}

export interface Timeout {
  readonly name: string;
  /** A volatile field that the protocol changes to restart the timeout, instead of setting the timer again. */
  readonly restartedBy?: string;
}

interface TallyContext<P> {
  readonly nodes: readonly PicturedNode<P>[];
  /** The latest messages that the node has received since it started, oldest first. */
  readonly inbox: readonly ReceivedMessage<P>[];
}

export interface Tally {
  /** The plural noun for the answers, such as `votes`. */
  readonly name: string;
  readonly granted: readonly string[];
  readonly refused: readonly string[];
  /** The number of positive answers that the node needs, out of `total`. */
  readonly needed: number;
  readonly total: number;
}

/** The timeout of `election-timer.ts`. */
export const ELECTION_TIMEOUT: Timeout = { name: 'election timeout', restartedBy: 'timerResetAt' };

/** Returns the tally of a node that needs a majority of `total` nodes. */
export function majorityTally(
  name: string,
  granted: readonly string[],
  refused: readonly string[],
  total: number,
): Tally {
  return { name, granted, refused: [...new Set(refused)], needed: Math.floor(total / 2) + 1, total };
}

/** Lists the receivers of the messages of one type. */
export function receiversOf<P>({ sent }: NarratedStep<P>, type: MessageType<P>): string {
  return listed(sent.filter((message) => message.type === type).map(({ receiver }) => receiver));
}

/**
 * Describes a step by the first mark in `captions` that it recorded.
 *
 * @param captions for each mark, a function that is given the mark's formatted details
 */
export function markCaption<P>(
  { marks }: NarratedStep<P>,
  captions: Readonly<Record<string, (detail: Readonly<Record<string, string>>) => StepCaption>>,
): StepCaption {
  const name = Object.keys(captions).find((one) => marks.has(one));
  if (name === undefined) return undefined;
  const details = Object.entries(marks.get(name)!.detail).map(([field, value]) => [field, showValue(value)] as const);
  return captions[name]!(Object.fromEntries(details));
}

const LISTED_MAX = 4;

/** Lists names in prose: `n1, n2 and n3`, or `n1, n2, n3 and 7 others`. */
export function listed(names: readonly string[]): string {
  const all = [...new Set(names)];
  const parts =
    all.length > LISTED_MAX ? [...all.slice(0, LISTED_MAX - 1), `${all.length - LISTED_MAX + 1} others`] : all;
  return parts.length < 2 ? parts.join('') : `${parts.slice(0, -1).join(', ')} and ${parts.at(-1)}`;
}

/** Lists names as the subject of a verb: `n1 is`, or `n1 and n2 are`. */
export function subject(names: readonly string[], singular: string, plural: string): string {
  return `${listed(names)} ${new Set(names).size === 1 ? singular : plural}`;
}

/** Joins the sentences that are not null. The last one gets no full stop. */
export function sentences(...all: readonly (string | null)[]): string {
  return all.filter((one) => one !== null).join('. ');
}

/** True if `some` includes more than half of `voters`. */
export function includesMajority(some: readonly string[], voters: readonly string[]): boolean {
  return 2 * voters.filter((voter) => some.includes(voter)).length > voters.length;
}

type LoggedRequest = { readonly session: Session | null };

/** True if two entries of a log are copies of one request, which its client has retried. */
export function isSameRequest({ session: a }: LoggedRequest, { session: b }: LoggedRequest): boolean {
  return a !== null && a.client === b?.client && a.sequence === b.sequence;
}
