import { expect, it } from 'vitest';
import { ms, type Intervention } from '../../../engine/index.js';
import { withSettings } from '../../../harness/index.js';
import type { RunModel } from '../../../analysis/report/model/run-model.js';
import { pairCaptions } from '../../../analysis/report/model/stores/pair-captions.js';
import { storedValue } from '../../../analysis/report/model/stores/store-score.js';
import { SOAK } from '../../checkers/soak.js';
import { runModelOf } from '../../analysis/report/run-model-of.js';
import { named } from '../../scenarios/catalogue-runs.js';
import { sampled } from '../../optional.js';
import { playWith, singleFaults } from './single-faults.js';

const STORES = ['cap/raft', 'cap/intro'];
const NODES = ['n1', 'n2', 'n3', 'n4', 'n5'];
const SCRIPT = JSON.stringify([
  { at: '120ms', client: 'c1', request: 'write', args: { key: 'x', value: 1 } },
  { at: '170ms', client: 'c2', request: 'read', args: { key: 'x' } },
]);

/** The lesson's step "Your own requests": x is 1, and after `fault` each client reads. */
function readsAfter(store: string, fault: object): RunModel {
  const reads = ['c1', 'c2'].map((client) => ({ do: 'request', client, request: 'read', args: { key: 'x' } }));
  const interventions = [fault, ...reads].map((action) => ({ ...action, afterTime: ms(300) }) as Intervention);
  return runModelOf(store, { faults: '[]', script: SCRIPT, until: '700ms' }, { interventions });
}

const readValues = ({ operations }: RunModel): unknown[] =>
  operations
    .filter(({ f }) => f === 'read')
    .slice(1)
    .map(({ outcome, answered }) => (outcome === 'ok' ? answered : outcome));

it.each(STORES.flatMap((store) => NODES.map((node) => [store, node])))(
  '%s answers both clients without %s',
  (store, target) => {
    expect(readValues(readsAfter(store, { do: 'crash', target }))).toEqual([1, 1]);
  },
);

it('serves a client from its own side of a line, and says why it asks another node', () => {
  const groups = [
    ['n1', 'n5', 'c1', 'c2'],
    ['n2', 'n3', 'n4'],
  ];
  const model = readsAfter('cap/intro', { do: 'partition', shape: { groups } });
  expect(readValues(model)).toEqual([1, 1]);
  expect(
    pairCaptions([{ title: 'Quorum', model }])
      .map(({ text }) => text)
      .join(),
  ).toContain('c2 cannot reach n3, so it asks n5 to read x.');
});

/** Returns the false sentences of one store, and the writes that too few nodes show when they are acknowledged. */
function mistakesIn(model: RunModel, copiesMin: number): string[] {
  const { operations, nodes, timeOf, lastAt } = model;
  const writes = operations.filter(({ f }) => f === 'write');
  const holders = (value: unknown, at: number): number =>
    nodes.filter((node) => storedValue(model, node, 'x', at) === value).length;
  const unseen = writes.filter(({ outcome, asked, endsAt }) => outcome === 'ok' && holders(asked, endsAt) < copiesMin);
  const isAcknowledged = (value: number, time: number): boolean =>
    writes.some(({ asked, outcome, endsAt }) => asked === value && outcome === 'ok' && timeOf(endsAt) <= time);
  const claims: readonly (readonly [RegExp, (time: number, ...groups: string[]) => boolean])[] = [
    [/gets ok for its write x=(\d)/g, (time, value) => isAcknowledged(Number(value), time)],
    [/x=(\d) got (no )?ok/g, (time, value, no) => isAcknowledged(Number(value), time) !== Boolean(no)],
    [
      /x=(\d) got [^.]* is on (\w+) node/g,
      (time, value, count) => holders(Number(value), lastAt(time)) === (Number(count) || 0),
    ],
    [
      /(\w+) reads x=(\d)(, although)?/g,
      (time, client, value, although) => {
        const read = operations.find((operation) => operation.client === client && timeOf(operation.endsAt) === time)!;
        const isStale = [2, 3].some(
          (newer) => newer > Number(value) && isAcknowledged(newer, timeOf(read.beginsAt) - 1),
        );
        return read.answered === Number(value) && isStale === Boolean(although);
      },
    ],
    [/a majority elects (\w+)/g, (time, id) => model.states.at(lastAt(time)).get(id)!.role?.name === 'leader'],
  ];
  const wrong = pairCaptions([{ title: 'Store', model }]).filter(({ time, text }) =>
    claims.some(([form, holds]) => [...text.matchAll(form)].some((match) => !holds(time, ...match.slice(1)))),
  );
  return [...unseen.map(({ asked }) => `x=${String(asked)} is on too few nodes`), ...wrong.map(({ text }) => text)];
}

/** Raft's heartbeats make for about two thousand faults, so only SOAK=100 tries all of them. */
it.each([
  { store: 'cap/raft', copiesMin: 3, stride: 37 },
  { store: 'cap/intro', copiesMin: 2, stride: 7 },
])(
  '$store stays true under single crashes and lost messages',
  ({ store, copiesMin, stride }) => {
    const scenario = withSettings(named(store), { until: '1900ms' });
    const faults = singleFaults(scenario, ms(1_700)).filter((_, i) => i % Math.ceil(stride / SOAK) === 0);
    for (const fault of sampled(faults, { every: 5 }))
      expect.soft(mistakesIn(playWith(scenario, fault).model, copiesMin), JSON.stringify(fault)).toEqual([]);
  },
  300_000 * SOAK,
);

it('notices an acknowledged write that too few nodes show', () => {
  expect(mistakesIn(runModelOf('cap/raft', { until: '700ms' }), 4)).toEqual(['x=2 is on too few nodes']);
});
