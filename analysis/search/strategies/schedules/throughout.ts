import type { Fault } from '../../../../engine/index.js';
import type { Frame } from '../frame.js';
import { faultOfPart, type Move, type Site } from '../moves/move.js';
import { MOVES } from '../moves/moves.js';
import { possibleMoves } from '../moves/possible-moves.js';
import type { Schedule } from '../recipes/recipe.js';

/** The fraction of the runs of `flawedLinks` that have no fault at all. */
const FLAWLESS = 0.15;

/** Lets a move of some links last throughout the period. It ends so early that its late messages have arrived by then. */
export function throughout(frame: Frame, move: Move, links: Pick<Site, 'target' | 'peer' | 'types'>): Fault[] {
  const { nodes, begin, end, timeout } = frame;
  const pattern = move.draw({ ...links, node: nodes[0]!, downtime: 0 }, frame);
  const isLate = pattern(1).some(({ action }) => action.do === 'link' && action.rule.latency !== undefined);
  const parts = pattern(Math.max(1, end - begin - (isLate ? 2 * timeout : 0)));
  return parts.map((part) => ({ ...faultOfPart(part), at: begin + part.offset }));
}

/** Usually gives all links between the nodes one flaw, for all messages or for one type. */
export function flawedLinks(frame: Frame): Schedule {
  const { random, labels } = frame;
  const possible = possibleMoves(frame, 'race');
  if (possible.length === 0 || random.chance(FLAWLESS)) return { faults: [] };
  const types = labels.length > 0 && random.chance(0.5) && { types: [random.pick(labels)] };
  return { faults: throughout(frame, MOVES[random.weighted(possible)], { target: 'all', peer: 'all', ...types }) };
}
