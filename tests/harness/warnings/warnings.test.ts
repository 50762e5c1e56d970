import { describe, expect, it } from 'vitest';
import { defineProtocol, seconds } from '../../../engine/index.js';
import { defineScenario, openRun, runScenario } from '../../../harness/index.js';
import { notesOf } from '../../../harness/run/notes.js';
import { mergedTally, TallySum } from '../../../analysis/search/fuzz/campaign-tally.js';
import { byCause } from '../../../analysis/search/fuzz/causes.js';
import { runRepro, shrink, tryRepro, writtenOut } from '../../../analysis/diagnosis/index.js';
import { fuzzSeed } from '../../../analysis/search/index.js';
import { chainOf } from '../../../analysis/diagnosis/explain/chain.js';

/** Ignores its request number `skips`, and all requests for `sleepS` seconds after a restart. */
const sleepy = defineProtocol({
  name: 'sleepy',
  options: { skips: 0, sleepS: 0, error: '' },
  durable: () => ({ starts: 0, requests: 0 }),
  volatile: () => ({ isAsleep: false }),
  onStart(node) {
    node.volatile.isAsleep = ++node.durable.starts > 1;
    node.setTimer('wake', seconds(node.options.sleepS));
  },
  onTimer: { wake: (node) => void (node.volatile.isAsleep = false) },
  onRequest: {
    get(node, { ref }) {
      if (node.options.error !== '') node.mark('error', { body: node.options.error });
      if (++node.durable.requests !== node.options.skips && !node.volatile.isAsleep) node.reply(ref, null);
    },
  },
});

const scenario = ({ clients, ...more }) =>
  defineScenario({
    protocol: sleepy,
    name: 'x',
    summary: 'x',
    nodes: 1,
    until: '8s',
    clients: { count: 3, think: '100ms', target: 'random', operations: [{ request: 'get', args: {} }], ...clients },
    ...more,
  });
const run = (more) => runScenario(scenario(more), { seed: '1' });
const kinds = (more) => {
  const { violations, warnings } = run(more);
  return [...violations.map(({ property }) => property), ...warnings.map(({ kind }) => kind)];
};
const outcome = (more, seed = '1') =>
  fuzzSeed(scenario({ swarm: { strategies: 'as-written' }, ...more }), seed, { settings: {} });
const faults = [{ do: 'crash', target: 'n1', at: '1s', for: '100ms' }];
const restarted = [
  { do: 'crash', target: 'n1', at: '1s' },
  { do: 'restart', target: 'n1', at: '1100ms' },
];
const NEVER = 1e6;
const TWO_REQUESTS = {
  protocol: { ...sleepy, onRequest: { ...sleepy.onRequest, put: sleepy.onRequest.get } },
  clients: { target: 'leader', operations: ['get', 'put'].map((request) => ({ request, args: {} })) },
};

describe('a request that gets no answer', () => {
  it.each([
    ['without a fault', { options: { skips: 9 } }, ['timeout']],
    ['before a fault', { options: { skips: 9 }, faults: [{ ...faults[0], at: '3s' }] }, ['timeout']],
    ['long after a fault', { options: { skips: 120 }, faults }, ['timeout']],
    ['long after a crash and a restart', { options: { skips: 120 }, faults: restarted }, ['timeout']],
    ['until after the run', { options: { skips: 9 }, clients: { timeout: '60s' } }, ['timeout']],
    ['until after the continuation', { options: { skips: 9 }, clients: { timeout: '9000s' } }, ['strict/hang']],
    [
      'with a lossy link that is unused',
      { options: { skips: 9 }, network: { links: [{ from: 'n1', to: 'n1', loss: 0.1 }] } },
      ['timeout'],
    ],
    ['without a history', { options: { skips: 9 }, history: 'measured' }, ['timeout']],
    [
      'long before a fault ends it',
      { options: { skips: 9 }, clients: { timeout: '20s' }, until: '25s', faults: [{ ...faults[0], at: '19s' }] },
      ['timeout'],
    ],
    [
      'beside a harmless permanent fault',
      { options: { sleepS: NEVER }, nodes: 3, faults: [...faults, { do: 'clock', target: 'n2', at: 0, driftPpm: 10 }] },
      ['stall'],
    ],
    [
      'for good, from shortly before the end',
      { options: { sleepS: NEVER }, until: '2500ms', faults, ...TWO_REQUESTS },
      ['strict/stall'],
    ],
    ['from a node that is down for good', { nodes: 3, faults: [restarted[0]] }, []],
    ['during a fault', { faults }, []],
    ['while its node recovers slowly', { options: { sleepS: 30 }, nodes: 3, faults }, []],
    ['on a lossy network', { network: { loss: 0.05 } }, []],
  ])('%s', (_, more, expected) => expect(kinds(more)).toEqual(expected));
});

it.each([false, true])('a server that has stopped among others is named (retry: %s)', (retry) => {
  const more = { options: { sleepS: NEVER }, nodes: 3, faults, progress: '3s', clients: { retry } };
  const { verdict, violations } = run(more);
  expect([verdict, violations[0].message]).toEqual(['violation', expect.stringMatching(/^n1 stopped serving get at /)]);
  expect(openRun(scenario(more), { seed: '1' }).finish().violations).toEqual(violations);
});

describe('a single server that still answers', () => {
  const twoStop = { options: { sleepS: NEVER }, nodes: 3, faults: [{ ...faults[0], target: ['n2', 'n3'] }] };

  it('does not hide that the others have stopped', () => {
    expect(kinds(twoStop)).toContain('strict/stall');
  });

  it('is enough if it has taken over as the only server', () => {
    const get = (node, { ref }) => {
      const server = node.wall() < seconds(2) ? 'n2' : 'n1';
      if (node.id === server) node.reply(ref, null);
    };
    const { verdict, warnings } = run({ ...twoStop, protocol: { ...sleepy, onRequest: { get } } });
    expect([verdict, warnings.map(({ message }) => message)]).toEqual([
      'ok',
      expect.arrayContaining([expect.stringMatching(/n2 stopped serving/)]),
    ]);
  });
});

it('a stopped server can be explained', async () => {
  const more = { options: { sleepS: NEVER }, nodes: 3, faults };
  const { message, keySteps } = await chainOf(scenario(more), outcome(more).repro);
  expect([message, keySteps.at(-1).at]).toEqual([expect.stringMatching(/^n1 stopped/), ['n1']]);
});

it('late and stuck runs have different causes', () => {
  const outcomes = [4, 30, NEVER].map((sleepS) => outcome({ options: { sleepS }, faults, progress: '2s' }));
  expect(byCause(outcomes).map((alike) => alike.map(({ message }) => message))).toEqual([
    [expect.stringMatching(/resumed at 5\./), expect.stringMatching(/resumed at 3\d/)],
    [expect.stringContaining('still not served 20 minutes after the run')],
  ]);
});

it.each([
  [12, /^the condition is late, not stuck: it held at 1[34](\.\d)? s$/],
  [NEVER, /^still waiting at .* for a successful get; it last held at 9\d\d ms; the last get ended at .*: timed out$/],
])('a failed eventually says when it held, or what is still awaited (asleep for %s s)', (sleepS, diagnosis) => {
  const properties = [{ property: 'eventually', holds: { event: 'ok', name: 'get' }, within: '5s' }];
  const [violation] = run({ options: { sleepS }, faults, properties, clients: { target: 'leader' } }).violations;
  expect(violation!.diagnosis).toMatch(diagnosis);
});

it('faults that were added to a scenario share one note', () => {
  const idle = { do: 'crash', target: 'n1', when: { mark: 'error' } };
  const { result } = runScenario(scenario({ faults: [idle] }), {
    seed: '1',
    faults: scenario({ faults: [idle, idle] }).faults,
  });
  expect(notesOf(result, 1)).toEqual([
    expect.stringMatching(/^fault 1 \(crash\)/),
    '2 of the added faults were never injected',
  ]);
});

it('the detail of a forbidden mark is shown, and separates causes', () => {
  const properties = [{ property: 'always', holds: { not: { mark: 'error' } } }];
  const outcomes = ['duplicate key 1', 'duplicate key 2', 'connection lost'].map((error) =>
    outcome({ options: { error }, properties }),
  );
  expect(byCause(outcomes).map(({ length }) => length)).toEqual([2, 1]);
  expect(outcomes[2].message).toContain('connection lost');
});

describe('strict', () => {
  const options = { skips: 9 };

  it.each([
    [true, 'violation'],
    [['timeout'], 'violation'],
    [['hang'], 'ok'],
    [false, 'ok'],
  ])('%j gives %s, with the same digest', (strict, verdict) => {
    expect(run({ options, strict })).toMatchObject({ verdict, result: { digest: run({ options }).result.digest } });
  });

  it('rejects an unknown kind', () => {
    expect(() => scenario({ strict: ['hangs'] })).toThrow(/strict.*assertion/);
  });

  it('is not needed to shrink and replay a warning', async () => {
    const lenient = scenario({ options });
    const host = {
      run: async (repros) => repros.map((repro) => tryRepro(lenient, repro)),
      writeOut: async (repro) => writtenOut(lenient, repro),
      stopped: () => false,
    };
    const { repro } = await shrink(outcome({ options }).warnings[0].repro, host, { runsMax: 300 });
    expect(repro.plan.script).toHaveLength(9);
    expect(runRepro(lenient, repro).violations[0].property).toBe('strict/timeout');
    expect((await chainOf(lenient, repro)).keySteps.at(-1).says).not.toContain('replies');
  });
});

it('shards merge their warnings by cause', () => {
  const shards = ['2', '1'].map((seed) => {
    const sum = new TallySum();
    sum.take(outcome({ options: { skips: 9 } }, seed));
    return sum.tally();
  });
  expect(mergedTally(shards, Number).warnings).toMatchObject([{ kind: 'timeout', runs: 2, first: '1' }]);
});
