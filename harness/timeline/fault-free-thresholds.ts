import { isServed } from '../../engine/operations/is-served.js';
import { Simulation, type Fault, type History, type HistoryEvent, type Micros } from '../../engine/index.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import { median } from '../statistics.js';
import { beforeFinalReads } from '../description/final-reads.js';
import { simulationConfig } from '../run/run.js';
import type { RunOptions, ScenarioRun } from '../check/scenario-run.js';
import type { Scenario } from '../schema/scenario.js';
import { undisturbedOutageAfter, usualOutageAfter } from './outage-threshold.js';
import { isOverloaded } from './overload.js';
import { afterStartUp, operationIn, requestsOf, type TimedRequest } from '../run/requests.js';

/** The waits that count as downtime, in microseconds. */
export interface OutageThresholds {
  /** The length above which a silence is an outage. */
  readonly outageAfter: Micros;
  /**
   * The same for one kind of request or one site. It is longer if some of them are slow even without faults, as when reads
   * are local and writes cross an ocean.
   */
  readonly partOutageAfter: Micros;
}

/** The run without faults ends after this many requests, or after this many events. */
const REQUESTS_MAX = 2_000;
const EVENTS_MAX = 500_000;
/** This many requests that wait for the first election may leave a backlog that outlasts the run. */
const BACKLOG_MIN = 20;
/** Another seed may put the leader further from a client. */
const LATENCIES_PER_PART_OUTAGE = 3;

type Options = Pick<RunOptions, 'seed' | 'host'>;
type ClientEvent = HistoryEvent & { readonly client: number };

/**
 * Measures the default thresholds in a run without faults, so that an outage cannot raise its own threshold. For example, if
 * patient clients wait for 15 of 20 seconds, five median latencies of that run are longer than the run.
 *
 * @returns undefined if nothing is served without faults
 */
export function faultFreeThresholds(scenario: Scenario, options: Options): OutageThresholds | undefined {
  if (scenario.clients === undefined && scenario.script === undefined) return undefined;
  const history = faultFreeHistory(scenario, options);
  const { clients, until } = scenario;
  const readyAt = backlogAt(history);
  if (readyAt === undefined || clients?.rate === undefined) return thresholdsIn(history);
  const stop = clients.stop === undefined ? {} : { stop: clients.stop + readyAt };
  const delayed = { ...scenario, until: until + readyAt, clients: { ...clients, start: readyAt, ...stop } };
  return thresholdsIn(faultFreeHistory(delayed, options)) ?? thresholdsIn(history);
}

/**
 * Returns the default `outageAfter` of a finished run. Programs may be real processes, and cannot be run again from every
 * caller, so their threshold comes from the requests that no fault has disturbed.
 */
export function outageAfterOf({ scenario, seed, result: whole }: ScenarioRun): Micros | undefined {
  const { history, struckFaults, quietSince, virtualTime } = beforeFinalReads(whole);
  if (history.length === 0) return undefined;
  const disturbances = struckFaults.filter((fault) => hardwareOf(fault, scenario) !== fault);
  if (nodeKindOf(scenario.protocol).boot !== undefined) {
    const from = disturbances.reduce((first, { at = 0 }) => Math.min(first, at), Infinity);
    return undisturbedOutageAfter(requestsOf(history, virtualTime), { from, to: quietSince });
  }
  if (disturbances.length === 0 && backlogAt(history) === undefined)
    return usualOutageAfter(requestsIn(firstRequests(history)));
  return faultFreeThresholds(scenario, { seed })?.outageAfter;
}

/**
 * Returns the part of a fault that sets the speed of nodes or links for the whole load, which is a part of the
 * configuration. That is the fault itself if it does nothing else.
 */
function hardwareOf(fault: Fault, { clients, until }: Scenario): Fault | undefined {
  const { at = 0, after = 0, for: length = Infinity } = fault;
  if (at + after > 0 || length < Math.min(clients?.stop ?? until, until) || fault.when !== undefined) return undefined;
  if (fault.do !== 'link') return fault.do === 'slow' ? fault : undefined;
  const { loss = 0, hold } = fault.rule;
  if (hold === true || loss === 1) return undefined;
  return loss === 0 ? fault : { ...fault, rule: { ...fault.rule, loss: 0 } };
}

function faultFreeHistory(scenario: Scenario, options: Options): ClientEvent[] {
  const { faults = [] } = scenario;
  const history: ClientEvent[] = [];
  let requests = 0;
  let isReady = false;
  const { finalPhase: _, stopAt: __, ...config } = simulationConfig(scenario, { ...options, executionMode: 'direct' });
  new Simulation({
    ...config,
    faults: faults.flatMap((fault) => hardwareOf(fault, scenario) ?? []),
    budget: { ...config.budget, events: EVENTS_MAX },
    history: 'measured',
    observer(observed) {
      const operation = operationIn(observed);
      if (operation === undefined) return undefined;
      const { event, client } = operation;
      if (isReady && event.type === 'invoke' && ++requests > REQUESTS_MAX) return 'stop';
      isReady ||= isServed(event);
      history.push({ ...event, client });
      return undefined;
    },
  }).run();
  return firstRequests(history);
}

/** Returns the events up to the last request that a run without faults would make. */
function firstRequests<Event extends HistoryEvent>(history: readonly Event[]): Event[] {
  const ready = history.findIndex(isServed);
  let requests = 0;
  const end = history.findIndex(({ type }, index) => index > ready && type === 'invoke' && ++requests > REQUESTS_MAX);
  return history.slice(0, end < 0 ? undefined : end);
}

/** Returns the time of the first served request, if many others were waiting by then. */
function backlogAt(history: History): Micros | undefined {
  const ready = history.findIndex(isServed);
  const waiting = history.slice(0, ready + 1).reduce((open, { type }) => open + (type === 'invoke' ? 1 : -1), 0);
  return waiting >= BACKLOG_MIN ? history[ready]!.time : undefined;
}

function requestsIn(history: History): TimedRequest[] {
  return requestsOf(history, history.at(-1)?.time ?? 0);
}

function thresholdsIn(history: readonly ClientEvent[]): OutageThresholds | undefined {
  if (!history.some(isServed)) return undefined;
  const all = requestsIn(history);
  const outageAfter = usualOutageAfter(all);
  if (isOverloaded(all)) return { outageAfter, partOutageAfter: outageAfter };
  const invocations = history.filter(({ type }) => type === 'invoke');
  const labelled = all.map((request, i) => ({ ...request, part: `${invocations[i]!.f} ${invocations[i]!.client}` }));
  const served = afterStartUp(labelled).filter((request) => request.isServed);
  const medians = Array.from(Map.groupBy(served, ({ part }) => part).values(), (requests) =>
    median(requests.map(({ from, to }) => to - from)),
  );
  const slowest = Math.round(LATENCIES_PER_PART_OUTAGE * Math.max(...medians));
  return { outageAfter, partOutageAfter: Math.max(outageAfter, slowest) };
}
