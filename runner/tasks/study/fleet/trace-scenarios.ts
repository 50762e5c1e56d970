import { basename, join, resolve } from 'node:path';
import { stringify } from 'yaml';
import { getOrInsert } from '../../../../collections/maps.js';
import { UsageError } from '../../../../engine/errors.js';
import { outagesOf, type Member } from '../../../../failure-logs/fleet/membership.js';
import { protocolNamed } from '../../../../harness/built-in-protocols.js';
import type { Settings } from '../../../../harness/schema/settings.js';
import { fileNamesOf } from '../../../../report/file-names.js';
import { configurationText } from '../../../../report/html/configuration-text.js';
import type { Lane } from '../../../../report/html/plots/timeline-plot.js';
import type { StudyTrace } from '../../../../report/json/study-report.js';
import { onOneLine } from '../../../../report/text/record-screen.js';
import { catalogue } from '../../../../scenarios/index.js';
import { shown, writeAtomically } from '../../../input/files/files.js';
import { isCode } from '../../../input/loading/load.js';
import type { Task } from '../../task.js';
import { isRunError } from '../failed-runs.js';
import type { Study } from '../plan.js';
import { deploymentOf, type Deployment } from './deployment.js';
import { countPlacements } from './direct-count.js';
import { locatedClients, nodeName, placedScenario } from './placed-scenario.js';
import type { ProtocolTraits } from './protocol-traits.js';
import type { PlacementCount, Replay } from './replay.js';
import { StudyInputs } from './study-inputs.js';
import { scenarioSchema } from '../../../../harness/schema/schema.js';
import { placementCount, replacementOf, type TracePlan } from './trace-plan.js';
import { unusedKeys } from './unused-keys.js';
import { relativePath } from '../../../../runtime/javascript/fs/native-paths.js';

const FILES_MAX = 20_000;

/** A failure trace that has been turned into scenarios. */
export interface TraceScenarios {
  readonly replays: readonly Replay[];
  readonly summary: StudyTrace;
  /** The outages of the initial members of every configuration's first placement. */
  readonly lanes: readonly Lane[];
}

/**
 * Reads a study's failure trace, counts its placements, and writes those that are simulated to `scenarios/` in the output
 * folder. As files, they reach remote workers like any scenario.
 *
 * @throws UsageError if the trace cannot be read, a node or a protocol is unknown, or a protocol cannot replace members
 */
export async function writeTraceScenarios(
  { tracePlans, seeds }: Study,
  studyFile: string,
  folder: string,
  task: Task,
): Promise<TraceScenarios> {
  const drawn = tracePlans.filter(({ fleet }) => placementCount(fleet) > 1).length * seeds;
  if (drawn > FILES_MAX)
    throw new UsageError(
      'study',
      `the study simulates ${drawn} placements, but the limit is ${FILES_MAX}`,
      'lower `seeds`, and raise placement.count instead',
    );
  const inputs = new StudyInputs(studyFile);
  const writer = new ScenarioWriter(studyFile, join(folder, 'scenarios'), tracePlans);
  const deployments = new Map<string, Promise<Deployment>>();
  const prepared: { plan: TracePlan; deployment: Deployment; traits: ProtocolTraits | undefined }[] = [];
  for (const plan of tracePlans) {
    const deployment = await getOrInsert(deployments, JSON.stringify(plan.fleet), () =>
      deploymentOf(plan.fleet, inputs).catch(rethrowWithStudyKeys),
    );
    prepared.push({ plan, deployment, traits: await checkedTraits(plan, writer.outline(plan, deployment), task) });
  }
  const counted = new Map<string, Promise<PlacementCount[]>>();
  const replays: Replay[] = [];
  for (const { plan, deployment, traits } of prepared) {
    if (traits?.declaresQuorum === false)
      inputs.notes.add(
        `${plan.protocol.name} declares no faultModel.quorum, so the direct count assumes a majority, and quorum, recovery and added have no value`,
      );
    const key = JSON.stringify([plan.fleet, traits?.quorums]);
    replays.push({
      files: writer.write(plan, deployment, seeds, traits?.hasVoters === true),
      settings: plan.runSettings,
      clientSites: locatedClients(deployment).map(({ site }) => site),
      counts:
        traits === undefined
          ? []
          : await getOrInsert(counted, key, () => countPlacements(deployment, traits.quorums, task)),
    });
  }
  return { replays, ...describeTrace(await Promise.all(deployments.values()), inputs, unusedKeys(tracePlans)) };
}

/** Returns undefined if the scenario cannot be loaded, which its runs will report. */
async function checkedTraits(
  { protocol, fleet, runSettings }: TracePlan,
  outline: Outline,
  { executor }: Task,
): Promise<ProtocolTraits | undefined> {
  const settings: Settings = Object.fromEntries(Object.entries(runSettings).filter(([path]) => appliesToOutline(path)));
  const traits = await executor.submit({ kind: 'protocol-traits', ...outline, settings }).catch((error: unknown) => {
    if (!isRunError(error)) throw error;
    return undefined;
  });
  if (replacementOf(fleet) !== undefined && typeof traits?.whyNotReplaceable === 'string')
    throw new UsageError(
      'study',
      `replacement: ${traits.whyNotReplaceable}`,
      `remove ${protocol.name} from \`protocols\`, or study it without replacement`,
    );
  return traits;
}

/**
 * The outline has no faults or clients for a setting to change. It does get an unknown setting such as `replicas`, so that
 * it fails to load, and no count appears under that label.
 */
function appliesToOutline(path: string): boolean {
  const [field = ''] = path.split('.');
  return field === 'options' || !Object.hasOwn(scenarioSchema.shape, field);
}

/** Describes the first placement of the configuration with the most nodes. */
function describeTrace(
  deployments: readonly Deployment[],
  inputs: StudyInputs,
  notes: readonly string[],
): Omit<TraceScenarios, 'replays'> {
  const largest = deployments.reduce((most, deployment) => (deployment.nodes > most.nodes ? deployment : most));
  const members = largest.membersOf(1);
  const machines = members.slice(0, largest.nodes).map(({ machine }) => machine);
  const initial = deployments.flatMap((deployment) => deployment.membersOf(1).slice(0, deployment.nodes));
  const drawn = new Map(
    [...machines, ...initial.map(({ machine }) => machine)].map((machine) => [machine.name, machine]),
  );
  return {
    lanes: Array.from(drawn.values(), ({ name, outages }) => ({ label: name, periods: outages })),
    summary: {
      ...inputs.sources,
      placements: [...new Set(deployments.map(({ description }) => description))],
      isExample: deployments.length > 1 || placementCount(largest.plan) > 1,
      nodes: machines.map(({ name }) => name),
      faults: members.flatMap(outagesOf).length,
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

/** A scenario with only the protocol and the nodes. It is not written to its path. */
interface Outline {
  readonly target: string;
  readonly source: string;
}

class ScenarioWriter {
  /** File names by label. Configurations that differ only in the settings of their runs share their files. */
  private readonly names: ReadonlyMap<string, string>;
  private readonly written = new Set<string>();

  constructor(
    private readonly studyFile: string,
    private readonly folder: string,
    plans: readonly TracePlan[],
  ) {
    const labels = [...new Set(plans.map(labelOf))];
    this.names = new Map(fileNamesOf(labels).map((name, i) => [labels[i]!, name]));
  }

  outline(plan: TracePlan, { nodes }: Deployment): Outline {
    const source = stringify({ ...this.headerOf(plan), nodes, groupSize: plan.fleet.groupSize, until: '1s' });
    return { target: this.pathOf(plan, ''), source };
  }

  /** Writes one file for each seed, or a single one if the placement is fixed, and returns their paths. */
  write(plan: TracePlan, deployment: Deployment, seeds: number, hasVoters: boolean): string[] {
    const isDrawn = placementCount(plan.fleet) > 1;
    return Array.from({ length: isDrawn ? seeds : 1 }, (_, index) => {
      const path = this.pathOf(plan, isDrawn ? `.seed-${index + 1}` : '');
      if (!this.written.has(path))
        writeAtomically(path, [this.textOf(plan, deployment, deployment.membersOf(index + 1), hasVoters)]);
      this.written.add(path);
      return path;
    });
  }

  private textOf(plan: TracePlan, deployment: Deployment, members: readonly Member[], hasVoters: boolean): string {
    const { nodes, geography } = deployment;
    const comments = [
      ...members.map(
        (member, i) => `${nodeName(i)} is ${member.machine.name}${geography ? `, at ${geography.siteOf(member)}` : ''}`,
      ),
      ...locatedClients(deployment).map(({ name, site }) => `${name} is at ${site}`),
    ];
    const voters = Array.from({ length: nodes }, (_, i) => nodeName(i));
    const options = hasVoters && members.length > nodes ? { voters, ...plan.protocol.options } : plan.protocol.options;
    const fields = { ...this.headerOf(plan), options, ...placedScenario(deployment, members) };
    return (
      comments.map((line) => `# ${onOneLine(line)}\n`).join('') + stringify(fields, { aliasDuplicateObjects: false })
    );
  }

  private headerOf(plan: TracePlan): object {
    const { protocol, options, check } = plan.protocol;
    const own = isCode(protocol)
      ? { protocol: relativePath(this.folder, resolve(this.studyFile, '..', protocol)), check }
      : { protocol, check: check ?? usualCheck(protocol) };
    const summary = `Replays the failures in ${plan.fleet.trace.file.map((file) => basename(file)).join(', ')}.`;
    return { name: `trace/${this.names.get(labelOf(plan))}`, ...own, options, summary };
  }

  private pathOf(plan: TracePlan, suffix: string): string {
    return shown(join(this.folder, `${this.names.get(labelOf(plan))}${suffix}.yaml`));
  }
}

function labelOf({ protocol, fleetSettings }: TracePlan): string {
  return configurationText({ scenario: protocol.name, settings: fleetSettings });
}

/** Returns the check of the guarantee that a built-in protocol gives, such as linearizability. */
function usualCheck(protocol: string): unknown {
  const usual = `${protocolNamed(protocol).name}/happy-path`;
  const scenario = catalogue.find(({ name }) => name === usual);
  return scenario?.kind === 'scenario' ? scenario.input.check : undefined;
}
