import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { FAULT_KIND_NAMES } from '../../../../engine/faults/fault.js';
import { ms, type FaultInput } from '../../../../engine/index.js';
import { layOut } from '../../../../engine/layout/lay-out.js';
import { systemProtocol } from '../../../../engine/layout/system-protocol.js';
import { runQuiet } from '../../probe.js';
import { sampled } from '../../../optional.js';
import { FORMS, isModelled, mismatches, plans, syncMismatches, UNTIL } from './interval-law.js';
import { observationsOf, witness } from './witness.js';

const SPARES = ['s1', 's2', 's3'];
const CLUSTER = {
  protocol: witness,
  nodes: ['n1', 'n2', ...SPARES],
  standby: SPARES,
  clients: { count: 1, operations: [] },
  membership: { setVoters: { request: 'changeMembers', args: { voters: '$voters' } } },
};
const composed = systemProtocol(
  'parts',
  layOut({ db: { protocol: witness, nodes: 2 }, other: { protocol: witness, nodes: 2 } }),
);
const N1 = { victim: 'n1', peer: 'n2' };
const MEMBERSHIP = ['replace', 'reconfigure'];

/** Each system, with the kinds that it refuses. */
const SYSTEMS = {
  datagrams: { config: CLUSTER, cast: N1, refuses: [] },
  connections: { config: { ...CLUSTER, network: { transport: 'connection' } }, cast: N1, refuses: [] },
  'a standby node': {
    config: { ...CLUSTER, standby: ['n1', ...SPARES] },
    cast: { ...N1, isStandby: true },
    refuses: [],
  },
  parts: {
    config: { protocol: composed, nodes: composed.system.nodes },
    cast: { victim: 'db-1', peer: 'db-2' },
    refuses: MEMBERSHIP,
  },
  'a twin': {
    config: { protocol: witness, nodes: 2, faults: [{ do: 'twin', target: 'n1', options: { label: 'twin' }, at: 0 }] },
    cast: { victim: "n1'", peer: 'n2', label: 'twin' },
    refuses: [...MEMBERSHIP, 'twin'],
  },
};

function observe(config, faults: readonly FaultInput[], more = {}) {
  const disk = { syncBeforeSend: false };
  return observationsOf(
    runQuiet({ until: UNTIL, disk, ...config, faults: [...(config.faults ?? []), ...faults], ...more }),
  );
}

it('has a form of every kind of fault', () => {
  expect(Object.keys(FORMS).sort()).toEqual(FAULT_KIND_NAMES.toSorted());
});

describe.each(sampled(Object.entries(SYSTEMS), { every: 5 }))(
  'a fault is in effect exactly from its start to its end, with %s',
  (_, system) => {
    const { config, cast, refuses } = system;
    const kinds = FAULT_KIND_NAMES.filter((kind) => !refuses.includes(kind));
    const obeysLaw = (plan): void => {
      const seen = observe(config, plan);
      expect([...mismatches(plan, seen, cast), ...syncMismatches(plan, seen, cast)]).toEqual([]);
    };

    it('for every pair of kinds', async () => {
      const pairs = kinds.flatMap((first) => kinds.map((second) => [first, second]));
      for (const [seed, pair] of pairs.entries())
        await fc.assert(fc.property(plans(pair, cast), obeysLaw), { seed, numRuns: 1, plugins: [fc.unbiased()] });
    });

    it('for triples, of which most have several outages', async () => {
      const outages = fc.constantFrom('crash', 'pause', 'shutdown', 'stop', 'start', 'restart', 'resume', 'upgrade');
      const anyKind = fc.constantFrom(...kinds);
      const triples = fc.tuple(anyKind, fc.oneof(outages, anyKind), outages).filter(isModelled);
      await fc.assert(
        fc.property(
          triples.chain((triple) => plans(triple, cast)),
          obeysLaw,
        ),
        { seed: 1, numRuns: 300 },
      );
    });
  },
);

const startsOf = (faults: FaultInput[], more = {}): number[] =>
  observe({ protocol: witness, nodes: 3 }, faults, more)
    .filter(({ what, time }) => what === 'start' && time > 0)
    .map(({ time }) => time / 1000);

describe('adjacent outages', () => {
  const outages = { do: 'crash', at: ms(200), for: ms(100), every: ms(100), times: 4 };

  it('stay separate', () => {
    expect(startsOf([{ ...outages, target: 'n1' }])).toEqual([300, 400, 500, 600]);
  });

  it('of different nodes never cost a majority, so none is skipped', () => {
    expect(startsOf([{ ...outages, target: { random: 1 } }], { survivable: true })).toEqual([300, 400, 500, 600]);
  });
});

describe('the end of a start', () => {
  const start = { do: 'start', target: 'n1', at: ms(200), for: ms(200) };
  const runsAfterwards = (more = {}): boolean =>
    observe({ protocol: witness, nodes: 2 }, [start], more).some(({ what, time }) => what === 'tick' && time > ms(600));

  it('stops a node only if the start found it down', () => {
    expect(runsAfterwards()).toBe(true);
    expect(runsAfterwards({ standby: ['n1'] })).toBe(false);
  });
});

it('the law notices a node that runs although a fault keeps it down', () => {
  const outage = { do: 'crash', target: 'n1', at: ms(200), for: ms(400) };
  const plan = [outage, { do: 'crash', target: 'n1', at: ms(400) }];
  expect(mismatches(plan, observe(CLUSTER, [outage]), N1)).toContain('at 700 ms, runs is true and not false');
});

it('a person who restarts a node also ends a pause that its crash has hidden', () => {
  const interventions = ['pause', 'crash', 'restart'].map((kind, i) => ({
    do: kind,
    target: 'n1',
    afterTime: ms(100 * (i + 1)),
  }));
  expect(startsOf([], { interventions })).toEqual([300]);
});
