import type * as Main from '../../../host/cli/main.js';
import { getOrInsert } from '../../../base/maps.js';
import { codeVersion } from '../../../host/input/loading/code-version.js';
import type { SubmitOptions } from '../../../host/workers/pool/executor.js';
import type { Job, ResultOf } from '../../../host/workers/pool/jobs.js';
import { settingFiles } from '../../../harness/protocol-settings.js';
import { isCodeFile } from '../../../harness/code-file.js';

const { WorkerPool } = (await import(new URL('../../../dist/cli/main.js', import.meta.url).href)) as typeof Main;

let log: (text: string) => void;

/** Built-in code is never edited, so this pool keeps its optimized code for as long as the process lives. */
const builtInPool = new WorkerPool({ onLog: (text) => log(text) });
const BUILT_IN_KINDS: readonly Job['kind'][] = ['cap-cut', 'cap-costs', 'zoo', 'generic-bug', 'generic-control'];
const CATALOGUE_NAME = /^[\w-]+(\/[\w-]+)+$/;

/** A pool that knows when its workers would behave differently from those of a new command. */
class ReusablePool extends WorkerPool {
  /** For each working directory, the version of each scenario that a worker may have cached. */
  private readonly cached = new Map<string, Map<string, string | undefined>>();

  private get cachedHere(): Map<string, string | undefined> {
    return getOrInsert(this.cached, process.cwd(), () => new Map());
  }

  override submit<J extends Job>(job: J, options?: SubmitOptions): Promise<ResultOf<J>> {
    if (isBuiltIn(job)) return builtInPool.submit(job, options);
    for (const target of [...cachedTargets(job), ...forksOf(job)])
      if (!this.cachedHere.has(target)) this.cachedHere.set(target, codeVersion(target));
    return super.submit(job, options);
  }

  get isStale(): boolean {
    return [...this.cachedHere].some(([target, version]) => codeVersion(target) !== version);
  }
}

/** Returns the files of the protocols that a job puts in place of a scenario's own. */
function forksOf(job: Job): readonly string[] {
  if ('protocol' in job && isCodeFile(job.protocol)) return [job.protocol];
  return settingFiles('settings' in job ? job.settings : 'repro' in job ? job.repro?.settings : undefined);
}

function isBuiltIn(job: Job): boolean {
  if (forksOf(job).length > 0) return false;
  const targets = 'target' in job ? [job.target] : cachedTargets(job);
  return targets.length === 0 ? BUILT_IN_KINDS.includes(job.kind) : targets.every((one) => CATALOGUE_NAME.test(one));
}

/** Returns the scenarios that a worker keeps loaded after this job. */
function cachedTargets(job: Job): readonly string[] {
  if (job.kind === 'seeds' || job.kind === 'has-swarm') return [job.target];
  if (job.kind === 'counterexample') return [job.source.target];
  if ('targets' in job) return job.targets;
  const repros = job.kind === 'repros' ? job.repros : 'repro' in job ? [job.repro] : [];
  return repros.map(({ file, scenario }) => file ?? scenario);
}

let pool: ReusablePool | undefined;
/** A pool prints each warning only once, so it cannot serve another command after a warning. */
let hasWarned = false;

/**
 * Returns the worker pool for the next in-process command. Starting a worker takes about a second, so all tests in a
 * process share one pool. It is replaced when a scenario that it has cached has changed.
 *
 * @param onLog receives what the workers print during this command
 * @param ignoresWarnings true if the command may miss a warning that an earlier command has printed
 */
export async function sharedPool(
  onLog: (text: string) => void,
  ignoresWarnings = false,
): Promise<InstanceType<typeof WorkerPool>> {
  log = onLog;
  if (pool !== undefined && !pool.isStale && (ignoresWarnings || !hasWarned)) return pool;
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
