import { expect, it } from 'vitest';
import { ignoredFields } from '../../../harness/check/ignored-fields.js';
import { defineScenario, runScenario } from '../../../harness/index.js';
import { notesOf } from '../../../harness/run/notes.js';
import { withPlan } from '../../../harness/run/plan.js';
import { catalogue, scenarioNamed } from '../../../scenarios/index.js';
import { probe } from '../../engine/probe.js';

const protocol = probe({
  role: ({ id }) => ({ name: id === 'n1' ? 'boss' : 'hand' }),
  onRequest: { ask: (node, { ref }) => node.reply(ref, null) },
});
const clients = { count: 1, operations: [{ request: 'ask' }] };
const scenarioWith = (fields) =>
  defineScenario({ name: 'a', summary: 'A.', protocol, nodes: 2, until: '1s', clients, ...fields });
const headlineOf = (scenario) => runScenario(scenario, { seed: '1' }).whyUndecided ?? undefined;
const RESTART = { do: 'restart', target: 'n1', at: '100ms', for: '300ms' };
const LOSING_CRASH = { do: 'crash', target: 'n2', at: 0, unsynced: 'lost' };

it.each([
  [{ faults: [{ do: 'pause', target: 'n2', at: 0, for: '1ms' }, RESTART] }, '"for" of fault 2 (restart)'],
  [{ faults: [{ ...RESTART, do: 'start' }] }, '"for" of fault 1 (start)'],
  [{ faults: [LOSING_CRASH] }, '"unsynced" of fault 1 (crash)'],
  [{ network: { retransmit: '1ms' } }, '"network.retransmit"'],
  [{ network: { notice: '1ms' } }, '"network.notice"'],
  [{ network: { transport: 'connection', duplicate: 0.1 } }, '"network.duplicate"'],
  [{ clients: { ...clients, rate: 10, think: '1ms' } }, '"clients.think"'],
  [
    { network: { regions: { n1: 'tokyo', n2: 'dublin' }, links: [{ from: 'nobody', loss: 1 }] } },
    'entry 1 of "network.links"',
  ],
])('with %j, the headline names %s', (fields, field) => {
  expect(headlineOf(scenarioWith(fields))).toBe(`${field} has no effect`);
});

it.each([
  [{ do: 'link', from: 'n1', to: 'n2', rule: {} }, 'its "rule" is empty'],
  [{ do: 'clock', target: 'n1' }, 'it needs "jump" or "driftPpm"'],
  [{ do: 'clock', target: 'n1', for: '100ms' }, 'it needs "jump" or "driftPpm"'],
])('%j has no effect at all, because %s', (fault, reason) => {
  const scenario = scenarioWith({ faults: [{ ...fault, at: '100ms' }] });
  const check = `fault 1 (${fault.do})`;
  expect(headlineOf(scenario)).toBe(`${check} has no effect`);
  expect(ignoredFields(scenario)).toEqual([{ check, reason: `it has no effect: ${reason}`, code: 'no-effect' }]);
});

it.each([
  [{ isolate: 'all' }, 'it would separate no nodes'],
  [{ groups: ['all'] }, 'it would separate no nodes, or one of its selectors matched no node'],
])('the partition %j is not injected, because %s', (shape, reason) => {
  const { result } = runScenario(scenarioWith({ faults: [{ do: 'partition', shape, at: '100ms' }] }), { seed: '1' });
  expect(notesOf(result)).toEqual([`fault 1 (partition) was never injected: ${reason}`]);
});

it.each([
  { faults: [{ do: 'link', rule: { hold: false }, at: 0 }] },
  { faults: [{ do: 'clock', target: 'n1', driftPpm: 0, at: 0 }] },
  { faults: [{ ...RESTART, do: 'stop' }] },
  { faults: [{ ...RESTART, do: 'start' }], standby: ['n1'] },
  { faults: [LOSING_CRASH], disk: {} },
  { faults: [LOSING_CRASH], swarm: {} },
  { network: { transport: 'connection', retransmit: '1ms', notice: '1ms' } },
  { network: { duplicate: 0.1, links: [{ from: 'boss', latency: '2ms' }] } },
])('%j has an effect', (fields) => {
  expect(headlineOf(scenarioWith(fields))).toBeUndefined();
});

it('the fields of an explicit plan are not blamed on the author', () => {
  expect(headlineOf(withPlan(scenarioWith({}), { nodes: 2, until: '1s', faults: [RESTART] }))).toBeUndefined();
});

it('no scenario of the catalogue has a field without an effect', () => {
  const scenarios = catalogue.map(({ name }) => scenarioNamed(name)).filter(({ kind }) => kind === 'scenario');
  expect(
    scenarios.flatMap((scenario) => ignoredFields(scenario).map(({ check }) => `${scenario.name}: ${check}`)),
  ).toEqual([]);
});
