import { expect, it } from 'vitest';
import { defineProtocol, ms, Simulation, type ClockConfig } from '../../../engine/index.js';

/** Returns both clocks at the first start, at a restart 300 ms later, and 50 ms after each. */
function readings(clocks: ClockConfig): { monotonic: number[]; wall: number[] } {
  const read = { monotonic: [] as number[], wall: [] as number[] };
  const note = (node: { monotonic(): number; wall(): number }): void => {
    read.monotonic.push(node.monotonic());
    read.wall.push(node.wall());
  };
  const protocol = defineProtocol<{ timers: { later: void } }>({
    name: 'clocks',
    onStart(node) {
      note(node);
      node.setTimer('later', ms(50));
    },
    onTimer: { later: note },
  });
  const faults = [{ do: 'crash', target: 'n1', at: ms(200), for: ms(100) }] as const;
  new Simulation({
    protocol,
    nodes: 1,
    seed: '1',
    until: ms(400),
    clocks: { driftPpmMax: 0, ...clocks },
    faults,
  }).run();
  return read;
}

it('the monotonic clock keeps running through a crash, unless resetOnRestart is set', () => {
  const running = readings({});
  const origin = running.monotonic[0]!;
  expect(running.monotonic).toEqual([0, 50, 300, 350].map((elapsedMs) => origin + ms(elapsedMs)));
  expect(readings({ resetOnRestart: true })).toEqual({
    monotonic: [origin, origin + ms(50), 0, ms(50)],
    wall: running.wall,
  });
});
