import { describe, expect, it } from 'vitest';
import { protocolNamed, runScenario, type ScenarioInput, type ScenarioRun } from '../../harness/index.js';
import { makeScenario } from '../../harness/schema/scenario.js';

type Fields = Omit<ScenarioInput, 'name' | 'summary'>;

/** Runs a scenario in which every restart resets the monotonic clock. */
function run(protocol: string, fields: Fields, options: { seed?: string; bug?: string } = {}): ScenarioRun {
  const scenario = makeScenario(
    { name: 'reboot', summary: 'A node reboots.', clocks: { resetOnRestart: true }, ...fields },
    { protocol: protocolNamed(protocol) },
  );
  return runScenario(scenario, { seed: '1', requireChecks: false, ...options });
}

const violated = ({ violations }: ScenarioRun): string[] => violations.map(({ property }) => property);

describe('a rebooted cache', () => {
  // Server a fetches x under the first lease of the cache, and its Fill is delayed. The cache reboots, x is written,
  // and server c gets the first lease of the new incarnation just before the stale Fill arrives.
  const staleFill = (earlier: NonNullable<ScenarioInput['faults']>): Fields => ({
    nodes: ['cache', 'store', 'a', 'b', 'c'],
    until: '1s',
    options: { storeMs: 100, storeTimes: 'constant' },
    network: { links: [{ from: 'a', to: 'cache', types: ['Fill'], latency: '150ms' }] },
    script: [
      { at: '100ms', client: 'c1', request: 'read', args: { key: 'x' }, target: 'a' },
      { at: '150ms', client: 'c2', request: 'write', args: { key: 'x', value: 1 }, target: 'b' },
      { at: '300ms', client: 'c3', request: 'read', args: { key: 'x' }, target: 'c' },
      { at: '420ms', client: 'c4', request: 'read', args: { key: 'x' }, target: 'b' },
    ],
    faults: [...earlier, { do: 'crash', target: 'cache', at: '140ms', for: '1ms' }],
    check: { consistency: 'linearizable', model: 'kv' },
  });

  it.each([
    ['first', staleFill([])],
    ['second', staleFill([{ do: 'crash', target: 'cache', at: '10ms', for: '1ms' }])],
  ])('refuses a value that was fetched before its %s reboot', (_, scenario) => {
    const correct = run('caching', scenario);
    expect(violated(correct)).toEqual([]);
    expect(correct.result.marks.get('refused-fill')).toBe(1);
    expect(violated(run('caching', scenario, { bug: 'leases-begin-anew' }))).toEqual(['linearizable']);
  });
});

it('a rebooted lease holder ignores a grant that it requested before the reboot', () => {
  // The lock service grants a lease to a at 600 ms, but the grant waits for a disk sync until 900 ms. By then a has
  // rebooted. Measured from 600 ms on the new clock, the lease would last until 2.25 s, but b gets the lock at 1.7 s.
  const outcome = run('leases', {
    nodes: ['lock', 'storage', 'a', 'b'],
    until: '3s',
    disk: { syncLatency: '900ms' },
    script: [
      { at: '600ms', client: 'c1', request: 'add', args: {}, target: 'a' },
      { at: '700ms', client: 'c2', request: 'add', args: {}, target: 'a' },
      { at: '1700ms', client: 'c3', request: 'add', args: {}, target: 'b' },
    ],
    faults: [
      { do: 'crash', target: 'a', at: '650ms', for: '1ms' },
      { do: 'link', from: 'a', to: ['lock', 'storage'], rule: { hold: true }, at: '660ms', for: '3s' },
    ],
  });
  expect(violated(outcome)).toEqual([]);
  expect(outcome.result.marks.get('granted')).toBeGreaterThanOrEqual(2);
});

it('a rebooted quorum replica may have lost a version that it had not synced', () => {
  const scenario: Fields = {
    nodes: 3,
    until: '1s',
    options: { versions: 'dotted' },
    disk: { syncLatency: '100ms', torn: 0 },
    script: [
      { at: '200ms', client: 'c1', request: 'put', args: { key: 'x', value: 1 }, target: 'n2' },
      { at: '500ms', client: 'c2', request: 'put', args: { key: 'x', value: 2 }, target: 'n3' },
    ],
    // The clock reads 0 after both reboots.
    faults: [
      { do: 'crash', target: 'n2', at: '20ms', for: '1ms' },
      { do: 'crash', target: 'n2', at: '350ms', for: '1ms' },
    ],
  };
  // The seed decides whether the crash loses the unsynced write.
  for (const seed of ['1', '2', '3', '4', '5']) expect(violated(run('quorum', scenario, { seed })), seed).toEqual([]);
});
