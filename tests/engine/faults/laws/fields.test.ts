import { describe, expect, it } from 'vitest';
import { FAULT_KIND_NAMES, kindOf } from '../../../../engine/faults/fault.js';
import { ms } from '../../../../engine/index.js';
import { runQuiet } from '../../probe.js';
import { FORMS } from './interval-law.js';
import { observationsOf, witness } from './witness.js';

const SYSTEM = { protocol: witness, nodes: 2, disk: { syncBeforeSend: false }, until: ms(1000) };
const run = (faults, more = {}) => runQuiet({ ...SYSTEM, faults, ...more });
const ignoredIn = ({ idleFaults }): string[] => idleFaults.flatMap(({ ignored }) => ignored?.field ?? []);

/** The fields that every kind accepts, each with the fields beside which it is tried. */
const TIMING = [
  ['for', { at: ms(200), for: ms(300) }],
  ['every', { at: ms(200), every: ms(300) }],
  ['every', { at: ms(200), every: 0 }],
  ['every', { when: { mark: 'tick' }, times: 2, every: ms(300) }],
  ['at', { when: { mark: 'tick' }, at: ms(300) }],
] as const;

describe.each(FAULT_KIND_NAMES)('a field of %s has an effect, or the result says that it has none', (name) => {
  const target = 'begin' in kindOf({ do: name }) && { target: 'n1' };
  const forms = FORMS[name]({ victim: 'n1', peer: 'n2' });
  const spares = Array.from({ length: 3 }, (_, i) => `s${i + 1}`);
  const system = {
    nodes: ['n1', 'n2', ...spares],
    standby: spares,
    network: { transport: 'connection' },
    clients: { count: 1, operations: [] },
    membership: { setVoters: { request: 'changeMembers', args: { voters: '$voters' } } },
  };
  // A failed sync and withheld bytes need programs, and the failover a database.
  const isFelt = !['fsync', 'withhold', 'failover'].includes(name);

  it.each(TIMING)('%s in %j', (field, timing) => {
    for (const form of forms) {
      const fault = { do: name, ...target, ...form, ...timing };
      const { [field]: _, ...without } = fault;
      const [given, omitted] = [fault, without].map((variant) => run([variant], system));
      const isObserved = JSON.stringify(observationsOf(given)) !== JSON.stringify(observationsOf(omitted));
      const isRepeated = given.strikes[0] > omitted.strikes[0];
      const isReported = ignoredIn(given).includes(field);
      expect(isReported && (isObserved || isRepeated), JSON.stringify(fault)).toBe(false);
      if (isFelt) expect(isReported || isObserved || isRepeated, JSON.stringify(fault)).toBe(true);
    }
  });
});

it('"every" without "times" repeats a fault until the run ends', () => {
  const seen = observationsOf(run([{ do: 'crash', target: 'n1', at: ms(100), for: ms(50), every: ms(300) }]));
  const starts = seen.filter(({ what, node }) => what === 'start' && node === 'n1');
  expect(starts.map(({ time }) => time / 1000)).toEqual([0, 150, 450, 750]);
});

it.each([
  [{ do: 'heal', name: 'other' }, ['name']],
  [{ do: 'heal', name: 'cut' }, []],
  [{ do: 'disk', target: 'n1', how: 'full', field: 'writes', noticed: false }, ['field', 'noticed']],
  [{ do: 'disk', target: 'n1', how: 'corrupt', field: 'writes', syncLatency: { constant: 1 } }, ['syncLatency']],
  [{ do: 'upgrade', target: 'n1', rollback: true, options: {} }, ['options']],
  [{ do: 'reset', keep: 0.5, connection: 'n1#1' }, ['keep', 'connection']],
  [{ do: 'link', rule: { duplicate: 1 } }, ['rule.duplicate']],
  [{ do: 'restart', target: 'all', for: ms(10), rolling: 0 }, []],
])('%j ignores %j', (fault, fields) => {
  const cut = { do: 'partition', name: 'cut', shape: { isolate: 'n1' }, at: ms(900) };
  expect(ignoredIn(run([cut, { ...fault, at: ms(100) }], { network: { transport: 'connection' } }))).toEqual(fields);
});

it('the final phase ends a hold of syncs that has no duration', () => {
  const finalPhase = { operations: [], recoveryPauses: [ms(100)] };
  const seen = observationsOf(run([{ do: 'hold-syncs', target: 'n1', at: ms(105) }], { finalPhase }));
  expect(seen.find(({ what, time }) => what === 'synced' && time > ms(105))?.time).toBe(SYSTEM.until + 1);
});
