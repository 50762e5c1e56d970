import type { ChoicesOptions, Micros } from '../../engine/index.js';
import { keyIn } from '../../engine/random/choices.js';
import type { Repro } from '../repro/repro.js';

/*
 * A choice is known by its number in its stream, and that number changes with all that is left out before it. Say a Raft follower draws a new
 * time-out with each message from its leader: without one write, the time-out that began the fatal election is the 40th, and no longer the 41st.
 * Its time has hardly changed. So a candidate may take each choice from the one that the failing run made at the nearest time.
 */

/** The choices of one stream, in their order. */
export interface TimedStream {
  readonly dull: number;
  readonly times: Micros[];
  readonly values: number[];
}

/** By the names of the streams. */
export type TimedChoices = Readonly<Record<string, TimedStream>>;

/** What a shrinker has run. With `like`, chance does what it did there at the nearest time, and is dull in streams that are not there. */
export interface Candidate extends Repro {
  readonly like?: TimedChoices;
}

type Revise = NonNullable<ChoicesOptions['revise']>;

/** For one run. In the run that `like` was noted from, every choice is its own again. */
export function following(like: TimedChoices): Revise {
  const places = new Map<string, number>();
  return (_, name, dull, now) => {
    const stream = like[name];
    if (stream === undefined) return dull;
    const { times, values } = stream;
    const unused = places.get(name) ?? 0;
    const distance = (place: number): number => Math.abs((times[place] ?? Infinity) - now);
    let nearest = unused;
    for (let next = unused + 1; next < times.length && times[next - 1]! < now; next++)
      if (distance(next) < distance(nearest)) nearest = next;
    // One more choice than there was: the last one holds for it, too.
    if (distance(unused - 1) < distance(nearest)) return values[unused - 1]!;
    places.set(name, nearest + 1);
    return values[nearest]!;
  };
}

/** For one run: notes every choice in `noted`, after `first` has revised it. */
export function noting(noted: Record<string, TimedStream>, first?: Revise): Revise {
  return (drawn, name, dull, now) => {
    const value = first?.(drawn, name, dull, now) ?? drawn;
    const stream = (noted[name] ??= { dull, times: [], values: [] });
    stream.times.push(now);
    stream.values.push(value);
    return value;
  };
}

/** Without the streams in which all is dull. They say nothing, and a small run has little else to send to a worker. */
export function livelyStreams(timed: TimedChoices): TimedChoices {
  return Object.fromEntries(Object.entries(timed).filter(([, { dull, values }]) => values.some((one) => one !== dull)));
}

/** A choice that is not the dull one. */
export interface LivelyChoice {
  readonly stream: string;
  readonly place: number;
  readonly time: Micros;
  readonly value: number;
}

/** Stream by stream, in the order of their names. */
export function livelyChoices(timed: TimedChoices): LivelyChoice[] {
  const streams = Object.keys(timed).sort((a, b) => (a < b ? -1 : 1));
  return streams.flatMap((stream) => {
    const { dull, times, values } = timed[stream]!;
    return values.flatMap((value, place) => (value === dull ? [] : [{ stream, place, time: times[place]!, value }]));
  });
}

/** The same choices, of which all but these are dull. */
export function dullBut(timed: TimedChoices, kept: readonly LivelyChoice[]): TimedChoices {
  const streams: Record<string, TimedStream> = {};
  for (const { stream, place, value } of kept) {
    const { dull, times } = timed[stream]!;
    (streams[stream] ??= { dull, times, values: times.map(() => dull) }).values[place] = value;
  }
  return streams;
}

/** As a repro names them, beside `others: dull`. */
export function overridesOf(timed: TimedChoices): Record<string, number> {
  return Object.fromEntries(livelyChoices(timed).map(({ stream, place, value }) => [keyIn(stream, place + 1), value]));
}
