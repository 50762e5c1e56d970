import { MOVES } from '../moves/moves.js';
import { isPossible } from '../moves/possible-moves.js';
import type { ProfiledFrame } from '../profiled-frame.js';
import type { Schedule } from '../recipes/recipe.js';
import { placed } from './periods.js';

/**
 * Makes the move `late-last-word` throughout the run, with a type of message that a healthy system does not repeat. A
 * walk makes that move for one period and with any type, so it hardly ever meets a rare message.
 */
export function lateRareMessage(frame: ProfiledFrame): Schedule | null {
  const { random, nodes, labels, steadyLabels, begin, end } = frame;
  const move = MOVES['late-last-word'];
  const steady = new Set(steadyLabels.map(([, label]) => label));
  const rare = [...new Set(labels).difference(steady)];
  if (rare.length === 0 || !isPossible(move, frame)) return null;
  const site = { target: 'all', node: nodes[0]!, peer: 'all', types: [random.pick(rare)], downtime: 0 };
  return { faults: placed(move.draw(site, frame)(end - begin), begin, end) };
}
