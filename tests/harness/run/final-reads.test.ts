import { describe, expect, it } from 'vitest';
import { defineModel } from '../../../checkers/index.js';
import { defineProtocol, ms, type Plain } from '../../../engine/index.js';
import { defineScenario, runScenario, withSettings, type Scenario } from '../../../harness/index.js';
import { openRun } from '../../../harness/run/live-run.js';
import { scenarioNamed } from '../../../scenarios/index.js';

const raft = scenarioNamed('raft/happy-path') as Scenario;

describe('final reads of a protocol', () => {
  const faults = '[{ "do": "crash", "target": "all", "at": "700ms" }]';
  const scenario = withSettings(raft, { until: '1s', faults, finalReads: 'true' });

  it('are off by default', () => {
    expect(runScenario(withSettings(raft, { until: '1s' }), { seed: '1' }).result.finalPhase).toBeUndefined();
  });

  it('wait for an election after the nodes have restarted, and give one digest in every kind of run', () => {
    const { violations, stalls, result } = runScenario(scenario, { seed: '1' });
    expect([violations, stalls]).toEqual([[], []]);
    expect(result.finalPhase).toMatchObject({ from: 1_000_000, isOver: true, answered: result.finalPhase!.reads });
    expect(result.history.at(-1)).toMatchObject({ type: 'ok', f: 'read', time: result.virtualTime });
    expect(runScenario(scenario, { seed: '1', executionMode: 'recorded', trace: 'states' }).result.digest).toBe(
      result.digest,
    );
    expect(openRun(scenario, { seed: '1' }).finish().result.digest).toBe(result.digest);
  });

  it.each([
    [
      { finalReads: 'true', check: '{ "consistency": "linearizable", "model": "mutex" }' },
      /finalReads.*no request that reads everything/,
    ],
    [{ finalReads: '{ "operations": [{ "request": "scan" }] }' }, /finalReads\.operations.*request.*"scan"/],
    [{ finalReads: '{ "target": { "nodes": { "role": "chief" } } }' }, /finalReads\.target.*chief/],
    [{ finalReads: 'yes' }, /finalReads.*"yes"/],
  ])('reject %j', (settings, message) => {
    expect(() => withSettings(raft, settings)).toThrow(message);
  });
});

describe("the final reads of a user's model", () => {
  /** Counts the deposits to each account. The node restarts after the workload, so only a final read can show a loss. */
  function runAccounts(args: Plain, forgets: boolean, readArgs = args) {
    const nameIn = (given): string => JSON.stringify(given.account ?? given.key ?? given[0]);
    const deposit = (state, given): void => void (state[nameIn(given)] = (state[nameIn(given)] ?? 0) + 1);
    const balance = (state, given): number => state[nameIn(given)] ?? 0;
    const protocol = defineProtocol({
      name: 'accounts',
      durable: () => ({ balances: {} }),
      onStart: (node) => void (forgets && (node.durable.balances = {})),
      onRequest: {
        deposit: (node, { ref, args: given }) => node.reply(ref, deposit(node.durable.balances, given)),
        balance: (node, { ref, args: given }) => node.reply(ref, balance(node.durable.balances, given)),
      },
    });
    const model = defineModel({ init: () => ({}), reads: ['balance'], requests: { deposit, balance } });
    const operations = [
      { request: 'deposit', args },
      { request: 'balance', args: readArgs },
    ];
    const accounts = defineScenario({
      protocol,
      name: 'accounts',
      summary: 'Accounts.',
      nodes: 1,
      until: '500ms',
      clients: { count: 2, keys: 2, think: '5ms', stop: '400ms', operations },
      faults: [{ do: 'crash', target: 'n1', at: '480ms', for: '5ms' }],
      finalReads: true,
      check: { consistency: 'linearizable', model },
    });
    return runScenario(accounts, { seed: '1' });
  }

  it.each<[Plain]>([
    [{ key: '$key' }],
    [{ account: '$key' }],
    [{ key: 'user/$key' }],
    [{ account: { bank: 'b', path: '$key/$key.txt' } }],
    [['$key']],
    [{ account: { $oneOf: ['a', 'b'] } }],
    [{ account: '$client' }],
  ])('have the arguments %j as the clients sent them', (args) => {
    const { verdict, result } = runAccounts(args, false);
    const reads = result.history.filter(({ type, f }) => type === 'invoke' && f === 'balance');
    const argumentsIn = (events: typeof reads): Set<string> =>
      new Set(events.map((event) => JSON.stringify(event.args)));
    expect(verdict).toBe('ok');
    expect(argumentsIn(reads.filter(({ time }) => time > ms(500)))).toEqual(
      argumentsIn(reads.filter(({ time }) => time <= ms(500))),
    );
    expect(runAccounts(args, true).verdict).toBe('violation');
  });

  it('are not listed as checked if none can be made', () => {
    const { verdict, coverage } = runAccounts({ account: '$key' }, true, { account: '$key', id: '$unique' });
    expect(verdict).toBe('undecided');
    expect(coverage.find(({ check }) => check === 'final reads')?.reason).toContain('no read that can be repeated');
  });
});
