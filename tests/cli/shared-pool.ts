import type * as Main from '../../cli/main.js';
import { codeVersion } from '../../node/loading/code-version.js';
import type { SubmitOptions } from '../../node/pool/executor.js';
import type { Job, ResultOf } from '../../node/pool/jobs.js';

const { WorkerPool } = (await import(new URL('../../dist/cli/main.js', import.meta.url).href)) as typeof Main;

/** A pool that knows when its workers would behave differently from those of a new command. */
class ReusablePool extends WorkerPool {
  /** The version of each scenario that a worker may have cached. */
  private readonly versions = new Map<string, string | undefined>();

  override submit<J extends Job>(job: J, options?: SubmitOptions): Promise<ResultOf<J>> {
    for (const target of cachedTargets(job))
      if (!this.versions.has(target)) this.versions.set(target, versionOf(target));
    return super.submit(job, options);
  }

  get isStale(): boolean {
    return [...this.versions].some(([target, version]) => versionOf(target) !== version);
  }
}

/** Returns the scenarios that a worker keeps loaded after this job. */
function cachedTargets(job: Job): readonly string[] {
  if (job.kind === 'seeds') return [job.target];
  if ('targets' in job) return job.targets;
  const repros = job.kind === 'repros' ? job.repros : 'repro' in job ? [job.repro] : [];
  return repros.map(({ file, scenario }) => file ?? scenario);
}

/** Identifies the code that a target refers to in the working directory. A catalogue name has no version. */
function versionOf(target: string): string | undefined {
  const version = codeVersion(target);
  return version && `${process.cwd()} ${version}`;
}

let pool: ReusablePool | undefined;
let log: (text: string) => void;
/** A pool prints each warning only once, so it cannot serve another command after a warning. */
let hasWarned = false;

/**
 * Returns the worker pool for the next in-process command. Starting a worker takes about a second, so all tests in a
 * process share one pool. It is replaced when a scenario that it has cached is edited, or is in another folder.
 *
 * @param onLog receives what the workers print during this command
 */
export async function sharedPool(onLog: (text: string) => void): Promise<InstanceType<typeof WorkerPool>> {
  log = onLog;
  if (pool !== undefined && !pool.isStale && !hasWarned) return pool;
  await pool?.close();
  hasWarned = false;
  pool = new ReusablePool({
    onLog(text) {
      hasWarned ||= text.startsWith('splitbrain: warning');
      log(text);
    },
  });
  return pool;
}
