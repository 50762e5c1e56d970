import type { Fault, ScriptedOperation } from '../../engine/index.js';
import { runScenario, type RunOptions, type RunPlan, type Scenario, type ScenarioRun } from '../../scenarios/index.js';
import { REQUEST_PREFIX } from '../../engine/protocol/runtime.js';
import { nodesOf } from '../../scenarios/schema/scenario.js';
import type { Repro } from '../repro/repro.js';
import { runRepro } from '../repro/run-repro.js';
import { livelyStreams, noting, type TimedChoices } from './timed-choices.js';
import { afterEvents, uponEvents, uponFirstEvents } from './event-triggers.js';

/** Options that a smaller run may lower. Other numbers stay, as some make a protocol safe: the sizes of quorums, or the most that clocks drift. */
const COUNT = /(After|Every|PerAppendMax|RoundsMax)$/;

/** A run with nothing left to chance but what the network, the disks and the protocol drew. */
export interface WrittenOut {
  readonly plan: RunPlan;
  /** As it was asked for: clients draw their operations, and faults draw their nodes or wait for an event. */
  readonly drawn: RunPlan;
  /** The choices that were made. */
  readonly choices: TimedChoices;
  /** The protocol's options that count entries or rounds, with their values. */
  readonly counts: Readonly<Record<string, number>>;
  /** The faults as they struck, those upon events a moment later. */
  readonly afterEvents: readonly Fault[];
  /** The faults as they struck, those upon events as they were asked for; null where there are none of them. */
  readonly uponEvents: readonly Fault[] | null;
  /** Faults that strike upon the first event of a kind, in place of one that struck soon after such an event. */
  readonly uponFirstEvents: readonly Fault[];
  /** Nodes that the scenario's own properties name, or that have a role of their own: others cannot take their place. */
  readonly special: readonly string[];
}

/**
 * Runs a repro, and writes down what happened: each operation and each fault with its time, and the nodes that were meant.
 *
 * If too little was answered, clients go on to draw their operations: a script that ends would leave no client waiting for an answer.
 */
export function writtenOut(scenario: Scenario, repro: Repro, options: Pick<RunOptions, 'host'> = {}): WrittenOut {
  const choices = {};
  const revise = noting(choices);
  const run = runRepro(scenario, repro, { ...options, choices: { revise }, trace: 'events', evidence: false });
  const properties = JSON.stringify(scenario.properties ?? []);
  const values = Object.entries({ ...(scenario.protocol.options as object), ...run.scenario.options });
  const counts = values.filter(([name, value]) => typeof value === 'number' && COUNT.test(name));
  const asked = [...(run.scenario.faults ?? []), ...(repro.faults ?? [])];
  const plan = planOf(run.scenario, repro, run);
  const { clients } = run.scenario;
  return {
    plan,
    drawn: { ...plan, ...(clients && { clients }), script: scriptOf(run.scenario, repro), faults: asked },
    choices: livelyStreams(choices),
    counts: Object.fromEntries(counts) as Record<string, number>,
    afterEvents: afterEvents(run.result.struckFaults, run.result.trace!),
    uponEvents: uponEvents(asked, run.result.struckFaults, run.result.trace!),
    uponFirstEvents: uponFirstEvents(run.result.struckFaults, run.result.trace!),
    special: [
      ...nodesOf(run.scenario).filter((name) => properties.includes(JSON.stringify(name))),
      ...nodesWithOwnRole(run.scenario, repro),
    ],
  };
}

/** A cache and a store have their roles by their places: without the store, the next node would be one. */
function nodesWithOwnRole(scenario: Scenario, { seed }: Repro): string[] {
  if (typeof scenario.nodes === 'number') return [];
  const { result } = runScenario({ ...scenario, until: 1 }, { seed, trace: 'states', speed: 'recorded' });
  const roles = new Map(Array.from(result.trace!.events(['start']), ({ node, role }) => [node!, role?.name]));
  const all = [...roles.values()];
  const isOwn = (role: string | undefined): boolean => all.indexOf(role) === all.lastIndexOf(role);
  return [...roles].flatMap(([node, role]) => (isOwn(role) ? [node] : []));
}

function planOf(scenario: Scenario, added: Repro, { result, violations }: ScenarioRun): RunPlan {
  const { nodes, standby, zones, options, nodeOptions, clocks, clients, until } = scenario;
  const { struckFaults } = result;
  const asking = violations[0]?.property === 'progress' ? clients : undefined;
  const script = asking === undefined ? whereAsked(result) : scriptOf(scenario, added);
  const plan = {
    nodes,
    standby,
    zones,
    options,
    nodeOptions,
    network: merged(scenario.network, added.network),
    clocks,
    disk: merged(scenario.disk, added.disk),
    clients: asking ?? (clients && { ...clients, operations: [] }),
    script,
    faults: struckFaults,
    until,
  };
  return Object.fromEntries(Object.entries(plan).filter(([, part]) => part !== undefined)) as unknown as RunPlan;
}

function scriptOf(scenario: Scenario, added: Repro): ScriptedOperation[] {
  return [...(scenario.script ?? []), ...(added.script ?? [])];
}

/**
 * The operations with all nodes that they asked. A client that draws the node asks another one when no answer comes; an operation of a script
 * goes on to ask the one that it names.
 */
function whereAsked({ operations, trace }: ScenarioRun['result']): ScriptedOperation[] {
  const asked = new Map<string, string[]>();
  for (const { node, peer, name, body } of trace!.events(['send'])) {
    if (name?.startsWith(REQUEST_PREFIX) !== true) continue;
    const [operation] = (body as { readonly ref: string }).ref.split('.') as [string];
    if (!operation.startsWith(`${node!}#`)) continue;
    const nodes = asked.get(operation);
    if (nodes === undefined) asked.set(operation, [peer!]);
    else nodes.push(peer!);
  }
  const counts = new Map<string, number>();
  return operations.map((operation) => {
    const { client, target } = operation;
    const count = (counts.get(client) ?? 0) + 1;
    counts.set(client, count);
    const nodes = asked.get(`${client}#${count}`) ?? [];
    const isElsewhere = target !== undefined && nodes.some((name) => name !== nodes[0]);
    return isElsewhere ? { ...operation, target: nodes } : operation;
  });
}

function merged<T extends object>(own: T | undefined, added: T | undefined): T | undefined {
  return own === undefined && added === undefined ? undefined : ({ ...own, ...added } as T);
}
