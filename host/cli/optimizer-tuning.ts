import { setFlagsFromString } from 'node:v8';
import { isProgramStep } from '../../engine/programs/step-name.js';
import type { Job } from '../workers/pool/jobs.js';
import type { JobObserver } from '../workers/pool/pool.js';

/** The phase of a command, which selects the flags of V8's optimizing compiler. */
type Phase = 'starting' | 'searching' | 'shrinking' | 'measuring';

/** A search lets the heap grow faster and keeps its bytecode, so that it collects garbage and compiles less often. */
const HEAP_FLAGS = ['--no-parallel-scavenge', '--heap-growing-percent=200', '--no-flush-bytecode'];

/** Node rejects flags that V8 does not know, so they are set only on the version on which they were measured. */
const MEASURED_NODE = 26;

/** `searching` must set every flag that an earlier phase sets. */
const FLAGS_BY_PHASE: Readonly<Record<Phase, readonly string[]>> = {
  starting: ['--invocation-count-for-turbofan=30000', '--invocation-count-for-maglev=10000'],
  searching: [
    '--invocation-count-for-turbofan=30000',
    '--invocation-count-for-maglev=400',
    '--max-inlined-bytecode-size-cumulative=920',
    ...HEAP_FLAGS,
  ],
  shrinking: ['--invocation-count-for-turbofan=30000', '--max-inlined-bytecode-size-cumulative=150'],
  measuring: ['--invocation-count-for-turbofan=30000', ...HEAP_FLAGS],
};

/** A run that lasts longer than this repays the optimizer. */
const SHORT_RUN_MS = 400;

/** The phase of each job that benefits. Commands without such jobs, such as `check`, keep V8's defaults. */
const PHASE_BY_JOB: Readonly<Partial<Record<Job['kind'], Phase>>> = {
  run: 'starting',
  replay: 'starting',
  seeds: 'searching',
  'fix-plan': 'searching',
  zoo: 'searching',
  repros: 'shrinking',
  'write-out': 'shrinking',
  chain: 'shrinking',
  measure: 'measuring',
  'cap-cut': 'measuring',
  'cap-costs': 'measuring',
  'cap-scenario': 'measuring',
};

/**
 * Delays V8's optimizing compiler. A simulation runs thousands of functions that are each only warm, and optimizing
 * them takes up to half of a command's CPU time.
 *
 * The flags belong to the whole process, and are never restored, so only the command may use this class. Nothing changes
 * before the first step, because V8 rejects the precompiled code of Node's own modules once a flag differs.
 */
export class OptimizerTuning implements JobObserver {
  private phase: Phase | undefined;
  /** A user who passes flags to Node keeps control of them. */
  private readonly mayTune = process.execArgv.length === 0 && parseInt(process.versions.node) === MEASURED_NODE;

  announced(job: Job, handler: string): void {
    const phase = PHASE_BY_JOB[job.kind];
    if (this.phase !== undefined || phase === undefined) return;
    // A program's first step may compile TypeScript or WebAssembly, which needs the optimizer.
    if (phase === 'starting' && isProgramStep(handler)) return this.enter('searching');
    this.enter(phase);
    if (phase === 'starting') setTimeout(() => this.enter('searching'), SHORT_RUN_MS).unref();
  }

  started(job: Job): void {
    // The other jobs of a study are short, and `measuring` would not undo their flags.
    if (this.phase === 'measuring') return;
    const phase = PHASE_BY_JOB[job.kind] ?? 'searching';
    if (this.phase !== undefined) this.enter(phase === 'starting' ? 'searching' : phase);
    // A built-in store runs without the watchdog, and so announces no handler.
    else if (job.kind === 'cap-cut') setTimeout(() => this.enter(phase), SHORT_RUN_MS).unref();
  }

  private enter(phase: Phase): void {
    if (phase === this.phase) return;
    this.phase = phase;
    if (this.mayTune) for (const flag of FLAGS_BY_PHASE[phase]) setFlagsFromString(flag);
  }
}
