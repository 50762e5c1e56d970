import { AleaGenerators } from './alea-generators.js';
import { ReplayMismatch } from '../errors.js';
import type { Micros } from '../time.js';

/**
 * The dull choice of a stream is the value with which nothing interesting happens. It depends on how the choice is used: a loss of
 * probability p happens when the choice is below p, so that its dull choice is the last one.
 */
export const DULL = { first: 0, middle: 0.5, last: 0.999_999 } as const;

/**
 * The one door for chance. Everything that could have gone otherwise is a number in [0, 1) drawn from a named stream. A choice is
 * known by its stream (the decision, and the node or link that it is for) and by its number in the stream: "the 3rd AppendEntries
 * from n1 to n2 is lost" stays the same choice when another message is removed.
 */
export interface Stream {
  /** The decision, e.g. `net.latency`. */
  readonly label: string;
  /** The node, link or client that it is decided for, e.g. `n1>n2 AppendEntries`. */
  readonly scope: string;
  /** The value with which nothing interesting happens, e.g. "not lost": shrinking tries it first. */
  readonly dull: number;
  /** `label scope`, once a choice of it was recorded, replayed or overridden. */
  name: string | undefined;
  /** Choices drawn so far, counted where they are recorded, replayed or overridden. */
  count: number;
  /** Where its generator is, -1 before the first draw. */
  generator: number;
  /** Streams made before a fork are seeded anew after it. */
  generation: number;
  /** Index in the record's table of names, -1 until recorded. */
  recorded: number;
}

/** A log of choices, in the order in which they were drawn. */
export interface ChoiceLog {
  /** Names of streams, `label scope`. */
  readonly streams: string[];
  /** Index into `streams`, one per choice. */
  readonly which: number[];
  readonly values: number[];
}

export function emptyChoiceLog(): ChoiceLog {
  return { streams: [], which: [], values: [] };
}

export interface ChoicesOptions {
  /** Keeps a log of every choice. */
  readonly record?: boolean;
  /** Replays strictly: the same choices in the same order, or a `ReplayMismatch`. */
  readonly replay?: ChoiceLog;
  /** Values by key (`label scope#n`, n from 1), or `dull`. Every other choice is drawn as usual. */
  readonly overrides?: ReadonlyMap<string, number | 'dull'>;
  /** For choices that `overrides` does not name: drawn as usual, or the dull choice. */
  readonly missing?: 'usual' | 'dull';
  /** Hears of each choice that is not replayed, up to a fork, and returns the value that the run takes. @param stream its name: `label scope` */
  readonly revise?: (value: number, stream: string, dull: number, now: Micros) => number;
  /** How many times likelier than its nature a branch marked with `node.rarely` is taken: probability, default 0.001. */
  readonly rarely?: number;
}

const RARELY = 0.001;

/** Names a choice in a repro: `net.loss n1>n2 AppendEntries#3`. */
export function choiceKey(label: string, scope: string, number: number): string {
  return keyIn(streamName(label, scope), number);
}

/** The same by the name of the stream. */
export function keyIn(stream: string, number: number): string {
  return `${stream}#${number}`;
}

function streamName(label: string, scope: string): string {
  return scope === '' ? label : `${label} ${scope}`;
}

export class Choices {
  readonly log: ChoiceLog | null;
  readonly rarely: number;
  private readonly replaying: ChoiceLog | null;
  private readonly overrides: ReadonlyMap<string, number | 'dull'> | null;
  private readonly missingIsDull: boolean;
  private readonly revise: ChoicesOptions['revise'];
  private isForked = false;
  /** Nothing is recorded, replayed or overridden: draw and be gone. */
  readonly plain: boolean;
  private readonly used = new Set<string>();
  /** By label and scope. */
  private readonly shared = new Map<string, Map<string, Stream>>();
  private readonly generators = new AleaGenerators();
  private position = 0;
  /** How many forks there were. */
  generation = 0;

  constructor(
    private seed: string,
    options: ChoicesOptions = {},
    private readonly now: () => Micros = () => 0,
  ) {
    this.log = options.record === true ? emptyChoiceLog() : null;
    this.replaying = options.replay ?? null;
    this.overrides = options.overrides ?? null;
    this.missingIsDull = options.missing === 'dull';
    this.rarely = options.rarely ?? RARELY;
    this.revise = options.revise;
    const isChosen = this.overrides !== null || this.missingIsDull || this.revise !== undefined;
    this.plain = this.log === null && this.replaying === null && !isChosen;
  }

  /** Makes a stream. A caller that draws often keeps the stream. */
  stream(label: string, scope: string, dull: number): Stream {
    return { label, scope, dull, name: undefined, count: 0, generator: -1, generation: this.generation, recorded: -1 };
  }

  /** The one stream of this label and scope, for callers that keep no stream. */
  sharedStream(label: string, scope: string, dull: number): Stream {
    let streams = this.shared.get(label);
    if (streams === undefined) this.shared.set(label, (streams = new Map<string, Stream>()));
    let stream = streams.get(scope);
    if (stream === undefined) streams.set(scope, (stream = this.stream(label, scope, dull)));
    return stream;
  }

  /** The next choice of the stream, in [0, 1). */
  draw(stream: Stream): number {
    return this.plain ? this.generate(stream) : this.choose(stream);
  }

  /** Seeds the generator of a stream that is known by this number alone; or seeds `which` anew. */
  generator(label: string, scope: string, which = -1): number {
    return this.generators.seed(which, seedOfStream(this.seed, label, scope));
  }

  /** `draw`, where all is `plain`, from a stream's generator itself; not across a fork. */
  next(generator: number): number {
    return this.generators.next(generator);
  }

  /** Nothing will be drawn from this stream any more. */
  retire(stream: Stream): void {
    if (stream.generator >= 0) this.generators.release(stream.generator);
    stream.generator = -1;
  }

  /** From here on, all is drawn, and every stream goes another way: the what-if of a run. */
  fork(seed: string): void {
    this.isForked = true;
    this.seed = `${lengthPrefixed(this.seed)}fork${lengthPrefixed(seed)}`;
    this.generation++;
  }

  /** Overrides that no choice of the run answered to, e.g. after an edit. */
  unusedOverrides(): readonly string[] {
    return this.overrides === null ? [] : [...this.overrides.keys()].filter((key) => !this.used.has(key));
  }

  /** To be called when a strict replay has ended. */
  finish(): void {
    const replaying = this.replaying;
    if (replaying !== null && this.position < replaying.values.length) {
      throw new ReplayMismatch(this.position, replaying.streams[replaying.which[this.position]!]!, null);
    }
  }

  /** `draw` where choices are recorded, replayed or overridden. */
  private choose(stream: Stream): number {
    stream.count++;
    const name = (stream.name ??= streamName(stream.label, stream.scope));
    let value: number;
    if (this.replaying !== null) {
      value = this.replayed(this.replaying, name);
    } else {
      const override = this.overrideOf(name, stream.count);
      // The stream advances in any case, so that overriding one choice leaves the later ones as they are.
      const drawn = this.missingIsDull && !this.isForked ? stream.dull : this.generate(stream);
      value = override === 'dull' ? stream.dull : (override ?? drawn);
      if (this.revise !== undefined && !this.isForked) value = this.revise(value, name, stream.dull, this.now());
    }
    if (this.log !== null) {
      if (stream.recorded < 0) stream.recorded = this.log.streams.push(name) - 1;
      this.log.which.push(stream.recorded);
      this.log.values.push(value);
    }
    return value;
  }

  private overrideOf(name: string, number: number): number | 'dull' | undefined {
    if (this.isForked || this.overrides === null || this.overrides.size === 0) return undefined;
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

  /** The next number of the stream's own generator. */
  private generate(stream: Stream): number {
    if (stream.generator < 0 || stream.generation !== this.generation) {
      stream.generator = this.generator(stream.label, stream.scope, stream.generator);
      stream.generation = this.generation;
    }
    return this.generators.next(stream.generator);
  }
}

/** Each part is prefixed with its length, so that no two streams share a seed. */
export function seedOfStream(seed: string, label: string, scope: string): string {
  return lengthPrefixed(seed) + lengthPrefixed(label) + lengthPrefixed(scope);
}

function lengthPrefixed(text: string): string {
  return `${text.length}:${text}`;
}

/** An integer in [min, max] from a choice. */
export function toInteger(choice: number, min: number, max: number): number {
  return min + Math.floor(choice * (max - min + 1));
}
