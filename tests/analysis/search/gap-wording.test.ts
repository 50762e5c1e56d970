import { describe, expect, it } from 'vitest';
import { defineModel } from '../../../checkers/index.js';
import { defineProtocol } from '../../../engine/index.js';
import { defineScenario, runScenario, type Scenario } from '../../../harness/index.js';
import { rankedGaps } from '../../../harness/reach/gaps.js';
import { TallySum } from '../../../analysis/search/fuzz/campaign-tally.js';
import { warningsOfSeed } from '../../../analysis/search/fuzz/seed-warnings.js';
import { fuzzSeed } from '../../../analysis/search/index.js';

/** A store without messages. `claim` keeps only its first value, and `hang` is never answered after 100 ms. */
const protocol = defineProtocol({
  name: 'store',
  durable: () => ({ values: {}, owner: null }),
  onRequest: {
    read: (node, { ref, args }) => node.reply(ref, node.durable.values[args.key] ?? null),
    write(node, { ref, args }) {
      node.durable.values[args.key] = args.value;
      node.reply(ref, null);
    },
    append(node, { ref, args }) {
      node.durable.values[args.key] = [...(node.durable.values[args.key] ?? []), args.value];
      node.reply(ref, null);
    },
    claim(node, { ref, args }) {
      node.durable.owner ??= args.value;
      node.reply(ref, null);
    },
    owner: (node, { ref }) => node.reply(ref, node.durable.owner),
    ping: (node, { ref }) => node.reply(ref, 'pong'),
    refuse: (node, { ref }) => node.fail(ref, 'never'),
    hang(node, { ref }) {
      if (node.monotonic() < 100_000) node.reply(ref, null);
    },
  },
});

function scenarioOf(operations: object[], fields: object = {}, clients: object = {}): Scenario {
  const about = { name: 'store', summary: 'A store.', protocol, nodes: 1, until: '300ms' };
  return defineScenario({ ...about, clients: { count: 1, think: '10ms', operations, ...clients }, ...fields } as never);
}

/** Returns the reasons of a short campaign's gaps, by their names. */
function gapsOf(scenario: Scenario): Record<string, string> {
  const sum = new TallySum();
  for (const seed of ['1', '2']) sum.take(fuzzSeed(scenario, seed, { settings: {} }));
  return Object.fromEntries(rankedGaps(sum.tally().reach!, [], 'campaign').map(({ check, reason }) => [check, reason]));
}

const KV = { consistency: 'linearizable', model: 'kv' };

it('asks for a second server only if the nodes have messages', () => {
  const operations = [{ request: 'ping' }];
  expect(gapsOf(scenarioOf(operations))['replication']).toBeUndefined();
  const talking = { ...protocol, onMessage: { Copy() {} } };
  expect(gapsOf(scenarioOf(operations, { protocol: talking }))['replication']).toBe('only one server');
});

describe('a second execution', () => {
  // Requests are lost for a while, so that clients retry them, and no update runs twice.
  const faults = [{ do: 'link', to: 'n1', from: 'clients', rule: { loss: 1 }, at: 0, for: '50ms' }];
  const gapWith = (update: string, retry: boolean): string | undefined => {
    const clients = { count: 6, retry, attemptTimeout: '60ms' };
    const scenario = scenarioOf([{ request: 'read' }, { request: update }], { check: KV, faults }, clients);
    return gapsOf(scenario)['second executions'];
  };

  it('is called hard to see if clients retry, and all updates overwrite', () => {
    expect(gapWith('write', true)).toBe('a retried write only overwrites, so a second execution is hard to see');
  });

  it('is no gap with appends, or without retries', () => {
    expect(gapWith('append', true)).toBeUndefined();
    expect(gapWith('write', false)).toBeUndefined();
  });
});

it('advises $unique only if the values do not use it already', () => {
  const model = defineModel({
    name: 'first-claim',
    init: () => null,
    operations: {
      claim: { step: (owner, { input }) => [owner ?? input] },
      owner: { pure: true, step: (owner, { output }) => (output === owner ? [owner] : []) },
    },
  });
  const gapWith = (value: unknown): string | undefined => {
    const operations = [{ request: 'owner' }, { request: 'claim', args: { value } }];
    return gapsOf(scenarioOf(operations, { check: { ...KV, model } }))['later updates'];
  };
  expect(gapWith(1)).toMatch(/after the first of its key \(vary the values with \$unique\)$/);
  expect(gapWith('$unique')).toMatch(/after the first of its key$/);
});

describe("the reason why a user's check was not performed", () => {
  const reasonOf = (request: string, check: object): string | null | undefined =>
    runScenario(scenarioOf([{ request }], { check }), { seed: '1' }).coverage[0]?.reason;
  const acceptsAll = { name: 'anything', history: () => null };

  it('does not repeat the name of a function', () => {
    expect(reasonOf('refuse', acceptsAll)).toBe('no request was answered');
  });

  it('names constant replies, and not a lack of reads or updates', () => {
    const model = defineModel({ name: 'any', init: () => 0, operations: { ping: { step: (state) => [state] } } });
    const reason = 'a lost update would go unnoticed, because all replies were constant (ping → pong)';
    expect(reasonOf('ping', acceptsAll)).toBe(reason);
    expect(reasonOf('ping', { ...KV, model })).toBe(reason);
  });
});

it('a stall says that the fuzzer has added clients', () => {
  const scenario = scenarioOf([{ request: 'hang' }], { until: '3s' }, { timeout: '100ms' });
  const messageWith = (opening: object): string | undefined => {
    const run = runScenario(scenario, {
      seed: '1',
      failsIfStuck: false,
      clients: { opening: { until: 50_000, ...opening } },
    });
    return warningsOfSeed(run, {}).warnings?.find(({ kind }) => kind === 'stall')?.message;
  };
  expect(messageWith({ extraClients: 4 })).toMatch(/; until 50 ms, the fuzzer added 4 clients to the scenario's 1$/);
  expect(messageWith({ keys: 1 })).toMatch(/^(?!.*fuzzer)/);
});
