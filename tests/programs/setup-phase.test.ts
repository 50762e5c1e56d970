import { describe, expect, it } from 'vitest';
import { planNotes } from '../../harness/run/plan-notes.js';
import { drawSwarm } from '../../analysis/search/strategies/draw-swarm.js';
import { redis } from '../../host/api/runtime.js';
import { printed, runPrograms, scenarioOf } from './programs.js';

const FILES = {
  'server.js': `const server = require('http').createServer((_, response) => response.end('token'));
    setTimeout(() => server.listen(80), process.env.DELAY);`,
  'client.js': `export async function login(_, { host }) {
      console.log('login');
      return { token: await (await fetch('http://' + host)).text() };
    }
    export const hang = () => new Promise(() => {});
    export function get(_, { host, setup }) {
      const result = [host, setup?.token].join(' ');
      delete setup?.token;
      return result;
    }`,
};
const input = (clients, more = {}, DELAY = 1_500) => ({
  nodes: ['cache', 'web'],
  define: { programs: { web: 'server.js', cache: redis() }, client: 'client.js', env: { DELAY } },
  clients: { count: 3, operationsMax: 20, operations: [{ request: 'get', args: {} }], ...clients },
  ...more,
});
const results = ({ result }) =>
  [...new Set(result.history.filter(({ type }) => type === 'ok').map(({ value }) => value))].sort();

describe('the set-up phase', () => {
  it('runs once when the server listens, and gives each operation a copy of its result', async () => {
    const run = await runPrograms(FILES, input({ setup: 'login' }));
    expect([run.verdict, printed(run), results(run)]).toEqual(['ok', ['login'], ['web token']]);
  });

  it('precedes timed faults, triggers, the script and a lossy network', async () => {
    const faults = [
      { do: 'crash', target: 'web', at: '1s', for: '1s' },
      { do: 'crash', target: 'web', when: { mark: 'setup-done' } },
    ];
    const script = [{ at: 0, client: 'c4', request: 'get', args: {} }];
    const run = await runPrograms(FILES, input({ setup: 'login' }, { faults, script, network: { loss: 1 } }));
    expect([results(run), run.result.struckFaults.map(({ at }) => at)]).toEqual([['web token'], [5_000_000]]);
    expect(planNotes(run)).toEqual([expect.stringContaining('2 of the faults and scripted operations waited')]);
  });

  it('leaves the fuzzer a window for its faults', () => {
    const scenario = scenarioOf(FILES, input({ setup: 'login', start: '9s' }, { swarm: {} }));
    const faults = Array.from({ length: 50 }, (_, seed) => drawSwarm(scenario, `${seed}`).added.faults ?? []).flat();
    const times = faults.flatMap(({ at }) => at ?? []);
    expect(times.filter((at) => at > 9e6 && at < 10e6).length).toBeGreaterThan(times.length / 2);
  });

  it.each([
    ['login', 60_000, /^the set-up phase failed.*ECONNREFUSED.*; no port was open on web$/],
    ['hang', 0, /^the set-up phase had not finished at 5.*raise clients.start$/],
  ])('leaves the run undecided if %s does not succeed', async (setup, delay, message) => {
    const run = await runPrograms(FILES, input({ setup }, {}, delay), { requireChecks: false });
    expect([run.undecided, run.result.history]).toEqual([expect.stringMatching(message), []]);
  });

  it('must fit into the run', () => {
    expect(() => scenarioOf(FILES, input({ setup: 'login', start: '11s' }))).toThrow('lasts until clients.start');
  });
});

describe('the targets of clients', () => {
  it.each([
    [undefined, ['web ']],
    ['sticky', ['web ']],
    [{ nodes: 'cache' }, ['cache ']],
  ])('with the policy %o are %o', async (target, hosts) => {
    expect(results(await runPrograms(FILES, input({ target })))).toEqual(hosts);
  });
});
