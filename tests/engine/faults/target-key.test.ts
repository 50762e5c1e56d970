import { describe, expect, it } from 'vitest';
import { ms, Simulation, UsageError, type SimulationConfig } from '../../../engine/index.js';
import { gossip } from '../gossip.js';

const config: SimulationConfig = { protocol: gossip, nodes: 3, seed: '1', until: ms(100) };
const run = (more: Partial<SimulationConfig>) => new Simulation({ ...config, ...more }).run();

describe("the engine accepts a fault's target", () => {
  it('in a plan, also under its earlier key', () => {
    const result = run({ faults: [{ do: 'crash', target: { random: 1 }, at: ms(10) }] });
    expect(result.digest).toBe(run({ faults: [{ do: 'crash', whom: { random: 1 }, at: ms(10) }] }).digest);
    expect(result.struckFaults).toStrictEqual([{ do: 'crash', target: expect.stringMatching(/^n\d$/), at: ms(10) }]);
  });

  it('in a live run and in its stored interventions, where a request keeps its own target', () => {
    const live = new Simulation({ ...config, live: true });
    live.goTo({ time: ms(10) });
    const crash = { do: 'crash', target: 'n2', afterTime: ms(10) } as const;
    const read = { do: 'request', client: 'c1', request: 'read', target: 'n1', afterTime: ms(20) } as const;
    expect(live.intervene({ do: 'crash', whom: 'n2' } as never)).toStrictEqual({
      do: 'crash',
      target: 'n2',
      afterTime: ms(10),
    });
    expect(live.node('n2')?.up).toBe(false);
    expect(run({ interventions: [crash] }).digest).toBe(live.run().digest);
    expect(new Simulation({ ...config, interventions: [read] }).interventions).toStrictEqual([read]);
  });
});

it.each([
  [{ do: 'crash' }, '"target" is missing'],
  [{ do: 'crash', target: 'n1', whom: 'n2' }, 'it has both "target" and "whom"'],
  [{ do: 'slow', target: 'n1' }, '"processing" is missing'],
  [{ do: 'partition', target: 'n1' }, '"shape" is missing'],
  [{ do: 'explode', target: 'n1' }, 'unknown kind of fault "explode"'],
])('rejects %j in a plan and as an intervention', (action, message) => {
  const planned = () => run({ faults: [action as never] });
  const manual = () => new Simulation({ ...config, live: true }).intervene(action as never);
  for (const attempt of [planned, manual]) {
    expect(attempt).toThrow(UsageError);
    expect(attempt).toThrow(message);
  }
});
