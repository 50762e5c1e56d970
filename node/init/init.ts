import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';
import type { InitReport, Obstacle } from '../../report/json/init-report.js';
import { shellWord } from '../../report/reproduce.js';
import { checkFolder, readText, shown, writeNew } from '../files/files.js';
import type { Executor } from '../pool/executor.js';
import { amend } from './amend.js';
import { toleratedNotes, unreachable } from './diagnose.js';
import { FOLDER, stubName, type Draft, type ManifestObstacle } from './draft.js';
import { Project } from './project.js';
import { readManifests } from './read-manifests.js';
import { findStart } from './start-command.js';
import { clientText, scenarioText, stubText } from './templates.js';
import type { TrialStart } from './trial-start.js';
import { Trials } from './trials.js';

const SCENARIO = 'scenario.yaml';
const CLIENT = 'client.mjs';

const mapping = z.record(z.string(), z.unknown()).catch({});
/** The fields in which a user removes obstacles. The trial reports the errors of an invalid scenario. */
const editsSchema = z.object({ nodes: z.array(z.string()).catch([]), env: mapping, replace: mapping });

type WriteFile = (name: string, text: string) => void;

/**
 * Writes a scenario for the application in a folder, unless there is one, and reports the obstacles to its start.
 * @throws UsageError if the folder has no valid `package.json`, or a file cannot be written
 */
export async function init(folder: string, executor: Executor): Promise<InitReport> {
  const project = applicationAt(folder);
  const start = findStart(project);
  const draft = readManifests(project, start);
  const pathOf = (name: string): string => shown(project.path(join(FOLDER, name)));
  const [written, kept]: [string[], string[]] = [[], []];
  const write: WriteFile = (name, text) =>
    void (!existsSync(pathOf(name)) && writeNew(pathOf(name), text) ? written : kept).push(pathOf(name));
  const scenario = pathOf(SCENARIO);
  const edited = existsSync(scenario) ? readText(scenario) : undefined;
  const standing = draft.obstacles.filter((obstacle) => edited === undefined || stands(obstacle, edited));
  const obstacles = standing.map(({ kind, message, remedy }) => ({ kind, message, remedy }));
  const common = { read: draft.read.map(shown), written, kept, notes: edited === undefined ? draft.notes : [] };
  if (start === undefined && edited === undefined)
    return { scenario: null, ...common, listening: [], served: [], obstacles: [noStart(project), ...obstacles] };

  checkFolder(pathOf(''));
  const trials = new Trials(scenario, executor);
  for (const { kind, packages = [] } of standing) {
    if (kind === 'build' && start?.fromSource !== undefined) trials.commands.set(start.command, start.fromSource);
    if (kind === 'install') for (const name of packages) trials.excused.add(name);
  }
  const trial = await (edited === undefined ? create(draft, trials, write) : recheck(edited, draft, trials, write));
  // Without its packages or its build, a command cannot even be checked.
  const isIncomplete = standing.some(({ kind }) => kind === 'install' || kind === 'build');
  return {
    scenario,
    ...common,
    notes: [...common.notes, ...toleratedNotes(trial)],
    listening: trial.listening.map(({ node, port }) => ({ node, port })),
    served: [...trial.requests].flatMap(([name, error]) => (error === null ? [name] : [])).sort(),
    obstacles: [...obstacles, ...trials.obstacles.filter(({ kind }) => !(isIncomplete && kind === 'scenario'))],
  };
}

/** The files depend on the trials and are never overwritten, so they are written last. */
async function create(draft: Draft, trials: Trials, write: WriteFile): Promise<TrialStart> {
  for (const [name, text] of draft.files) write(name, text);
  const scratch = mkdtempSync(join(tmpdir(), 'splitbrain-'));
  const text = (): string => {
    const client = join(scratch, `${draft.port}-${CLIENT}`);
    writeFileSync(client, clientText(draft.port));
    return scenarioText(draft, client);
  };
  const learn = (trial: TrialStart): boolean => {
    const before = text();
    amend(draft, trial);
    return text() !== before;
  };
  const trial = await trials
    .run({ nodes: draft.nodes, text, learn })
    .finally(() => rmSync(scratch, { recursive: true }));
  write(SCENARIO, scenarioText(draft));
  write(CLIENT, clientText(draft.port));
  for (const [host, node] of draft.stubs) write(`${node}.mjs`, stubText(host));
  return trial;
}

async function recheck(text: string, draft: Draft, trials: Trials, write: WriteFile): Promise<TrialStart> {
  const { nodes } = editsIn(text);
  write(SCENARIO, text);
  if (text.includes(`./${CLIENT}`)) write(CLIENT, clientText(draft.port));
  const hosts = new Set<string>();
  const learn = (trial: TrialStart): boolean => {
    for (const { host, needsStub } of unreachable(trial)) if (needsStub) hosts.add(host);
    return false;
  };
  const trial = await trials.run({ nodes, text: () => text, learn });
  for (const host of hosts) write(`${stubName(host, nodes)}.mjs`, stubText(host));
  return trial;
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
