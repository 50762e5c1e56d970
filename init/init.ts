import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';
import type { InitReport, Obstacle } from '../report/json/init-report.js';
import { shellWord } from '../report/shell-words.js';
import { checkFolder, namesIn, readText, shown, writeNew } from '../runner/input/files/files.js';
import type { Executor } from '../runner/workers/pool/executor.js';
import { amend, listenerOf } from './amend.js';
import type { RequestSources } from './client/derive-job.js';
import { toleratedNotes } from './diagnose.js';
import { FOLDER, stubName, type Draft, type ManifestObstacle } from './draft.js';
import { Project } from './project.js';
import { readManifests } from './read-manifests.js';
import { checkSources, portIn, Requests } from './requests.js';
import { findStart } from './start-command.js';
import { scenarioText, stubText, withClient, withoutClient } from './templates.js';
import { unreachable } from './trial-failure.js';
import type { TrialStart } from './trial-start.js';
import { Trials, type Candidate } from './trials.js';

const SCENARIO = 'scenario.yaml';
const CLIENT = 'client.mjs';
const DERIVATIONS_MAX = 3;
/** A request that is a comment, as in `# - { request: logout }`, or that is listed with its `error`. */
const SET_ASIDE = /^\s*(# - \{ request:|- \{ request:.*, error: )/gm;
/** The name of a client that `init` has written, such as `./client-2.mjs`. */
const OWN_CLIENT = /^\.\/(client(-\d+)?\.mjs)$/;
/** These capture the 2 of `scenario-2.yaml`, and the second also that of `client-2.mjs`. */
const SCENARIO_NUMBER = /^scenario-([1-9]\d?)\.yaml$/;
const FILE_NUMBER = /^(?:scenario|client)-([1-9]\d?)\./;

const mapping = z.record(z.string(), z.unknown()).catch({});
/** The fields in which a user removes obstacles. The trial reports the errors of an invalid scenario. */
const editsSchema = z.object({
  nodes: z.array(z.string()).catch([]),
  client: z.string().catch(''),
  env: mapping,
  replace: mapping,
});

/** The collaborators of one `init`. */
interface Work {
  readonly draft: Draft;
  readonly trials: Trials;
  readonly requests: Requests;
  readonly write: (name: string, text: string) => void;
}

/**
 * Writes a scenario for the application in a folder, unless there is one, and reports the obstacles to its start.
 * @throws UsageError if the folder has no `go.mod` or valid `package.json`, a source is invalid, or a file cannot be written
 */
export async function init(folder: string, sources: RequestSources, executor: Executor): Promise<InitReport> {
  const project = applicationAt(folder);
  await checkSources(sources);
  const start = findStart(project);
  const draft = readManifests(project, start);
  const pathOf = (name: string): string => shown(project.path(join(FOLDER, name)));
  const [written, kept]: [string[], string[]] = [[], []];
  const write: Work['write'] = (name, text) =>
    void (!existsSync(pathOf(name)) && writeNew(pathOf(name), text) ? written : kept).push(pathOf(name));
  const scenario = pathOf(latestScenario(project));
  const edited = existsSync(scenario) ? readText(scenario) : undefined;
  const standing = draft.obstacles.filter((obstacle) => edited === undefined || stands(obstacle, edited));
  const obstacles = standing.map(({ kind, message, remedy }) => ({ kind, message, remedy }));
  const common = { read: draft.read.map(shown), written, kept, notes: edited === undefined ? draft.notes : [] };
  if (start === undefined && edited === undefined)
    return {
      scenario: null,
      ...common,
      listening: [],
      served: [],
      failed: [],
      obstacles: [noStart(project), ...obstacles],
    };

  checkFolder(pathOf(''));
  const trials = new Trials(scenario, executor);
  for (const { kind, packages = [] } of standing) {
    if (kind === 'build' && start?.fromSource !== undefined) trials.commands.set(start.command, start.fromSource);
    if (kind === 'install') for (const name of packages) trials.excused.add(name);
  }
  const requests = new Requests(scenario, project.folders, sources, executor);
  const work = { draft, trials, requests, write };
  const trial = await (edited === undefined ? create(work) : recheck(edited, work)).finally(() => requests.close());
  const derived = requests.report();
  // Without its packages or its build, a command cannot even be checked.
  const isIncomplete = standing.some(({ kind }) => kind === 'install' || kind === 'build');
  const isOverruled = trials.haveServed(trial);
  const overruled = isOverruled ? obstacles.filter(({ kind }) => kind !== 'build') : [];
  return {
    scenario: pathOf(latestScenario(project)),
    ...common,
    read: [...common.read, ...derived.read],
    notes: [
      ...common.notes,
      ...overruled.map(({ message }) => `The application serves, although ${message}.`),
      ...toleratedNotes(trial),
      ...derived.notes,
      ...(requests.derived ? [] : setAsideNotes(edited)),
    ],
    listening: trial.listening.map(({ node, port }) => ({ node, port })),
    served: [...trial.requests].flatMap(([name, error]) => (error === null ? [name] : [])).sort(),
    failed: derived.failed,
    obstacles: [
      ...(isOverruled ? [] : obstacles),
      ...derived.obstacles,
      ...trials.obstacles.filter(({ kind }) => !(isIncomplete && kind === 'scenario')),
    ],
  };
}

/** The files depend on the trials and are never overwritten, so they are written last. */
async function create({ draft, trials, requests, write }: Work): Promise<TrialStart> {
  for (const [name, text] of draft.files) write(name, text);
  const candidate: Candidate = {
    nodes: draft.nodes,
    text: () => requests.onTrial(scenarioText(draft, true), draft.port),
    learn(trial) {
      amend(draft, trial);
      requests.learn(trial);
    },
  };
  // Without its build, an application runs from its sources. If they do not start, the build may still help.
  const command = draft.commands.pop()!;
  const source = trials.commands.get(command);
  draft.commands.push(source ?? command);
  let trial = await trials.run(candidate);
  if (!trials.allowRequests(trial)) draft.commands.splice(-1, 1, command);
  else if (source !== undefined) draft.notes.push(`The scenario runs the source file ${source}, and needs no build.`);
  const client = draft.project.text(join(FOLDER, CLIENT));
  // Requests reach hosts that a start does not, and may succeed once those have their stand-ins.
  for (
    let tries = 0, text = '';
    trials.allowRequests(trial) && tries < DERIVATIONS_MAX && text !== scenarioText(draft, true);
    tries++
  ) {
    text = scenarioText(draft, true);
    const { connections = [], databases = [] } = (await requests.derive(text, draft.port)) ?? {};
    amend(draft, { ...trial, connections, databases });
  }
  if (requests.areUsable) trial = await trials.run(candidate);
  const clientName =
    requests.derived && client !== '' && client !== requests.clientText(draft.port)
      ? numbered(CLIENT, nextNumber(draft.project))
      : CLIENT;
  write(SCENARIO, withClient(scenarioText(draft), `./${clientName}`, requests.derived));
  write(clientName, requests.clientText(draft.port));
  for (const [host, node] of draft.stubs) write(`${node}.mjs`, stubText(host));
  return trial;
}

/** Checks an existing scenario. New requests go into a copy of it, with the next number. */
async function recheck(text: string, { draft, trials, requests, write }: Work): Promise<TrialStart> {
  const { project } = draft;
  const { nodes, client: clientFile } = editsIn(text);
  const client = project.text(join(FOLDER, clientFile));
  const ownName = OWN_CLIENT.exec(clientFile)?.[1];
  const isDeleted = ownName !== undefined && client === '';
  const wantsRequests = isDeleted || requests.supersede(client);
  let port = portIn(client) ?? draft.port;
  write(latestScenario(project), text);
  const hosts = new Set<string>();
  const learn = (trial: TrialStart): void => {
    for (const { host, needsStub } of unreachable(trial)) if (needsStub) hosts.add(host);
    port = listenerOf(trial, port)?.port ?? port;
    requests.learn(trial);
  };
  let trial = await trials.run({ nodes, text: () => (isDeleted ? withoutClient(text) : text), learn });
  if (wantsRequests && trials.allowRequests(trial)) await requests.derive(text, port);
  if (requests.derived) {
    if (requests.areUsable) trial = await trials.run({ nodes, text: () => requests.onTrial(text, port), learn });
    const number = nextNumber(project);
    write(numbered(SCENARIO, number), withClient(text, `./${numbered(CLIENT, number)}`, requests.derived));
    write(numbered(CLIENT, number), requests.clientText(port));
  } else if (ownName !== undefined) {
    write(ownName, requests.clientText(port));
    if (isDeleted) trial = await trials.run({ nodes, text: () => text, learn });
  }
  for (const host of hosts) write(`${stubName(host, nodes)}.mjs`, stubText(host));
  return trial;
}

function setAsideNotes(scenario = ''): string[] {
  const count = scenario.match(SET_ASIDE)?.length;
  return count
    ? [`Requests that the scenario sets aside were not tried: ${count}. To derive them again, delete the client.`]
    : [];
}

function numbered(name: string, number: number): string {
  return number === 1 ? name : name.replace('.', `-${number}.`);
}

function highestNumber(project: Project, pattern: RegExp): number {
  return Math.max(1, ...namesIn(project.path(FOLDER)).map((name) => Number(pattern.exec(name)?.[1] ?? 1)));
}

function latestScenario(project: Project): string {
  return numbered(SCENARIO, highestNumber(project, SCENARIO_NUMBER));
}

function nextNumber(project: Project): number {
  return highestNumber(project, FILE_NUMBER) + 1;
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
      message: 'the Go module has no package main',
      remedy: 'add a command that starts the server, such as cmd/server/main.go',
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
        remedy: 'add a script such as "start:prod": "node server.js", or name the folder of the server',
      };
}

function editsIn(text: string): z.output<typeof editsSchema> {
  try {
    return editsSchema.parse(parse(text, { logLevel: 'error' }));
  } catch {
    return editsSchema.parse({});
  }
}

function stands({ packages = [], variable, command }: ManifestObstacle, scenario: string): boolean {
  const { env, replace } = editsIn(scenario);
  if (packages.length > 0 && packages.every((name) => name in replace)) return false;
  if (variable !== undefined && (env[variable[0]] ?? variable[1]) !== variable[1]) return false;
  return command === undefined || scenario.includes(command);
}
