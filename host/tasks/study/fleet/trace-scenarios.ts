import { join } from 'node:path';
import { getOrInsert } from '../../../../base/maps.js';
import { UsageError } from '../../../../base/errors.js';
import { linksOfMembers } from '../../../../analysis/failure-logs/fleet/member-cuts.js';
import type { Member } from '../../../../analysis/failure-logs/fleet/membership.js';
import { scenarioSchema } from '../../../../harness/schema/schema.js';
import type { Settings } from '../../../../harness/schema/settings.js';
import { configurationText } from '../../../../analysis/report/html/configuration-text.js';
import { linkLanes } from '../../../../analysis/report/html/link-lanes.js';
import type { Lane } from '../../../../analysis/report/html/plots/timeline-plot.js';
import type { StudyTrace } from '../../../../analysis/report/json/study-report.js';
import type { Task } from '../../task.js';
import type { LogUse } from '../artifact/log-excerpts.js';
import { choosePlacements } from '../estimator/strata.js';
import { isRunError } from '../failed-runs.js';
import type { Study } from '../plan.js';
import { deploymentOf, type Deployment } from './deployment.js';
import { countByRequest, countPlacements, countSets, faultCount } from './direct-count.js';
import { placeLeader } from './place-leader.js';
import { locatedClients } from './placed-scenario.js';
import type { ProtocolTraits } from './protocol-traits.js';
import type { CountedSet, DirectCount, PlannedRun, Replay, RunContext } from './replay.js';
import {
  addsRefill,
  asksNearest,
  namesMatter,
  ScenarioWriter,
  type Outline,
  type Prepared,
} from './scenario-writer.js';
import { inOrder, orderCount } from './site-order.js';
import { StudyInputs } from './study-inputs.js';
import { findingsNote } from './survivors/findings-text.js';
import type { QuorumRule } from './survivors/quorum-table.js';
import { QuorumTester, type Tested } from './survivors/quorum-tester.js';
import { replacementOf, type TracePlan } from './trace-plan.js';
import { unusedKeys } from './unused-keys.js';

const FILES_MAX = 20_000;

/** A failure trace that has been turned into scenarios. */
export interface TraceScenarios {
  readonly replays: readonly Replay[];
  readonly summary: StudyTrace;
  /** The outages of the initial members of each configuration's placement, with its first seed. */
  readonly lanes: readonly (readonly Lane[])[];
  readonly logUses: readonly LogUse[];
}

/**
 * Reads a study's failure trace, counts its placements, and writes those that are simulated to `scenarios/` in the output
 * folder. As files, they reach remote workers like any scenario.
 *
 * @throws UsageError if the trace cannot be read, a node or a protocol is unknown, or a protocol cannot replace members
 */
export async function writeTraceScenarios(
  { tracePlans, configurations, seeds }: Study,
  studyFile: string,
  folder: string,
  task: Task,
): Promise<TraceScenarios> {
  const inputs = new StudyInputs(studyFile);
  const writer = new ScenarioWriter(studyFile, join(folder, 'scenarios'), tracePlans);
  const deployments = new Map<string, Promise<Deployment>>();
  const tester = new QuorumTester(writer, task);
  const prepared: Tested[] = [];
  for (const plan of tracePlans) {
    const prepare = async (variation: 'names' | 'positions'): Promise<Tested> => {
      const deployment = await getOrInsert(deployments, JSON.stringify([plan.fleet, variation]), () =>
        deploymentOf(plan.fleet, inputs, variation).catch(rethrowWithStudyKeys),
      );
      const traits = await checkedTraits(plan, writer.outline(plan, deployment), task);
      return tester.test({ plan, deployment, traits });
    };
    const tested = await prepare('names');
    prepared.push(tested.deployment.varies === 'names' && namesMatter(tested) ? await prepare('positions') : tested);
  }
  const drawn = prepared.filter(({ deployment }) => hasFilePerSeed(deployment)).length * seeds;
  if (drawn > FILES_MAX)
    throw new UsageError(
      'study',
      `the study simulates ${drawn} placements, but the limit is ${FILES_MAX}`,
      'lower `seeds`, and raise placement.count instead',
    );
  const counts = new Map<string, Promise<DirectCount>>();
  const replays: Replay[] = [];
  for (const configuration of prepared) {
    const { plan, deployment, traits, findings } = configuration;
    const quorums = traits?.quorums ?? [];
    const key = JSON.stringify([plan.fleet, deployment.varies, deployment.placements, quorums]);
    const count = await getOrInsert(counts, key, () => countPlacements(deployment, quorums, task));
    const runs = await planRuns(configuration, choosePlacements(count.placements, seeds), writer, task);
    const isCounted = traits?.whyNotCounted === null;
    const movesNodes = deployment.placements > 1 || deployment.varies !== 'nothing';
    const variesLatencies = movesNodes && (deployment.geography ?? deployment.fleet.links) !== undefined;
    replays.push({
      runs,
      settings: plan.runSettings,
      count,
      isCounted,
      variesLatencies,
      findings,
      ...replicasOf(configuration),
    });
  }
  const examples = prepared.map(({ deployment }, i) => ({
    name: configurationText(configurations[i]!),
    deployment,
    members: deployment.membersOf(replays[i]!.runs[0]!.placement),
  }));
  const notes = [...new Set(prepared.flatMap(notesOn)), ...unusedKeys(tracePlans)];
  return { replays, logUses: [...inputs.uses.values()], ...describeTrace(examples, inputs, notes) };
}

function replicasOf({ traits }: Prepared): Pick<Replay, 'replicas'> {
  const sizes = new Set(traits?.quorums.map(({ positions }) => positions.length));
  const [replicas] = sizes;
  const isKnown = traits?.placesKeys === true && traits.whyNotCounted === null && sizes.size === 1;
  return isKnown && replicas !== undefined ? { replicas } : {};
}

function hasFilePerSeed({ plan, placements }: Deployment): boolean {
  return placements > 1 || plan.geography?.leader !== undefined;
}

/** @param placements the number of each seed's placement */
async function planRuns(
  prepared: Prepared,
  placements: readonly number[],
  writer: ScenarioWriter,
  task: Task,
): Promise<PlannedRun[]> {
  const { plan, deployment, traits } = prepared;
  if (!hasFilePerSeed(deployment)) return runsOfFixedMembers(prepared, placements.length, writer);
  const placesLeader = plan.fleet.geography?.leader !== undefined && traits?.hasLeader === true;
  const runs: PlannedRun[] = [];
  for (const placement of placements) {
    const seed = runs.length + 1;
    const drawn = { members: namedMembers(deployment, placement, seed), simulationSeed: seed };
    const { members, simulationSeed } = placesLeader ? await placeLeader(prepared, drawn, writer, task) : drawn;
    const file = writer.write(prepared, members, { seed, simulationSeed });
    runs.push({ file, placement, simulationSeed, context: contextOf(prepared, members) });
  }
  return runs;
}

/** The seeds share one file, or one for each order of the sites. */
function runsOfFixedMembers(prepared: Prepared, seeds: number, writer: ScenarioWriter): PlannedRun[] {
  const { deployment } = prepared;
  const files = Math.min(seeds, deployment.varies === 'names' ? orderCount(deployment.nodes) : 1);
  const shared = Array.from({ length: files }, (_, index) => {
    const seed = index + 1;
    const members = namedMembers(deployment, 1, seed);
    const file = writer.write(prepared, members, seed === 1 ? undefined : { seed, simulationSeed: seed });
    return { file, placement: 1, context: contextOf(prepared, members) };
  });
  return Array.from({ length: seeds }, (_, index) => ({ ...shared[index % files]!, simulationSeed: index + 1 }));
}

/** Returns the members of a placement in the order of the names that they have with one seed. */
function namedMembers(deployment: Deployment, placement: number, seed: number): readonly Member[] {
  const { nodes, varies } = deployment;
  const members = deployment.membersOf(placement);
  return varies === 'names' ? [...inOrder(members.slice(0, nodes), seed), ...members.slice(nodes)] : members;
}

function contextOf({ deployment, traits }: Prepared, members: readonly Member[]): RunContext {
  const { geography, nodes, groupSize } = deployment;
  const sets = traits?.whyNotCounted === null ? traits.quorums : [];
  const periodsOf = (counts: readonly CountedSet[]): CountedSet[] =>
    counts.map(({ group, positions, share, losses, electionGaps }) => ({
      group,
      positions,
      share,
      losses,
      electionGaps,
    }));
  const hasOneLeader = traits?.hasLeader === true && groupSize === nodes;
  return {
    counted: periodsOf(countSets(deployment, members, sets)),
    countedByRequest: countByRequest(deployment, members, sets, periodsOf),
    clientSites: locatedClients(deployment).map(({ site }) => site),
    nodeSites: geography !== undefined && hasOneLeader ? members.map((member) => geography.siteOf(member)) : [],
  };
}

/** Reports what the study has decided for a configuration. */
function notesOn(prepared: Tested): string[] {
  const { plan, deployment, traits, findings } = prepared;
  const { name } = plan.protocol;
  const whyNotCounted = traits?.whyNotCounted ?? null;
  const notes = [
    deployment.geography?.note ?? false,
    deployment.varies !== 'nothing' &&
      deployment.fleet.links !== undefined &&
      'the seeds vary which site gets which node, unless trace.nodes lists the sites',
    whyNotCounted !== null &&
      `${name} has no uptime calculated from the trace, because ${whyNotCounted}; its uptime rests on the runs alone`,
    whyNotCounted === null &&
      traits?.placesKeys === true &&
      `${name} places keys, so its quorum and uptime are means over the keys`,
    ...quorumNotes(name, traits?.quorums[0]),
    ...findings.map((found) => findingsNote(name, found)),
    traits?.lacksSessions === true &&
      `${name} does not read the clients' sessions, so its check takes a resent write for a further operation`,
    addsRefill(prepared) &&
      `${name} runs with refillsWipedFollowers: true, without which a wiped follower stays empty until the next election`,
    asksNearest(prepared) &&
      `${name} has no leader, so each client asks the nearest running replica; see clients.target`,
    plan.fleet.geography?.leader !== undefined &&
      traits?.hasLeader === false &&
      `geography.leader has no effect on ${name}, which has no role leader or primary`,
  ];
  return notes.filter((note) => typeof note === 'string');
}

function quorumNotes(name: string, rule: QuorumRule | undefined): string[] {
  if (rule === undefined || rule.table !== undefined) return [];
  const notes: string[] = [];
  const sizes = Object.entries(rule.byRequest).map(([request, size]) => `${size} for ${request}`);
  if (sizes.length > 0) notes.push(`${name} has quorums of ${sizes.join(' and ')}, and its uptime needs all of them`);
  if (rule.election > rule.smallest)
    notes.push(
      `${name} needs ${rule.election} nodes for an election, which the calculated uptime lets each of them win equally often`,
    );
  return notes;
}

/** Returns undefined if the scenario cannot be loaded, which its runs will report. */
async function checkedTraits(
  { protocol, fleet, runSettings }: TracePlan,
  outline: Outline,
  { executor }: Task,
): Promise<ProtocolTraits | undefined> {
  const settings: Settings = Object.fromEntries(Object.entries(runSettings).filter(([path]) => appliesToOutline(path)));
  const job = { ...outline, settings, replacesMembers: replacementOf(fleet) !== undefined };
  const traits = await executor.submit({ kind: 'protocol-traits', ...job }).catch((error: unknown) => {
    // No run would report a wrong declaration of the quorum.
    if (!isRunError(error) || (error instanceof UsageError && error.code === 'fault-model')) throw error;
    return undefined;
  });
  if (job.replacesMembers && typeof traits?.whyNotReplaceable === 'string')
    throw new UsageError(
      'study',
      `replacement: ${traits.whyNotReplaceable}`,
      `remove ${protocol.name} from \`protocols\`, or study it without replacement`,
    );
  return traits;
}

/**
 * The outline has no faults or network for a setting to change. It does get an unknown setting such as `replicas`, so that
 * it fails to load, and no count appears under that label.
 */
function appliesToOutline(path: string): boolean {
  const [field = ''] = path.split('.');
  return field === 'options' || field === 'clients' || !Object.hasOwn(scenarioSchema.shape, field);
}

/** The placement that a configuration simulates with its first seed. */
interface Example {
  readonly name: string;
  readonly deployment: Deployment;
  readonly members: readonly Member[];
}

/** In a log of links, most machines never fail, and get no lane. */
function lanesOf({ deployment: { fleet, nodes }, members }: Example): Lane[] {
  const initial = members.slice(0, nodes);
  const machines = initial.map(({ machine }) => ({ label: machine.name, periods: machine.outages }));
  if (fleet.links === undefined) return machines;
  return [...machines.filter(({ periods }) => periods.length > 0), ...linkLanes(linksOfMembers(fleet, initial))];
}

/** Describes the first seed's placement in the configuration with the most nodes. */
function describeTrace(
  examples: readonly Example[],
  inputs: StudyInputs,
  notes: readonly string[],
): Pick<TraceScenarios, 'summary' | 'lanes'> {
  const deployments = [...new Set(examples.map(({ deployment }) => deployment))];
  const {
    name: exampleOf,
    deployment: largest,
    members,
  } = examples.reduce((most, example) => (example.deployment.nodes > most.deployment.nodes ? example : most));
  const machines = members.slice(0, largest.nodes).map(({ machine }) => machine);
  const isExample = deployments.length > 1 || largest.placements > 1;
  return {
    lanes: examples.map(lanesOf),
    summary: {
      ...inputs.sources,
      placements: [...new Set(deployments.map(({ description }) => description))],
      isExample,
      ...(isExample && { exampleOf }),
      nodes: machines.map(({ name }) => name),
      faults: faultCount(largest, members),
      length: largest.fleet.until,
      notes: [...inputs.notes, ...largest.remarks, ...notes].map(withStudyKeys),
    },
  };
}

/** The readers name the flags of `import`, such as `--round-trip`, for which a study has keys, such as `roundTrip`. */
function withStudyKeys(note: string): string {
  const camelCase = (flag: string): string => flag.replaceAll(/-(.)/g, (_, letter: string) => letter.toUpperCase());
  return note.replaceAll(/(?<=^|[ (])--([a-z][a-z-]*)/g, (_, flag: string) => `\`${camelCase(flag)}\``);
}

function rethrowWithStudyKeys(error: unknown): never {
  if (!(error instanceof UsageError)) throw error;
  throw new UsageError(error.code, withStudyKeys(error.message), error.hint && withStudyKeys(error.hint));
}
