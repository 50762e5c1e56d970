import type { ScenarioInput } from '../../harness/schema/schema.js';
import { floodMax } from '../../protocols/flood-max/protocol.js';
import { scenariosOf } from '../shared/scenarios-of.js';
import { floodMaxComplexity } from './experiments/complexity.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

/** The two largest UIDs are at opposite ends of the line. */
const farApart = { topology: 'line', identities: [9, 1, 2, 3, 4, 8] };

const stormy: ScenarioInput = {
  name: 'flood-max/stormy',
  summary: 'Twelve nodes on a random graph, with duplicated messages and arbitrary delays within a round.',
  teaches:
    'FloodMax works on any connected graph, as long as the nodes know its diameter. Try other graphs with --set ' +
    'options.graph=7.',
  nodes: 12,
  options: { topology: 'random', extraEdges: 6 },
  network: { latency: { uniform: ['0ms', '18ms'] }, duplicate: 0.2 },
  clocks: { offsetMax: '5s', driftPpmMax: 2000 },
  until: '1s',
  swarm: { families: [], disk: false },
};

export const scenarios = scenariosOf(floodMax, [
  {
    name: 'flood-max/grid',
    summary: 'Sixteen nodes on a four-by-four grid all know the leader after six rounds.',
    teaches:
      'Information travels one edge per round, so exactly `diameter` rounds are needed. Each round costs one ' +
      'message per directed edge, for a total of diameter × directed edges, here 6 × 48.',
    nodes: 16,
    options: { topology: 'grid' },
    until: '1s',
  },
  {
    name: 'flood-max/tree',
    summary: 'Fifteen nodes on a binary tree, which has few edges but long paths between leaves.',
    teaches:
      'A graph with fewer edges tends to have a larger diameter, so the election takes more rounds. Try --set ' +
      'options.topology=complete (one round), star, line, ring or random.',
    nodes: 15,
    options: { topology: 'tree' },
    until: '1s',
  },
  {
    name: 'flood-max/far-ends',
    summary: 'Six nodes in a line with the two largest UIDs at the ends, so the last round decides the election.',
    teaches:
      'With one round fewer (--bug one-round-short) there are two leaders, because neither end has heard from the ' +
      'other.',
    nodes: 6,
    options: farApart,
    until: '1s',
  },
  {
    name: 'flood-max/optimised',
    summary:
      'The six-node line from flood-max/far-ends, but a node sends another message only after it has learned of a ' +
      'larger UID.',
    teaches:
      'Nodes with no new information stay silent. The election takes the same number of rounds and elects the same ' +
      'leader, with far fewer messages.',
    nodes: 6,
    options: { ...farApart, variant: 'optimised' },
    until: '1s',
  },
  {
    name: 'flood-max/underestimated-diameter',
    summary: 'Six nodes in a line underestimate the network’s diameter.',
    teaches:
      'All that a node must know about the network is its diameter, or an upper bound on it. An overestimate costs ' +
      'extra messages, but an underestimate produces two leaders.',
    nodes: 6,
    options: { ...farApart, diameter: 3 },
    until: '1s',
    expects: { violation: 'the maximum leads' },
    swarm: NO_ADDED_FAULTS,
  },
  {
    name: 'flood-max/lost-messages',
    summary: 'The only link between two halves of a line is down, and each half elects its own leader.',
    teaches:
      'In the ring algorithms, a lost message stalls the election. In FloodMax it silently produces two leaders, ' +
      'because nodes decide after a fixed number of rounds instead of waiting for a message to return.',
    nodes: 6,
    options: farApart,
    until: '1s',
    faults: [
      {
        do: 'partition',
        shape: {
          groups: [
            ['n1', 'n2', 'n3'],
            ['n4', 'n5', 'n6'],
          ],
        },
        at: '0ms',
        for: '500ms',
      },
    ],
    expects: { violation: 'the maximum leads' },
  },
  {
    name: 'flood-max/slow-network',
    summary: 'Messages can take up to three rounds to arrive, and late messages are ignored.',
    teaches:
      'The latency bound is part of the algorithm. Without it, the end of a round does not mean that the round’s ' +
      'messages have arrived.',
    nodes: 6,
    options: farApart,
    network: { latency: { uniform: ['21ms', '60ms'] } },
    until: '1s',
    expects: { violation: 'the maximum leads' },
    swarm: NO_ADDED_FAULTS,
  },
  stormy,
  {
    ...stormy,
    name: 'flood-max/stormy-small',
    summary:
      'Networks of two to twelve nodes, with the topology and the variant (basic or optimised) chosen by the seed.',
    teaches:
      'A node that has not learned a larger UID need not send again, because its neighbours already have its maximum.',
    options: {},
    swarm: { ...stormy.swarm, nodesMin: 2, options: true },
  },
  floodMaxComplexity,
]);
