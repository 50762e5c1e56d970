import { z } from 'zod';
import type { PartitionShape } from '../../engine/index.js';
import { withWhomKey } from './fault-target.js';
import { count, distribution, duration, linkRule, name, plain, signedDuration, types, whom } from './schema-parts.js';

export const clientName = z.string().regex(/^c[1-9]\d*$/, 'expected a client name such as c1 or c2');

const shape: z.ZodType<PartitionShape> = z.union([
  z.strictObject({ groups: z.array(whom).describe('The groups of nodes that can still communicate internally') }),
  z.strictObject({ from: whom, to: whom }),
  z.strictObject({ isolate: whom }),
  z.strictObject({ halves: z.literal(true), with: whom.optional() }),
  z.strictObject({ ring: z.literal('majorities') }),
  z.strictObject({ bridge: whom }),
  z.strictObject({ hub: whom }),
  z.strictObject({
    constrained: z
      .strictObject({ leader: whom, hub: whom })
      .describe('The hub can reach every node; the leader can reach only the hub'),
  }),
  z.strictObject({ chain: z.literal(true) }),
]) as unknown as z.ZodType<PartitionShape>;

const trigger = z.strictObject({
  mark: name.optional().describe('Triggers when protocol code emits this mark; * matches any mark'),
  sent: name.optional().describe('Triggers when a message of this type is sent'),
  delivered: name.optional().describe('Triggers when a message of this type is handled'),
  node: whom.optional(),
  peer: whom.optional(),
  nth: count.optional().describe('Triggers on the nth matching event, counting from 1. Default: 1'),
  from: duration.optional(),
  until: duration.optional(),
});

const timing = {
  at: duration.optional(),
  when: trigger.optional().describe('The event that triggers the fault, as an alternative to "at"'),
  after: duration.optional(),
  for: duration.optional(),
  times: count.optional().describe('The number of times the fault is injected. Default: 1'),
  every: duration.optional(),
};

/**
 * The two field names for a fault's node selector, `target` and `whom`. The TypeScript type describes the parser's
 * output, which always uses `whom`. `ScenarioInput` adds `target` to the input type.
 */
const target = {
  target: whom.optional().describe('The nodes that the fault applies to'),
  whom: whom.optional().describe('An older name for target'),
} as unknown as { whom: typeof whom };

/** A fault that applies to nodes. Exactly one of `target` and `whom` must be given. */
function nodeFault<Shape extends z.ZodRawShape>(fields: Shape) {
  const given = (fault: object): number =>
    Object.entries(fault).filter(([key, value]) => key in target && value !== undefined).length;
  // These two checks also run if other fields are invalid, so that all problems are reported together.
  const when = (): boolean => true;
  return z
    .strictObject(fields)
    .refine((fault) => given(fault) > 0, {
      path: ['target'],
      message: 'expected a node name, a role or another node selector',
      when,
    })
    .refine((fault) => given(fault) < 2, {
      path: ['whom'],
      message: '"whom" is an older name for "target", and this fault has both; remove "whom"',
      when,
    })
    .overwrite(withWhomKey)
    .meta({ oneOf: [{ required: ['target'] }, { required: ['whom'] }] });
}

/** The schema of each kind of fault, extended with the `common` fields that say when and how often it is injected. */
const actions = <T extends z.ZodRawShape>(common: T) =>
  [
    nodeFault({
      do: z.literal('crash'),
      disk: z.enum(['kept', 'wiped']).optional().describe('Whether the disk contents survive the crash. Default: kept'),
      scope: z
        .enum(['process', 'machine'])
        .optional()
        .describe(
          'Whether only the process is killed, which keeps unsynced writes, or the machine is lost. Default: machine; for programs, a random choice',
        ),
      ...target,
      ...common,
    }),
    nodeFault({ do: z.literal('restart'), ...target, ...common }),
    nodeFault({ do: z.literal('pause'), ...target, ...common }),
    nodeFault({ do: z.literal('resume'), ...target, ...common }),
    nodeFault({ do: z.literal('slow'), processing: distribution, ...target, ...common }),
    nodeFault({ do: z.literal('stop'), ...target, ...common }),
    nodeFault({ do: z.literal('start'), ...target, ...common }),
    nodeFault({
      do: z.literal('upgrade'),
      options: z.record(name, plain).optional().describe('The protocol options to restart with'),
      version: name.optional().describe("The protocol version to restart with, from the scenario's versions"),
      ...target,
      ...common,
    }),
    z.strictObject({
      do: z.literal('partition'),
      shape: shape.describe('The shape of the partition'),
      name: name.optional().describe('A name that a heal fault can refer to'),
      ...common,
    }),
    z.strictObject({
      do: z.literal('heal'),
      name: name.optional().describe('The name of the partition to heal. Default: all partitions'),
      ...common,
    }),
    z.strictObject({
      do: z.literal('link'),
      from: whom.optional(),
      to: whom.optional(),
      types,
      rule: z.strictObject(linkRule).describe('The behaviour of the selected links while the fault is active'),
      bothWays: z.boolean().optional().describe('Applies the rule in both directions'),
      ...common,
    }),
    nodeFault({
      do: z.literal('clock'),
      driftPpm: z
        .number()
        .min(-900_000)
        .max(900_000)
        .optional()
        .describe('Clock drift in parts per million; positive values run fast'),
      jump: signedDuration.optional(),
      ...target,
      ...common,
    }),
    nodeFault({
      do: z.literal('disk'),
      how: z.enum(['corrupt', 'misdirected', 'unreadable', 'full', 'slow']).describe('The kind of disk fault'),
      field: name.optional().describe('The field of the durable state to damage. Default: a random field'),
      noticed: z.boolean().optional().describe("Whether the node's checksum detects the damage. Default: true"),
      syncLatency: distribution.optional(),
      ...target,
      ...common,
    }),
  ] as const;

/** The schema of one fault in a scenario. */
export const fault = z.discriminatedUnion('do', actions(timing));

/**
 * The fields that say when an intervention is applied: directly after an event, or after all events up to a given time.
 */
const placed = {
  afterEvent: z.int().min(0).optional().describe('Applies the intervention directly after the event with this number'),
  afterTime: duration.optional(),
};
const message = z
  .string()
  .regex(/^\S+>\S+ .+#\d+$/, 'expected a message ID (link, type and number) such as n2>n4 Vote#1')
  .describe('A message ID, made of link, type and number: n2>n4 Vote#1');

export const intervention = z
  .discriminatedUnion('do', [
    ...actions({ for: duration.optional(), ...placed }),
    z.strictObject({
      do: z.literal('request'),
      client: clientName.describe('The client that sends the request'),
      request: name.describe('The name of the request'),
      args: plain.optional(),
      target: name.optional().describe('The node that receives the request'),
      ...placed,
    }),
    z.strictObject({
      do: z.literal('retry'),
      client: clientName.describe('The client that sends its open request again'),
      target: name.describe('The node that receives the request'),
      ...placed,
    }),
    z.strictObject({
      do: z.literal('give-up'),
      client: clientName.describe('The client whose open request times out now'),
      ...placed,
    }),
    z.strictObject({ do: z.literal('deliver'), message, ...placed }),
    z.strictObject({ do: z.literal('lose'), message, ...placed }),
    z.strictObject({ do: z.literal('double'), message, ...placed }),
    z.strictObject({ do: z.literal('delay'), message, until: duration, ...placed }),
    z.strictObject({
      do: z.literal('tick'),
      node: name.describe('The node whose clock advances; requires clocks.byHand'),
      by: duration,
      ...placed,
    }),
    z.strictObject({
      do: z.literal('advance'),
      node: name.describe('The node whose clock advances, without firing its timers'),
      by: duration,
      ...placed,
    }),
    z.strictObject({
      do: z.literal('timeout'),
      node: name.describe('The node whose timer fires now'),
      timer: name.optional().describe('The name of the timer; by default, the timer that is due next'),
      key: z.string().optional().describe('The key of the timer, if it was set with one'),
      ...placed,
    }),
    z.strictObject({ do: z.literal('hold'), until: duration, ...placed }),
    z.strictObject({
      do: z.literal('release'),
      node: name.describe('The node that handles a held event now'),
      peer: name.optional().describe('The other end of the connection; without it, a sync completes'),
      ...placed,
    }),
    z.strictObject({
      do: z.literal('reseed'),
      seed: name.describe('The seed for all later random choices'),
      ...placed,
    }),
  ])
  .refine(({ afterEvent, afterTime }) => (afterEvent === undefined) !== (afterTime === undefined), {
    message: 'an intervention needs exactly one of afterEvent and afterTime',
  });
