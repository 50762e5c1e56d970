import type { Endpoint, InternedString } from '../kernel/numbers.js';
import type { Choices, Stream } from '../random/choices.js';
import type { Links } from './links.js';
import { SIDE_MAX } from './links.js';
import type { Sampler } from '../random/distribution.js';
import type { Micros } from '../time.js';

/**
 * A fast path for links that add latency but never lose, duplicate, corrupt or hold a message. For each message type, a
 * flat array holds the index of each such link's random generator. This takes one number per link instead of five
 * objects, so the links of a hundred fully connected nodes still fit in the CPU cache.
 *
 * The arrays are cleared whenever a rule or a partition changes, or the run is reseeded.
 */
export class LatencyOnlyLinks {
  /**
   * Indexed by message type, then by link. Each entry is the generator's index plus 1, or 0 if the link is not cached.
   */
  private readonly generators: (Int32Array | undefined)[] = [];
  private version = 0;
  /**
   * The latency distribution shared by all cached links. It is taken from the first link that is added to the empty
   * cache.
   */
  private sampler: Sampler | null = null;
  private readonly side: number;

  constructor(
    private readonly links: Links,
    private readonly choices: Choices,
    endpoints: number,
  ) {
    this.side = Math.min(endpoints, SIDE_MAX);
  }

  /** Returns the latency of the next message, or -1 if the link is not cached. */
  latency(from: Endpoint, to: Endpoint, type: InternedString): Micros {
    const { side } = this;
    const generators = this.generators[type];
    if (generators === undefined || this.version !== this.links.version || from >= side || to >= side) return -1;
    const generator = generators[from * side + to]!;
    return generator === 0 ? -1 : this.sampler!.sample(this.choices.next(generator - 1));
  }

  /**
   * Adds a latency-only link to the cache. The `latencies` stream gets its generator on first use, so at least one
   * value must already have been drawn from it.
   */
  learn(from: Endpoint, to: Endpoint, type: InternedString, sampler: Sampler, latencies: Stream): void {
    const { side } = this;
    if (!this.choices.plain || from >= side || to >= side) return;
    if (this.version !== this.links.version) this.forget();
    this.sampler ??= sampler;
    if (sampler !== this.sampler) return;
    const generators = (this.generators[type] ??= new Int32Array(side * side));
    generators[from * side + to] = latencies.generator + 1;
  }

  private forget(): void {
    this.version = this.links.version;
    this.sampler = null;
    for (const generators of this.generators) generators?.fill(0);
  }
}
