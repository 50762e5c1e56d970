import { fingerprintLike } from '../../input/loading/file-reads.js';
import { WorkerPool } from '../pool/pool.js';
import { toJson } from './encoding.js';
import { LEASE_MS_DEFAULT, HeartbeatSilence } from './heartbeats.js';
import { keysOf, OFFERS_KEY, PREFIX, removeQueue } from './keys.js';
import type { WorkerStatus } from './messages.js';
import { matchOffer, readOffer } from './offers.js';
import { QueueConsumer } from './queue-consumer.js';
import { disputeOver } from './read-check.js';
import type { RedisConnection } from './redis-connection.js';
import type { ThreadSlots } from './thread-slots.js';

/** The properties of a worker that are the same for all queues. */
export interface WorkerIdentity {
  readonly id: string;
  /** The host name and process id, for messages. */
  readonly name: string;
  /** The real paths of the files and folders from which scenarios may be loaded. */
  readonly allowed: readonly string[];
  readonly slots: ThreadSlots;
}

/** A worker's relation to one queue: it examines the offer, takes or refuses the jobs, and reports its status. */
export class QueueMembership {
  leaseMs = LEASE_MS_DEFAULT;
  private readonly coordinator = new HeartbeatSilence();
  private consumer: QueueConsumer | undefined;
  private refusal: string | undefined;
  /** The time until the offer is examined again. A refusal is not final, because the files may still be arriving. */
  private waitMs = 0;
  /** The pool that loads the scenario while the offer is examined. */
  private examining: WorkerPool | undefined;
  /** The fingerprints of the files that the jobs of earlier consumers have read, by name. */
  private readonly earlierReads = new Map<string, string>();
  private beats = 0;
  private hasLeft = false;

  constructor(
    private readonly connection: RedisConnection,
    private readonly queue: string,
    private readonly worker: WorkerIdentity,
  ) {}

  /**
   * @param coordinatorBeat undefined if the queue is no longer offered
   * @param intervalMs the time since the previous call
   * @returns false if the coordinator has finished or died
   */
  beat(coordinatorBeat: string | undefined, intervalMs: number): boolean {
    this.coordinator.observe(coordinatorBeat, intervalMs);
    // Redis may have restarted empty. The coordinator then offers the queue again, and running jobs are still wanted.
    const isAfterOutage = performance.now() - this.connection.restoredAtMs < this.leaseMs;
    if (this.coordinator.ms >= this.leaseMs || (coordinatorBeat === undefined && !isAfterOutage)) return false;
    this.waitMs -= intervalMs;
    if (this.consumer?.isBroken === true) {
      for (const [name, print] of this.consumer.reads) this.earlierReads.set(name, print);
      this.consumer.close(0).catch(this.connection.report);
      this.consumer = undefined;
    }
    if (this.consumer === undefined && this.examining === undefined && this.waitMs <= 0) void this.examine();
    if (this.consumer !== undefined) this.checkReads(this.consumer).catch(this.connection.report);
    this.writeStatus();
    return true;
  }

  /** Stops working for the queue. Jobs that do not finish within `graceMs` go back to it. */
  async leave(graceMs: number): Promise<void> {
    this.hasLeft = true;
    const { redis, report } = this.connection;
    const withdrawn = redis.hdel(keysOf(this.queue).workers, this.worker.id).catch(report);
    await Promise.all([this.examining?.close(), this.consumer?.close(graceMs), withdrawn]);
  }

  /** Stops working for a queue whose coordinator is gone, and removes the queue. */
  async end(): Promise<void> {
    const { bullmq, redis, report, log } = this.connection;
    await this.leave(0);
    if (this.consumer !== undefined) log(`queue ${this.queue} has ended`);
    // The coordinator may have returned in the meantime.
    const beat = await redis.hget(OFFERS_KEY, this.queue);
    if (beat !== null && beat !== this.coordinator.latest) return;
    const options = { connection: redis, prefix: PREFIX, skipVersionCheck: true, skipMetasUpdate: true };
    const queue = new bullmq.Queue(this.queue, options).on('error', report);
    await removeQueue(redis, queue).finally(() => queue.close());
  }

  /** Stops a consumer whose replies the coordinator discards. The next examination of the offer gives the reason. */
  private async checkReads(consumer: QueueConsumer): Promise<void> {
    if (consumer.reads.size === 0) return;
    const disputes = await this.connection.redis.hgetall(keysOf(this.queue).disputes);
    if (disputeOver(consumer.reads, disputes) !== null) consumer.isBroken = true;
  }

  private async examine(): Promise<void> {
    const { redis, log, report } = this.connection;
    const threads = (this.examining = new WorkerPool());
    const encoded = await redis.get(keysOf(this.queue).offer).catch(report);
    try {
      if (typeof encoded !== 'string') return;
      const offer = readOffer(encoded);
      this.leaseMs = offer.leaseMs;
      const sources = await matchOffer(offer, this.worker.allowed, threads);
      const prints = [...this.earlierReads].map(([name, like]) => [name, fingerprintLike(name, like)] as const);
      const dispute = disputeOver(prints, await redis.hgetall(keysOf(this.queue).disputes));
      if (dispute !== null) throw new Error(dispute);
      if (this.hasLeft) return;
      const { slots, id, allowed } = this.worker;
      const permitted = [...allowed, ...sources.files];
      this.consumer = new QueueConsumer(this.connection, { name: this.queue, offer, sources, permitted }, slots, id);
      this.refusal = undefined;
      log(`queue ${this.queue}: running ${[...offer.files, ...offer.protocols].join(' ') || 'built-in scenarios'}`);
    } catch (error) {
      const { message } = error as Error;
      if (message !== this.refusal && !this.hasLeft) log(`queue ${this.queue}: refused: ${message}`);
      this.refusal = message;
      this.waitMs = this.leaseMs;
    } finally {
      await threads.close();
      this.examining = undefined;
      this.writeStatus();
    }
  }

  private writeStatus(): void {
    if (this.hasLeft) return;
    const { consumer, refusal, worker } = this;
    const status: WorkerStatus = {
      beat: this.beats++,
      name: worker.name,
      threads: consumer === undefined ? 0 : worker.slots.total,
      refusal,
      progress: Object.fromEntries(consumer?.progress ?? []),
    };
    this.connection.redis.hset(keysOf(this.queue).workers, worker.id, toJson(status)).catch(this.connection.report);
  }
}
