import { isDeepStrictEqual } from 'node:util';
import { MISSING_CHECK, TO_DO } from '../../../../harness/check/to-do.js';
import type { InitReport, Obstacle } from '../../../../analysis/report/json/init-report.js';
import { shown } from '../../../input/files/files.js';
import { checkFolder } from '../../../output/check-outputs.js';
import { RunawayHandler, type Executor } from '../../../workers/pool/executor.js';
import { diagnose } from '../diagnose.js';
import { addressText, isLocal } from '../draft.js';
import { markedAsFailed, numbered, SCENARIO, toDosIn, type ScenarioFolder } from '../scenario-folder.js';
import { submitJob } from '../submit-job.js';
import { stubText } from '../templates.js';
import { unreachable } from '../trial-failure.js';
import { emptyTrialStart } from '../trial-start.js';
import { clientPorts, clientTargets } from './client-ports.js';
import { ClusterDraft } from './cluster-draft.js';
import { clusterEditsIn, UNLEARNED, unlearnedTask, withoutEdited } from './cluster-edits.js';
import { clusterText, notCheckedText, workloadComment } from './cluster-files.js';
import { emptyClusterTrial, type ClusterTrial } from './cluster-trial.js';
import type { Cluster } from './find-cluster.js';
import { electionFields, findElection, periodOf, type Election, type TryWith } from './find-election.js';
import { routesInFolder } from './routes.js';
import { starterClient } from './starter-client.js';

const STARTS_MAX = 8;
/** A start gets the longer time only if some node has not opened a port after the shorter one. */
const START_TIME = { short: '3s', long: '60s' };
/** A run has time to settle at its start, under faults, and after them. */
const PERIODS_PER_RUN = 3;
const WITH_NODE_FLAG = 'best with one --node "NAME=value COMMAND ARGS" for each node, so that init learns the rest';
const INPUT_ADVICE =
  'nobody types into a simulated process; see "Programs that wait for input" in docs/guides/clusters.md';
const PEERS_MIN = 3;
const UNKNOWN_ELECTION: Election = { rules: undefined, settleSeconds: 5 };
/** The obstacles of a single server that do not apply: a node may use only UDP, and its peers may start later. */
const OF_SINGLE_SERVER: readonly Obstacle['kind'][] = ['listen', 'connection', 'host'];

/** Writes the scenario of a cluster. It is not written while packages are missing, because nothing could be learned. */
export async function initCluster(folder: ScenarioFolder, cluster: Cluster, executor: Executor): Promise<InitReport> {
  return writeCluster(folder, new ClusterDraft(folder.project, cluster), cluster, executor);
}

/** Writes the next scenario of a cluster, once the user's remedies let it start. */
export async function resumeCluster(
  folder: ScenarioFolder,
  text: string,
  cluster: Cluster,
  executor: Executor,
): Promise<InitReport> {
  const report = await recheckCluster(folder, text, executor);
  // A crash may be due to an address that is yet to be learned.
  const edits = report.obstacles.every(({ kind }) => kind === 'crash') ? clusterEditsIn(text) : undefined;
  if (edits === undefined) return report;
  // The remedy was outside the scenario, as for a failed build, so files and servers can be learned too.
  if (folder.hasFailedAttempt) return initCluster(folder, cluster, executor);
  const draft = new ClusterDraft(folder.project, cluster, edits);
  const hasSameNodes = isDeepStrictEqual(new Set(report.cluster?.nodes), new Set(draft.replicas));
  return hasSameNodes ? writeCluster(folder, draft, cluster, executor) : report;
}

async function writeCluster(
  folder: ScenarioFolder,
  draft: ClusterDraft,
  { commands }: Cluster,
  executor: Executor,
): Promise<InitReport> {
  checkFolder(folder.pathOf(''));
  for (const [name, text] of draft.files) folder.write(name, text);
  const tryWith: TryWith = (fields) => runTrial(folder, clusterText(draft, fields, true), executor);
  const started = await learnAddresses(draft, tryWith);
  const facts = { read: draft.read.map(shown), notes: draft.notes };
  const hasStarted = obstaclesIn(started).length === 0;
  if (!hasStarted && draft.edits !== undefined) return reportOf(folder, started, folder.latestText ?? '');
  if (!hasStarted && draft.obstacles.length > 0) {
    const obstacles = draft.obstacles.map(({ kind, message, remedy }) => ({ kind, message, remedy }));
    return { ...reportOf(folder, started, ''), ...facts, scenario: null, obstacles };
  }
  const routes = draft.sourceFolders.flatMap(routesInFolder);
  const election = hasStarted ? await findElection(draft, started, routes, tryWith) : UNKNOWN_ELECTION;
  const fields = withoutEdited(runFields(draft, election), runFields(draft, UNKNOWN_ELECTION), draft.edits?.fields);
  const trial = await tryWith(fields);
  const starter = starterClient(draft, routes, trial.labels);
  const ports = await clientPorts(started, routes, tryWith, starter.speaksHttp);
  folder.discardFailedAttempt();
  const number = folder.latestText === undefined ? 1 : folder.nextNumber;
  const client = starter.fileName(number);
  const clientText = starter.text(ports);
  const { unknown, closed } = unansweredAddresses(draft, trial);
  if (closed.length > 0)
    draft.notes.push(`Nodes connect to ports that their peers never opened in a test run: ${closed.join(', ')}.`);
  draft.notes.push(...inputNote(trial));
  const notChecked = new Map([
    ...inputTask(trial),
    ...remainingWork(election, unknown, client),
    ...(draft.edits?.limits ?? draft.notChecked),
  ]);
  if (!hasStarted) notChecked.set(UNLEARNED, TO_DO + unlearnedTask(commands));
  const targets = clientTargets(election.rules?.nodes ?? draft.replicas, ports);
  const text =
    clusterText(draft, fields) +
    notCheckedText(notChecked) +
    workloadComment(client, targets, election.rules ? periodOf(election) : 1);
  folder.write(numbered(SCENARIO, number), hasStarted ? text : markedAsFailed(text, clientText));
  folder.write(client, clientText);
  for (const [host, node] of draft.stubs) folder.write(`${node}.mjs`, stubText(host));
  return { ...reportOf(folder, trial, text, election.rules?.matches), ...facts };
}

/** Runs the existing scenario of a cluster, and reports what is left to do. */
export async function recheckCluster(folder: ScenarioFolder, text: string, executor: Executor): Promise<InitReport> {
  folder.write(folder.latestName, text);
  return reportOf(folder, await runTrial(folder, text, executor), text);
}

async function runTrial(folder: ScenarioFolder, source: string, executor: Executor): Promise<ClusterTrial> {
  try {
    return await submitJob(executor, 'tryCluster', { target: folder.pathOf(folder.latestName), source });
  } catch (error) {
    if (!(error instanceof RunawayHandler)) throw error;
    return emptyClusterTrial({ ...emptyTrialStart(), stage: 'run', crash: error.message });
  }
}

/** Starts the cluster until nothing new shows. A node may crash for lack of an address, so it is restarted. */
async function learnAddresses(draft: ClusterDraft, tryWith: TryWith): Promise<ClusterTrial> {
  let until = START_TIME.short;
  for (let starts = 1; ; starts++) {
    const before = clusterText(draft, { until });
    const trial = await tryWith({ until, onFailure: 'restart', restartDelayMs: 1000 });
    draft.learn(trial);
    if (idleNodes(trial).length > 0) until = START_TIME.long;
    if (starts === STARTS_MAX || clusterText(draft, { until }) === before) return trial;
  }
}

function idleNodes({ start, ports, senders }: ClusterTrial): string[] {
  return start.programs.filter((name) => !senders.has(name) && !ports.some(({ node }) => node === name));
}

function runFields(draft: ClusterDraft, election: Election): Record<string, unknown> {
  return {
    ...electionFields(draft, election),
    until: `${PERIODS_PER_RUN * periodOf(election) + 1}s`,
    swarm: { permanent: expendableNodes(draft, election) },
  };
}

/** Replicas are there to outlive each other, whereas a coordinator may need every one of its participants. */
function expendableNodes({ peers, members }: ClusterDraft, { rules }: Election): readonly string[] | false {
  const replicas = rules?.nodes ?? (peers.length === members.length ? peers : []);
  return replicas.length >= PEERS_MIN && replicas;
}

/** Nodes that read their input and send nothing probably act only on typed commands. */
function inputTask(trial: ClusterTrial): [string, string][] {
  const isIdle = trial.readers.size > 0 && trial.senders.size === 0;
  return isIdle ? [['typed commands', TO_DO + waitingForInput(trial)]] : [];
}

function inputNote(trial: ClusterTrial): string[] {
  return trial.readers.size > 0 && trial.senders.size > 0 ? [`${waitingForInput(trial)}.`] : [];
}

function waitingForInput({ readers }: ClusterTrial): string {
  return `${[...readers].join(', ')} ${readers.size === 1 ? 'waits' : 'wait'} for standard input, but ${INPUT_ADVICE}`;
}

function remainingWork({ rules, doubt }: Election, unknown: readonly string[], client: string): [string, string][] {
  const work = new Map<string, string>();
  if (unknown.length > 0) work.set('other peers', `no node answers at ${unknown.join(', ')}; add nodes or addresses`);
  if (rules?.namesLeader !== true)
    work.set(MISSING_CHECK.leader, 'if the nodes elect one, add status or logs.leader, and agreedLeader');
  if (doubt !== undefined) work.set('the rules for roles', `correct them, unless this is a bug: ${doubt}`);
  work.set(MISSING_CHECK.results, `fill in ${client}, and uncomment the end of the scenario`);
  return Array.from(work, ([subject, task]) => [subject, TO_DO + task]);
}

/** A closed port of a member is no missing peer: a node may open that port only while it leads. */
function unansweredAddresses(
  draft: ClusterDraft,
  { start, ports }: ClusterTrial,
): Record<'unknown' | 'closed', string[]> {
  const isServed = (host: string, port: number | undefined): boolean =>
    ports.some((own) => own.port === port && (own.node === (draft.addresses.get(host) ?? host) || isLocal(host)));
  const unknown: string[] = [];
  const closed: string[] = [];
  for (const { host, port, backend } of unreachable(start)) {
    if (backend !== undefined || isServed(host, port)) continue;
    const list = draft.hasHost(host) ? closed : unknown;
    list.push(port === undefined ? host : addressText(host, port));
  }
  return { unknown, closed };
}

function obstaclesIn(trial: ClusterTrial): Obstacle[] {
  const { start } = trial;
  const idle = idleNodes(trial);
  const found = diagnose({ trial: start, isPatched: false }, undefined, start.programs).filter(
    ({ kind }) => !OF_SINGLE_SERVER.includes(kind),
  );
  if (found.length === 0 && idle.length > 0) {
    const message = `these nodes neither open a port nor send anything: ${idle.join(', ')}`;
    const output = trial.lines.filter(({ node }) => node === idle[0]).map(({ text }) => text);
    return [
      {
        kind: 'listen',
        message,
        remedy: `correct their commands or variables, ${WITH_NODE_FLAG}${trial.readers.size > 0 ? `; ${waitingForInput(trial)}` : ''}`,
        output: output.slice(-5),
      },
    ];
  }
  if (found.length !== 1 || found[0]!.kind !== 'crash') return found;
  const remedy =
    idle.length > 0
      ? `correct the command or the variables, ${WITH_NODE_FLAG}`
      : 'all nodes had started, so this may be your first bug; to look past it, add onFailure: restart to the scenario';
  return [{ ...found[0]!, remedy }];
}

function reportOf(
  folder: ScenarioFolder,
  trial: ClusterTrial,
  text: string,
  roles: readonly string[] = [],
): InitReport {
  const { start, ports, violation, finishedToDos } = trial;
  return {
    scenario: folder.pathOf(folder.latestName),
    read: [],
    written: folder.written,
    kept: folder.kept,
    listening: ports.map(({ node, port }) => ({ node, port })),
    served: [...start.requests].flatMap(([name, error]) => (error === null ? name : [])),
    failed: [],
    obstacles: obstaclesIn(trial),
    notes: violation === undefined ? [] : [`A test run fails a check: ${violation}`],
    cluster: { nodes: [...start.programs], roles: [...roles], toDo: toDosIn(text, finishedToDos) },
  };
}
