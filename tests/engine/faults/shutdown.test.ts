import { describe, expect, it } from 'vitest';
import { ms, Simulation, type Fault } from '../../../engine/index.js';
import { probe, runQuiet } from '../probe.js';

const protocol = probe({});

function lifecycle(...faults: Fault[]): string[] {
  const { trace } = runQuiet({ protocol, until: ms(100), trace: 'events', faults });
  const events = [...trace!.events(['start', 'halt', 'crash'])].filter(({ why }) => why !== 'first');
  return events.map(({ time, node, kind, why }) => `${time / ms(1)} ${node} ${kind}: ${why}`);
}

describe('a shutdown of handlers', () => {
  it('ends the node at once, and starts it again when the fault ends', () => {
    expect(lifecycle({ do: 'shutdown', target: 'n1', at: ms(10), for: ms(5) })).toEqual([
      '10 n1 halt: terminated by SIGTERM',
      '15 n1 start: restart',
    ]);
  });

  it('waits for a paused node, but only for the grace period, and starts it after the pause', () => {
    const pause: Fault = { do: 'pause', target: 'n1', at: ms(5), for: ms(20) };
    expect(lifecycle(pause, { do: 'shutdown', target: 'n1', at: ms(10), options: {} })).toEqual([
      '25 n1 halt: terminated by SIGTERM',
      '25 n1 start: upgrade',
    ]);
    expect(lifecycle(pause, { do: 'shutdown', target: 'n1', at: ms(10), grace: ms(5) })).toEqual([
      '15 n1 crash: SIGKILL after the grace period',
      '25 n1 start: restart',
    ]);
  });

  it('does not start a node that another fault keeps down', () => {
    const pause: Fault = { do: 'pause', target: 'n1', at: ms(5), for: ms(30) };
    const crash: Fault = { do: 'crash', target: 'n1', at: ms(20), for: ms(50) };
    const expected = ['20 n1 crash: undefined', '70 n1 start: restart'];
    expect(lifecycle(pause, crash, { do: 'shutdown', target: 'n1', at: ms(10) })).toEqual(expected);
    expect(lifecycle(crash, { do: 'shutdown', target: 'n1', at: ms(30) })).toEqual(expected);
  });

  it('gives the same run after a rewind', () => {
    const faults: Fault[] = [
      { do: 'pause', target: 'n2', at: ms(5), for: ms(30) },
      { do: 'shutdown', target: 'all', at: ms(10), rolling: ms(5) },
    ];
    const live = new Simulation({ protocol, nodes: 3, seed: '1', until: ms(100), faults, live: true });
    const { digest } = live.run();
    live.goTo({ time: ms(20) });
    expect(live.run().digest).toBe(digest);
  });
});

describe('a rolling fault', () => {
  it('reaches each node after it has ended at the previous one, and is recorded as one fault for each', () => {
    const faults: Fault[] = [{ do: 'crash', target: 'all', at: ms(10), for: ms(5), rolling: ms(2) }];
    expect(runQuiet({ protocol, until: ms(100), faults }).struckFaults).toEqual([
      { do: 'crash', target: 'n1', at: ms(10), for: ms(5) },
      { do: 'crash', target: 'n2', at: ms(17), for: ms(5) },
      { do: 'crash', target: 'n3', at: ms(24), for: ms(5) },
    ]);
  });

  it('needs a target', () => {
    expect(() => lifecycle({ do: 'heal', rolling: ms(1) })).toThrow(
      '"rolling" applies only to a fault that has a target',
    );
  });
});
