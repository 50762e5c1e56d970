import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import { peerToPeer } from '../../protocols/peer-to-peer/protocol.js';
import { scenariosOf } from '../shared/scenarios-of.js';
import { eachReply } from '../shared/reply-checks.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

const reachesAnother = eachReply('a ping reaches another peer', ['ping'], ({ node, output }) =>
  output.peer === node ? `but ${node} has sent that ping` : null,
);

const ping = (at: string, client: string, target: string) => ({ at, client, request: 'ping', args: {}, target });

/** Alice calls Bob, and they must connect by this path. */
function callBy(path: 'direct' | 'relay') {
  return {
    nodes: ['server', 'alice', 'bob'],
    network: { latency: '10ms' },
    script: [ping('10ms', 'c1', 'alice')],
    properties: [
      {
        property: 'eventually',
        name: `the path is ${path}`,
        holds: { mark: 'connected', detail: { path } },
        within: '900ms',
      },
    ],
    availability: 1,
    until: '1200ms',
  } satisfies Partial<ScenarioDefinition>;
}

export const scenarios = scenariosOf(peerToPeer, [
  {
    ...callBy('direct'),
    name: 'peer-to-peer/hole-punching',
    summary: 'Two peers behind NATs learn their public addresses, exchange them, and connect directly.',
    teaches:
      'A NAT admits packets only from addresses that its peer has sent to. The first check is therefore dropped, but ' +
      'it opens the NAT of its sender for the check in the other direction.',
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...callBy('relay'),
    name: 'peer-to-peer/relay',
    summary: 'A symmetric NAT defeats hole punching, so the peers fall back to the TURN relay.',
    teaches:
      'A symmetric NAT uses a new port for each destination, so Bob opens his NAT for the wrong one. With --set ' +
      'options.relay=false, signalling still succeeds, but the peers never connect.',
    options: { nats: ['symmetric', 'port-restricted'] },
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...callBy('direct'),
    name: 'peer-to-peer/simultaneous-offers',
    summary: 'Both peers call at the same moment. The polite one withdraws its offer, and the other offer is answered.',
    teaches:
      'The peers must resolve a collision in opposite ways. With --bug both-polite, each answers an offer that no ' +
      'longer exists, and neither connects.',
    script: [ping('10ms', 'c1', 'alice'), ping('10ms', 'c2', 'bob')],
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...callBy('direct'),
    name: 'peer-to-peer/slow-direct-path',
    summary: 'The relayed pairs succeed first. The offerer waits for the direct pair, and nominates it.',
    teaches:
      'Checks succeed in a different order at each end, so one peer must choose for both. With --bug ' +
      'skips-nomination, Bob sends through a relay while Alice uses the direct path.',
    network: { latency: '10ms', links: [{ from: ['alice', 'bob'], to: ['alice', 'bob'], latency: '60ms' }] },
    swarm: NO_ADDED_FAULTS,
  },
  {
    name: 'peer-to-peer/stormy',
    summary: 'Random faults hit three peers, their server and the network. The NATs vary by seed.',
    teaches:
      'After a connection fails, both ends often offer a new one at once, while old signals are still in flight. ' +
      'They still agree on one offer and one path.',
    nodes: ['server', 'alice', 'bob', 'carol'],
    clients: {
      count: 3,
      target: { nodes: ['alice', 'bob', 'carol'] },
      think: { exponential: { mean: '100ms' } },
      operations: [{ request: 'ping', args: {} }],
    },
    progress: '3s',
    until: '8s',
    swarm: { options: true },
    check: reachesAnother,
  },
]);
