import { posix } from 'node:path';
import { stringify } from 'yaml';
import type { InitReport, Obstacle } from '../../../analysis/report/json/init-report.js';
import { posixWord, shellWord } from '../../../analysis/report/shell-words.js';
import { shown } from '../../input/files/files.js';
import { checkFolder } from '../../output/check-outputs.js';
import { RunawayHandler, type Executor } from '../../workers/pool/executor.js';
import { errorObstacle } from './diagnose.js';
import { goTestFolders, isGoLibrary } from './go-commands.js';
import type { Project } from './project.js';
import { editsIn, type ScenarioFolder } from './scenario-folder.js';
import type { Start } from './start-command.js';
import { submitJob } from './submit-job.js';
import { parseScenario, scenarioName } from './templates.js';

const LISTED_MAX = 8;
/** A whole suite can take minutes, so the trial only builds it and lets it begin. */
const TRIAL_LENGTH = '5s';
const GO_TEST = /\bgo\s+test\b/;

/** True if a folder's scenario runs `go test`, or should do so once it is written. */
export function runsGoTests({ project, latestText }: ScenarioFolder, start: Start | undefined): boolean {
  if (latestText !== undefined) return GO_TEST.test(editsIn(latestText).programs);
  const startsNode = start !== undefined && start.otherGoCommands === undefined;
  return project.goMod !== '' && !startsNode && isGoLibrary(project);
}

/** Writes a scenario that runs the tests of a Go package, unless there is one, and tries to start them. */
export async function fromGoTests(folder: ScenarioFolder, executor: Executor): Promise<InitReport> {
  const { project, latestName, latestText } = folder;
  const [tested = '.', ...others] = latestText === undefined ? goTestFolders(project) : [];
  const text = latestText ?? scenarioOf(project, tested);
  const scenario = folder.pathOf(latestName);
  checkFolder(folder.pathOf(''));
  folder.write(latestName, text);
  const { obstacles, notes } = await startTests(scenario, text, executor);
  return {
    scenario,
    tests: editsIn(text).programs,
    read: project.moduleFile === undefined ? [] : [shown(project.moduleFile)],
    written: folder.written,
    kept: folder.kept,
    notes: [...otherPackagesNote(project, others), ...notes],
    listening: [],
    served: [],
    failed: [],
    obstacles,
  };
}

function scenarioOf(project: Project, tested: string): string {
  const fields = {
    name: scenarioName(project.path(tested)),
    summary: 'The tests pass under every schedule.',
    nodes: 1,
    programs: `go test ${posixWord(posix.join('..', tested))}`,
  };
  return `${stringify(fields)}until: 11m # longer than -timeout, whose default is 10m\n`;
}

async function startTests(
  target: string,
  text: string,
  executor: Executor,
): Promise<{ readonly obstacles: Obstacle[]; readonly notes: string[] }> {
  const document = parseScenario(text);
  document.set('until', TRIAL_LENGTH);
  try {
    const trial = await submitJob(executor, 'startOnTrial', { target, source: document.toString(), excused: [] });
    const obstacles = trial.errors.map((error) => errorObstacle({ ...trial, stage: 'run' }, error));
    const hasFailed = trial.crash !== null && obstacles.length === 0;
    return { obstacles, notes: hasFailed ? [`The first schedule already fails: ${trial.crash}`] : [] };
  } catch (error) {
    if (!(error instanceof RunawayHandler)) throw error;
    const remedy = 'if a test is meant to compute for so long, leave it out with -skip in the scenario';
    return { obstacles: [{ kind: 'crash', message: error.message, remedy }], notes: [] };
  }
}

function otherPackagesNote(project: Project, folders: readonly string[]): string[] {
  if (folders.length === 0) return [];
  const paths = folders.slice(0, LISTED_MAX).map((folder) => shellWord(shown(project.path(folder)) || '.'));
  const more = folders.length > LISTED_MAX ? ` and ${folders.length - LISTED_MAX} more` : '';
  return [`A scenario runs one package. For another, give init its folder: ${paths.join(', ')}${more}.`];
}
