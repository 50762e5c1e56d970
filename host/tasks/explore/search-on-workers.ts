import { UsageError } from '../../../base/errors.js';
import {
  Coordinator,
  MEMORY_BYTES_DEFAULT,
  type Coordination,
} from '../../../analysis/search/explore/search/coordinator.js';
import type {
  Interruption,
  SearchOptions,
  SearchProgress,
  SearchResult,
} from '../../../analysis/search/explore/search/search-types.js';
import { bytesAt, reservedBytes, VisitedSet } from '../../../analysis/search/explore/search/visited-set.js';
import { knownViolation } from '../../../analysis/search/explore/known-violations.js';
import type { ModelViolation } from '../../../analysis/search/explore/model/build-model.js';
import { mergedCoverage, type ModelCoverage } from '../../../analysis/search/explore/model/limits/coverage.js';
import type { PathStep } from '../../../analysis/search/explore/model/step.js';
import { shown } from '../../input/files/files.js';
import { checkOutputs } from '../../output/check-outputs.js';
import { buildId } from '../../input/loading/build-id.js';
import { codeVersion } from '../../input/loading/code-version.js';
import { ReadLog } from '../../input/loading/file-reads.js';
import { variableReads } from '../../input/loading/variable-reads.js';
import { BUILD_KEY, readCheckpoint, writeCheckpoint, type Checkpoint, type CheckpointKey } from './checkpoint.js';
import { Deadline } from '../deadline.js';
import { emptyDiagnostics, type ModelDiagnostics, type ModelOutline, type ModelSource } from './load-model.js';
import { SearchThread } from './search-thread.js';
import type { InputRead } from './worker-protocol.js';
import { settingFiles } from '../../../harness/protocol-settings.js';

const PROGRESS_INTERVAL_MS = 200;

export interface WorkerSearchOptions extends SearchOptions {
  /** The number of threads. Default: 1. */
  readonly workers?: number;
  /** The limit on elapsed time, including the start of the workers and the writing of a checkpoint. */
  readonly timeMsMax?: number;
  /** Ends a search whose workers are still busy, for example with building the model or with a single large step. */
  readonly deadline?: Deadline;
  /** Ends the search with the verdict `undecided`. If a handler hangs, the search rejects with the signal's reason. */
  readonly signal?: AbortSignal;
  /** Called a few times per second. */
  readonly onProgress?: (progress: SearchProgress) => void;
  /** Where to save the search if it ends undecided. */
  readonly checkpointFile?: string;
  /** A checkpoint to continue from. The number of workers and the limits may differ from the earlier search's. */
  readonly resumeFile?: string;
}

interface SingleSearchOptions extends Pick<
  WorkerSearchOptions,
  'timeMsMax' | 'statesMax' | 'checkpointFile' | 'resumeFile'
> {
  /** The searches whose violations are not to be reported again. They are stored in the checkpoint. */
  readonly violations?: readonly WorkerSearchResult[];
  /** The finished searches of the series, to be stored in the checkpoint. */
  readonly series?: readonly unknown[];
}

/** A search that has stopped, and whose workers still hold its states. */
interface Stopped {
  readonly result: SearchResult<PathStep, ModelViolation>;
  readonly diagnostics: ModelDiagnostics;
  readonly key: CheckpointKey;
}

export interface WorkerSearchResult extends SearchResult<PathStep, ModelViolation> {
  /** The checkpoint, if one was written. */
  readonly checkpointFile?: string;
  readonly elapsedMs: number;
  readonly diagnostics: ModelDiagnostics;
}

/** Threads that have used this fraction of the memory limit are replaced, so that the next search has all of it. */
const REUSE_FRACTION_MAX = 0.1;
/** Saving a search takes up to this fraction of the time that the search took, so it stops that much earlier. */
const SAVING_FRACTION = 0.3;

/**
 * Worker threads that search one scenario, with one set of bounds after another. Each worker builds its own model, and
 * they share the visited set. The memory limit also covers the workers' heaps.
 */
export class SearchWorkers {
  private running: { readonly threads: readonly SearchThread[]; readonly set: VisitedSet } | undefined;
  private readonly bytesMax: number;
  private readonly deadline: Deadline;
  /** The files and environment variables that any of the searches has read, including those before a checkpoint. */
  private readonly readLog = new ReadLog();
  private readonly variables = new Set<string>();

  constructor(
    private readonly source: ModelSource,
    private readonly options: WorkerSearchOptions,
  ) {
    this.bytesMax = options.memoryBytesMax ?? MEMORY_BYTES_DEFAULT;
    this.deadline = options.deadline ?? new Deadline(Infinity);
  }

  /**
   * Starts the workers, and describes a model without building it.
   * @throws UsageError if the scenario cannot be loaded, or a bound is invalid
   */
  async outline(bounds: ModelSource['bounds']): Promise<ModelOutline> {
    const { threads } = (this.running ??= this.start());
    return (await Promise.all(threads.map((thread) => thread.ask({ outline: bounds }))))[0] as ModelOutline;
  }

  /**
   * @param own the options that apply to this search only
   * @throws UsageError if the model cannot be built, or a checkpoint cannot be read or written
   * @throws RunawayHandler if protocol code hangs
   */
  async search(bounds: ModelSource['bounds'], own: SingleSearchOptions = {}): Promise<WorkerSearchResult> {
    const options = { ...this.options, ...own };
    const { checkpointFile, resumeFile } = options;
    checkOutputs([checkpointFile]);
    const startedAt = performance.now();
    const outline = await this.outline(bounds);
    const { threads } = this.running!;
    const coordinator = new Coordinator(threads.length, options);
    let latest = NO_PROGRESS;
    const work = this.runToStop(bounds, outline, coordinator, options, startedAt, (progress) => (latest = progress));
    let steps: (() => string | undefined)[] = [];
    const inTime = await this.deadline.race(work, () => (steps = threads.map((thread) => thread.watchStep())));
    // A violation that has been found is worth more than the limit.
    const stopped = inTime ?? (coordinator.canResume ? undefined : await work);
    const elapsedMs = performance.now() - startedAt;
    if (stopped === undefined) {
      const stuck = new Set(steps.flatMap((running) => running() ?? []));
      const obstacles = Array.from(stuck, (code) => `${code} had not returned when the time ran out`);
      this.close();
      // The time may have run out before the checkpoint was checked, and its finished searches can give a verdict.
      if (resumeFile !== undefined && latest === NO_PROGRESS)
        readCheckpoint(resumeFile, checkpointKey(this.source, outline, options), () => {});
      return { ...outOfTime(latest), diagnostics: emptyDiagnostics(outline, obstacles), elapsedMs };
    }
    const { result, diagnostics } = stopped;
    const isLast = result.verdict === 'undecided' && checkpointFile !== undefined;
    const isSaved = isLast && coordinator.canResume && (await this.save(checkpointFile, coordinator, stopped, own));
    const growingFields = isLast ? await this.growingFields() : [];
    if (withHeaps(result.memoryBytes, threads) > REUSE_FRACTION_MAX * this.bytesMax) this.close();
    return { ...result, diagnostics: { ...diagnostics, growingFields }, elapsedMs, ...(isSaved && { checkpointFile }) };
  }

  /** Ends the threads. A later search starts new ones. */
  close(): void {
    for (const thread of this.running?.threads ?? []) thread.close();
    this.running = undefined;
  }

  private async runToStop(
    bounds: ModelSource['bounds'],
    outline: ModelOutline,
    coordinator: Coordinator,
    options: WorkerSearchOptions & SingleSearchOptions,
    startedAt: number,
    onRound: (progress: SearchProgress) => void,
  ): Promise<Stopped> {
    const { violations = [], checkpointFile, resumeFile, timeMsMax = Infinity } = options;
    const { threads, set } = this.running!;
    const known = violations.map((one) => knownViolation(one.counterexample!, one.diagnostics.endViolation));
    await Promise.all(threads.map((thread) => thread.ask({ bounds, known })));
    const key = {
      ...checkpointKey(this.source, outline, options),
      model: await drive(coordinator.identity(), threads),
    };
    const saved = resumeFile === undefined ? undefined : restore(resumeFile, key, set, this.bytesMax);
    this.readLog.add(saved?.reads ?? {});
    for (const [name] of saved?.variables?.hashes ?? []) this.variables.add(name);
    const searchMs = checkpointFile === undefined ? timeMsMax : timeMsMax / (1 + SAVING_FRACTION);
    const limits = limitsOf({ ...options, timeMsMax: searchMs }, threads, startedAt);
    const result = (await drive(coordinator.run(saved?.snapshot), threads, (progress) => {
      onRound(progress);
      return limits(progress);
    })) as Stopped['result'];
    return { result, diagnostics: await diagnosticsFrom(threads, saved?.coverage), key };
  }

  /** Returns false if the deadline came first. An earlier checkpoint then stays as it is. */
  private async save(
    file: string,
    coordinator: Coordinator,
    stopped: Stopped,
    { series, violations, resumeFile }: SingleSearchOptions,
  ) {
    const { threads, set } = this.running!;
    const snapshot = await this.inTime(drive(coordinator.snapshot(), threads));
    if (snapshot === undefined) return false;
    set.setCapacity(snapshot.totals.capacity);
    const { bounds, transport, coverage } = stopped.diagnostics;
    const checkpoint = { key: stopped.key, bounds, transport, coverage, series, violations, snapshot };
    const inputs = { reads: this.readLog.reads, variables: variableReads(this.variables) };
    const whole = { ...checkpoint, ...inputs, visited: set.contents() };
    return writeCheckpoint(file, whole, () => this.deadline.isOverdue, resumeFile === file);
  }

  private async growingFields(): Promise<ModelDiagnostics['growingFields']> {
    const asked = this.running?.threads[0]!.ask({ withGrowth: true }) as Promise<ModelDiagnostics> | undefined;
    return (asked && (await this.inTime(asked))?.growingFields) ?? [];
  }

  /** Returns the result of the workers' work, or ends them and returns undefined if the deadline comes first. */
  private async inTime<T>(work: Promise<T>): Promise<T | undefined> {
    const result = await this.deadline.race(work);
    if (result === undefined) this.close();
    return result;
  }

  private start(): NonNullable<SearchWorkers['running']> {
    const { source, bytesMax } = this;
    const { workers = 1, signal } = this.options;
    const visited = new SharedArrayBuffer(reservedBytes(bytesMax));
    const endedRound = new Int32Array(new SharedArrayBuffer(4));
    const data = { source, visited, bytesMax, isAlone: workers === 1, endedRound };
    const onRead = (read: InputRead): void =>
      void (read.type === 'reads' ? this.readLog.add(read.reads) : this.variables.add(read.name));
    const threads = Array.from({ length: workers }, () => new SearchThread(data, workers, onRead, signal));
    return { threads, set: new VisitedSet(bytesMax, { buffer: visited }) };
  }
}

const NO_PROGRESS: SearchProgress = {
  phase: 'safety',
  states: 0,
  transitions: 0,
  depth: 0,
  frontier: 0,
  visitedBytes: 0,
  memoryBytes: 0,
};

/** Returns the result of a search whose workers were ended in the middle of a round. */
function outOfTime({ phase: _, ...progress }: SearchProgress): Stopped['result'] {
  const unknown = { used: false, reason: 'the workers were stopped at the time limit' };
  const rest = { cutOff: {}, collisionProbability: 1, symmetry: unknown, partialOrder: unknown };
  return { ...progress, ...rest, verdict: 'undecided', stopped: 'time' };
}

function withHeaps(bytes: number, threads: readonly SearchThread[]): number {
  return threads.reduce((sum, thread) => sum + thread.heapBytes, bytes);
}

async function drive<Result>(
  work: Coordination<Result>,
  threads: readonly SearchThread[],
  onProgress?: (progress: SearchProgress) => Interruption | undefined,
): Promise<Result> {
  let request = work.next();
  while (request.done !== true) {
    const { value } = request;
    request = work.next(
      Array.isArray(value)
        ? await Promise.all(value.map((call) => threads[call.thread]!.ask(call)))
        : onProgress?.(value),
    );
  }
  return request.value;
}

/**
 * The first worker rebuilds the counterexample, so its model speaks for all, except about what was checked.
 * @param earlier the coverage before the checkpoint
 */
async function diagnosticsFrom(threads: readonly SearchThread[], earlier?: ModelCoverage): Promise<ModelDiagnostics> {
  const all = (await Promise.all(threads.map((thread) => thread.ask({ withGrowth: false })))) as ModelDiagnostics[];
  return {
    ...all[0]!,
    coverage: mergedCoverage([...all.map(({ coverage }) => coverage), ...(earlier ? [earlier] : [])]),
  };
}

/** Returns a function that reports progress and says whether the search has to stop. */
function limitsOf(
  { signal, timeMsMax = Infinity, memoryBytesMax = MEMORY_BYTES_DEFAULT, onProgress }: WorkerSearchOptions,
  threads: readonly SearchThread[],
  startedAt: number,
): (progress: SearchProgress) => Interruption | undefined {
  let reportedAt = -Infinity;
  return (progress) => {
    const now = performance.now();
    const memoryBytes = withHeaps(progress.memoryBytes, threads);
    if (now - reportedAt >= PROGRESS_INTERVAL_MS) {
      reportedAt = now;
      onProgress?.({ ...progress, memoryBytes });
    }
    if (signal?.aborted === true) return 'aborted';
    if (now - startedAt > timeMsMax) return 'time';
    return memoryBytes > memoryBytesMax || threads.some((thread) => thread.isHeapFull) ? 'memory' : undefined;
  };
}

/** Returns the entries of the key that are known before the model is built. */
function checkpointKey(source: ModelSource, { bounds }: ModelOutline, options: SearchOptions): CheckpointKey {
  const onOrOff = (isOn = true): string => (isOn ? 'on' : 'off');
  const settings = Object.entries(source.settings).map(([name, value]) => `${name}=${value}`);
  return {
    'list of settings': settings.sort().join(' ') || 'empty',
    // Unless it is given, a resumed search takes this bound from its checkpoint.
    'requested number of nodes': String(source.bounds.nodes ?? 'the default'),
    ...Object.fromEntries(Object.entries(bounds).map(([name, value]) => [`bound ${name}`, String(value)])),
    'search order': options.order ?? 'breadth-first',
    'symmetry reduction': onOrOff(options.symmetry),
    'partial-order reduction': onOrOff(options.partialOrder),
    'check for deadlocks': onOrOff(source.allowsDeadlock !== true),
    'version of the source files': codeVersion(source.target, settingFiles(source.settings)) ?? 'built-in',
    [BUILD_KEY]: buildId(),
  };
}

function restore(
  file: string,
  key: CheckpointKey,
  set: VisitedSet,
  bytesMax: number,
): Pick<Checkpoint, 'snapshot' | 'coverage' | 'reads' | 'variables'> {
  return readCheckpoint(file, key, ({ snapshot, coverage, reads, variables, visited }) => {
    const bytes = bytesAt(snapshot.totals.capacity);
    if (bytes > reservedBytes(bytesMax))
      throw new UsageError(
        'checkpoint-memory',
        `the visited states in ${shown(file)} take ${Math.ceil(bytes / 1_000_000)} MB, more than the memory limit`,
        'raise the memory limit',
      );
    set.setCapacity(snapshot.totals.capacity);
    set.restore(visited);
    return { snapshot, coverage, reads, variables };
  });
}
