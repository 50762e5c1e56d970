import type { Frame } from '../frame.js';
import { MOVE_WEIGHTS, type MoveUser } from '../weights.js';
import type { Move } from './move.js';
import { MOVES, type MoveName } from './moves.js';

const NAMES = Object.keys(MOVE_WEIGHTS) as MoveName[];

/** Returns the moves of a strategy that the frame allows, each with its weight. */
export function possibleMoves(frame: Frame, user: MoveUser): (readonly [weight: number, name: MoveName])[] {
  return NAMES.flatMap((name) => {
    const weight = MOVE_WEIGHTS[name][user];
    return weight !== undefined && isPossible(MOVES[name], frame) ? [[weight, name] as const] : [];
  });
}

export function isPossible(move: Move, frame: Frame): boolean {
  return move.families.every((family) => frame.allowed.families.includes(family)) && (move.applies?.(frame) ?? true);
}
