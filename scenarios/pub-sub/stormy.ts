import { compareText } from '../../checkers/values.js';
import { appServer } from '../../protocols/app-server/protocol.js';
import { pubSub } from '../../protocols/pub-sub/protocol.js';
import { raft } from '../../protocols/raft/protocol.js';
import type { SystemDefinition } from '../../harness/schema/scenario.js';
import { eachReply } from '../shared/reply-checks.js';

/** The bindings never change, so all messages with one key match the same queues. A full queue rejects its copy. */
const routesAlike = eachReply('equal keys are routed alike', ['publish'], (publish, all) => {
  const matchedBy = ({ output }: typeof publish): string =>
    [...output.queues, ...output.rejectedBy].sort(compareText).join(', ');
  const first = all.find(({ key, outcome }) => key === publish.key && outcome === 'ok')!;
  return matchedBy(publish) === matchedBy(first)
    ? null
    : `but an earlier message with its key matched ${matchedBy(first)}`;
});

export const stormy: SystemDefinition = {
  name: 'pub-sub/stormy',
  summary: 'Random faults hit a broker and its subscribers: a second broker, an unreliable server and a store.',
  teaches:
    'Every confirmed message reaches the second broker, because its queue retries without a limit. The queue of the ' +
    'unreliable server overflows and gives up on messages, and that does not hold up the other queue.',
  parts: {
    broker: {
      protocol: pubSub,
      uses: { subscribers: ['relay', 'app', 'db'] },
      options: {
        timeoutMs: 150,
        backoffMs: 20,
        backoffMsMax: 100,
        queues: [
          { name: 'all', to: 'relay', request: 'publish' },
          {
            name: 'orders',
            to: 'app',
            bindings: ['order.#'],
            prefetch: 1,
            lengthMax: 3,
            attemptsMax: 2,
            deadLetterTo: 'dead',
          },
          { name: 'dead', to: 'db', request: 'write', lengthMax: 3 },
        ],
      },
    },
    relay: {
      protocol: pubSub,
      uses: { subscribers: 'db' },
      options: {
        queues: [
          { name: 'users', to: 'db', request: 'write', bindings: ['*.created'], lengthMax: 3 },
          { name: 'latest', lengthMax: 2 },
        ],
      },
    },
    app: { protocol: appServer, options: { serviceMs: 60, errorFraction: 0.4 } },
    db: { protocol: raft, options: { snapshotAfter: 10 } },
  },
  clients: {
    count: 3,
    retry: true,
    think: { exponential: { mean: '250ms' } },
    stop: '5s',
    operations: [
      { request: 'publish', args: { key: 'order', value: '$unique' } },
      { request: 'publish', args: { key: 'order.eu.paid', value: '$unique', priority: 5 } },
      { request: 'publish', args: { key: 'user.created', value: '$unique' } },
    ],
  },
  // The clients stop early so that the queues can drain. This message shows that the broker works after the faults.
  script: [{ at: '5800ms', client: 'c4', request: 'publish', args: { key: 'probe', value: 'probe' } }],
  properties: [
    {
      property: 'leadsTo',
      name: 'a message after the storm is confirmed',
      when: { event: 'invoke', node: 'c4' },
      then: { event: 'ok', node: 'c4' },
      within: '1100ms',
    },
    {
      property: 'at least once',
      name: 'every confirmed message reaches the relay',
      sent: { event: 'ok', name: 'publish' },
      delivered: { mark: 'published', node: 'relay-1' },
      message: 'value',
      complete: true,
    },
  ],
  until: '7s',
  swarm: {
    options: {
      'broker/prefetch': [2, 10],
      'broker/backoffPer': ['message', 'queue'],
      'broker/overflow': ['drop-head', 'reject-publish'],
      'broker/priorityMax': [0, 9],
    },
  },
  check: routesAlike,
};
