import { z } from 'zod';
import { clientName, sessionChoices } from './fault-schema.js';
import { load, warmUp } from './load-schema.js';
import { count, distribution, duration, name, plain, selector } from '../fields/schema-parts.js';

/** Like `NODES_MAX`, this limit only stops a typo from exhausting memory. */
const CLIENTS_MAX = 100_000;

const afterRequest = z.enum(['continue', 'repeat', 'restart']);

const keep = z
  .string()
  .regex(/^[A-Za-z]\w*$/, 'expected a name made of letters, digits and _')
  .optional()
  .describe('Saves the result under this name. Later arguments can refer to it as $name or $name.field');

const nodeOrList = z.union([name, z.array(name).min(1)]).optional();

/** The fields of a client request. */
const request = {
  request: name.describe('The name of a request that the protocol handles'),
  args: plain.optional(),
  target: nodeOrList.describe(
    'The node, part or copy to send the request to, or a list of nodes to choose from. Default: clients.target',
  ),
  keep,
  ifFailed: afterRequest
    .optional()
    .describe(
      'What the client does after a request that definitely had no effect: continue, repeat the request, or restart with a new operation. Default: restart',
    ),
  ifUnknown: afterRequest
    .optional()
    .describe('Like ifFailed, for a request that got no reply and may have taken effect. Default: restart'),
};

const keys = count.optional().describe('The number of distinct keys. Default: 1');
const target = z
  .union([z.enum(['leader', 'random', 'sticky', 'pinned', 'nearest', 'failover']), z.strictObject({ nodes: selector })])
  .optional()
  .describe('How clients choose the node to send a request to');

const calls = z
  .enum(['leader', 'random'])
  .optional()
  .describe('In a composed system, whether a call between parts goes to the last known leader or to a random node');

export const clients = z.strictObject({
  count: z.int().min(0).max(CLIENTS_MAX).describe('The number of clients'),
  operations: z
    .array(
      z.strictObject({
        ...request,
        weight: z.number().positive().optional().describe('The relative frequency of this operation. Default: 1'),
        then: z
          .array(
            z.strictObject({ ...request, think: distribution.optional().describe('The pause before this request') }),
          )
          .optional()
          .describe('Follow-up requests that the same client sends in order'),
        times: count
          .optional()
          .describe('The number of times each client completes this operation. Default: unlimited'),
        by: z.array(clientName).min(1).optional().describe('The clients that may choose this operation. Default: all'),
      }),
    )
    .describe('The operations that clients choose from at random'),
  session: z
    .literal(true)
    .optional()
    .describe("In the plan of a repro: the clients run the scenario's session, in place of operations"),
  keys,
  skew: z
    .number()
    .min(0)
    .max(10)
    .optional()
    .describe('The Zipf exponent of key popularity: key n is used 1/n^skew times as often as the first. Default: 0'),
  rate: z
    .number()
    .positive()
    .optional()
    .describe('Operations per second across all clients (open loop), as an alternative to think'),
  load: load.optional().describe('Makes rate vary over time'),
  setup: name
    .optional()
    .describe('A function of the client file that runs once, before start and any fault. All clients get its result'),
  warmUp: warmUp.optional().describe('Requests every key before start, which fills caches and waits for leaders'),
  think: distribution.optional(),
  to: name.optional().describe('The part that clients call. Default: the part that no other part uses'),
  target,
  calls,
  timeout: duration.optional(),
  retry: z.boolean().optional().describe('Whether clients retry a request that gets no reply'),
  attemptTimeout: duration.optional(),
  start: duration.optional(),
  stop: duration.optional(),
  operationsMax: z.int().min(0).optional().describe('The maximum number of operations'),
  opening: z
    .strictObject({
      until: duration.describe('The time at which the phase ends'),
      extraClients: z.int().min(0).max(CLIENTS_MAX).optional().describe('Clients that take part only in this phase'),
      weights: z
        .record(z.string(), z.number().min(0))
        .optional()
        .describe('Other weights of operations, by their first request'),
      collisions: z.number().min(0).max(1).optional().describe('The probability that a $oneOf repeats a recent value'),
      keys,
      think: distribution.optional(),
      target,
      calls,
      timeout: duration.optional(),
    })
    .optional()
    .describe('A first phase of the run, in which these settings replace the usual ones'),
});

export const finalReads = z.strictObject({
  operations: z
    .array(
      z.strictObject({
        request: request.request,
        args: plain.optional().describe('With $key, the request is sent once for each key that was written'),
        untilEmpty: z.boolean().optional().describe('Repeats the request until it returns null'),
        asSent: z
          .boolean()
          .optional()
          .describe('Sends the request with all the arguments that clients have given it, in place of args'),
      }),
    )
    .min(1)
    .optional()
    .describe("The requests to send to each node. Default: the read of the check's model"),
  target: target.describe("The nodes to read from. Default: the clients' target"),
});

export const scripted = z.strictObject({
  at: duration,
  client: clientName.describe('The client that sends the request. Each client runs its operations one at a time'),
  request: name.describe('The name of a request that the protocol handles'),
  args: plain.optional(),
  keep,
  session: sessionChoices,
  target: nodeOrList.describe(
    'The node, part or copy to send the request to, or a list of nodes to try in order. Default: clients.target',
  ),
});
