import {
  defineProtocol,
  Simulation,
  type AnyProtocol,
  type RunResult,
  type SimulationConfig,
} from '../../engine/index.js';
import { mapProtocols } from '../../engine/layout/system-protocol.js';
import { US_PER_SECOND } from '../../engine/time.js';
import { protocols, simulationConfig, type Scenario } from '../../harness/index.js';
import { catalogue } from '../../scenarios/index.js';
import type { BenchSuite, BenchTask } from './suites.js';
import { absorb, LATENCY_US_MAX, LATENCY_US_MIN } from './engine/event-patterns.js';

const EVENTS_MIN = 20_000;
/** Every catalogue scenario has its expected outcome with this seed. */
const SEED = '1';
/** A protocol is flagged if an event costs more than this multiple of a ping-pong event. */
const RATIO_MAX = 3;
/** The size that the engine assigns to one number in a list. */
const BYTES_OF_NUMBER = 9;

interface Volley {
  options: { rounds: number; numbers: number };
  volatile: { sum: number };
  messages: { Ping: { counter: number; numbers: readonly number[] } };
}

const volley = defineProtocol<Volley>({
  name: 'bench-volley',
  source: 'bench/README.md',
  summary: 'One message of a given size bounces between two nodes.',
  options: { rounds: 1, numbers: 0 },
  volatile: () => ({ sum: 0 }),
  onStart(node) {
    if (node.id !== node.members[0]) return;
    const numbers = Array.from({ length: node.options.numbers }, (_, i) => i);
    node.send(node.members[1]!, { type: 'Ping', counter: 1, numbers });
  },
  onMessage: {
    Ping(node, { counter, numbers }, from) {
      node.volatile.sum = absorb(node.volatile.sum, counter, numbers.length);
      if (counter < node.options.rounds) node.send(from, { type: 'Ping', counter: counter + 1, numbers });
    },
  },
});

function finished(name: string, result: RunResult): RunResult {
  if (result.ending !== 'finished') throw new Error(`${name}: ${result.ending} ${result.endingMessage}`);
  return result;
}

/** Returns the protocol's first catalogue scenario that is expected to pass. */
function usualScenario(protocol: AnyProtocol): Scenario {
  for (const entry of catalogue) {
    if (entry.kind !== 'scenario' || entry.protocol.name !== protocol.name) continue;
    if (entry.expects === undefined || entry.expects === 'ok') return entry;
  }
  throw new Error(`${protocol.name} has no scenario that is expected to pass`);
}

/** Multiplies the duration of a workload by `times`. */
function prolonged(config: SimulationConfig, times: number): SimulationConfig {
  const { clients, until } = config;
  const stop = clients?.stop === undefined ? {} : { stop: clients.stop * times };
  return { ...config, until: until * times, ...(clients === undefined ? {} : { clients: { ...clients, ...stop } }) };
}

/** Returns the protocol's usual workload, extended if possible so that start-up effects are negligible. */
function workloadOf(
  scenario: Scenario,
  eventsMin: number,
): { readonly config: SimulationConfig; readonly once: RunResult } {
  const config = simulationConfig(scenario, { seed: SEED });
  const once = finished(scenario.name, new Simulation(config).run());
  const times = Math.ceil(eventsMin / once.events);
  if (times < 2) return { config, once };
  const long = prolonged(config, times);
  const all = finished(scenario.name, new Simulation(long).run());
  // Some workloads, such as a single election, do not grow with more time.
  return all.events < 2 * once.events ? { config, once } : { config: long, once: all };
}

/** Builds the simulations before timing starts, because for short runs construction would dominate. */
function task(name: string, config: SimulationConfig, runs: number, beside: Partial<BenchTask> = {}): BenchTask {
  let built: Simulation[] = [];
  return {
    name,
    unit: 'event',
    ...beside,
    prepare() {
      built = Array.from({ length: runs }, () => new Simulation(config));
    },
    run() {
      let events = 0;
      for (const simulation of built) events += finished(name, simulation.run()).events;
      built = [];
      return events;
    },
  };
}

function tasksOf(protocol: AnyProtocol, eventsMin: number): BenchTask[] {
  const scenario = usualScenario(protocol);
  const { config, once } = workloadOf(scenario, eventsMin);
  const { events, statistics, virtualTime } = once;
  const runs = Math.ceil(eventsMin / events);
  const bytes = Math.round(statistics.bytes / statistics.sent);
  const numbers = Math.max(0, Math.round(bytes / BYTES_OF_NUMBER) - 2);
  const yardstick = `${protocol.name}: ping-pong of ${bytes} bytes`;
  // Match the number of events. Each message causes two: the send and the delivery.
  const rounds = Math.ceil(events / 2);
  const beside = {
    beside: { task: yardstick, ratioMax: RATIO_MAX },
    virtualSecondsPerUnit: virtualTime / US_PER_SECOND / events,
  };
  const pingPong: SimulationConfig = {
    protocol: volley,
    nodes: 2,
    seed: SEED,
    options: { rounds, numbers },
    network: { latency: { uniform: [LATENCY_US_MIN, LATENCY_US_MAX] } },
    until: (rounds + 1) * LATENCY_US_MAX,
  };
  return [
    task(yardstick, pingPong, runs),
    task(
      `${scenario.name}, handlers`,
      { ...config, protocol: mapProtocols(config.protocol, (one) => ({ ...one, invariants: [] })) },
      runs,
      beside,
    ),
    task(scenario.name, config, runs, beside),
  ];
}

/** @param eventsMin the minimum number of events per timed sample. */
export function protocolsSuiteOf(eventsMin: number): BenchSuite {
  return {
    name: 'protocols',
    says: "each protocol's first passing scenario in direct mode, without and with invariants, relative to a ping-pong with its mean message size",
    tasks: () => protocols.flatMap((protocol) => tasksOf(protocol, eventsMin)),
  };
}

export const protocolsSuite = protocolsSuiteOf(EVENTS_MIN);
