import {
  ms,
  UsageError,
  type Exploration,
  type Micros,
  type Plain,
  type Protocol,
  type SimulationConfig,
} from '../../../../engine/index.js';
import { Interner } from '../../../../engine/kernel/interner.js';
import { nodeNames } from '../../../../engine/layout/node-names.js';
import { isComposed } from '../../../../engine/layout/parts-of.js';
import { startsTwins } from '../../../../engine/layout/twin-names.js';
import { setUpNodes } from '../../../../engine/nodes/node-setup.js';
import type { NodeTable } from '../../../../engine/nodes/nodes.js';
import { requestsOf } from '../../../../engine/operations/requests-of.js';
import { mentions } from '../../../../engine/operations/template.js';
import { nodeKindOf } from '../../../../engine/protocol/node-kind.js';
import { allowedFaults, byzantineLimits, simulationConfig, type Scenario } from '../../../../harness/search-entry.js';
import type { Bounds, ExploredFaultKind } from './limits/bounds.js';
import type { PausedWorkload } from './paused-workload.js';

/** Everything about a model that is the same in all its states. */
export interface Setup {
  readonly protocol: Protocol<object>;
  readonly declared: Exploration<object>;
  /** The run that the model stands for, with the model's nodes and options. */
  readonly config: SimulationConfig;
  readonly bounds: Bounds;
  readonly size: ScenarioSize;
  /** The names, options and members of the nodes. Their states are not kept here. */
  readonly nodes: NodeTable;
  readonly usesConnections: boolean;
  /** True if runs of the scenario may simulate disks. */
  readonly hasDisks: boolean;
  /** True if the protocol syncs by itself (`onDisk`), and a crash may lose the writes that it has not synced. */
  readonly losesWrites: boolean;
  /** The length of a clock tick, or null if time does not pass in ticks. */
  readonly tickUs: Micros | null;
  /** The longest delay of a message, or null if there is no limit. */
  readonly delayUsMax: Micros | null;
  /** The clock readings of a paused run that the model continues; null for a model that starts at time 0. */
  readonly origin: ClockOrigin | null;
  /** The work that the clients of that run have left. */
  readonly pausedWorkload: PausedWorkload | null;
}

/** The facts about a paused run that are the same in all states of its model. */
export interface PausedSetup {
  readonly config: SimulationConfig;
  readonly origin: ClockOrigin;
  readonly workload: PausedWorkload;
}

/** The number of nodes in the scenario, from which the model's may differ. */
export interface ScenarioSize {
  readonly nodes: number;
  /** False if the scenario, the protocol or the given bounds determine the model's nodes. */
  readonly isAdjustable: boolean;
}

/** The true time and each node's clock readings in the initial state. */
export interface ClockOrigin {
  readonly now: Micros;
  readonly clocks: readonly { readonly monotonic: Micros; readonly wall: Micros }[];
}

const FAULT_KINDS: readonly ExploredFaultKind[] = ['crash', 'lose', 'duplicate', 'reset'];
/** The number of nodes that stands in for a larger scenario. */
export const DEFAULT_NODES = 3;
const DEFAULT_BOUNDS = { clients: 2, requests: 2, faults: 1, ticks: 4, choices: 16 };
const LOWEST: Readonly<Record<string, number>> = { nodes: 1, attempts: 1, choices: 2 };
/** The slots of a model grow with the square of its nodes, so a larger one takes too long even to build. */
const HIGHEST = { nodes: 100, clients: 100, attempts: 1_000, choices: 100_000 };
const FROM_THE_START = { origin: null, pausedWorkload: null };
const MAY_BE_UNLIMITED = ['faults', 'timeouts', 'messages', 'ticks'];

/**
 * Resolves the bounds, nodes and options of a model.
 * @param paused the run that the model continues
 * @throws UsageError if the scenario cannot be modelled, or if a bound or a declaration is invalid
 */
export function setUp(
  scenario: Scenario,
  given: Partial<Bounds>,
  bug: string | undefined,
  paused: PausedSetup | null,
): Setup {
  const protocol = scenario.protocol as Protocol<object>;
  refuseUnsupported(scenario);
  refuseByzantine(scenario);
  const declared = protocol.exploration ?? {};
  const own = paused?.config ?? simulationConfig(scenario, { seed: '1', ...(bug !== undefined && { bug }) });
  const usesConnections = (own.network?.transport ?? protocol.transport) === 'connection';
  const { tickUs, delayUsMax } = clockOf(declared);
  const ownCount = typeof own.nodes === 'number' ? own.nodes : own.nodes.length;
  const declaredCount = declared.bounds?.nodes;
  const wanted: Bounds = {
    ...defaultBounds(scenario, own, usesConnections),
    ...declared.bounds,
    nodes: Math.min(ownCount, Math.max(declaredCount ?? DEFAULT_NODES, lastNamedNode(own))),
    ...Object.fromEntries(Object.entries<unknown>(given).filter(([, value]) => value !== undefined)),
  };
  checkBounds(wanted, usesConnections);
  const keepsNodes = paused !== null || typeof own.nodes !== 'number' || own.standby !== undefined;
  const config = paused?.config ?? {
    ...own,
    nodes: keepsNodes ? own.nodes : wanted.nodes,
    options: { ...own.options, ...declared.options },
  };
  const { nodes } = setUpNodes(config, new Interner(), new Interner());
  checkFixedNodes(given.nodes, nodes);
  return {
    protocol,
    declared,
    config,
    bounds: { ...wanted, nodes: nodes.count, ticks: tickUs === null ? 0 : wanted.ticks },
    size: { nodes: ownCount, isAdjustable: !keepsNodes && (given.nodes ?? declaredCount) === undefined },
    nodes,
    ...disksOf(scenario, own, paused !== null),
    usesConnections,
    tickUs,
    delayUsMax,
    ...(paused === null ? FROM_THE_START : { origin: paused.origin, pausedWorkload: paused.workload }),
  };
}

/** Returns the number of the last node that an option or a request names, or that a session may name. */
function lastNamedNode({ nodes, options, clients, script = [], session }: SimulationConfig): number {
  if (session !== undefined) return nodeNames(nodes).length;
  const workload = requestsOf(clients?.operations);
  const requests = [...workload, ...script].map(({ args }) => args);
  const values = [options ?? {}, requests, workload.map(({ target }) => target)] as Plain;
  return 1 + nodeNames(nodes).findLastIndex((node) => mentions(values, node));
}

function clockOf({ clock }: Exploration<object>): Pick<Setup, 'tickUs' | 'delayUsMax'> {
  if (clock === undefined) return { tickUs: null, delayUsMax: null };
  const tickUs = ms(clock.tickMs);
  if (!(tickUs >= 1))
    throw new UsageError('bad-exploration', `exploration.clock.tickMs: expected at least 0.001, got ${clock.tickMs}`);
  return { tickUs, delayUsMax: clock.delayTicksMax === undefined ? null : clock.delayTicksMax * tickUs };
}

function defaultBounds(scenario: Scenario, own: SimulationConfig, usesConnections: boolean): Omit<Bounds, 'nodes'> {
  return {
    ...DEFAULT_BOUNDS,
    attempts: own.clients?.retry === true ? 2 : 1,
    messages: usesConnections ? 3 : 8,
    timeouts: scenario.protocol.exploration?.clock === undefined ? 2 : Infinity,
    faultKinds: toleratedFaults(scenario, usesConnections),
  };
}

function checkFixedNodes(given: number | undefined, { count, ids }: NodeTable): void {
  if (given !== undefined && given !== count)
    throw new UsageError('bad-bound', `bound nodes: this run has the fixed nodes ${ids.join(', ')}, got ${given}`);
}

function disksOf(scenario: Scenario, { disk }: SimulationConfig, isPaused: boolean) {
  const hasDisks = disk !== undefined || (!isPaused && allowedFaults(scenario).disk);
  const syncsItself = scenario.protocol.onDisk !== undefined;
  return { hasDisks, losesWrites: hasDisks && syncsItself && disk?.loseUnsynced !== false && !isPaused };
}

/** Creates the error for a scenario or a run that cannot be modelled. */
export function notExplorable(what: string, reason: string): UsageError {
  return new UsageError('not-explorable', `cannot explore ${what}: ${reason}`, 'use `splitbrain fuzz` instead');
}

/** A search without the Byzantine faults that a scenario is about would pass for the wrong reason. */
function refuseByzantine(scenario: Scenario): void {
  const { name, protocol, faults } = scenario;
  if (protocol.replyQuorum !== undefined) throw notExplorable(name, 'clients with a replyQuorum are not modelled');
  if (startsTwins(faults)) throw notExplorable(name, 'twins are not modelled');
  if (byzantineLimits(scenario).some(({ fuzzed }) => fuzzed > 0))
    throw notExplorable(name, 'Byzantine nodes are not modelled (--set swarm.byzantine=0 explores without them)');
}

function refuseUnsupported({ name, protocol, groupSize, givenState }: Scenario): void {
  if (givenState !== undefined) throw notExplorable(name, 'a given state is not modelled');
  const kind = nodeKindOf(protocol);
  if (!kind.canCopyState) throw notExplorable(name, `the state of ${kind.name} cannot be copied or compared`);
  if (isComposed(protocol)) throw notExplorable(name, 'calls between the parts of a system are not modelled');
  if (groupSize !== undefined) throw notExplorable(name, 'independent groups of nodes (groupSize) are not modelled');
}

function toleratedFaults(scenario: Scenario, usesConnections: boolean): ExploredFaultKind[] {
  const { families, duplicates } = allowedFaults(scenario);
  const kinds: ExploredFaultKind[] = families.includes('crash') ? ['crash'] : [];
  if (families.includes('partition') || families.includes('link')) kinds.push(usesConnections ? 'reset' : 'lose');
  if (families.includes('link') && duplicates && !usesConnections) kinds.push('duplicate');
  return kinds;
}

function checkBounds({ faultKinds, ...counts }: Bounds, usesConnections: boolean): void {
  for (const [name, value] of Object.entries(counts)) {
    const lowest = LOWEST[name] ?? 0;
    if (value >= lowest && (Number.isInteger(value) || (value === Infinity && MAY_BE_UNLIMITED.includes(name))))
      continue;
    throw new UsageError('bad-bound', `bound ${name}: expected an integer of at least ${lowest}, got ${value}`);
  }
  for (const name of Object.keys(HIGHEST) as (keyof typeof HIGHEST)[])
    if (counts[name] > HIGHEST[name])
      throw new UsageError('bad-bound', `bound ${name}: expected at most ${HIGHEST[name]}, got ${counts[name]}`);
  const possible = FAULT_KINDS.filter((kind) => kind === 'crash' || (kind === 'reset') === usesConnections);
  for (const kind of faultKinds) {
    if (possible.includes(kind)) continue;
    const expected = `one of ${possible.join(', ')} for ${usesConnections ? 'connections' : 'datagrams'}`;
    throw new UsageError('bad-bound', `bound faultKinds: expected ${expected}, got ${JSON.stringify(kind)}`);
  }
}
