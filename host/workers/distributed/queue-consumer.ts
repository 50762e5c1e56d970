import type { Job as QueuedJob, Worker } from 'bullmq';
import type { SeedOutcome } from '../../../analysis/search/index.js';
import type { FileReads } from '../../input/loading/file-reads.js';
import { WorkerPool } from '../pool/pool.js';
import { RETRY_MS, workerWithBackOff } from './back-off.js';
import { decode, invalidMessage, toCompressedJson } from './encoding.js';
import { keysOf, PREFIX } from './keys.js';
import { requestSchema, toRemoteError, type Offer, type JobReply, type JobRequest } from './messages.js';
import type { RedisConnection } from './redis-connection.js';
import { subjectKey, subjectOf } from './remote-jobs.js';
import type { Sources } from './sources.js';
import type { ThreadSlots } from './thread-slots.js';

/**
 * A job whose lock has expired this often runs alone next, so that one more death can be blamed on it. Until then it is
 * simply run again: machines also die for reasons of their own, and take all their jobs with them.
 */
const STALLS_BEFORE_SUSPICION = 2;
/** The time after which the threads of an idle queue are terminated, to free their memory for other queues. */
const IDLE_MS = 5_000;

type Answer = Omit<JobReply, 'id'>;

/**
 * A worker's end of a BullMQ queue whose offer it has accepted. Simulations run in worker threads, so this thread is
 * always free to renew the jobs' locks.
 */
export class QueueConsumer {
  /** The progress of the running jobs, by id. */
  readonly progress = new Map<string, number>();
  /** The fingerprints of the files that the jobs have read, by name. */
  readonly reads = new Map<string, string>();
  /** True if the consumer has stopped by itself, because its files changed or BullMQ gave up. */
  isBroken = false;
  private readonly worker: Worker<unknown>;
  private readonly idleTimer: NodeJS.Timeout;
  /** Each queue has its own threads, because threads cache the scenarios that they have loaded. */
  private threads: WorkerPool | undefined;
  /** The files that each running job has read, by id. */
  private readonly jobReads = new Map<string, FileReads>();
  private running = 0;
  private isLeaving = false;
  private isStopped = false;

  constructor(
    private readonly connection: RedisConnection,
    private readonly queue: {
      readonly name: string;
      readonly offer: Offer;
      readonly sources: Sources;
      readonly permitted: readonly string[];
    },
    private readonly slots: ThreadSlots,
    private readonly workerId: string,
  ) {
    const { leaseMs } = queue.offer;
    const PausingWorker = workerWithBackOff(connection.bullmq.Worker);
    this.worker = new PausingWorker(queue.name, (job, token) => this.process(job, token), {
      connection: connection.redis,
      prefix: PREFIX,
      skipVersionCheck: true,
      autorun: false,
      concurrency: slots.total,
      lockDuration: leaseMs,
      stalledInterval: Math.ceil(leaseMs / 4),
      maxStalledCount: Number.MAX_SAFE_INTEGER,
      runRetryDelay: RETRY_MS,
    }).on('error', connection.report);
    this.worker.run().catch((error: unknown) => {
      this.isBroken = true;
      connection.report(error);
    });
    this.idleTimer = setTimeout(() => this.running === 0 && void this.releaseThreads(), IDLE_MS);
  }

  /** Takes no more jobs. Those that do not finish within `graceMs` go back to the queue. */
  async close(graceMs: number): Promise<void> {
    this.isLeaving = true;
    clearTimeout(this.idleTimer);
    const timer = setTimeout(() => void this.stop(), graceMs);
    // Without Redis, BullMQ cannot close gracefully. The jobs' locks then expire, as if this worker had died.
    await this.worker.close(!this.connection.isReady);
    clearTimeout(timer);
    await this.stop();
  }

  private stop(): Promise<void> {
    this.isStopped = true;
    return this.releaseThreads();
  }

  private async releaseThreads(): Promise<void> {
    const { threads } = this;
    this.threads = undefined;
    await threads?.close();
  }

  private async process(queued: QueuedJob<unknown>, token: string | undefined): Promise<void> {
    const id = queued.id!;
    this.running++;
    const answer = await this.answer(queued).catch((error: unknown): Answer => ({ error: toRemoteError(error) }));
    this.running--;
    this.progress.delete(id);
    const reads = this.jobReads.get(id);
    this.jobReads.delete(id);
    if (!this.isLeaving) this.idleTimer.refresh();
    // A thread may have loaded a file after it was changed, so the answer cannot be trusted.
    if (this.queue.sources.hasChanged()) this.isBroken = this.isLeaving = true;
    if (answer === null || this.isStopped || this.isBroken) {
      void this.worker.pause(true);
      if (queued.progress !== 0) await queued.updateProgress(0);
      await queued.moveToWait(token);
      throw new this.connection.bullmq.WaitingError();
    }
    // BullMQ completes the job on the same connection, so Redis gets the reply first, and both share one round trip.
    const { redis, report } = this.connection;
    const reply: JobReply = { id, worker: this.workerId, reads, ...answer };
    redis.rpush(keysOf(this.queue.name).replies, toCompressedJson(reply)).catch(report);
  }

  /** @returns null if the job was not started */
  private async answer(queued: QueuedJob<unknown>): Promise<Answer | null> {
    const request = decode(requestSchema, queued.data, 'job');
    if (subjectKey(subjectOf(request.job)) !== subjectKey(this.queue.offer))
      throw invalidMessage('job', "it names other files than its queue's offer");
    // See `runAlone`.
    if (typeof queued.progress === 'number' && queued.progress > 0)
      return { error: { kind: 'fatal', seedIndex: queued.progress - 1 } };
    const isSuspect = queued.stalledCounter >= STALLS_BEFORE_SUSPICION;
    return this.slots.use(isSuspect ? this.slots.total : 1, async () => {
      if (this.isLeaving || this.queue.sources.hasChanged()) return null;
      const begunMs = performance.now();
      const answer = isSuspect ? await this.runAlone(queued, request) : { result: await this.run(queued, request) };
      return { ...answer, elapsedMs: performance.now() - begunMs };
    });
  }

  /**
   * Runs a job while nothing else runs in this process. Before each seed, it stores the seed's number, counted from 1,
   * as the job's progress. If the process dies, the next worker finds that number and reports the seed.
   */
  private async runAlone(queued: QueuedJob<unknown>, request: JobRequest): Promise<Answer> {
    const { job } = request;
    if (job.kind !== 'seeds') {
      await queued.updateProgress(1);
      return { result: await this.run(queued, request) };
    }
    const outcomes: SeedOutcome[] = [];
    for (const [index, seed] of job.seeds.entries()) {
      await queued.updateProgress(index + 1);
      try {
        outcomes.push(...((await this.run(queued, { ...request, job: { ...job, seeds: [seed] } })) as SeedOutcome[]));
      } catch (error) {
        return { error: toRemoteError(error, index) };
      }
    }
    return { result: outcomes };
  }

  private async run({ id }: QueuedJob<unknown>, { job, isolated }: JobRequest): Promise<unknown> {
    if (this.isStopped) throw new Error('the worker has stopped');
    this.threads ??= new WorkerPool({
      permitted: this.queue.permitted,
      onLog: (text) => this.connection.log(text.replace(/\n$/, '')),
    });
    const onProgress = (done: number | null): void => void (done !== null && this.progress.set(id!, done));
    const onReads = (reads: FileReads): void => {
      this.jobReads.set(id!, Object.assign(this.jobReads.get(id!) ?? {}, reads));
      for (const [name, print] of Object.entries(reads)) this.reads.set(name, print);
    };
    return this.threads.submit(job, { isolated, onProgress, onReads });
  }
}
