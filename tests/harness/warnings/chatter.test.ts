import { describe, expect, it } from 'vitest';
import { runRepro, shrink, tryRepro, writtenOut } from '../../../analysis/diagnosis/index.js';
import { defineProtocol, ms, seconds } from '../../../engine/index.js';
import { defineScenario, runScenario } from '../../../harness/index.js';
import { fuzzSeed } from '../../../analysis/search/index.js';
import { runPrograms } from '../../programs/programs.js';

function passToken(node) {
  const position = Number(node.id.slice(1));
  node.send(`n${(position % (node.peers.length + 1)) + 1}`, { type: 'Token' });
}

function append(node, index = 0) {
  node.send(node.peers[0], { type: 'Append', index });
}

/** Sends heartbeats. From the moment `begins`, a node sends Append and its peer rejects it, until `index` is `last`. */
const talker = defineProtocol({
  name: 'talker',
  options: { begins: 'restart', token: 'never', step: 0, last: -1, copies: 1, holdMs: -1, givesUpS: 0 },
  durable: () => ({ starts: 0, appends: 0 }),
  volatile: () => ({ hasGivenUp: false }),
  onStart(node) {
    const { begins, token, givesUpS } = node.options;
    const isRestart = ++node.durable.starts > 1;
    if (begins === 'start' || (begins === 'restart' && isRestart)) append(node);
    if (token === 'start' && node.id === 'n1') passToken(node);
    if (givesUpS > 0) node.setTimer('giveUp', seconds(givesUpS));
    node.setTimer('heartbeat', ms(50));
  },
  onTimer: {
    heartbeat(node) {
      node.send(node.peers[0], { type: 'Ping' });
      node.setTimer('heartbeat', ms(50));
    },
    hold: (node) => append(node),
    giveUp: (node) => void (node.volatile.hasGivenUp = true),
  },
  onMessage: {
    Ping: (node, _, from) => node.send(from, { type: 'Pong' }),
    Pong() {},
    Token: passToken,
    Append(node, { index }, from) {
      node.durable.appends++;
      for (let copy = 0; copy < node.options.copies; copy++) node.send(from, { type: 'Reject', index });
    },
    Reject(node, { index }) {
      const { holdMs, last, step } = node.options;
      if (holdMs >= 0) node.setTimer('hold', ms(holdMs));
      else if (index !== last && !node.volatile.hasGivenUp) append(node, index + step);
    },
  },
  onRequest: {
    get(node, { ref }) {
      if (node.options.begins === 'request') append(node);
      if (node.options.token === 'request') passToken(node);
      node.reply(ref, null);
    },
  },
});

const clients = { count: 1, think: '100ms', target: 'random', operations: [{ request: 'get', args: {} }] };
const script = [{ at: '600ms', client: 'c1', request: 'get', args: {}, target: 'n1' }];
const restartAt = (at) => [{ do: 'crash', target: 'n1', at, for: '100ms' }];
const scenario = (more) =>
  defineScenario({
    protocol: talker,
    name: 'x',
    summary: 'x',
    nodes: 2,
    until: '1s',
    network: { latency: '2ms' },
    faults: restartAt('300ms'),
    ...more,
  });
const run = (more, options = {}) => runScenario(scenario(more), { seed: '1', ...options });
const causesIn = ({ violations }) =>
  violations.filter(({ property }) => property === 'strict/chatter').map(({ cause }) => cause);
const LOOP = 'chatter of Append and Reject';

describe('messages that answer each other without end', () => {
  it.each(
    Object.entries({
      'after clients.stop': { clients: { ...clients, stop: '500ms' } },
      'after the last operation': { clients: { ...clients, operationsMax: 2 } },
      'after a script, without any fault': { script, faults: [], options: { begins: 'request' } },
      'after final reads': { clients, finalReads: { operations: clients.operations } },
      'with a sync before each answer': { disk: { syncLatency: '20ms' } },
      'with a timer of no duration': { options: { holdMs: 0 } },
      'with a counter': { options: { step: 1 } },
      'beside a token': { options: { token: 'start' } },
      'if they multiply': { options: { copies: 2 }, faults: restartAt('880ms') },
    }),
  )('are a violation %s', (_, more) => {
    expect(causesIn(run(more))).toEqual([LOOP]);
  });

  it.each([1, 2])('are named when they exhaust the budget, with %i answers to each', (copies) => {
    const { undecided } = run({ clients, until: '60s', budget: { events: 20_000 }, options: { copies } });
    expect(undecided).toContain('while Append and Reject messages were answering each other');
  });

  it('are not blamed for a budget that a timer without delay has exhausted', () => {
    const beat = (node) => {
      node.broadcast({ type: 'Heartbeat' });
      node.setTimer('beat', 0);
    };
    const protocol = defineProtocol({ name: 'hasty', onStart: beat, onTimer: { beat }, onMessage: { Heartbeat() {} } });
    const fields = { name: 'hasty', summary: 'Beats.', protocol, nodes: 2, until: '1s', budget: { events: 2_000 } };
    const { undecided } = runScenario(defineScenario(fields), { seed: '1' });
    expect(undecided).toMatch(/, while the timer beat kept firing without delay$/);
  });

  it("leave a run's digest and trace unchanged", () => {
    const { violations, result } = run({}, { trace: 'events' });
    const unexamined = run({}, { warnings: false, trace: 'events' }).result;
    expect(violations[0].property).toBe('strict/chatter');
    expect(result.digest).toBe(unexamined.digest);
    expect([...result.trace.events()]).toHaveLength([...unexamined.trace.events()].length);
  });

  it('are found by an idle walk, whose repro replays', () => {
    const swarm = { strategies: 'walk', endings: ['idle'] };
    const walked = scenario({ clients, faults: [], nodes: 3, until: '4s', swarm });
    const outcomes = ['4', '5', '6'].map((seed) => fuzzSeed(walked, seed, { settings: {} }));
    const { repro } = outcomes.find(({ cause }) => cause === LOOP);
    expect(runRepro(walked, repro).violations[0].property).toBe('strict/chatter');
  });

  it('shrink to the one fault that starts them', async () => {
    const noisy = scenario({ script, faults: [...restartAt('300ms'), ...restartAt('700ms')] });
    const found = { format: 'splitbrain-repro', version: 1, scenario: 'x', seed: '1', property: 'strict/chatter' };
    const host = {
      run: async (repros) => repros.map((repro) => tryRepro(noisy, repro)),
      writeOut: async (repro) => writtenOut(noisy, repro),
      stopped: () => false,
    };
    const { repro } = await shrink(found, host, { runsMax: 300 });
    expect(repro.plan.faults).toHaveLength(1);
    expect(runRepro(noisy, repro).violations[0].property).toBe('strict/chatter');
  });

  it.each(
    Object.entries({
      'at once': 'answer()',
      'in an immediate': 'setImmediate(answer)',
      'after a sync': "fs.writeSync(file, 'x', 0); fs.fsync(file, answer)",
      'after a blocking sync': "fs.writeSync(file, 'x', 0); fs.fsyncSync(file); answer()",
    }),
  )('are a violation in a library that answers %s', async (_, handler) => {
    const main = `const fs = require('node:fs');
const isRestart = fs.existsSync('log');
const file = fs.openSync('log', 'w');
const answer = () => splitbrain.send(splitbrain.peers[0], { type: 'State' });
splitbrain.onMessage(() => { ${handler} });
if (isRestart) answer();`;
    const faults = [{ ...restartAt('300ms')[0], scope: 'process' }];
    const setup = { nodes: 2, until: '1s', disk: { syncLatency: '5ms' }, define: { library: true }, faults };
    expect(causesIn(await runPrograms(main, setup))).toEqual(['chatter of State']);
  });

  it('are recognized as repeating, although each request of a library has a new number', async () => {
    const main = `const isRestart = splitbrain.storage.getSync('started');
splitbrain.storage.setSync('started', true);
splitbrain.onMessage(() => ({ ok: false }));
const ask = () => splitbrain.request(splitbrain.peers[0], { type: 'Snapshot' }).then(ask);
if (isRestart) ask();`;
    const setup = { nodes: 2, until: '1s', define: { library: true }, faults: restartAt('300ms') };
    const { violations } = await runPrograms(main, setup);
    expect(violations.map(({ message }) => message)).toEqual([expect.stringMatching(/^Snapshot .* sent \d{4} more/)]);
  });
});

it.each(
  Object.entries({
    heartbeats: { options: { begins: 'never' }, network: { latency: '80ms' } },
    'a regenerated token of two nodes': { options: { begins: 'never', token: 'start' } },
    'a regenerated token of nine nodes': { nodes: 9, options: { begins: 'never', token: 'start' } },
    'a token that a request starts': { nodes: 3, script, options: { begins: 'never', token: 'request' } },
    'a long poll': { options: { holdMs: 1 }, network: { latency: '80ms' } },
    'a fetch loop': { options: { begins: 'start' } },
    'the fetch loop of a standby node': {
      options: { begins: 'start' },
      standby: ['n2'],
      faults: [{ do: 'start', target: 'n2', at: '300ms' }],
    },
    'a long catch-up': { options: { step: 1, last: 30_000 } },
    'a catch-up beside a token': { options: { step: 1, last: 3_000, token: 'start' } },
    'a loop that a timer ends': { options: { givesUpS: 60 } },
    'a run whose clients are active': { clients },
  }),
)('there is no warning about %s', (_, more) => {
  expect(causesIn(run(more))).toEqual([]);
});
