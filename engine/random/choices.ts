import { AleaGenerators, firstNumbers } from './alea-generators.js';
import { ReplayMismatch } from '../../base/errors.js';
import type { Micros } from '../time.js';
import { DEFAULT, type ChoiceOverride } from './choice-override.js';

/**
 * Common values for a stream's default choice. The default choice replaces a random number during shrinking, and should
 * be the value that disrupts the run least. Which value that is depends on how the number is used. For example, a
 * message is lost if its number is below the loss probability, so the default for losses is `last`.
 */
export const DEFAULT_CHOICE = { first: 0, middle: 0.5, last: 0.999_999 } as const;

/**
 * A named stream of random choices. All randomness in a run is drawn from such streams as numbers in [0, 1). A choice
 * is identified by its stream and its position in that stream, so "the 3rd AppendEntries from n1 to n2 is lost" remains
 * the same choice when some other message is removed.
 */
export class Stream {
  /** The stream's full name, `label scope`. It is computed when a choice is first recorded, replayed or overridden. */
  name: string | undefined = undefined;
  /** The number of choices drawn. It is maintained only if choices are recorded, replayed or overridden. */
  count = 0;
  /** The index of the stream's generator, or -1 before the first draw. */
  generator = -1;
  /** The index in `ChoiceLog.streams`, or -1 until a choice is recorded. */
  recorded = -1;

  constructor(
    /** The kind of decision, such as `net.latency`. */
    readonly label: string,
    /** The node, link or client that the decision applies to, such as `n1>n2 AppendEntries`. */
    readonly scope: string,
    /** The default choice, for example a value that means "not lost". The shrinker tries this value first. */
    readonly defaultDraw: number,
    /**
     * The number of times the run had been forked (reseeded) when this stream's generator was seeded. If the run has
     * been forked since then, the generator is reseeded on the next draw.
     */
    public generation: number,
  ) {}
}

/** A log of choices, in the order in which they were drawn. */
export interface ChoiceLog {
  /** The names of the streams, each as `label scope`. */
  readonly streams: string[];
  /** For each choice, the index of its stream in `streams`. */
  readonly which: number[];
  /** The value of each choice, in [0, 1). */
  readonly values: number[];
}

export function emptyChoiceLog(): ChoiceLog {
  return { streams: [], which: [], values: [] };
}

/** Controls the recording, replay and overriding of a run's random choices. */
export interface ChoicesOptions {
  /** Logs every choice in `RunResult.choices`. */
  readonly record?: boolean;
  /** Replays a log strictly. The run throws `ReplayMismatch` unless it makes the same choices in the same order. */
  readonly replay?: ChoiceLog;
  /** Fixes individual choices by key (see `choiceKey`), each to a number in [0, 1) or to `default`. */
  readonly overrides?: ReadonlyMap<string, ChoiceOverride>;
  /**
   * How to make the choices that are not in `overrides`: `usual` draws them randomly, and `default` uses the
   * default choice. Default `usual`.
   */
  readonly missing?: 'usual' | typeof DEFAULT;
  /**
   * A callback that can replace random choices. It receives each choice and returns the value to use instead. It is not
   * called for replayed choices, or after the run has been forked (reseeded).
   * @param stream the stream's name, as `label scope`
   */
  readonly revise?: (value: number, stream: string, defaultDraw: number, now: Micros) => number;
  /** The probability that `node.rarely` returns true. Default 0.001. */
  readonly rarely?: number;
}

const RARELY = 0.001;

/**
 * Returns the key that identifies a choice in a repro or in `ChoicesOptions.overrides`.
 * @param number the one-based position in the stream
 * @example
 * ```ts
 * import { choiceKey } from 'splitbrain';
 *
 * choiceKey('net.loss', 'n1>n2 AppendEntries', 3); // => 'net.loss n1>n2 AppendEntries#3'
 * ```
 */
export function choiceKey(label: string, scope: string, number: number): string {
  return keyIn(streamName(label, scope), number);
}

/** Like `choiceKey`, but takes the stream's full name. */
export function keyIn(stream: string, number: number): string {
  return `${stream}#${number}`;
}

function streamName(label: string, scope: string): string {
  return scope === '' ? label : `${label} ${scope}`;
}

/** The source of all randomness in a run. It draws, records, replays and overrides choices. */
export class Choices {
  readonly log: ChoiceLog | null;
  readonly rarely: number;
  private replaying: ChoiceLog | null;
  private readonly overrides: ReadonlyMap<string, ChoiceOverride> | null;
  private readonly defaultsMissing: boolean;
  private readonly revise: ChoicesOptions['revise'];
  private isForked = false;
  /** True if nothing is recorded, replayed or overridden, which enables the fast paths. */
  readonly plain: boolean;
  private readonly used = new Set<string>();
  /** Keyed by label, then by scope. */
  private readonly shared = new Map<string, Map<string, Stream>>();
  private readonly generators = new AleaGenerators();
  private position = 0;
  /** The number of times the run has been forked (reseeded) so far. */
  generation = 0;

  constructor(
    private seed: string,
    options: ChoicesOptions = {},
    private readonly now: () => Micros = () => 0,
  ) {
    this.log = options.record === true ? emptyChoiceLog() : null;
    this.replaying = options.replay ?? null;
    this.overrides = options.overrides?.size === 0 ? null : (options.overrides ?? null);
    this.defaultsMissing = options.missing === DEFAULT;
    this.rarely = options.rarely ?? RARELY;
    this.revise = options.revise;
    const isChosen = this.overrides !== null || this.defaultsMissing || this.revise !== undefined;
    this.plain = this.log === null && this.replaying === null && !isChosen;
  }

  /** Creates a stream, which the caller keeps for later draws. */
  stream(label: string, scope: string, defaultDraw: number): Stream {
    return new Stream(label, scope, defaultDraw, this.generation);
  }

  /**
   * Returns the cached stream for a label and scope, creating it on first use. This is for callers that do not keep
   * their own streams.
   */
  sharedStream(label: string, scope: string, defaultDraw: number): Stream {
    let streams = this.shared.get(label);
    if (streams === undefined) this.shared.set(label, (streams = new Map<string, Stream>()));
    let stream = streams.get(scope);
    if (stream === undefined) streams.set(scope, (stream = this.stream(label, scope, defaultDraw)));
    return stream;
  }

  /** Returns the stream's next choice, in [0, 1). */
  draw(stream: Stream): number {
    return this.plain ? this.generate(stream) : this.choose(stream);
  }

  /**
   * Seeds a generator for a stream that has no `Stream` object, and returns its index. Pass `which` to reseed an
   * existing generator.
   */
  generator(label: string, scope: string, which = -1): number {
    return this.generators.seed(which, seedOfStream(this.seed, label, scope));
  }

  /**
   * Draws directly from a generator. Valid only if `plain` is true and the run has not forked since the generator was
   * seeded.
   */
  next(generator: number): number {
    return this.generators.next(generator);
  }

  /**
   * Returns a function that computes the first choice of a stream with this label, without creating its generator. It
   * is valid under the same conditions as `next`.
   */
  firstChoices(label: string): (scope: string) => number {
    const first = firstNumbers(lengthPrefixed(this.seed) + lengthPrefixed(label));
    return (scope) => first(lengthPrefixed(scope));
  }

  /** Frees the generator of a stream that will not be used again. */
  retire(stream: Stream): void {
    if (stream.generator >= 0) this.generators.release(stream.generator);
    stream.generator = -1;
  }

  /** Reseeds every stream. From here on, all choices are random and overrides no longer apply. */
  fork(seed: string): void {
    this.isForked = true;
    this.seed = `${lengthPrefixed(this.seed)}fork${lengthPrefixed(seed)}`;
    this.generation++;
  }

  /** Makes the choices after the end of a run random, and independent of how the run's own choices were given. */
  release(): void {
    this.replaying = null;
    this.seed = '';
    this.fork('continuation');
  }

  /** Returns the override keys that matched no choice, which can happen after a repro is edited. */
  unusedOverrides(): readonly string[] {
    return this.overrides === null ? [] : [...this.overrides.keys()].filter((key) => !this.used.has(key));
  }

  /** Called at the end of a run. Throws if a strict replay did not use all of its choices. */
  finish(): void {
    const replaying = this.replaying;
    if (replaying !== null && this.position < replaying.values.length) {
      throw new ReplayMismatch(this.position, replaying.streams[replaying.which[this.position]!]!, null);
    }
  }

  /** The slow path of `draw`, for choices that are recorded, replayed or overridden. */
  private choose(stream: Stream): number {
    stream.count++;
    const name = (stream.name ??= streamName(stream.label, stream.scope));
    let value: number;
    if (this.replaying !== null) {
      value = this.replayed(this.replaying, name);
    } else {
      const override = this.overrideOf(name, stream.count);
      // Advance the stream even if this choice is overridden, so that the override does not shift the stream's later
      // choices.
      const drawn = this.defaultsMissing && !this.isForked ? stream.defaultDraw : this.generate(stream);
      value = override === DEFAULT ? stream.defaultDraw : (override ?? drawn);
      if (this.revise !== undefined && !this.isForked) value = this.revise(value, name, stream.defaultDraw, this.now());
    }
    if (this.log !== null) {
      if (stream.recorded < 0) stream.recorded = this.log.streams.push(name) - 1;
      this.log.which.push(stream.recorded);
      this.log.values.push(value);
    }
    return value;
  }

  private overrideOf(name: string, number: number): ChoiceOverride | undefined {
    if (this.isForked || this.overrides === null) return undefined;
    const key = keyIn(name, number);
    const override = this.overrides.get(key);
    if (override !== undefined) this.used.add(key);
    return override;
  }

  private replayed(replaying: ChoiceLog, name: string): number {
    const which = replaying.which[this.position];
    const expected = which === undefined ? null : replaying.streams[which]!;
    if (expected !== name) throw new ReplayMismatch(this.position, expected, name);
    return replaying.values[this.position++]!;
  }

  private generate(stream: Stream): number {
    if (stream.generator < 0 || stream.generation !== this.generation) {
      stream.generator = this.generator(stream.label, stream.scope, stream.generator);
      stream.generation = this.generation;
    }
    return this.generators.next(stream.generator);
  }
}

/** Returns a stream's seed. Each part is prefixed with its length, so that no two streams share a seed. */
export function seedOfStream(seed: string, label: string, scope: string): string {
  return lengthPrefixed(seed) + lengthPrefixed(label) + lengthPrefixed(scope);
}

function lengthPrefixed(text: string): string {
  return `${text.length}:${text}`;
}

/** Maps a choice in [0, 1) to an integer in [min, max]. */
export function toInteger(choice: number, min: number, max: number): number {
  return min + Math.floor(choice * (max - min + 1));
}
