import { hasExhaustedEvents } from '../check/undecided.js';
import type { Aftermath } from '../../engine/control/aftermath.js';
import type { Hop } from '../../engine/control/message-chains.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import { patienceOf } from '../liveness/recovery-period.js';
import { nameList } from '../wording/name-list.js';
import { beforeFinalReads } from '../description/final-reads.js';
import type { JudgedRun } from '../check/scenario-run.js';
import { nodesOf } from '../schema/nodes-of.js';
import { lateViolation } from './find-warnings.js';
import type { EndedRun } from './follow-up.js';
import { MessageLoop } from './message-loop.js';
import type { Warning } from '../wording/warning.js';
import { hasWorkload } from '../../engine/operations/has-workload.js';

/** Chains with this many messages are compared with a healthy run. */
const SUSPICIOUS_MESSAGES = 1_000;
/** Chains count as endless after this many messages, depending on whether their content repeats. */
const ENDLESS_MESSAGES = { repeating: 10_000, changing: 100_000 };
/** A library may take dozens of slow steps to answer one message, such as a snapshot. */
const COSTLY_REPEATING_MESSAGES = 2_000;
const MESSAGES_MAX = 500_000;
/** A finite flood can have a few messages for each pair of nodes, which in a larger system exceeds those limits. */
const NODES_MAX = 100;

/** True if the clients have stopped and the nodes are still talking. Call this before the run is continued. */
export function mayChatter({ run, options, aftermath }: EndedRun): boolean {
  const isWanted = options.sought === undefined ? options.continuesBriefly !== true : options.sought === 'chatter';
  // A run that stops at a mark is meant to end with messages in flight.
  if (run.result.ending === 'reached-mark') return false;
  if (!isWanted || run.violations.length > 0 || !haveClientsStopped(run)) return false;
  return canFollowMessages(run) && aftermath.messageChains().areAlive;
}

function haveClientsStopped({ scenario, added, result }: JudgedRun): boolean {
  const { stop = Infinity, operationsMax } = { ...scenario.clients, ...added.clients };
  if (result.finalPhase !== undefined || !hasWorkload(scenario.clients) || stop < result.virtualTime) return true;
  return operationsMax !== undefined && result.history.filter(({ type }) => type === 'invoke').length >= operationsMax;
}

/** The packets of a process are not its messages. With manual clocks, no timer could end a loop. */
function canFollowMessages({ scenario }: JudgedRun): boolean {
  const { hasProcesses = false, isRealTime = false } = nodeKindOf(scenario.protocol);
  return !hasProcesses && !isRealTime && scenario.clocks?.byHand !== true && nodesOf(scenario).length <= NODES_MAX;
}

/** Looks for messages that answer each other without end. Most chains end within a round trip, and cost no more. */
export function findChatter(ended: EndedRun): Warning[] {
  const { run, repetitions } = ended;
  const violationIn = ({ continuation }: MessageLoop): Warning[] =>
    lateViolation(continuation, beforeFinalReads(run.result).virtualTime);
  const suspect = atEnd(ended, followBriefly);
  if (!suspect.isRunning) return violationIn(suspect);
  const designed = designedTypes(ended, suspect);
  if (designed === undefined || suspect.hops.every(({ type }) => designed.has(type))) return [];
  const { isCostly } = nodeKindOf(run.scenario.protocol);
  const messagesMin = isCostly ? COSTLY_REPEATING_MESSAGES : ENDLESS_MESSAGES.repeating;
  const loop = repetitions.unchanged({}, (aftermath) => followInFull(aftermath, designed, messagesMin));
  const hops = loop.recurringHops;
  if (!loop.isRunning || hops.length === 0) return violationIn(loop);
  const types = listed(hops.map(({ type }) => type));
  const nodes = listed(hops.flatMap(({ from, to }) => [from, to]));
  const evidence = `${nodes} sent ${loop.messages} more after the clients had stopped, without waiting for a timer`;
  const message = `${types} messages answer each other without end: ${evidence}`;
  return [{ kind: 'chatter', message, cause: `chatter of ${types}` }];
}

/**
 * Returns the types that circulate in a healthy system, such as a token or a follower's fetch. A request may start a
 * token on its way around a ring, but two nodes that echo a request for ever are a mistake.
 */
function designedTypes({ run, repetitions }: EndedRun, suspect: MessageLoop): ReadonlySet<string> | undefined {
  const until = run.result.virtualTime + patienceOf(run.scenario);
  const eventsMax = 2 * run.result.events + ENDLESS_MESSAGES.changing;
  const healthy = repetitions.undisturbed(
    { until, eventsMax, clientsStop: suspect.isRing ? undefined : 0 },
    followBriefly,
  );
  if (healthy === undefined) return undefined;
  return healthy.isRunning ? healthy.sentTypes : new Set();
}

function followBriefly(aftermath: Aftermath): MessageLoop {
  return new MessageLoop(aftermath, ({ messages }) => messages >= SUSPICIOUS_MESSAGES);
}

function followInFull(aftermath: Aftermath, designed: ReadonlySet<string>, messagesMin: number): MessageLoop {
  const { virtualTime, statistics } = aftermath.result;
  // A timer may end the loop, as when a lease expires that a node keeps asking for. Its effect takes time too.
  const settledAt = virtualTime + 2 * aftermath.longestTimer();
  // A replica that catches up may need every message of the run again.
  const catchUp = Math.min(statistics.sent, MESSAGES_MAX);
  const isEnough = (loop: MessageLoop): boolean => {
    if (loop.messages < Math.max(messagesMin, catchUp)) return false;
    if (loop.messages >= ENDLESS_MESSAGES.changing) return true;
    return loop.repeatsContent && aftermath.trouble().now > settledAt;
  };
  return new MessageLoop(aftermath, isEnough, designed);
}

/** Names the messages or the timer that were looping when a run exhausted its budget, whether by design or not. */
export function withExhaustingLoop(ended: EndedRun): JudgedRun {
  const { run, aftermath } = ended;
  if (!hasExhaustedEvents(run.result) || run.undecided === null || !canFollowMessages(run)) return run;
  const loop = atEnd(ended, followBriefly);
  const continued = { ...run, result: aftermath.result };
  if (!loop.isRunning) return continued;
  const timers = loop.hops.flatMap(({ timer }) => timer ?? []);
  if (timers.length === loop.hops.length)
    return { ...continued, undecided: `${run.undecided}, while the timer ${listed(timers)} kept firing without delay` };
  // A loop that multiplies has so many messages in flight that the sample shows only one generation.
  const withCause = (hop: Hop): Hop[] => [hop, hop.previous ?? hop];
  const hops = loop.recurringHops.length > 0 ? loop.recurringHops : loop.hops.flatMap(withCause);
  const types = listed(hops.map(({ type }) => type));
  return { ...continued, undecided: `${run.undecided}, while ${types} messages were answering each other` };
}

function atEnd<T>({ options, aftermath, repetitions }: EndedRun, examine: (aftermath: Aftermath) => T): T {
  return options.live === true || aftermath.isClosed ? repetitions.unchanged({}, examine) : examine(aftermath);
}

function listed(names: readonly string[]): string {
  const distinct = [...new Set(names)].sort((a, b) => (a < b ? -1 : 1));
  return nameList(distinct, 'and');
}
