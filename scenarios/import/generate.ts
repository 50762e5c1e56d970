import { singleDraw } from '../../engine/random/single-draw.js';
import { quantile, type Law } from './distributions.js';

/**
 * A record that never was: nodes that fail and come back, each by itself, as often and as long as the laws say.
 *
 * @returns lines of the format `changes`
 */
export function* generateRecord(
  laws: { readonly up: Law; readonly down: Law },
  nodes: number,
  seconds: number,
  seed: string,
): Generator<string> {
  const draw = (law: Law, node: number, turn: number): number =>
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
