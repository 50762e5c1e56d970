import { describe, expect, it } from 'vitest';
import {
  defineProtocol,
  invariant,
  ms,
  Simulation,
  type FaultInput,
  type SimulationConfig,
} from '../../../engine/index.js';
import { defineScenario, runScenario, runScript } from '../../../harness/index.js';
import { raft } from '../../../protocols/raft/protocol.js';
import { assertSameAtBothSpeeds, assertTravelsInTime } from '../../laws/index.js';

interface Counter {
  options: { step: number };
  durable: { count: number };
  volatile: { heard: Record<string, number[]> };
  messages: { Count: { count: number } };
  timers: { again: void };
}

/** Each node broadcasts its count at the start, and then counts on every 100 ms. */
const protocol = defineProtocol<Counter>({
  name: 'counter',
  options: { step: 1 },
  durable: () => ({ count: 0 }),
  volatile: () => ({ heard: {} }),
  onStart(node) {
    node.broadcast({ type: 'Count', count: (node.durable.count += node.options.step) });
    node.setTimer('again', ms(100));
  },
  onTimer: {
    again(node) {
      if (node.options.step < 0) throw new Error('negative');
      if (node.options.step > 1) node.mark('jumped');
      node.broadcast({ type: 'Count', count: (node.durable.count += node.options.step) });
      node.setTimer('again', ms(100));
    },
  },
  onMessage: { Count: (node, { count }, from) => void (node.volatile.heard[from] ??= []).push(count) },
  invariants: [
    invariant({
      name: 'Small',
      says: 'Counts stay small.',
      memory: () => null,
      afterStep: (_, node, world) => ([node, ...world.nodes].some(({ durable }) => durable.count > 9) ? 'large' : null),
    }),
  ],
});

const base = { protocol, nodes: 3, seed: '1', until: ms(390) };
const twin = { do: 'twin', target: 'n1', peers: 'n3', options: { step: 10 }, at: ms(150) } as const;

describe('the fault twin', () => {
  it.each<[string, FaultInput[], number[]]>([
    ['copies the state and the timers', [twin], [1, 2, 12, 22]],
    ['precedes onStart at time 0', [{ ...twin, at: 0 }], [10, 20, 30, 40]],
    ['forgets with amnesia', [{ ...twin, amnesia: true }], [1, 2, 10, 20, 30]],
    ['ends', [{ ...twin, for: ms(100) }], [1, 2, 12, 4]],
    ['lets a twin halt on an exception', [{ ...twin, options: { step: -1 } }], [1, 2]],
    [
      "keeps to the original's partitions",
      [twin, { do: 'partition', shape: { groups: ['n1', 'n3'] }, at: ms(50) }],
      [1],
    ],
    [
      "keeps to the original's link rules",
      [twin, { do: 'link', from: 'n1', to: 'n3', rule: { loss: 1 }, at: ms(50) }],
      [1],
    ],
    ['can be named by another fault', [twin, { do: 'crash', target: "n1'", at: ms(250) }], [1, 2, 12]],
    [
      'reaches everyone without peers',
      [
        { do: 'twin', target: 'n1', at: ms(250) },
        { do: 'partition', shape: { groups: ["n1'", 'n2'] } },
      ],
      [1, 2, 3, 4, 4],
    ],
  ])('%s', (_, faults, heardByN3) => {
    const simulation = new Simulation({ ...base, faults });
    expect(simulation.run()).toMatchObject({ violations: [], byzantine: ['n1', "n1'"] });
    expect(simulation.node('n2')!.volatile).toMatchObject({ heard: { n1: [1, 2, 3, 4] } });
    expect(simulation.node('n3')!.volatile).toEqual({ heard: { n1: heardByN3, n2: [1, 2, 3, 4] } });
  });

  it('is deterministic, with disks and connections too', () => {
    const faults = [{ ...twin, for: ms(100), times: 2, every: ms(120) }];
    const config = { ...base, faults, disk: {}, network: { transport: 'connection' } } as unknown as SimulationConfig;
    assertSameAtBothSpeeds(config, ['1']);
    assertTravelsInTime(config, 4);
  });

  it('leaves honest nodes to invariants and properties, and only those', () => {
    const properties = [{ property: 'always' as const, holds: { not: { mark: 'jumped' } } }];
    const violatedBy = (node: string): string[] => {
      const about = { name: 'a', summary: 'A.', protocol, nodes: 3, until: '390ms', properties };
      const scenario = defineScenario({ ...about, nodeOptions: { [node]: { step: 5 } }, faults: [{ ...twin, at: 0 }] });
      return runScenario(scenario, { seed: '1' }).violations.map(({ property }) => property);
    };
    expect(violatedBy('n1')).toEqual([]);
    expect(violatedBy('n2')).toEqual(['Small', 'always']);
  });

  it('lets a Raft node vote twice', () => {
    const actions = ['twin n1 with n3', 'tick n2 n3 until candidate', 'settle n1 n2', "settle n1' n3"];
    expect(runScript(['protocol: raft', ...actions].join('\n')).text).toContain('BROKEN Election Safety');
  });

  it('rejects a twin that cannot exist', () => {
    const live = new Simulation({ ...base, protocol: raft, live: true });
    live.goTo({ time: 1 });
    expect(() => live.intervene({ do: 'twin', target: 'n1' })).toThrow('without room for twins');
    expect(() => new Simulation({ ...base, faults: [twin, { ...twin, target: "n1'" }] }).run()).toThrow('is a twin');
  });
});
