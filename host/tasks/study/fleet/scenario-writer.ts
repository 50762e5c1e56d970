import { basename, join, resolve } from 'node:path';
import { stringify } from 'yaml';
import { movedFilesOfCheck } from '../../../../harness/history/check-files.js';
import type { Member } from '../../../../analysis/failure-logs/fleet/membership.js';
import { msText } from '../../../../analysis/failure-logs/replay-times.js';
import { protocolNamed } from '../../../../harness/built-in-protocols.js';
import { KEYS_MAX } from '../../../../harness/timeline/replica-sets.js';
import { fileNamesOf } from '../../../../analysis/report/file-names.js';
import { configurationText } from '../../../../analysis/report/html/configuration-text.js';
import { onOneLine } from '../../../../analysis/report/text/record-screen.js';
import { relativePath } from '../../../../base/node/native-paths.js';
import { catalogue } from '../../../../scenarios/index.js';
import { isCodeFile, shown } from '../../../input/files/files.js';
import { writeOutput } from '../../../output/write-output.js';
import type { Deployment } from './deployment.js';
import { clientsOf, locatedClients, nodeName, placedScenario } from './placed-scenario.js';
import type { ProtocolTraits } from './protocol-traits.js';
import { dependsOnPositions } from './survivors/quorum-table.js';
import type { TracePlan } from './trace-plan.js';
import { scenarioFields } from '../../../../harness/schema/duration-units.js';

/** The time within which a leader must emerge if a study states its site. */
const ELECTION_TIME_MAX = '2min';

/** A scenario that is not written to its path. */
export interface Outline {
  readonly target: string;
  readonly source: string;
}

/** One configuration of a study with a trace. `traits` is undefined if its scenario cannot be loaded. */
export interface Prepared {
  readonly plan: TracePlan;
  readonly deployment: Deployment;
  readonly traits: ProtocolTraits | undefined;
}

/** True if the study turns on the protocol's option `refillsWipedFollowers`, because nobody has set it. */
export function addsRefill({ plan, traits }: Prepared): boolean {
  const isSet =
    'refillsWipedFollowers' in (plan.protocol.options ?? {}) || 'options.refillsWipedFollowers' in plan.runSettings;
  return plan.fleet.trace.means === 'wipe' && traits?.canRefill === true && !isSet;
}

/** True if the clients ask the nearest replica, because the protocol has no leader and nobody has set their target. */
export function asksNearest({ plan, traits }: Prepared): boolean {
  return plan.fleet.geography?.file !== undefined && traits?.hasLeader === false && !setsClients(plan, 'target');
}

/** True if the name of a node determines its group, its keys, or its part in a quorum. */
export function namesMatter({ deployment: { nodes, groupSize }, traits }: Prepared): boolean {
  return groupSize < nodes || traits?.placesKeys === true || traits?.quorums.some(dependsOnPositions) === true;
}

function setsClients({ fleet, runSettings }: TracePlan, field: string): boolean {
  return field in (fleet.clients ?? {}) || `clients.${field}` in runSettings;
}

/** Writes the placements that a study simulates as scenario files. */
export class ScenarioWriter {
  /** File names by label. Configurations that differ only in the settings of their runs share their files. */
  private readonly names: ReadonlyMap<string, string>;
  /** The text of each file's comments, which identify its placement. */
  private readonly written = new Map<string, string>();

  constructor(
    private readonly studyFile: string,
    private readonly folder: string,
    plans: readonly TracePlan[],
  ) {
    const labels = [...new Set(plans.map(labelOf))];
    this.names = new Map(fileNamesOf(labels).map((name, i) => [labels[i]!, name]));
  }

  /**
   * Returns a scenario with only the protocol, the nodes and the clients. The ten default keys are an arbitrary sample, of
   * which nine may be on the same nodes. So unless the study states its keys, these clients use the whole key space.
   */
  outline(plan: TracePlan, deployment: Deployment): Outline {
    const statesKeys = ['keys', 'skew'].some((field) => setsClients(plan, field));
    const clients = { ...clientsOf(deployment), ...(!statesKeys && { keys: KEYS_MAX }) };
    const fields = { nodes: deployment.nodes, groupSize: plan.fleet.groupSize, clients };
    const until = msText(deployment.fleet.until);
    return {
      target: this.pathOf(plan, ''),
      source: stringify(scenarioFields.withUnits({ ...this.headerOf(plan), ...fields, until })),
    };
  }

  /** Returns the start of a placement's scenario, without faults or spares. */
  opening(prepared: Prepared, members: readonly Member[]): Outline {
    const fields = this.fieldsOf(prepared, members.slice(0, prepared.deployment.nodes));
    const source = stringify({ ...fields, faults: [], until: ELECTION_TIME_MAX }, { aliasDuplicateObjects: false });
    return { target: this.pathOf(prepared.plan, ''), source };
  }

  /**
   * Writes the scenario of a placement, and returns its path.
   *
   * @param run absent for the file of the first seed, if other seeds share it
   */
  write(
    prepared: Prepared,
    members: readonly Member[],
    run?: { readonly seed: number; readonly simulationSeed: number },
  ): string {
    const comments = commentsOn(prepared.deployment, members);
    if (run !== undefined && run.simulationSeed !== run.seed)
      comments.push(`Run this file with --seed ${run.simulationSeed}, which puts the leader at its site.`);
    const heading = comments.map((line) => `# ${onOneLine(line)}\n`).join('');
    const suffix = run === undefined ? '' : `.seed-${run.seed}`;
    // An option may change the quorum or the first leader, and so the placement that a seed simulates.
    let path = this.pathOf(prepared.plan, suffix);
    for (let copy = 2; (this.written.get(path) ?? heading) !== heading; copy++)
      path = this.pathOf(prepared.plan, `${suffix}.${copy}`);
    if (!this.written.has(path))
      writeOutput(path, [heading, stringify(this.fieldsOf(prepared, members), { aliasDuplicateObjects: false })], {
        kind: 'study',
      });
    this.written.set(path, heading);
    return path;
  }

  private fieldsOf(prepared: Prepared, members: readonly Member[]): object {
    const { plan, deployment, traits } = prepared;
    const voters = Array.from({ length: deployment.nodes }, (_, i) => nodeName(i));
    const options = {
      ...(traits?.hasVoters === true && members.length > deployment.nodes && { voters }),
      ...(addsRefill(prepared) && { refillsWipedFollowers: true }),
      ...plan.protocol.options,
    };
    return scenarioFields.withUnits({
      ...this.headerOf(plan, traits),
      ...(Object.keys(options).length > 0 && { options }),
      ...placedScenario(deployment, members),
      ...(asksNearest(prepared) && { clients: { ...clientsOf(deployment), target: 'nearest' } }),
    });
  }

  private headerOf(plan: TracePlan, traits?: ProtocolTraits): object {
    const { protocol, options, check: written } = plan.protocol;
    const moved = (file: string): string => relativePath(this.folder, resolve(this.studyFile, '..', file));
    const check = written && { ...written, ...movedFilesOfCheck(written, moved) };
    const usual = check ?? (isCodeFile(protocol) ? undefined : usualCheck(protocol));
    const own = {
      protocol: isCodeFile(protocol) ? moved(protocol) : protocol,
      check: usual && { ...usual, ...(traits?.lacksSessions === true && { sessions: false }) },
    };
    const files = plan.fleet.trace.file?.map((file) => basename(file));
    const summary = files ? `Replays the failures in ${files.join(', ')}.` : 'Measures latencies without failures.';
    return { name: `trace/${this.names.get(labelOf(plan))}`, ...own, options, summary };
  }

  private pathOf(plan: TracePlan, suffix: string): string {
    return shown(join(this.folder, `${this.names.get(labelOf(plan))}${suffix}.yaml`));
  }
}

function commentsOn(deployment: Deployment, members: readonly Member[]): string[] {
  const { geography } = deployment;
  return [
    ...members.map(
      (member, i) => `${nodeName(i)} is ${member.machine.name}${geography ? `, at ${geography.siteOf(member)}` : ''}`,
    ),
    ...locatedClients(deployment).map(({ name, site }) => `${name} is at ${site}`),
  ];
}

function labelOf({ protocol, fleetSettings }: TracePlan): string {
  return configurationText({ scenario: protocol.name, settings: fleetSettings });
}

/** Returns the check of the guarantee that a built-in protocol gives, such as linearizability. */
function usualCheck(protocol: string): object | undefined {
  const usual = `${protocolNamed(protocol).name}/happy-path`;
  const scenario = catalogue.find(({ name }) => name === usual);
  return scenario?.kind === 'scenario' ? scenario.input.check : undefined;
}
