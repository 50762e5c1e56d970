import type { Endpoint, InternedString } from '../kernel/numbers.js';
import type { Choices, Stream } from '../random/choices.js';
import { LinkNumbers } from './link-numbers.js';

/**
 * The random streams for message latencies, one per link and message type. In a large system, most links carry only one
 * or two messages and see no faults. For these links, only a generator index is stored, rather than `Link`, `Route` and
 * `Stream` objects. This takes 50 bytes per link instead of 600.
 */
export class LatencyStreams {
  /** For each message type, the generator indices of the links that have no `Link` object yet. */
  private generators: (LinkNumbers | undefined)[] = [];
  private generation = 0;

  constructor(
    private readonly choices: Choices,
    /**
     * Returns the name that identifies the random stream for a link and message type, such as `n1>n2 AppendEntries`.
     */
    private readonly scopeOf: (from: Endpoint, to: Endpoint, type: InternedString) => string,
  ) {}

  /**
   * Draws the next random number for the latency of a link that is stored only as a generator index. This requires
   * `choices.plain`, meaning that the run does not record, replay or override random choices.
   */
  next(from: Endpoint, to: Endpoint, type: InternedString): number {
    const { choices } = this;
    if (this.generation !== choices.generation) this.forget();
    const generators = (this.generators[type] ??= new LinkNumbers());
    let generator = generators.get(from, to);
    if (generator < 0) {
      generator = choices.generator('net.latency', this.scopeOf(from, to, type));
      generators.set(from, to, generator);
    }
    return choices.next(generator);
  }

  /**
   * Returns a `Stream` that continues from the link's generator, for use once the link has a `Link` object. `next` must
   * not be called for that link and message type afterwards.
   */
  stream(from: Endpoint, to: Endpoint, type: InternedString, dull: number): Stream {
    const stream = this.choices.stream('net.latency', this.scopeOf(from, to, type), dull);
    if (this.generation === this.choices.generation) stream.generator = this.generators[type]?.get(from, to) ?? -1;
    return stream;
  }

  /** Discards all generators. Called after a fork, which reseeds every stream. */
  private forget(): void {
    this.generators = [];
    this.generation = this.choices.generation;
  }
}
