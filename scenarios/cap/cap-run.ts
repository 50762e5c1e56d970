import { kv, type Judgement } from '../../checkers/index.js';
import { checkSingleOperations } from '../../checkers/verdict/check.js';
import { definedFields } from '../../base/maps.js';
import {
  type Distribution,
  type Fault,
  type History,
  type HistoryEvent,
  type RunResult,
  Simulation,
  type SimulationInput,
  UsageError,
} from '../../engine/index.js';
import { availability, type Period, type PinnedOperation, pinnedOperationsOf } from './availability.js';
import { CUT_DURATION, type Cut } from './cuts.js';
import type { Adding, CapStore } from './store.js';
import type { CutOutcome } from './subject.js';

/*
 * The timeline of every CAP run, in microseconds. It is the same for all stores:
 *
 * ```
 * 0 ── clients start ── partition ── settling ── measured ── heal: clients stop, every node is read ── end
 * ```
 */
const MS = 1_000;
/** The time within which a request must be answered to count as available. */
export const BOUND = 1_000 * MS;
/** Each store is classified three times: with `BOUND`, and with two and four times that limit. */
export const BOUNDS = [BOUND, 2 * BOUND, 4 * BOUND] as const;
export const START = 1_500 * MS;
export const CUT_AT = 4_000 * MS;
/** The time that a store gets to adapt to the partition. Requests sent in this period are not counted. */
export const SETTLING = 5_000 * MS;
export const HEAL_AT = CUT_AT + CUT_DURATION;
export const READS_EVERY = 200 * MS;
export const END = HEAL_AT + 10_000 * MS;

/** Requests sent in this period determine the availability under partition. */
export const MEASURED_WINDOW = { from: CUT_AT + SETTLING, to: HEAL_AT - BOUNDS[2] } as const;
/** Requests sent in this period determine the availability without faults. */
export const CALM = { from: START + 500 * MS, to: CUT_AT - BOUND } as const;

/** The length of a run without faults. Its clients stop one timeout earlier. */
export const FAULT_FREE_END = 12_000 * MS;

export const NODE_LATENCY: Distribution = { uniform: [1_000, 5_000] };
export const CLIENT_LATENCY: Distribution = { constant: 500 };

/** The clients' view of one run. */
export interface CapRun {
  readonly probes: readonly PinnedOperation[];
  /** Checks the history for linearizability. */
  check(evidence: boolean): Pick<Judgement, 'verdict' | 'text'>;
}

export function capRunOf(result: RunResult, nodes: number): CapRun {
  return { probes: pinnedOperationsOf(result, nodes), check: (evidence) => checkHistory(result.history, evidence) };
}

export function checkHistory(history: History, evidence: boolean): Judgement {
  return checkSingleOperations(history, kv, 'linearizable', { evidence });
}

/** A store serves a node if it answers the requests that are sent to it in `MEASURED_WINDOW`. */
export function storeOutcome({ probes, check }: CapRun): CutOutcome {
  const served: CutOutcome['served'] = (nodes, bound) => availability(probes, MEASURED_WINDOW, bound, nodes);
  return { check, served, probes, operations: probes.length };
}

export const KEYS = 3;
const KEY_NAMES = ['x', 'y', 'z'];

type Operations = NonNullable<SimulationInput['clients']>['operations'];

/** The client operations, their rate per second, and the request used to read every node at the end. */
export interface CapWorkload {
  readonly operations: Operations;
  readonly rate: number;
  readonly read: string;
}

export const READS_AND_WRITES: CapWorkload = {
  operations: [{ request: 'read' }, { request: 'write' }],
  rate: 40,
  read: 'read',
};

/**
 * Builds a workload in which each write adds a unique element. Puts are sent with a null context, so they do not
 * replace any earlier version.
 */
export function readsAndAdds({ add, read, rate }: Adding): CapWorkload {
  const operations: Operations =
    add === 'append'
      ? [{ request: read }, { request: add }]
      : [
          { request: read, args: { key: '$key' } },
          { request: add, args: { key: '$key', value: '$unique', context: null } },
        ];
  return { operations, rate, read };
}

/**
 * Builds the configuration of a run. Each node has two clients that are pinned to it and stay on its side of the
 * partition. These clients follow redirects to reachable nodes, and send requests at random times without waiting for
 * replies. A third client per node performs the final reads.
 */
export function capConfig(store: CapStore, nodes: number, seed: string, workload: CapWorkload): SimulationInput {
  const { operations, rate, read } = workload;
  return {
    // Only the history is used, so neither the invariants nor the hashes of the messages are worth their time.
    protocol: { ...store.protocol, invariants: [] },
    digest: 'header',
    nodes,
    options: store.options(nodes),
    ...definedFields(store, ['bug', 'host']),
    seed,
    network: {
      latency: NODE_LATENCY,
      links: [
        { from: 'clients', latency: CLIENT_LATENCY },
        { to: 'clients', latency: CLIENT_LATENCY },
      ],
    },
    clients: {
      count: 2 * nodes,
      operations,
      keys: KEYS,
      rate,
      target: 'pinned',
      timeout: BOUNDS[2],
      start: START,
      stop: HEAL_AT,
    },
    script: finalReads(nodes, read),
    until: END,
  };
}

function finalReads(nodes: number, request: string): NonNullable<SimulationInput['script']> {
  const reads: NonNullable<SimulationInput['script']>[number][] = [];
  let turn = 0;
  for (let at = HEAL_AT; at < END - BOUND; at += READS_EVERY / KEYS) {
    const key = KEY_NAMES[turn++ % KEYS]!;
    for (let node = 0; node < nodes; node++) {
      // These reads do not follow redirects, so the reply comes from the node that was asked.
      reads.push({
        at: Math.round(at),
        client: readerOf(node, nodes),
        request,
        args: { key },
        target: `n${node + 1}`,
      });
    }
  }
  return reads;
}

function readerOf(node: number, nodes: number): string {
  return `c${2 * nodes + node + 1}`;
}

/** True for a read after the partition has healed. */
export function isFinalRead({ time, f }: HistoryEvent, read = 'read'): boolean {
  return time >= HEAL_AT && f === read;
}

/** Returns the names of the nodes on one side and of their clients. */
function endpointsOf(side: readonly number[], nodes: number): string[] {
  return side.flatMap((node) => [`n${node + 1}`, `c${node + 1}`, `c${nodes + node + 1}`, readerOf(node, nodes)]);
}

export function runCut(config: SimulationInput, { sides, oneWay, nodes }: Cut): RunResult {
  return runToEnd({
    ...config,
    faults: [
      partitionOf(
        sides.map((side) => endpointsOf(side, nodes)),
        oneWay,
      ),
    ],
  });
}

export function partitionOf(
  [first, second]: readonly (readonly string[])[],
  oneWay: boolean,
  { from, to }: Period = { from: CUT_AT, to: HEAL_AT },
): Fault {
  const shape = oneWay ? { from: first!, to: second! } : { groups: [first!, second!] };
  return { do: 'partition', shape, at: from, for: to - from };
}

/** Finds the leader at the start of the partition by running the same seed up to that point. */
export function leaderBefore({ leader }: CapStore, config: SimulationInput): number {
  if (leader === undefined) return -1;
  const roles = runUntilCut(config).world.nodes.map((node) => config.protocol.role?.(node)?.name);
  return roles.lastIndexOf(leader);
}

export function runUntilCut(config: SimulationInput): Simulation {
  const simulation = new Simulation({ ...config, until: CUT_AT });
  simulation.run();
  return simulation;
}

export function runToEnd(config: SimulationInput): RunResult {
  const result = new Simulation({ ...config, continueAfterViolation: true }).run();
  // A store has no invariants here. If the handler of a fork throws, its silence must not pass for consistency.
  const [violation] = result.violations;
  if (violation === undefined || config.protocol.forkOf === undefined) return result;
  throw new UsageError(
    'cap',
    `cap cannot measure ${config.protocol.name}: ${violation.message}`,
    'fuzz it to find the cause',
  );
}
