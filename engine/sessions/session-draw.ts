import { DEFAULT_CHOICE, toInteger } from '../random/choices.js';
import type { SessionChoices } from './session.js';

/** A call of `client.random`. */
export type RandomDraw = { readonly label: string } & (
  | { readonly kind: 'integer' | 'pick'; readonly min: number; readonly max: number }
  | { readonly kind: 'chance'; readonly probability: number }
  | { readonly kind: 'unit' }
);

/** Supplies the values that a session asks for. Each is a number, as `SessionChoices` describes. */
export interface DrawSource {
  random(draw: RandomDraw): number;
  key(): number;
  unique(): number;
}

export const KEY_LABEL = '$key';
export const UNIQUE_LABEL = '$unique';

/** Returns the choice that the shrinker tries first. It is the same as for `node.random`. */
export function defaultChoiceOf({ kind }: RandomDraw): number {
  return kind === 'integer' ? DEFAULT_CHOICE.middle : DEFAULT_CHOICE.first;
}

/** Maps a choice in [0, 1) to the value of a draw. */
export function drawnValue(draw: RandomDraw, choice: number): number {
  if (draw.kind === 'unit') return choice;
  return draw.kind === 'chance' ? Number(choice >= 1 - draw.probability) : toInteger(choice, draw.min, draw.max);
}

/**
 * Returns a source that repeats recorded choices. After an edit, a session may ask for others, or for a value that the
 * recorded one cannot be. It then gets the default choice, so it still does only what it could do in a random run.
 *
 * @param unique returns the recorded value if it is still unused, and otherwise a new one
 */
export function repeatingSource(choices: SessionChoices, unique: (recorded: number | undefined) => number): DrawSource {
  const left = new Map(Object.entries(choices).map(([label, values]) => [label, [...values]]));
  const take = (label: string): number | undefined => left.get(label)?.shift();
  return {
    random(draw) {
      const value = take(draw.label);
      return value !== undefined && isPossible(draw, value) ? value : drawnValue(draw, defaultChoiceOf(draw));
    },
    key: () => Math.max(0, Math.floor(take(KEY_LABEL) ?? 0)),
    unique: () => unique(take(UNIQUE_LABEL)),
  };
}

function isPossible(draw: RandomDraw, value: number): boolean {
  if (draw.kind === 'unit') return value >= 0 && value < 1;
  if (draw.kind === 'chance') return value === 1 ? draw.probability > 0 : value === 0 && draw.probability < 1;
  return Number.isInteger(value) && value >= draw.min && value <= draw.max;
}
