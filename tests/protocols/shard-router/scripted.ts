import type { HistoryEvent } from '../../../engine/history.js';
import { raft } from '../../../protocols/raft/protocol.js';
import { shardRouter } from '../../../protocols/shard-router/protocol.js';
import { defineScenario, runScenario, type ScenarioRun } from '../../../harness/index.js';

/** Sends one request every 500 ms, starting at 500 ms, to two routers in turn. Each of two shards has one node. */
export function scripted(options: object, requests: readonly object[], more: object = {}): ScenarioRun {
  const scenario = defineScenario({
    name: 'scripted',
    summary: 'Scripted requests to a sharded store.',
    parts: {
      route: { protocol: shardRouter, nodes: 2, uses: { shards: 'db' }, options: { ...options } },
      db: { protocol: raft, copies: 2 },
    },
    network: { latency: '1ms' },
    script: requests.map((request, i) => ({
      at: 500_000 * (i + 1),
      client: 'c1',
      target: `route-${1 + (i % 2)}`,
      ...(request as { request: string }),
    })),
    until: 500_000 * (requests.length + 2),
    ...more,
  });
  return runScenario(scenario, { seed: '1' });
}

/** Returns the error or the value with which each of the clients' operations ended. */
export function outcomes({ result }: ScenarioRun): unknown[] {
  return result.history.filter(({ type }) => type !== 'invoke').map(({ error, value }) => error ?? value);
}

/** Returns the calls that each shard received. */
export function callsByShard({ result }: ScenarioRun): HistoryEvent[][] {
  return [...result.parts![1]!.histories().values()].map((history) => history.filter(({ type }) => type === 'invoke'));
}
