import { expect, it } from 'vitest';
import { STORES } from '../../../protocols/migration/shape.js';
import { runScenario } from '../../../harness/index.js';
import { SOAK } from '../../checkers/soak.js';
import { get, link, put, scenarioWith, send } from './runs.js';

const WITH_SESSIONS = ['raft', 'multi-paxos', 'zab', 'viewstamped-replication', 'primary-backup'];
const PROTOCOLS = [...WITH_SESSIONS, 'quorum', 'abd'];
const KEYS = ['x', 'y', 'z', 'a'];

/** By default, each store is the old one once and the new one once. With `SOAK=2`, all 49 pairs run. */
const pairs = PROTOCOLS.flatMap((from, i) =>
  PROTOCOLS.filter((_, j) => SOAK > 1 || j === (i + 3) % PROTOCOLS.length).map((to) => ({ old: from, new: to })),
);

const fields = {
  network: { latency: { uniform: ['1ms', '5ms'] } },
  clients: {
    count: 3,
    keys: 3,
    retry: true,
    start: '600ms',
    stop: '4s',
    think: { exponential: { mean: '100ms' } },
    operations: [
      { request: 'read', weight: 3 },
      { request: 'write', weight: 2 },
      { request: 'cas' },
      { request: 'append' },
    ],
  },
  script: [
    put(600, -1, 'a', 'old'),
    send(900, 'backfill'),
    send(2_400, 'cutover'),
    send(3_100, 'rollback'),
    send(3_800, 'cutover'),
    // These reads bypass the proxy. They are part of the history, so both stores must have every acknowledged write.
    ...STORES.flatMap((store, i) => KEYS.map((key, j) => get(5_000 + 400 * i + 100 * j, store, key))),
  ],
  faults: [
    // Writes that time out, and arrive after newer ones and after a switch.
    link('proxy', 'new', { latency: '1500ms' }, 1_100, 200),
    { do: 'crash', target: 'proxy', at: '1500ms', for: '100ms' },
    link('proxy', 'old', { latency: '1500ms' }, 1_800, 200),
    link('new', 'proxy', { loss: 1 }, 2_600, 150),
    { do: 'crash', target: ['old-1', 'new-1'], at: '4200ms', for: '100ms' },
  ],
  check: { consistency: 'linearizable', model: 'kv', leaveOut: ['backfill', 'cutover', 'rollback'] },
  until: '6s',
};

it.each(pairs)('$old → $new: cutover, rollback and cutover lose no write, and the stores converge', (pair) => {
  const parts = Object.fromEntries(STORES.map((store) => [store, { protocol: pair[store], nodes: 3 }]));
  const withSessions = STORES.filter((store) => WITH_SESSIONS.includes(pair[store]));
  for (const fenced of SOAK > 1 ? [withSessions, []] : [withSessions]) {
    const scenario = scenarioWith({ fenced, existingKeys: ['a'], timeoutMs: 100, checkMs: 200 }, fields, parts);
    const { verdict, violations, result } = runScenario(scenario, { seed: '1' });
    expect([verdict, violations]).toEqual(['ok', []]);
    const done = result.history.filter(({ type }) => type === 'ok');
    const switches = done.filter(({ f }) => f === 'cutover' || f === 'rollback').map(({ f }) => f);
    expect(switches).toEqual(['cutover', 'rollback', 'cutover']);
    const final = done.filter(({ time }) => time > 5_000_000).map(({ value }) => value);
    expect(final).toHaveLength(2 * KEYS.length);
    expect(final.slice(KEYS.length)).toEqual(final.slice(0, KEYS.length));
    expect(final.at(-1)).toBe(-1);
  }
});
