import { append } from '../../../base/maps.js';
import type { FinalReads } from '../../../engine/clients/final-reads-config.js';
import { isPermanentCrash } from '../../../engine/faults/fault.js';
import { toJson, type Fault, type ScriptedOperation, type Plain } from '../../../engine/index.js';
import { partsOf, protocolOfNode } from '../../../engine/layout/parts-of.js';
import { nodeKindOf } from '../../../engine/protocol/node-kind.js';
import { descriptionOf } from '../../../harness/description/system-description.js';
import { runScenario, type RunOptions, type RunPlan, type Scenario, type ScenarioRun } from '../../../harness/index.js';
import { REQUEST_PREFIX } from '../../../engine/protocol/runtime.js';
import { checkWithReads } from '../../../harness/history/history-checks.js';
import { checkRunHistory } from '../../../harness/history/run-history.js';
import { isAboutService } from '../../../harness/check/liveness.js';
import { beforeFinalReads, finalReadsOf } from '../../../harness/description/final-reads.js';
import { optionsForCause } from '../../../harness/run/purpose.js';
import { nodesOf } from '../../../harness/schema/nodes-of.js';
import type { Repro } from '../repro/repro.js';
import { executeRepro } from '../repro/run-repro.js';
import { defaultEffectsOnFiles } from './disk-limits.js';
import { causalPast, type CausalPast } from './causal-past.js';
import { judgedOutcomeOf, type ShrinkOutcome } from './outcome.js';
import { asPlanEntry } from './system-call-triggers.js';
import { nonDefaultStreams, recordingInto, type TimedChoices } from './timed-choices.js';
import { delayedAfterTriggers, withOriginalTriggers, triggeredByFirstEvents } from './event-triggers.js';
import { experimentsOf } from '../../../harness/check/checks.js';
import { identityOf } from '../../../engine/layout/twin-names.js';
import { hasWorkload } from '../../../engine/operations/has-workload.js';

/**
 * Matches the names of protocol options that the shrinker may reduce. Other numeric options are left unchanged, because
 * some of them are needed for safety, such as quorum sizes or the bound on clock drift.
 */
const COUNT_OPTION = /(After|Every|PerAppendMax|RoundsMax)$/;

/** A run converted to an explicit plan. The only randomness left is in the network, the disks and the protocol. */
export interface WrittenOut {
  /** The explicit plan, which lists every operation and fault with its time. */
  readonly plan: RunPlan;
  /**
   * The plan as originally specified, in which clients generate random operations, and faults pick random targets or
   * wait for events.
   */
  readonly drawn: RunPlan;
  /** The random choices that the run made, with their times. */
  readonly choices: TimedChoices;
  /**
   * The protocol options that the shrinker may reduce, such as numbers of entries or rounds, with their current values.
   */
  readonly counts: Readonly<Record<string, number>>;
  /** The injected faults, with each event-triggered fault delayed by one microsecond. */
  readonly afterEvents: readonly Fault[];
  /**
   * The injected faults, with event-triggered faults kept in their original form; null if no fault was triggered by an
   * event.
   */
  readonly uponEvents: readonly Fault[] | null;
  /**
   * Event-triggered alternatives to the faults at fixed times. Each alternative fires the first time that its node sees
   * an event like the one that preceded the original fault.
   */
  readonly uponFirstEvents: readonly Fault[];
  /**
   * The nodes that are not interchangeable with others, either because the scenario's properties or its clients'
   * target refer to them by name, or because they have a unique role.
   */
  readonly special: readonly string[];
  /** True if the scenario decides which nodes a client asks. Correct code may fail if a request goes elsewhere. */
  readonly hasFixedTargets?: boolean;
  /** True for a run of `model: self`, whose few operations and triggers were chosen with care. */
  readonly isExperiment?: boolean;
  /** True if a plan without the clients' random workload would fail whatever the cause of this failure. */
  readonly needsWorkload?: boolean;
  /** See `NodeKind.isCostly`. */
  readonly isCostly?: boolean;
  /** See `NodeKind.canHoldMessages`. */
  readonly canHoldMessages?: boolean;
  /** For programs, what a crash may do to their files in a plan without `disk`. */
  readonly effectsOnFiles?: { readonly losesWrites: boolean; readonly tearsWrites: boolean } | undefined;
  /** The outcome of the run, which saves the shrinker from repeating it. */
  readonly outcome?: ShrinkOutcome;
  /** Present for a safety violation. */
  readonly past?: CausalPast;
}

/**
 * Runs a repro and converts it to an explicit plan, which lists every operation and fault with its time and nodes.
 *
 * For a progress violation, the plan keeps the clients' random workload, because a finite script would end with no
 * client waiting for a response.
 */
export function writtenOut(scenario: Scenario, repro: Repro, options: Pick<RunOptions, 'host'> = {}): WrittenOut {
  const choices = {};
  const revise = recordingInto(choices);
  const forCause = { ...options, ...optionsForCause(scenario, repro.property) };
  const run = executeRepro(scenario, repro, { ...forCause, choices: { revise }, trace: 'events' });
  const outcome = judgedOutcomeOf(scenario, repro, run, forCause);
  const { target = 'leader' } = scenario.clients ?? {};
  const naming = JSON.stringify([scenario.properties, target]);
  const values = Object.entries({ ...(scenario.protocol.options as object), ...run.scenario.options });
  const counts = values.filter(([name, value]) => typeof value === 'number' && COUNT_OPTION.test(name));
  const asked = [...(run.scenario.faults ?? []), ...(repro.faults ?? [])];
  const needsWorkload = failsWhenIdle(run, options);
  const plan = planOf(run.scenario, repro, run, needsWorkload);
  const { clients } = run.scenario;
  // With fewer nodes, a system would be overloaded whatever the faults, or would tolerate fewer Byzantine nodes.
  // A claim about the loss of selected nodes need not hold with fewer of them either.
  const losesSelectedNode = descriptionOf(scenario).outages.selected !== undefined && asked.some(isPermanentCrash);
  const needsAllNodes =
    (outcome.isLiveness && losesSelectedNode) ||
    run.violations[0]?.property === 'recovery' ||
    partsOf(scenario).some(({ protocol }) => protocol.faultModel?.byzantine !== undefined);
  return {
    plan,
    drawn: { ...plan, ...(clients && { clients }), script: scriptOf(run.scenario, repro), faults: asked },
    choices: nonDefaultStreams(choices),
    counts: Object.fromEntries(counts) as Record<string, number>,
    afterEvents: delayedAfterTriggers(plan.faults!, run.result.trace!),
    uponEvents: withOriginalTriggers(asked, run.result.struckFaults, run.result.trace!),
    uponFirstEvents: triggeredByFirstEvents(plan.faults!, run.result.trace!),
    special: [
      ...nodesOf(run.scenario).filter((name) => needsAllNodes || naming.includes(JSON.stringify(name))),
      ...nodesWithUniqueRole(run.scenario, repro),
    ],
    hasFixedTargets: target !== 'leader' && target !== 'random',
    needsWorkload,
    outcome,
    ...(outcome.cause !== null && !outcome.isLiveness && { past: causalPast(plan, run) }),
    isExperiment: experimentsOf(scenario) !== undefined,
    canHoldMessages: nodeKindOf(scenario.protocol).canHoldMessages === true,
    effectsOnFiles: defaultEffectsOnFiles(scenario),
    isCostly: nodeKindOf(scenario.protocol).isCostly === true,
  };
}

/**
 * True if the violated property is an `eventually` that also fails without operations and faults. For example, no
 * device receives an update if no client writes. With a planted bug, the run without that bug rules such plans out.
 */
function failsWhenIdle({ scenario, seed, bug, violations }: ScenarioRun, options: Pick<RunOptions, 'host'>): boolean {
  const { clients, properties = [] } = scenario;
  const violated = violations[0]?.property;
  const own = properties.find(({ name, property }) => (name ?? property) === violated);
  if (bug !== undefined || own?.property !== 'eventually' || clients === undefined || !hasWorkload(clients))
    return false;
  const idle = { ...scenario, clients: withoutWorkload(clients), script: [], faults: [] };
  return runScenario(idle, { ...options, seed }).violations.some(({ property }) => property === violated);
}

/**
 * Returns the nodes that start in a role that no other node has. The shrinker must keep these nodes, because roles such
 * as cache and store are assigned by position in the node list. Removing the store would turn the next node into the
 * store. A protocol without roles may still single out its first node, such as the server of `live-updates`.
 */
function nodesWithUniqueRole(scenario: Scenario, { seed }: Repro): string[] {
  // Programs refer to each other by host name, so without a node they would fail for a different reason.
  const hosts = nodesOf(scenario).filter((node) => nodeKindOf(protocolOfNode(scenario.protocol, node)).usesHostNames);
  const groups = namedGroups(scenario);
  if (hosts.length > 0 || groups.length === 0) return [...new Set([...hosts, ...groups.flat()])];
  const { result } = runScenario({ ...scenario, until: 1 }, { seed, trace: 'states', executionMode: 'recorded' });
  const roles = new Map(Array.from(result.trace!.events(['start']), ({ node, role }) => [node!, role?.name]));
  return groups.flatMap((nodes) => {
    const started = nodes.filter((node) => roles.has(node));
    if (started.every((node) => roles.get(node) === undefined)) return started.slice(0, 1);
    return started.filter((node) => started.every((other) => other === node || roles.get(other) !== roles.get(node)));
  });
}

/** Returns the groups of nodes that the scenario lists by name: all nodes, or each copy of a part. */
function namedGroups(scenario: Scenario): (readonly string[])[] {
  const named = partsOf(scenario).filter(({ name }) => Array.isArray((scenario.parts?.[name] ?? scenario).nodes));
  return named.flatMap(({ copies }) => copies.map((copy) => copy.nodes));
}

function sizeOf({ nodes, parts }: Scenario): Pick<RunPlan, 'nodes' | 'parts'> {
  if (parts === undefined) return { nodes };
  const sizes = Object.entries(parts).map(
    ([name, { nodes: own = 1, copies }]) => [name, { nodes: own, ...(copies !== undefined && { copies }) }] as const,
  );
  return { parts: Object.fromEntries(sizes) };
}

function planOf(scenario: Scenario, added: Repro, run: ScenarioRun, needsWorkload: boolean): RunPlan {
  const { result, violations } = run;
  const { standby, zones, options, nodeOptions, clocks, clients, until } = scenario;
  const { struckFaults } = result;
  const asking = needsWorkload || isAboutService(violations[0]?.property) ? clients : undefined;
  const script = asking === undefined ? operationsWithTargets(result) : scriptOf(scenario, added);
  const plan = {
    ...sizeOf(scenario),
    standby,
    zones,
    options,
    nodeOptions,
    state: scenario.state,
    network: merged(scenario.network, added.network),
    clocks,
    disk: merged(scenario.disk, added.disk),
    clients: asking ?? (clients && withoutWorkload(clients)),
    script: script.map(asScriptEntry),
    faults: struckFaults.map(asPlanEntry),
    until,
    finalReads: finalReadsIn(run),
  };
  return Object.fromEntries(Object.entries(plan).filter(([, part]) => part !== undefined)) as unknown as RunPlan;
}

/** The entry of a session keeps only its choices, so that no edit of the plan can give a request that it would not send. */
function asScriptEntry(operation: ScriptedOperation): ScriptedOperation {
  const { args, ...rest } = operation;
  // `$seen` and `$context` can put a protocol's byte arrays and bigints into arguments.
  return args === undefined || operation.session !== undefined ? rest : { ...operation, args: toJson(args) as Plain };
}

/**
 * Returns the final reads for a plan. They are listed, because the default depends on operations that the shrinker may
 * remove.
 */
function finalReadsIn(run: ScenarioRun): FinalReads | false | undefined {
  const { scenario } = run;
  const finalReads = finalReadsOf(scenario);
  // A plan without this field gets the default, which may have reads where the run had none.
  const mayGainReads = scenario.finalReads === false || checkWithReads(scenario)?.divergence !== undefined;
  if (finalReads === undefined) return mayGainReads ? false : undefined;
  return needsFinalReads(run) && finalReads;
}

/** False if the run had already failed when its workload ended. */
function needsFinalReads({ scenario, result, violations: [first] }: ScenarioRun): boolean {
  if (result.finalPhase === undefined) return false;
  if (first === undefined) return true;
  if (first.evidence === undefined) return (first.time ?? 0) > result.finalPhase.from;
  const check = checkWithReads(scenario);
  // Without final reads, a check of convergence would take any stale read for the failure.
  if (check === undefined || check.divergence !== undefined) return true;
  const workload = beforeFinalReads(result);
  return checkRunHistory(check, workload.history, workload, false)?.verdict !== 'violation';
}

/** Removes everything that generates operations, so that the clients only follow a script. */
export function withoutWorkload<Clients extends Partial<Record<'load' | 'warmUp' | 'session', unknown>>>({
  load: _,
  warmUp: __,
  session: ___,
  ...clients
}: Clients): Omit<Clients, 'load' | 'warmUp' | 'session'> & { operations: never[] } {
  return { ...clients, operations: [] };
}

function scriptOf(scenario: Scenario, added: Repro): ScriptedOperation[] {
  return [...(scenario.script ?? []), ...(added.script ?? [])];
}

/**
 * Returns the operations, each with the list of all nodes that it was sent to. A client with random targets retries on
 * another node after a timeout, whereas a scripted operation is sent only to the targets that it lists.
 */
function operationsWithTargets({ operations, trace }: ScenarioRun['result']): ScriptedOperation[] {
  const asked = new Map<string, string[]>();
  const attempts = new Set<string>();
  for (const { node, peer, name, body } of trace!.events(['send'])) {
    if (name?.startsWith(REQUEST_PREFIX) !== true) continue;
    const { ref } = body as { readonly ref: string };
    const [operation] = ref.split('.') as [string];
    // With twins or a `replyQuorum`, one attempt has several messages.
    if (!operation.startsWith(`${node!}#`) || attempts.has(ref)) continue;
    attempts.add(ref);
    append(asked, operation, identityOf(peer!));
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
