import { UsageError } from '../../engine/errors.js';
import {
  Coordinator,
  MEMORY_BYTES_DEFAULT,
  type Coordination,
  type Snapshot,
} from '../../search/explore/search/coordinator.js';
import type {
  Interruption,
  SearchOptions,
  SearchProgress,
  SearchResult,
} from '../../search/explore/search/search-types.js';
import { bytesAt, reservedBytes, VisitedSet } from '../../search/explore/search/visited-set.js';
import type { Bounds } from '../../search/explore/model/bounds.js';
import type { ModelViolation } from '../../search/explore/model/build-model.js';
import { mergedCoverage } from '../../search/explore/model/coverage.js';
import type { Step } from '../../search/explore/model/step.js';
import { checkOutputs, shown } from '../files/files.js';
import { buildId } from '../loading/build-id.js';
import { codeVersion } from '../loading/code-version.js';
import { readCheckpoint, writeCheckpoint, type CheckpointKey } from './checkpoint.js';
import type { ModelDiagnostics, ModelSource } from './load-model.js';
import { SearchThread } from './search-thread.js';

const PROGRESS_INTERVAL_MS = 200;

export interface WorkerSearchOptions extends SearchOptions {
  /** The number of threads. Default: 1. */
  readonly workers?: number;
  /** The limit on elapsed time, including the start of the workers. */
  readonly timeMsMax?: number;
  /** Ends the search with the verdict `undecided`. If a handler hangs, the search rejects with the signal's reason. */
  readonly signal?: AbortSignal;
  /** Called a few times per second. */
  readonly onProgress?: (progress: SearchProgress) => void;
  /** Where to save the search if it ends undecided. */
  readonly checkpointFile?: string;
  /** A checkpoint to continue from. The number of workers and the limits may differ from the earlier search's. */
  readonly resumeFile?: string;
}

type SingleSearchOptions = Pick<WorkerSearchOptions, 'timeMsMax' | 'checkpointFile' | 'resumeFile'>;

export interface WorkerSearchResult extends SearchResult<Step, ModelViolation> {
  /** The checkpoint, if one was written. */
  readonly checkpointFile?: string;
  readonly elapsedMs: number;
  readonly diagnostics: ModelDiagnostics;
}

/** Threads that have used this fraction of the memory limit are replaced, so that the next search has all of it. */
const REUSE_FRACTION_MAX = 0.1;

/**
 * Worker threads that search one scenario, with one set of bounds after another. Each worker builds its own model, and
 * they share the visited set. The memory limit also covers the workers' heaps.
 */
export class SearchWorkers {
  private running: { readonly threads: readonly SearchThread[]; readonly set: VisitedSet } | undefined;
  private readonly bytesMax: number;

  constructor(
    private readonly source: ModelSource,
    private readonly options: WorkerSearchOptions,
  ) {
    this.bytesMax = options.memoryBytesMax ?? MEMORY_BYTES_DEFAULT;
  }

  /**
   * Builds the model, and returns the bounds in force.
   * @throws UsageError if the model cannot be built
   */
  async build(bounds: ModelSource['bounds']): Promise<Bounds> {
    const { threads } = (this.running ??= this.start());
    return (await Promise.all(threads.map((thread) => thread.ask({ bounds }))))[0] as Bounds;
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
    await this.build(bounds);
    const { threads, set } = this.running!;
    const coordinator = new Coordinator(threads.length, options);
    const key = checkpointKey(this.source, await drive(coordinator.identity(), threads), options);
    const snapshot = resumeFile === undefined ? undefined : restore(resumeFile, key, set, this.bytesMax);
    const limits = limitsOf(options, threads, startedAt);
    const result = (await drive(coordinator.run(snapshot), threads, limits)) as SearchResult<Step, ModelViolation>;
    const diagnostics = await diagnosticsFrom(threads, result.verdict === 'undecided');
    const saves = result.verdict === 'undecided' && checkpointFile !== undefined && coordinator.canResume;
    if (saves) {
      const saved = await drive(coordinator.snapshot(), threads);
      set.setCapacity(saved.totals.capacity);
      writeCheckpoint(checkpointFile, { key, snapshot: saved, visited: set.contents() });
    }
    if (withHeaps(result.memoryBytes, threads) > REUSE_FRACTION_MAX * this.bytesMax) this.close();
    return { ...result, diagnostics, elapsedMs: performance.now() - startedAt, ...(saves ? { checkpointFile } : {}) };
  }

  /** Ends the threads. A later search starts new ones. */
  close(): void {
    for (const thread of this.running?.threads ?? []) thread.close();
    this.running = undefined;
  }

  private start(): NonNullable<SearchWorkers['running']> {
    const { source, bytesMax } = this;
    const { workers = 1, signal } = this.options;
    const visited = new SharedArrayBuffer(reservedBytes(bytesMax));
    const endedRound = new Int32Array(new SharedArrayBuffer(4));
    const data = { source, visited, bytesMax, isAlone: workers === 1, endedRound };
    const threads = Array.from({ length: workers }, () => new SearchThread(data, workers, signal));
    return { threads, set: new VisitedSet(bytesMax, { buffer: visited }) };
  }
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

/** The first worker rebuilds the counterexample, so its model speaks for all, except about what was checked. */
async function diagnosticsFrom(threads: readonly SearchThread[], isUndecided: boolean): Promise<ModelDiagnostics> {
  const asked = threads.map((thread, i) => thread.ask({ withGrowth: isUndecided && i === 0 }));
  const all = (await Promise.all(asked)) as ModelDiagnostics[];
  return { ...all[0]!, coverage: mergedCoverage(all.map(({ coverage }) => coverage)) };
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

function checkpointKey(source: ModelSource, identity: string, options: SearchOptions): CheckpointKey {
  const onOrOff = (isOn = true): string => (isOn ? 'on' : 'off');
  return {
    model: identity,
    'search order': options.order ?? 'breadth-first',
    'symmetry reduction': onOrOff(options.symmetry),
    'partial-order reduction': onOrOff(options.partialOrder),
    'version of the source files': codeVersion(source.target) ?? 'built-in',
    'build of splitbrain': buildId(),
  };
}

function restore(file: string, key: CheckpointKey, set: VisitedSet, bytesMax: number): Snapshot {
  return readCheckpoint(file, key, ({ snapshot, visited }) => {
    const bytes = bytesAt(snapshot.totals.capacity);
    if (bytes > reservedBytes(bytesMax))
      throw new UsageError(
        'checkpoint-memory',
        `the visited states in ${shown(file)} take ${Math.ceil(bytes / 1_000_000)} MB, more than the memory limit`,
        'raise the memory limit',
      );
    set.setCapacity(snapshot.totals.capacity);
    set.restore(visited);
    return snapshot;
  });
}
