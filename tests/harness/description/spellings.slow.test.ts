import { describe, expect, it } from 'vitest';
import { runRepro } from '../../../analysis/diagnosis/index.js';
import { isPermanentCrash } from '../../../engine/faults/fault.js';
import { defineProtocol, ms, seconds } from '../../../engine/index.js';
import { descriptionOf } from '../../../harness/description/system-description.js';
import { defineScenario, runScenario, withSettings } from '../../../harness/index.js';
import { lostNodesOf } from '../../../harness/judge/trial-warnings.js';
import { mainGaps } from '../../../analysis/report/main-gaps.js';
import { fuzzSeed } from '../../../analysis/search/index.js';
import { drawSwarm } from '../../../analysis/search/strategies/draw-swarm.js';
import { scenarioOf as ofPrograms } from '../../programs/programs.js';

const CLIENTS = { count: 3, target: 'random', think: '30ms', timeout: '200ms', operations: [{ request: 'ask' }] };
const WORLD = { name: 'a', summary: 'A.', nodes: 5, until: '3s', progress: '1s', clients: CLIENTS };
const LETTERS = ['a', 'b', 'c', 'd', 'e'];
const PING = [{ at: 0, client: 'c9', request: 'ask' }];

/**
 * A proposer answers once a quorum of the acceptors has seen the request. By default, every node has both duties.
 * Other nodes redirect to a proposer.
 */
function quorum({ size, proposers = undefined, acceptors = undefined }) {
  return defineProtocol({
    name: 'quorum',
    volatile: () => ({ heard: new Map() }),
    onRequest: {
      ask(node, { ref }) {
        if (proposers?.includes(node.id) === false) return node.redirect(ref, node.random.pick('proposer', proposers));
        node.volatile.heard.set(ref, []);
        for (const acceptor of acceptors ?? node.members) node.send(acceptor, { type: 'Ask', ref });
        node.setTimer('expire', ms(200), ref, ref);
      },
    },
    onTimer: { expire: (node, ref) => void node.volatile.heard.delete(ref) },
    onMessage: {
      Ask(node, { ref }, from) {
        node.monotonic();
        node.send(from, { type: 'Seen', ref });
      },
      Seen(node, { ref }, from) {
        const heard = node.volatile.heard.get(ref);
        if (heard?.includes(from) === false && heard.push(from) === size) node.reply(ref, null);
      },
    },
  });
}

function* outcomesOf(scenario, seeds) {
  for (let seed = 1; seed <= seeds; seed++) yield fuzzSeed(scenario, String(seed), { settings: {} });
}

/** Returns the first failure or warning. */
function firstReport(scenario, seeds = 60) {
  for (const { verdict, property, warnings } of outcomesOf(scenario, seeds)) {
    if (verdict !== 'ok') return { failure: property };
    if (warnings !== undefined) return { warning: warnings[0].message };
  }
  return null;
}

function shownGaps(scenario, seeds) {
  const notChecked = [...outcomesOf(scenario, seeds)].flatMap(({ checks }) => checks.filter(({ runs }) => runs === 0));
  return notChecked.flatMap((entry) => mainGaps({ notChecked: [entry] }, 'campaign').shown).map(({ check }) => check);
}

const briefly = (fault, repair) => [
  { do: fault, target: 'n5', at: '10ms' },
  { do: repair, target: 'n5', at: '20ms' },
];

describe.each([
  ['letters for names', { nodes: LETTERS, swarm: { permanent: LETTERS } }, { failure: 'progress' }],
  ['letters, and no claim', { nodes: LETTERS, swarm: {} }, { failure: 'progress' }],
  ['stop and start', { faults: briefly('stop', 'start'), swarm: { permanent: true } }, { failure: 'progress' }],
  ['crash and start', { faults: briefly('crash', 'start'), swarm: { permanent: true } }, { failure: 'progress' }],
])('five nodes with %s', (_, fields, report) => {
  const withQuorum = (size) => defineScenario({ ...WORLD, protocol: quorum({ size }), ...fields });

  it('get a report if they need four answers', () => expect(firstReport(withQuorum(4))).toEqual(report));
  it('get none if they need three', () => expect(firstReport(withQuorum(3), 40)).toBeNull());
});

describe('a selection of two proposers and their acceptors', () => {
  const proposers = ['p', 'q'];
  function selection(acceptors, size, swarm = {}) {
    const nodes = [...proposers, ...acceptors];
    const protocol = quorum({ size, proposers, acceptors });
    const clients = { ...CLIENTS, target: { nodes: proposers } };
    return defineScenario({ ...WORLD, protocol, nodes, clients, swarm: { permanent: nodes, ...swarm } });
  }

  /** Returns the different sets of nodes that the plans of some seeds leave down. */
  function lossesOf(scenario): string[][] {
    const plans = [];
    for (let seed = 1; seed <= 60; seed++) {
      fuzzSeed(scenario, String(seed), { settings: {}, onRun: (run) => run.seed === String(seed) && plans.push(run) });
      plans.push({ ...drawSwarm(scenario, String(seed)).added, seed: String(seed) });
    }
    const lasting = plans.filter(({ faults = [] }) => faults.some(isPermanentCrash));
    return lasting.map((plan) => lostNodesOf(runScenario(scenario, { ...plan, warnings: false })));
  }

  it('loses any one node, but never two of four acceptors', () => {
    const losses = lossesOf(selection(LETTERS.slice(0, 4), 3));
    expect(losses.filter(({ length }) => length > 1)).toEqual([]);
    expect(losses.flat()).toEqual(expect.arrayContaining(['p', 'a']));
  });

  it('loses two of five acceptors, but not together with a proposer', () => {
    const pairs = lossesOf(selection(LETTERS, 3)).filter(({ length }) => length > 1);
    expect(pairs).not.toEqual([]);
    expect(LETTERS).toEqual(expect.arrayContaining(pairs.flat()));
    expect(firstReport(selection(LETTERS, 4))).toEqual({ failure: 'progress' });
  });

  it.each([{}, { strategies: 'dense' }])('may need three of four acceptors with %j', (swarm) => {
    expect(firstReport(selection(LETTERS.slice(0, 4), 3, swarm))).toBeNull();
  });
});

describe.each([[['p1', 'p2', 'p3', 'a1', 'a2', 'a3']], [['u', 'v', 'w', 'x', 'y', 'z']]])('among %j', (nodes) => {
  const withDuties = (size, proposerCount, swarm) => {
    const proposers = nodes.slice(0, proposerCount);
    const protocol = quorum({ size, proposers, acceptors: nodes.slice(proposerCount) });
    const clients = { ...CLIENTS, target: { nodes: proposers } };
    return defineScenario({ ...WORLD, protocol, nodes, clients, swarm: { strategies: 'walk', ...swarm } });
  };

  it('two of three acceptors need not be survived', () => {
    const scenario = withSettings(withDuties(2, 3, {}), { 'clients.target': 'random' });
    expect(firstReport(scenario)).toBeNull();
    expect(shownGaps(scenario, 60).join()).toContain(`service while most of ${nodes[3]}, ${nodes[4]} and ${nodes[5]}`);
  });

  it('dense loses a master, but does not require it to fail over', () => {
    const scenario = withDuties(3, 1, { strategies: 'dense' });
    expect(firstReport(scenario)).toBeNull();
    expect(shownGaps(scenario, 60)).toContain(`service while ${nodes[0]} stays down`);
  });

  it('walks spare a master, and the short report says so', () => {
    expect(firstReport(withDuties(3, 1, {}), 30)).toBeNull();
    expect(shownGaps(withDuties(3, 1, {}), 30)).toContain(`service while ${nodes[0]} stays down`);
  });

  it('a master is one even if another node has a leading role, but a leader that never fails over is not', () => {
    const withLeader = (leader) => {
      const { protocol, ...scenario } = withDuties(3, 1, {});
      const role = ({ id }) => ({ name: id === leader ? 'leader' : 'other' });
      return { ...scenario, protocol: { ...protocol, role } };
    };
    expect(firstReport(withLeader(nodes[1]), 30)).toBeNull();
    expect(firstReport(withLeader(nodes[0])).warning).toContain(nodes[0]);
  });

  it('a warning about two of five acceptors suggests a claim without the master, which then fails', () => {
    const claim = nodes.slice(1);
    expect(firstReport(withDuties(4, 1, {})).warning).toContain(`permanent: ["${claim.join('", "')}"]`);
    expect(firstReport(withDuties(4, 1, { permanent: claim }))).toEqual({ failure: 'progress' });
  });

  it('the cluster does not shrink, because it would lose its acceptors', () => {
    const sizes = [];
    const protocol = withoutOwnVotes(nodes.slice(0, 2));
    const scenario = defineScenario({ ...WORLD, protocol, nodes, swarm: { strategies: 'walk' } });
    expect(descriptionOf(scenario).smallerCluster).toBe('tested');
    for (const seed of ['1', '2', '3'])
      fuzzSeed(scenario, seed, { settings: {}, onRun: (run) => sizes.push(run.nodes) });
    expect(sizes).not.toContain(3);
  });
});

/** The proposers ask all other nodes, and need one answer. */
function withoutOwnVotes(proposers) {
  const protocol = quorum({ size: 1, proposers });
  const Ask = (node, ...rest) => void (proposers.includes(node.id) || protocol.onMessage.Ask(node, ...rest));
  return { ...protocol, onMessage: { ...protocol.onMessage, Ask } };
}

it('a cluster does not shrink below a fixed quorum', () => {
  const fields = { protocol: quorum({ size: 4 }), nodes: LETTERS, swarm: { strategies: 'walk', permanent: false } };
  expect(firstReport(defineScenario({ ...WORLD, ...fields }), 10)).toBeNull();
});

it('a smaller cluster has the first of the named nodes', () => {
  const scenario = defineScenario({ ...WORLD, protocol: quorum({ size: 2 }), nodes: LETTERS });
  expect(runScenario(scenario, { seed: '1', nodes: 3 }).scenario.nodes).toEqual(['a', 'b', 'c']);
});

it('programs of their own are peers by a claim, and not by their numbers', () => {
  const files = { 'a.js': '', 'b.js': '', 'c.js': '' };
  const define = { programs: { s1: 'a.js', s2: 'b.js', s3: 'c.js' } };
  const peersWith = (swarm) =>
    descriptionOf(ofPrograms(files, { nodes: ['s1', 's2', 's3'], define, swarm })).peerGroups;
  expect(peersWith({})).toEqual([['s1'], ['s2'], ['s3']]);
  expect(peersWith({ permanent: ['s2', 's3'] })).toEqual([['s1'], ['s2', 's3']]);
});

describe('the nodes that written faults take for good', () => {
  const at = (time, action, target) => ({ do: action, target, at: ms(time) });
  const cut = (shape, name) => ({ do: 'partition', shape, name, at: ms(10) });

  it.each([
    ['a crash and its restart', 0, [at(10, 'crash', 'n1'), at(20, 'restart', 'n1')]],
    ['a restart of another node', 1, [at(10, 'crash', 'n1'), at(20, 'restart', 'n2')]],
    ['a restart before the crash', 1, [at(20, 'crash', 'n1'), at(10, 'restart', 'n1')]],
    ['a restart of one of two', 1, [at(10, 'crash', ['n1', 'n2']), at(20, 'restart', 'n2')]],
    ['a restart of a stopped node', 1, [at(10, 'stop', 'n1'), at(20, 'restart', 'n1')]],
    ['two faults at one node', 1, [at(10, 'pause', 'n1'), at(20, 'crash', 'n1')]],
    ['a random victim, and a restart of all', 0, [at(10, 'crash', { random: 2 }), at(20, 'restart', 'all')]],
    ['random victims, and a restart of one', 2, [at(10, 'crash', { random: 2 }), at(20, 'restart', 'n1')]],
    [
      'two groups',
      2,
      [
        cut({
          groups: [
            ['n4', 'n5'],
            ['n1', 'n2', 'n3'],
          ],
        }),
      ],
    ],
    [
      'a heal of another partition',
      1,
      [cut({ isolate: 'n1' }, 'x'), cut({ isolate: 'n2' }, 'y'), { do: 'heal', name: 'y', at: ms(20) }],
    ],
  ])('with %s are %i', (_, count, faults) => {
    const scenario = defineScenario({ ...WORLD, protocol: quorum({ size: 3 }), faults });
    expect(descriptionOf(scenario).timeline.lostNodes).toBe(count);
  });

  it('do not include a crash that a restart of its family follows', () => {
    const faults = briefly('crash', 'restart');
    const scenario = defineScenario({ ...WORLD, protocol: quorum({ size: 3 }), faults, swarm: {} });
    expect(descriptionOf(scenario).timeline.lostNodes).toBe(0);
  });

  it('do not include a node that has started again, in the facts of a run either', () => {
    const scenario = defineScenario({ ...WORLD, protocol: quorum({ size: 3 }), faults: briefly('stop', 'start') });
    expect(runScenario(scenario, { seed: '1' }).result.recovery.lastingFaults).toEqual([]);
  });
});

describe('a server that stays deaf after a burst and a restart', () => {
  const protocol = defineProtocol({
    name: 'slow-restart',
    durable: () => ({ hadBurst: false }),
    volatile: () => ({ arrivals: [], startedAt: 0, isSlow: false }),
    onStart: (node) =>
      void Object.assign(node.volatile, { startedAt: node.monotonic(), isSlow: node.durable.hadBurst }),
    onRequest: {
      ask(node, { ref }) {
        const { arrivals, startedAt, isSlow } = node.volatile;
        const now = node.monotonic();
        if (isSlow && now < startedAt + seconds(3)) return;
        node.volatile.arrivals = [...arrivals.filter((time) => time > now - ms(200)), now];
        if (node.volatile.arrivals.length > 20) node.durable.hadBurst = true;
        node.reply(ref, null);
      },
    },
  });
  const clients = { ...CLIENTS, count: 2, think: '100ms' };
  const withFields = (fields) =>
    defineScenario({ ...WORLD, protocol, nodes: 1, until: '10s', clients, swarm: { families: ['crash'] }, ...fields });

  it('is reported despite a scripted request, with a repro that fails', () => {
    expect(firstReport(withFields({}))).toEqual({ failure: 'progress' });
    const scenario = withFields({ script: PING });
    const { message, repro } = [...outcomesOf(scenario, 20)].flatMap(({ warnings = [] }) => warnings)[0];
    expect(message).toContain('service resumed after the limit');
    expect(runRepro(scenario, repro).verdict).toBe('violation');
  });

  it('gets a line in the short report if a final check keeps the workload', () => {
    const properties = [{ property: 'eventually', holds: { event: 'ok' }, within: '5s' }];
    expect(shownGaps(withFields({ script: PING, properties }), 1)).toContain('other loads');
    expect(shownGaps(withFields({ properties }), 1)).not.toContain('other loads');
  });
});

it('the excuse of a long outage does not heal a partition that the scenario has for the whole run', () => {
  const protocol = defineProtocol({
    name: 'waits-for-all',
    volatile: () => ({ heard: [] }),
    onStart(node, { reason }) {
      if (reason === 'first') return;
      node.mark('joining');
      node.setTimer('ask', 0);
    },
    onTimer: {
      ask(node) {
        node.broadcast({ type: 'Ask' });
        node.setTimer('ask', ms(50));
      },
    },
    onMessage: {
      Ask: (node, _, from) => node.send(from, { type: 'Seen' }),
      Seen(node, _, from) {
        const { heard } = node.volatile;
        if (!heard.includes(from) && heard.push(from) === node.peers.length) node.mark('joined');
      },
    },
    onRequest: { ask: (node, { ref }) => node.reply(ref, null) },
  });
  const rejoins = { name: 'rejoins', property: 'leadsTo', when: { mark: 'joining' }, within: '500ms' };
  const scenario = defineScenario({
    ...WORLD,
    protocol,
    faults: [{ do: 'partition', shape: { isolate: 'n5' }, at: 0 }],
    properties: [{ ...rejoins, then: { mark: 'joined' } }],
    swarm: { families: ['crash'], permanent: false },
  });
  const faults = [{ do: 'crash', target: 'n1', at: ms(2_900), for: ms(10) }];
  const repro = { seed: '1', fuzzed: true, faults, until: seconds(5) };
  expect(runRepro(scenario, repro).violations).toMatchObject([{ property: 'rejoins' }]);
});
