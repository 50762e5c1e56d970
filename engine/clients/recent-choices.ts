import type { Plain } from '../protocol/shape.js';
import { toInteger } from '../random/choices.js';

/** The number of choices that are remembered. With more, a run would keep its first values to its end. */
const RECENT_MAX = 8;
const SPREAD = 1024;

/** Chooses the values of `$oneOf`, and remembers the latest ones of all clients, so that arguments can collide. */
export class RecentChoices {
  private readonly recent: Plain[] = [];

  /**
   * @param u a random number in [0, 1), which alone decides the choice
   * @param collisions the probability of repeating a recent value, if the list has one
   */
  choose(values: readonly Plain[], u: number, collisions: number): Plain {
    const known = collisions === 0 ? [] : this.recent.filter((value) => values.includes(value));
    const repeats = known.length > 0 && u < collisions;
    // The digits of `u` that the first decision leaves unused choose the value.
    const rest = known.length === 0 ? u : (u * SPREAD) % 1;
    const candidates = repeats ? known : values;
    const chosen = candidates[toInteger(rest, 0, candidates.length - 1)];
    if (this.recent.push(chosen) > RECENT_MAX) this.recent.shift();
    return chosen;
  }
}
