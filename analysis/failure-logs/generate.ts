import { singleDraw } from '../../engine/random/single-draw.js';
import { meanOfDistribution, quantile, remainderQuantile, type FittedDistribution } from './distributions.js';

/**
 * Generates a synthetic failure trace in which nodes fail and recover independently.
 *
 * @param laws the distributions of the times to failure and to repair, in seconds. With `up.isStationary`, the trace begins at a random
 *   instant in each node's life, so its failure rate is constant. Otherwise all nodes are new.
 * @param seconds the length of the trace
 * @returns CSV lines in the `changes` format
 */
export function* generateRecord(
  laws: { readonly up: FittedDistribution & { readonly isStationary?: boolean }; readonly down: FittedDistribution },
  nodes: number,
  seconds: number,
  seed: string,
): Generator<string> {
  const { up, down } = laws;
  const { isStationary = false } = up;
  const downFraction = isStationary
    ? meanOfDistribution(down) / (meanOfDistribution(up) + meanOfDistribution(down))
    : 0;
  const draw = (law: FittedDistribution, node: number, turn: number): number =>
    (isStationary && turn === 0 ? remainderQuantile : quantile)(
      law,
      singleDraw(seed, law.name, `node ${node} ${turn}`),
    );
  yield 'time,node,state';
  for (let node = 1; node <= nodes; node++) {
    let isUp = singleDraw(seed, 'state', `node ${node}`) >= downFraction;
    yield `0,node ${node},${isUp ? 'up' : 'down'}`;
    let time = 0;
    for (let turn = 0; ; turn++, isUp = !isUp) {
      time += draw(isUp ? up : down, node, turn);
      if (time >= seconds) break;
      yield `${Math.round(time)},node ${node},${isUp ? 'down' : 'up'}`;
    }
  }
  yield `${seconds},node ${nodes},up`;
}
