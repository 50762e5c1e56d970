import { definedFields } from '../../../../base/maps.js';
import { UsageError } from '../../../../base/errors.js';
import { seconds, US_PER_SECOND } from '../../../../engine/time.js';
import { fleetOf, type Fleet, type FleetMachine } from '../../../../analysis/failure-logs/fleet/fleet.js';
import type { GapAssumption } from '../../../../analysis/failure-logs/fleet/gap-assumptions.js';
import type { Member } from '../../../../analysis/failure-logs/fleet/membership.js';
import { hasTurnover, observedPeriods, peakSize } from '../../../../analysis/failure-logs/fleet/turnover.js';
import type { FailureRecord } from '../../../../analysis/failure-logs/record.js';
import {
  DEFAULT_COUNT,
  relive,
  unusedReplayOptions,
  type Relive,
} from '../../../../analysis/failure-logs/trace-scenario.js';
import { grouped, many } from '../../../../analysis/report/text/layout.js';
import { everyPlacement, placedMembers, type Population } from './draw-placements.js';
import { Geography } from './geography.js';
import { inNameOrder, inOrder, orderCount } from './site-order.js';
import type { StudyInputs } from './study-inputs.js';
import { latencyTableOf, placementCount, replacementOf, type FleetPlan, type LatencyTablePlan } from './trace-plan.js';

const CALM_LENGTH = seconds(60);
/** A larger table is a catalogue of sites, from which the study must choose. */
const DEFAULT_SITES_MAX = 9;

/** A fleet with the rules by which one configuration places its nodes on it. */
export interface Deployment {
  readonly plan: FleetPlan;
  readonly fleet: Fleet;
  /** The machines that may become members. */
  readonly candidates: readonly FleetMachine[];
  readonly options: Relive;
  readonly nodes: number;
  readonly groupSize: number;
  readonly geography: Geography | undefined;
  /** Names the way in which the machines are chosen. */
  readonly description: string;
  /** Notes on the outages of fixed machines that are omitted or changed. */
  readonly remarks: readonly string[];
  /** The number of placements to count. */
  readonly placements: number;
  /** True if the placements are all that are possible, each once. */
  readonly isExhaustive?: boolean;
  /**
   * The way in which fixed sites of a log of links, or the machines of an exhaustive placement, change places. With `names`, each seed gives them other nodes, which
   * the count need not know. With `positions`, each order of the sites is a placement.
   */
  readonly varies: 'nothing' | 'names' | 'positions';
  /**
   * Returns the members of a placement. They depend only on its number, which is also the seed that simulates it.
   *
   * @param assumed the outages by which members are replaced, if they are not those of the log
   */
  membersOf(placement: number, assumed?: GapAssumption): readonly Member[];
}

/**
 * @param variation the way in which the sites change places, if they do
 * @throws UsageError if an input cannot be read, or the trace lacks the machines or the zones that the plan needs
 */
export async function deploymentOf(
  plan: FleetPlan,
  inputs: Pick<StudyInputs, 'record' | 'latencies' | 'notes'>,
  variation: 'names' | 'positions',
): Promise<Deployment> {
  const { trace, placement } = plan;
  const table = latencyTableOf(plan);
  if (trace.file === undefined && table !== undefined) return deploymentWithoutFailures(plan, table, inputs);
  const { policy, over = trace.zone } = placement ?? {};
  const record = inNameOrder(await inputs.record(trace));
  const domains = policy === 'spread' ? (await inputs.record({ ...trace, zone: over })).zones : undefined;
  const options = replayOptions(trace);
  const fleet = fleetOf(record, options);
  const nodes = nodeCountOf(options, fleet);
  const fixed = hasFixedMachines(plan, fleet, nodes) ? fixedMachines(record, fleet, options, plan) : undefined;
  checkFleet(plan, fleet, nodes);
  for (const note of unusedReplayOptions(record, options)) inputs.notes.add(note);
  const replacement = replacementOf(plan);
  const groupSize = Math.min(nodes, plan.groupSize ?? nodes);
  const candidates = fixed === undefined || replacement !== undefined ? fleet.machines : fixed.machines;
  const population = { plan, fleet, nodes, groupSize, domains, observed: observedPeriods(fleet) };
  return {
    plan,
    fleet,
    candidates,
    options,
    nodes,
    groupSize,
    geography: table && new Geography(table, await inputs.latencies(table), candidates),
    description: describePlacement(plan, fleet, nodes, domains),
    remarks: fixed?.remarks ?? [],
    ...(fixed === undefined
      ? drawnPlacements(population, variation)
      : fixedPlacements(population, fixed.machines, variation)),
  };
}

type Placements = Pick<Deployment, 'placements' | 'isExhaustive' | 'varies' | 'membersOf'>;

function drawnPlacements(population: Population, variation: 'names' | 'positions'): Placements {
  const all = everyPlacement(population, variation === 'positions');
  return {
    placements: all?.length ?? placementCount(population.plan),
    isExhaustive: all !== undefined,
    varies:
      all !== undefined && variation === 'names' && population.plan.geography?.nodes === undefined
        ? 'names'
        : 'nothing',
    membersOf: (number, assumed) => placedMembers(population, number, all?.[number - 1], assumed),
  };
}

/** The sites of a log of links change places, unless the study lists the site of each node. */
function fixedPlacements(
  population: Population,
  machines: readonly FleetMachine[],
  variation: 'names' | 'positions',
): Placements {
  const { plan, fleet, nodes } = population;
  const hasFreeSites = fleet.links !== undefined && !Array.isArray(plan.trace.nodes) && nodes > 1;
  const varies = hasFreeSites ? variation : 'nothing';
  const withSpares = replacementOf(plan) === undefined ? 1 : placementCount(plan);
  return {
    placements: Math.max(withSpares, varies === 'positions' ? orderCount(nodes) : 1),
    varies,
    membersOf: (number, assumed) =>
      placedMembers(population, number, varies === 'positions' ? inOrder(machines, number) : machines, assumed),
  };
}

function nodeCountOf({ nodes, count }: Relive, fleet: Fleet): number {
  return nodes?.length ?? count ?? Math.max(1, Math.min(DEFAULT_COUNT, peakSize(fleet)));
}

/** True if the study lists its machines, asks for the worst, or needs all of them and states no placement. */
function hasFixedMachines({ trace, placement }: FleetPlan, { machines }: Fleet, nodes: number): boolean {
  if (placement !== undefined) return placement.policy === 'most-failures';
  return Array.isArray(trace.nodes) || nodes >= machines.length;
}

/** Puts a machine that never fails at each of the nodes' sites. */
async function deploymentWithoutFailures(
  plan: FleetPlan,
  geography: LatencyTablePlan,
  inputs: Pick<StudyInputs, 'latencies'>,
): Promise<Deployment> {
  const latencies = await inputs.latencies(geography);
  const sites = geography.nodes ?? latencies.places;
  const options = replayOptions(plan.trace);
  if (options.count === undefined && sites.length > DEFAULT_SITES_MAX)
    throw new UsageError(
      'study',
      `geography: ${geography.file} has ${sites.length} sites, but only up to ${DEFAULT_SITES_MAX} get a node by default`,
      "list the nodes' sites in geography.nodes",
    );
  const nodes = options.count ?? sites.length;
  const until = plan.trace.for ?? CALM_LENGTH;
  const machines = Array.from({ length: nodes }, (_, i) => ({
    name: sites[i % sites.length]!,
    zone: undefined,
    outages: [],
  }));
  const members = machines.map((machine, position) => ({ machine, position, from: 0, to: until }));
  return {
    plan,
    fleet: { machines, until },
    candidates: machines,
    options,
    nodes,
    groupSize: Math.min(nodes, plan.groupSize ?? nodes),
    geography: new Geography(geography, latencies, machines),
    description: 'machines that never fail, each named after its site',
    remarks: [],
    placements: 1,
    varies: 'nothing',
    membersOf: () => members,
  };
}

/** Without a table of latencies, each machine is a site. */
export function siteOf({ geography }: Deployment, member: Member): string {
  return geography?.siteOf(member) ?? member.machine.name;
}

/** Returns the zone that an outage of this member isolates with `means: zone`. */
export function zoneOf({ geography }: Deployment, member: Member): string | undefined {
  return geography?.siteOf(member) ?? member.machine.zone;
}

function replayOptions(trace: FleetPlan['trace']): Relive {
  const { nodes, from = 0, for: length } = trace;
  return {
    ...definedFields(trace, ['means', 'partial', 'fill', 'slowness']),
    ...(nodes !== undefined && (typeof nodes === 'number' ? { count: nodes } : { nodes })),
    ...(length !== undefined && { length: length / US_PER_SECOND }),
    from: from / US_PER_SECOND,
    speed: 1,
  };
}

/** Returns the machines that `import` would choose. */
function fixedMachines(
  record: FailureRecord,
  fleet: Fleet,
  options: Relive,
  { geography }: FleetPlan,
): { readonly machines: readonly FleetMachine[]; readonly remarks: readonly string[] } {
  // With a geography, the sites are the zones, so the trace needs none.
  const { nodes, remarks } = relive(record, geography?.file === undefined ? options : { ...options, means: 'crash' });
  const isFilled = fleet.machines.length > record.nodes.length;
  const named = nodes.flatMap(([, recorded]) => fleet.machines.find(({ name }) => name === recorded) ?? []);
  return { machines: isFilled ? fleet.machines : named, remarks };
}

function checkFleet(plan: FleetPlan, { machines }: Fleet, nodes: number): void {
  const { trace, geography } = plan;
  const spares = replacementOf(plan) === undefined ? 0 : 1;
  if (machines.length < nodes + spares)
    throw new UsageError(
      'study',
      `${trace.file?.[0]} has ${many(machines.length, 'machine')}, but the study needs ${nodes} nodes${spares > 0 ? ' and a spare' : ''}`,
      'use fewer nodes, or state the number of machines in trace.fleetSize if the others never failed',
    );
  if (trace.means === 'zone' && geography?.file === undefined && machines.every(({ zone }) => zone === undefined))
    throw new UsageError('study', 'with `means: zone`, the machines need zones', 'name their column in trace.zone');
}

function describePlacement(
  plan: FleetPlan,
  fleet: Fleet,
  nodes: number,
  domains: ReadonlyMap<string, string> | undefined,
): string {
  const { trace, placement } = plan;
  const { machines } = fleet;
  const all = `${grouped(machines.length)} machines`;
  const present = hasTurnover(fleet) ? ', each from its first observation to its last' : '';
  if (Array.isArray(trace.nodes)) return 'the listed machines';
  if (domains !== undefined)
    return `spread over ${many(new Set(domains.values()).size, 'value')} of ${placement?.over ?? trace.zone}, among ${all}${present}`;
  if (!hasFixedMachines(plan, fleet, nodes)) return `random, among ${all}${present}`;
  if (nodes === machines.length) return 'all machines of the trace';
  return `most-failures, those of ${all} that failed most often`;
}
