import { join } from 'node:path';
import type { InitReport, Obstacle } from '../../../analysis/report/json/init-report.js';
import { shellWord } from '../../../analysis/report/shell-words.js';
import { shown } from '../../input/files/files.js';
import { checkFolder } from '../../output/check-outputs.js';
import type { Executor } from '../../workers/pool/executor.js';
import type { RequestSources } from './client/derive-job.js';
import { awaitsRemedies } from './cluster/cluster-edits.js';
import { CLUSTER_HEADING } from './cluster/cluster-files.js';
import { clusterOfCommands, findCluster, type Cluster } from './cluster/find-cluster.js';
import { initCluster, recheckCluster, resumeCluster } from './cluster/init-cluster.js';
import { packageIn } from './cluster/member.js';
import { peerObstacle, toleratedNotes, unlessCluster } from './diagnose.js';
import { FOLDER } from './draft.js';
import { fromGoTests, runsGoTests } from './from-go-tests.js';
import { fromManifests } from './from-manifests.js';
import { standingObstacles, type InitOutcome } from './init-task.js';
import { Project } from './project.js';
import { readManifests } from './read-manifests.js';
import { PrivateFolder } from './record/private-folder.js';
import { recordCommand } from './record/record-command.js';
import { fromRecording } from './replay/from-recording.js';
import { checkSources } from './requests.js';
import { editsIn, SCENARIO, ScenarioFolder, toDosIn } from './scenario-folder.js';
import { findStart } from './start-command.js';

export interface InitOptions extends Pick<RequestSources, 'openapi' | 'har'> {
  /** A shell command to record first. */
  readonly record?: string | undefined;
  /** The command of each node of a cluster. */
  readonly nodes?: readonly string[] | undefined;
  readonly progress: (text: string) => void;
}

/**
 * Writes a scenario for the application or the cluster in a folder, unless there is one, and reports the obstacles to its start.
 * @throws UsageError if the folder has no Go module or valid `package.json`, a source is invalid, nothing can be recorded,
 *   or a file cannot be written
 */
export async function init(path: string, options: InitOptions, executor: Executor): Promise<InitReport> {
  const { nodes, ...others } = options;
  if ((others.record ?? others.openapi ?? others.har) !== undefined) return initApplication(path, others, executor);
  const root = packageIn(path);
  const folder = new ScenarioFolder(root);
  const latest = folder.latestText;
  options.progress('starting the application in the simulator');
  const given = nodes && { ...clusterOfCommands(root, nodes), commands: nodes };
  if (latest !== undefined && awaitsRemedies(latest, nodes)) {
    const earlier = given ?? clusterIn(root);
    if (earlier !== undefined) return resumeCluster(folder, latest, earlier, executor);
  }
  if (given !== undefined) return initCluster(folder, given, executor);
  if (latest?.includes(CLUSTER_HEADING) === true) return recheckCluster(folder, latest, executor);
  const isNew = latest === undefined && !new PrivateFolder(root).exists;
  const cluster = isNew ? clusterIn(root) : undefined;
  return cluster === undefined ? initApplication(path, others, executor) : initCluster(folder, cluster, executor);
}

function clusterIn(root: Project): Cluster | undefined {
  return findCluster(root, findStart(root) !== undefined || serversIn(root).length > 0);
}

async function initApplication(
  path: string,
  options: Omit<InitOptions, 'nodes'>,
  executor: Executor,
): Promise<InitReport> {
  const { record, progress, ...sources } = options;
  const project = applicationAt(path);
  await checkSources(sources);
  const folder = new ScenarioFolder(project);
  if (record !== undefined) await recordCommand(record, path, project);
  progress('starting the application in the simulator');
  const start = findStart(project);
  const wantsRequests = (record ?? sources.openapi ?? sources.har) !== undefined;
  if (!wantsRequests && runsGoTests(folder, start)) return fromGoTests(folder, executor);
  const latest = folder.latestText;
  const usesRecording = latest !== undefined && editsIn(latest).recording !== undefined;
  const isRecorded = record !== undefined || latest === undefined || usesRecording;
  const hasRecording = isRecorded && sources.har === undefined && new PrivateFolder(project).exists;
  if (start === undefined && (latest === undefined || (hasRecording && !usesRecording))) return withoutStart(project);
  checkFolder(folder.pathOf(''));
  const task = { folder, start, sources, executor, progress };
  return reportOf(await (hasRecording ? fromRecording(task) : fromManifests(task)), folder);
}

function reportOf({ draft, edited, trials, trial, requests }: InitOutcome, folder: ScenarioFolder): InitReport {
  const standing = standingObstacles(draft, edited);
  const obstacles = standing.map(({ kind, message, remedy }) => ({ kind, message, remedy }));
  // Without its packages or its build, a command cannot even be checked.
  const isIncomplete = standing.some(({ kind }) => kind === 'install' || kind === 'build');
  const peers = edited === undefined ? Array.from(draft.peerHosts, peerObstacle) : [];
  const toDo = toDosIn(folder.latestText ?? '');
  const isOverruled = trials.haveServed(trial);
  const overruled = isOverruled ? obstacles.filter(({ kind }) => kind !== 'build') : [];
  return {
    scenario: folder.pathOf(folder.latestName),
    read: [...draft.read.map(shown), ...requests.read],
    written: folder.written,
    kept: folder.kept,
    notes: [
      ...(edited === undefined ? draft.notes : []),
      ...overruled.map(({ message }) => `The application serves, although ${message}.`),
      ...toleratedNotes(trial),
      ...requests.notes,
    ],
    listening: trial.listening.map(({ node, port }) => ({ node, port })),
    served: requests.served,
    failed: requests.failed,
    obstacles: [
      ...(isOverruled ? [] : obstacles),
      ...peers.filter(({ message }) => !trials.obstacles.some((known) => known.message === message)),
      ...requests.obstacles,
      ...trials.obstacles.filter(({ kind }) => !(isIncomplete && kind === 'scenario')),
    ],
    ...(toDo.length > 0 && { toDo }),
    ...(requests.recording && { recording: requests.recording }),
  };
}

function withoutStart(project: Project): InitReport {
  const { read, notes, obstacles } = readManifests(project, undefined);
  const recording = new PrivateFolder(project);
  const keptNote = `The recording in ${shown(recording.path)} is kept. It has the credentials of your tests, and git ignores it.`;
  return {
    scenario: null,
    read: read.map(shown),
    written: [],
    kept: [],
    notes: recording.exists ? [...notes, keptNote] : notes,
    listening: [],
    served: [],
    failed: [],
    obstacles: [noStart(project), ...obstacles.map(({ kind, message, remedy }) => ({ kind, message, remedy }))],
  };
}

/** In the root of a workspace that has a single server, returns that package. */
function applicationAt(folder: string): Project {
  const root = new Project(folder);
  const servers = root.has(join(FOLDER, SCENARIO)) || findStart(root) ? [] : serversIn(root);
  return servers.length === 1 ? servers[0]! : root;
}

function serversIn(root: Project): Project[] {
  const hasScript = ({ manifest }: Project): boolean =>
    Object.keys(manifest.scripts).some((name) => name.startsWith('start'));
  return root.workspaces().filter((one) => hasScript(one) && findStart(one) !== undefined);
}

function noStart(project: Project): Obstacle {
  if (!project.has('package.json'))
    return {
      kind: 'start',
      message: 'the folder has no package main of Go',
      remedy:
        'add a command that starts the server, such as cmd/server/main.go; for tests, run init without flags on a folder with _test.go files',
    };
  const commands = serversIn(project).map(({ folder }) => `splitbrain init ${shellWord(shown(folder))}`);
  return commands.length > 0
    ? {
        kind: 'start',
        message: 'the workspace has several applications',
        remedy: `choose one: ${commands.join(', or ')}`,
      }
    : {
        kind: 'start',
        message: 'package.json has no start script, bin or main that runs a server with Node',
        remedy: unlessCluster('add a script such as "start:prod": "node server.js", or name the folder of the server'),
      };
}
