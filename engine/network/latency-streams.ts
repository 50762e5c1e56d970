import type { Endpoint, InternedString } from '../kernel/numbers.js';
import type { Choices, Stream } from '../random/choices.js';
import { LinkNumbers } from './link-numbers.js';

const LABEL = 'net.latency';
/** The number of message types that fit in a non-negative bit mask. Later types get a generator at once. */
const MASK_TYPES = 31;

/**
 * The random streams for message latencies, one per link and message type. In a large system, most links carry only one
 * or two messages and see no faults. For these links, only a generator index is stored, rather than `Link`, `Route` and
 * `Stream` objects. Seeding a generator costs more than the rest of a message, so a link gets one only for
 * its second message of a type. A link takes about 25 bytes, or 75 with a generator, instead of 600.
 */
export class LatencyStreams {
  /** For each message type, the generator indices of the links that have no `Link` object yet. */
  private generators: (LinkNumbers | undefined)[] = [];
  /** For each link, a bit mask of the message types that have drawn their first choice without a generator. */
  private drawn = new LinkNumbers();
  private generation = 0;
  private firstChoice: ((scope: string) => number) | null = null;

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
    const generator = this.generators[type]?.get(from, to) ?? -1;
    if (generator >= 0) return choices.next(generator);
    if (type >= MASK_TYPES || this.hasDrawn(from, to, type)) return choices.next(this.seed(from, to, type));
    this.drawn.set(from, to, this.drawnTypes(from, to) | (1 << type));
    return (this.firstChoice ??= choices.firstChoices(LABEL))(this.scopeOf(from, to, type));
  }

  private drawnTypes(from: Endpoint, to: Endpoint): number {
    return Math.max(0, this.drawn.get(from, to));
  }

  private hasDrawn(from: Endpoint, to: Endpoint, type: InternedString): boolean {
    return type < MASK_TYPES && (this.drawnTypes(from, to) & (1 << type)) !== 0;
  }

  /** Creates a link's generator, and skips the first choice if that has been drawn already. */
  private seed(from: Endpoint, to: Endpoint, type: InternedString): number {
    const generator = this.choices.generator(LABEL, this.scopeOf(from, to, type));
    if (this.hasDrawn(from, to, type)) this.choices.next(generator);
    (this.generators[type] ??= new LinkNumbers()).set(from, to, generator);
    return generator;
  }

  /**
   * Returns a `Stream` that continues from the link's generator, for use once the link has a `Link` object. `next` must
   * not be called for that link and message type afterwards.
   */
  stream(from: Endpoint, to: Endpoint, type: InternedString, defaultDraw: number): Stream {
    const stream = this.choices.stream(LABEL, this.scopeOf(from, to, type), defaultDraw);
    if (this.generation !== this.choices.generation) return stream;
    stream.generator = this.generators[type]?.get(from, to) ?? -1;
    if (stream.generator < 0 && this.hasDrawn(from, to, type)) stream.generator = this.seed(from, to, type);
    return stream;
  }

  /** Discards all generators. Called after a fork, which reseeds every stream. */
  private forget(): void {
    this.generators = [];
    this.drawn = new LinkNumbers();
    this.firstChoice = null;
    this.generation = this.choices.generation;
  }
}
