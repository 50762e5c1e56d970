import type { HostServices } from '../../../engine/index.js';
import { nodeKindOf } from '../../../engine/protocol/node-kind.js';
import { loadScenario } from '../../input/loading/load.js';
import { locateFrame } from '../../input/loading/user-sources.js';
import { toolActivity } from '../../../base/node/tool-activity.js';
import { coverageIdOf } from '../code-coverage/measured-job.js';
import { announcingKeys } from './announcing-keys.js';
import { LOADING, SHARED, type Job, type WorkerMessage } from './jobs.js';
import { awaitLateHandlers } from './late-handlers.js';
import { addsFaults } from '../../../harness/swarm/adds-faults.js';

/**
 * The jobs that this worker runs. History checks run in `check-worker.ts`, which starts faster, and grading runs in a
 * separate process.
 */
export type RunningJob = Exclude<Job, { kind: 'check' | 'grade' }>;

/** The services that the jobs of one thread share. */
export interface JobContext {
  readonly host: HostServices;
  readonly load: typeof loadScenario;
  /** Loads code under the watchdog, because a scenario file's top-level code may hang. */
  readonly underWatch: <T>(loaded: () => Promise<T>) => Promise<T>;
  /** The memory through which the pool monitors and cancels a job. */
  readonly progress: Int32Array;
  readonly post: (message: WorkerMessage) => void;
}

/** The services that a job of the kind `module` gets. */
export type JobServices = Pick<JobContext, 'load' | 'host'>;
type ModuleJob = (input: unknown, services: JobServices) => Promise<unknown>;

const ENVIRONMENT = { platform: `${process.platform}-${process.arch}`, node: process.versions.node };

export function jobContext(
  progress: Int32Array,
  post: JobContext['post'],
  clock: Pick<HostServices, 'now'>,
): JobContext {
  const keyOf = announcingKeys(post);
  let watched = 0;
  toolActivity.subscribe((isBuilding) => {
    watched = Atomics.exchange(progress, SHARED.handler, isBuilding ? 0 : watched);
  });
  const underWatch: JobContext['underWatch'] = async (loaded) => {
    Atomics.store(progress, SHARED.handler, LOADING);
    try {
      return await loaded();
    } finally {
      Atomics.store(progress, SHARED.handler, 0);
    }
  };
  const load: typeof loadScenario = (target, source) => underWatch(() => loadScenario(target, source));
  return {
    host: { ...clock, environment: ENVIRONMENT, progress, keyOf, locate: locateFrame },
    load,
    underWatch,
    progress,
    post,
  };
}

export async function runJob(job: RunningJob, context: JobContext): Promise<unknown> {
  const run = async (): Promise<unknown> => {
    const result = await execute(job, context);
    await awaitLateHandlers();
    return result;
  };
  const id = coverageIdOf(job);
  return id === undefined ? run() : (await import('../code-coverage/with-coverage.js')).withCoverage(id, run);
}

/**
 * Runs a job. The code for each kind of job is loaded on first use.
 *
 * A job that runs a user's scenario must start each simulation with `inMacrotask`, because programs cannot be simulated
 * after an `await`. `tests/host/workers/program-jobs.test.ts` does not compile until it covers every kind of job.
 */
async function execute(job: RunningJob, { host, load, underWatch, progress, post }: JobContext): Promise<unknown> {
  switch (job.kind) {
    case 'run':
      return (await import('../jobs/run-job.js')).executeRun(job, load, host, (done, time) =>
        post({ type: 'progress', done, ...(time && { time }) }),
      );
    case 'replay':
      return (await import('../jobs/replay-job.js')).executeReplay(job, load, host);
    case 'verify':
      return (await import('../jobs/verify-job.js')).executeVerify(job, load, host);
    case 'module':
      return ((await import(job.url)) as Record<string, ModuleJob>)[job.name]!(job.input, { load, host });
    case 'seeds':
      return (await import('../jobs/seeds-job.js')).executeSeeds(job, load, host, progress, post);
    case 'invariants':
      return (await import('../jobs/invariants-job.js')).executeInvariants(job, load, host);
    case 'outside-state':
      return (await import('../jobs/outside-state-job.js')).executeOutsideState(job, load, host);
    case 'has-swarm':
      return hasSwarm(job, load);
    case 'load-trial':
      return (await import('../jobs/measure-job.js')).executeLoadTrial(job, load, host);
    case 'test-quorums':
    case 'thresholds':
    case 'first-leader':
      return (await import('../jobs/measure-job.js')).probeProtocol(job, load, host);
    case 'protocol-traits':
    case 'part-names':
      return (await import('../jobs/measure-job.js')).inspectConfiguration(job, load, host);
    case 'replayed-service':
      return (await import('../jobs/replayed-service-job.js')).executeReplayedService(job, load, host);
    case 'program-files':
      return nodeKindOf((await load(job.target)).protocol).files ?? [];
    case 'fix-plan':
    case 'variation':
      return (await import('../jobs/fix-job.js')).executeFixJob(job, load, host);
    case 'counterexample':
      return (await import('../jobs/counterexample-job.js')).executeCounterexample(job, load);
    case 'cap-cut':
    case 'cap-costs':
    case 'cap-scenario':
      return (await import('../jobs/cap-job.js')).executeCap(job, load, host);
    case 'zoo':
      return (await import('../jobs/zoo-job.js')).executeZoo(job, host, progress, progressTo(post));
    case 'generic-bug':
    case 'generic-control':
      return executeGenericZoo(job, { host, progress }, progressTo(post));
    case 'script-repro':
      return (await import('../jobs/script-repro-job.js')).executeScriptRepro(job, load, host);
    case 'script':
      return (await import('../jobs/script-job.js')).executeScript(job, load, host);
    case 'lesson':
      return (await import('../jobs/lesson-job.js')).executeLesson(job, load);
    case 'maelstrom':
      return (await import('../../programs/real/maelstrom/maelstrom-job.js')).executeMaelstrom(job, host);
    case 'follow':
      return (await import('../jobs/follow-job.js')).executeFollow(job, load, host);
    case 'measure':
      return (await import('../jobs/measure-job.js')).executeMeasure(job, load, host, progressTo(post));
    case 'measure-seeds':
      return (await import('../jobs/measure-job.js')).executeMeasureSeeds(job, load, host);
    case 'submission':
      return executeSubmission(job.file, underWatch);
    case 'mutants':
    case 'trials':
      return executeMutation(job, { host, underWatch, progress });
    default:
      // The parameter's type admits only the jobs that run repros, so a new kind needs a case.
      return (await import('../jobs/repros-job.js')).executeReproJob(job, load, host);
  }
}

async function hasSwarm(job: Extract<RunningJob, { kind: 'has-swarm' }>, load: JobContext['load']): Promise<boolean> {
  const { loadOnce } = await import('../../input/loading/loaded-scenarios.js');
  return addsFaults(await loadOnce(job.target, job.settings, load));
}

function progressTo(post: JobContext['post']): (done: number) => void {
  return (done) => post({ type: 'progress', done });
}

async function executeSubmission(file: string, underWatch: JobContext['underWatch']): Promise<unknown> {
  const { examineSubmission } = await import('../../../teaching/grading/examine-submission.js');
  const { loadExports } = await import('../../input/loading/load-code.js');
  return underWatch(() => examineSubmission(() => loadExports(file)));
}

async function executeGenericZoo(
  job: Extract<RunningJob, { kind: 'generic-bug' | 'generic-control' }>,
  { host, progress }: Pick<JobContext, 'host' | 'progress'>,
  onSeeds: (done: number) => void,
): Promise<unknown> {
  const { executeGenericBug, executeGenericControl } = await import('../jobs/generic-zoo-job.js');
  const services = { host, shared: progress, onSeeds };
  return job.kind === 'generic-bug' ? executeGenericBug(job, services) : executeGenericControl(job, services);
}

async function executeMutation(
  job: Extract<Job, { kind: 'mutants' | 'trials' }>,
  { host, underWatch, progress }: Pick<JobContext, 'host' | 'underWatch' | 'progress'>,
): Promise<unknown> {
  const { executeTrials, listOf, mutableOf } = await import('../../tasks/mutate/mutant-job.js');
  const mutable = await underWatch(() => mutableOf(job.targets));
  return job.kind === 'trials' ? executeTrials(job, mutable, host, progress) : listOf(mutable);
}
