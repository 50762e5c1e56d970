import { singleDraw } from '../engine/random/single-draw.js';
import { quantile, type FittedDistribution } from './distributions.js';

/**
 * Generates a synthetic failure trace in which nodes fail and recover independently.
 *
 * @param laws the distributions of uptime and downtime, in seconds
 * @param seconds the length of the trace
 * @returns CSV lines in the `changes` format
 */
export function* generateRecord(
  laws: { readonly up: FittedDistribution; readonly down: FittedDistribution },
  nodes: number,
  seconds: number,
  seed: string,
): Generator<string> {
  const draw = (law: FittedDistribution, node: number, turn: number): number =>
    quantile(law, singleDraw(seed, law.name, `node ${node} ${turn}`));
  yield 'time,node,state';
  for (let node = 1; node <= nodes; node++) {
    yield `0,node ${node},up`;
    let time = 0;
    for (let turn = 0; ; turn++) {
      const isUp = turn % 2 === 0;
      time += draw(isUp ? laws.up : laws.down, node, turn);
      if (time >= seconds) break;
      yield `${Math.round(time)},node ${node},${isUp ? 'down' : 'up'}`;
    }
  }
  yield `${seconds},node ${nodes},up`;
}
