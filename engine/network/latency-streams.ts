import type { Endpoint, InternedString } from '../kernel/numbers.js';
import type { Choices, Stream } from '../random/choices.js';
import { LinkNumbers } from './link-numbers.js';

/**
 * The latency streams, one per link and message type. In a large system, most links carry only one or two messages and
 * see no faults. Such a link stores only a generator index instead of objects, which takes 50 bytes instead of 600.
 */
export class LatencyStreams {
  /** The generators of links that have no objects, by message type. */
  private generators: (LinkNumbers | undefined)[] = [];
  private generation = 0;

  constructor(
    private readonly choices: Choices,
    /** Returns the scope of a message type on a link, such as `n1>n2 AppendEntries`. */
    private readonly scopeOf: (from: Endpoint, to: Endpoint, type: InternedString) => string,
  ) {}

  /** Draws the next choice for a link that has no objects. Valid only if `choices.plain` is true. */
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
   * Converts a link's generator to a full stream when the link gets objects. `next` must not be called for it
   * afterwards.
   */
  stream(from: Endpoint, to: Endpoint, type: InternedString, dull: number): Stream {
    const stream = this.choices.stream('net.latency', this.scopeOf(from, to, type), dull);
    if (this.generation === this.choices.generation) stream.generator = this.generators[type]?.get(from, to) ?? -1;
    return stream;
  }

  /** Discards all generators, because a fork reseeds every stream. */
  private forget(): void {
    this.generators = [];
    this.generation = this.choices.generation;
  }
}
