import type { ScenarioInput } from '../../harness/schema/schema.js';
import { changRoberts } from '../../protocols/chang-roberts/protocol.js';
import { scenariosOf } from '../shared/scenarios-of.js';
import { changRobertsComplexity } from './experiments/ring-complexity.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

const stormy: ScenarioInput = {
  name: 'chang-roberts/stormy',
  summary:
    'The same leader is elected despite heavy-tailed latency, process pauses and start times spread over a second.',
  teaches:
    'The algorithm is asynchronous: it does not depend on timing or message order. It requires only that every ' +
    'message is eventually delivered.',
  nodes: 8,
  options: { startWithinMs: 1000 },
  network: { latency: { pareto: { min: '1ms', alpha: 1.1 }, max: '800ms' } },
  until: '30s',
  faults: [
    { do: 'pause', target: { random: 2 }, at: '100ms', for: '700ms', times: 3, every: '500ms' },
    { do: 'link', rule: { hold: true }, from: { random: 1 }, at: '300ms', for: '1s' },
  ],
  swarm: { families: ['pause', 'clock'], disk: false },
};

export const scenarios = scenariosOf(changRoberts, [
  {
    name: 'chang-roberts/random-placement',
    summary:
      'Eight processes on a ring, each with a random identifying number, all start an election at the same time.',
    teaches:
      'A number travels until it reaches a process with a larger one. Only the largest returns to its owner, which ' +
      'then knows that it has won. This takes n·Hₙ messages on average, plus n for the announcement; ' +
      'chang-roberts/complexity measures these counts.',
    nodes: 8,
    until: '2s',
  },
  {
    name: 'chang-roberts/worst-placement',
    summary:
      'The process numbers decrease around the ring, so every number is forwarded until it reaches the process with ' +
      'the largest.',
    teaches:
      'This is the worst case, n(n + 1)/2 messages, because the number k makes k hops. The best case, --set ' +
      'options.placement=ascending, takes 2n − 1.',
    nodes: 8,
    options: { placement: 'descending' },
    until: '2s',
  },
  {
    name: 'chang-roberts/one-starter',
    summary: 'One process with a small number starts an election, and the others join as messages reach them.',
    teaches:
      'A process that has not started yet replaces a smaller number with its own. With --bug sleeper-swallows, it ' +
      'just drops the smaller number, and the election stalls.',
    nodes: 8,
    options: { identities: [1, 5, 3, 8, 2, 6, 4, 7], starters: ['n1'] },
    until: '2s',
  },
  stormy,
  {
    ...stormy,
    name: 'chang-roberts/stormy-small',
    summary:
      'The faults of chang-roberts/stormy on rings of two to eight processes, only one or two of which start the ' +
      'election.',
    teaches:
      'The largest number wins no matter which process starts the election. When a process that has not started yet ' +
      'receives a smaller number, it replaces that number with its own.',
    swarm: { ...stormy.swarm, nodesMin: 2, options: { starters: [['n1'], ['n2'], ['n1', 'n2']] } },
    options: { startWithinMs: 1000, starters: ['n1'] },
  },
  {
    name: 'chang-roberts/lost-message',
    summary: 'The message with the largest number is lost, and no process is ever elected.',
    teaches:
      'The paper assumes reliable links and no crashes, so there are no timeouts or retransmissions. If the message ' +
      'with the largest number is lost, every process waits forever.',
    nodes: 8,
    options: { identities: [1, 2, 8, 3, 4, 5, 6, 7] },
    network: { links: [{ from: 'n3', to: 'n4', loss: 1 }] },
    until: '5s',
    expects: { violation: 'everybody learns' },
    swarm: NO_ADDED_FAULTS,
  },
  {
    name: 'chang-roberts/crashed-process',
    summary: 'A process is down when the largest number reaches it, which breaks the ring.',
    teaches:
      'A ring has no alternative route, so the message is lost. The restarted process sends its own number again, ' +
      'but the other processes have already joined the election and do not resend theirs.',
    nodes: 8,
    options: { placement: 'ascending' },
    until: '5s',
    faults: [{ do: 'crash', target: 'n4', at: '0ms', for: '1s' }],
    expects: { violation: 'everybody learns' },
  },
  {
    name: 'chang-roberts/equal-numbers',
    summary: 'Two processes share the largest number, and each mistakes the other’s message for its own.',
    teaches:
      'Numbers must be unique, because a process concludes that it has won as soon as it receives its own number.',
    nodes: 6,
    options: { identities: [6, 1, 2, 6, 4, 3] },
    until: '2s',
    expects: { violation: 'one leader' },
    swarm: NO_ADDED_FAULTS,
  },
  changRobertsComplexity,
]);
