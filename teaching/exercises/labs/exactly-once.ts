import type { Exercise, Goal } from '../exercise.js';
import { LAB_SEEDS } from '../goal-seeds.js';
import { repeated } from '../random-faults.js';
import type { Faults } from './cluster-faults.js';
import { SERVER_STARTER } from './starter-code.js';
import {
  append,
  between,
  everyUpdate,
  linearizable,
  noClientGivesUp,
  otherUpdates,
  read,
  toggles,
  write,
} from './workloads.js';

const SIZE_MAX = 1000;

type Scenario = Goal['scenario'];

/** Returns a scenario in which clients keep retrying until after the faults, so every request must be answered. */
function server(faults: Faults, clients: Partial<Scenario['clients']> = {}): Scenario {
  const retries = { retry: true, attemptTimeout: '50ms', timeout: '3s' };
  return {
    nodes: 1,
    until: '5s',
    faults,
    check: linearizable,
    properties: [noClientGivesUp],
    clients: { count: 3, operations: [append, read], think: between(5, 40), stop: '1500ms', ...retries, ...clients },
  };
}

const once = { watchesUpdates: true };
const firstSecond = { do: 'link', at: 0, for: '1s' } as const;
const loss = { ...firstSecond, rule: { loss: 0.3 } };
const lateRequests = { ...firstSecond, to: 'n1', rule: { latency: between(1, 300) } };
const restarts = { do: 'crash', target: 'n1', for: '5ms', ...repeated(100, 1100, 100) } as const;

/** A repeated write is the subject of other goals, so this scenario does not check the history. */
const { check: _, ...busyServer } = server([loss], {
  operations: [write, ...toggles],
  keys: 2,
  think: '1ms',
  stop: '2200ms',
});

export const exactlyOnce: Exercise = {
  name: 'exactly-once',
  title: 'Lab 1: exactly-once requests',
  task: `One server holds a key-value store. A client that gets no reply cannot tell whether its request or the reply
was lost, so it sends the request again. Make these retries safe. The network may drop or reorder messages, or delay
them for any length of time. The server may crash and restart. State in \`durable\` survives; \`volatile\` does not,
nor does any variable of your module.

Each request has a \`session: { client, sequence }\`, which is the same in all its copies. A client has one operation in
progress at a time, and numbers its operations 1, 2, 3 and so on. It may abandon an operation and begin the next.

- **Safety:** an operation that is answered takes effect exactly once, between its first request and its reply, and the
  reply is the result of that execution. An abandoned operation takes effect at most once. A read has no effect, so you
  may execute it again.
- **Liveness:** a client that keeps retrying gets its result, through \`node.reply(ref, result)\`. There may be dozens of
  clients. A copy of an operation that its client has finished or abandoned needs no reply.
- **Space:** with three clients and two keys that hold numbers, \`durable\`, \`volatile\` and your variables together
  stay within ${SIZE_MAX} characters of JSON, however many requests arrive.

The starter code has the store, with \`read\`, \`write\`, \`append\` and \`cas\` (compare-and-set).

Hints: what should the second copy of a successful \`cas\` return? When request 8 arrives, what do you know about
request 7? You will use your answer again in lab 4.`,
  start: SERVER_STARTER,
  seeds: LAB_SEEDS,
  goals: [
    { says: 'executes a retried request once', state: once, scenario: server([loss], { operations: everyUpdate }) },
    {
      says: 'answers a retried request with its original result',
      state: once,
      scenario: server([loss], { operations: toggles }),
    },
    {
      says: 'ignores late copies of earlier requests',
      state: once,
      scenario: server([lateRequests], { operations: [...toggles, ...otherUpdates] }),
    },
    {
      says: 'serves a client that abandoned a request',
      state: once,
      scenario: {
        ...server([{ ...firstSecond, to: 'n1', rule: { latency: between(3000, 4000) } }], {
          timeout: '200ms',
          think: between(50, 150),
          stop: '5s',
        }),
        properties: [],
        progress: '1s',
      },
    },
    {
      says: 'remembers requests across restarts',
      state: once,
      scenario: server([loss, lateRequests, restarts], { operations: [...toggles, ...otherUpdates] }),
    },
    {
      says: 'remembers many clients for a long time',
      state: once,
      scenario: {
        ...server([{ ...firstSecond, to: 'clients', rule: { loss: 0.5 } }], {
          count: 40,
          keys: 4,
          attemptTimeout: '1h',
          timeout: '2h',
        }),
        until: '3h',
        finalReads: true,
      },
    },
    {
      says: 'keeps its state small',
      scenario: busyServer,
      state: { sizeMax: SIZE_MAX },
    },
  ],
};
