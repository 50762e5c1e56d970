import type { Endpoint, TextNumber } from '../kernel/numbers.js';
import type { Choices, Stream } from '../random/choices.js';
import { LinkNumbers } from './link-numbers.js';

/**
 * The choices of latencies: a stream for each type of message on each link. In a large system most links carry a message or two
 * and nothing happens to them on the way. Such a link needs no objects, only the number of a generator: 50 bytes instead of 600.
 */
export class LatencyStreams {
  /** By type: the generators of links without objects. */
  private generators: (LinkNumbers | undefined)[] = [];
  private generation = 0;

  constructor(
    private readonly choices: Choices,
    /** The name of a type of message on a link: `n1>n2 AppendEntries`. */
    private readonly scopeOf: (from: Endpoint, to: Endpoint, type: TextNumber) => string,
  ) {}

  /** The next choice for a link without objects; only where all choices are `plain`. */
  next(from: Endpoint, to: Endpoint, type: TextNumber): number {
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

  /** The same as a stream, for a link that gets objects now. `next` is not asked about it any more. */
  stream(from: Endpoint, to: Endpoint, type: TextNumber, dull: number): Stream {
    const stream = this.choices.stream('net.latency', this.scopeOf(from, to, type), dull);
    if (this.generation === this.choices.generation) stream.generator = this.generators[type]?.get(from, to) ?? -1;
    return stream;
  }

  /** After a fork every stream begins anew. */
  private forget(): void {
    this.generators = [];
    this.generation = this.choices.generation;
  }
}
