import { z } from 'zod';
import type { PartitionShape } from '../../engine/index.js';
import { withWhomKey } from './fault-target.js';
import { count, distribution, duration, linkRule, name, plain, signedDuration, types, whom } from './schema-parts.js';

export const clientName = z.string().regex(/^c[1-9]\d*$/, 'expected a client name such as c1 or c2');

const shape: z.ZodType<PartitionShape> = z.union([
  z.strictObject({ groups: z.array(whom).describe('Who can still talk among themselves') }),
  z.strictObject({ from: whom, to: whom }),
  z.strictObject({ isolate: whom }),
  z.strictObject({ halves: z.literal(true), with: whom.optional() }),
  z.strictObject({ ring: z.literal('majorities') }),
  z.strictObject({ bridge: whom }),
  z.strictObject({ hub: whom }),
  z.strictObject({
    constrained: z
      .strictObject({ leader: whom, hub: whom })
      .describe('The hub is connected to all; the leader has lost all but the hub'),
  }),
  z.strictObject({ chain: z.literal(true) }),
]) as unknown as z.ZodType<PartitionShape>;

const trigger = z.strictObject({
  mark: name.optional().describe('A mark that protocol code makes'),
  sent: name.optional().describe('A message of this type is sent'),
  delivered: name.optional().describe('A message of this type is handled'),
  node: whom.optional(),
  peer: whom.optional(),
  nth: count.optional().describe('Which of them; default: the first'),
  from: duration.optional(),
});

const timing = {
  at: duration.optional(),
  when: trigger.optional().describe('In place of a time: the event upon which it strikes'),
  after: duration.optional(),
  for: duration.optional(),
  times: count.optional().describe('How often it strikes; default: once'),
  every: duration.optional(),
};

/** Typed as the parser's output, which always has `whom`. `ScenarioInput` adds `target` to the input type. */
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
      disk: z.enum(['kept', 'wiped']).optional().describe('What becomes of the disk; default: kept'),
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
      options: z.record(name, plain).optional().describe('Other options for the protocol'),
      version: name.optional().describe('Another version of the protocol, which the scenario names'),
      ...target,
      ...common,
    }),
    z.strictObject({
      do: z.literal('partition'),
      shape: shape.describe('Who can still talk to whom'),
      name: name.optional().describe('For the heal that ends it'),
      ...common,
    }),
    z.strictObject({
      do: z.literal('heal'),
      name: name.optional().describe('Which partition ends; default: all'),
      ...common,
    }),
    z.strictObject({
      do: z.literal('link'),
      from: whom.optional(),
      to: whom.optional(),
      types,
      rule: z.strictObject(linkRule).describe('How these links behave meanwhile'),
      bothWays: z.boolean().optional().describe('Also from `to` to `from`'),
      ...common,
    }),
    nodeFault({
      do: z.literal('clock'),
      driftPpm: z.number().min(-900_000).max(900_000).optional().describe('Runs so much faster, in millionths'),
      jump: signedDuration.optional(),
      ...target,
      ...common,
    }),
    nodeFault({
      do: z.literal('disk'),
      how: z.enum(['corrupt', 'misdirected', 'unreadable', 'full', 'slow']).describe('What goes wrong'),
      field: name.optional().describe('The field of the durable state that is damaged; default: one that is drawn'),
      noticed: z.boolean().optional().describe('Does the checksum of the node notice it? Default: true'),
      syncLatency: distribution.optional(),
      ...target,
      ...common,
    }),
  ] as const;

export const fault = z.discriminatedUnion('do', actions(timing));

/** Where something was done by hand: right after an event, or when everything up to a time had happened. */
const placed = {
  afterEvent: z.int().min(0).optional().describe('Right after the event of this number'),
  afterTime: duration.optional(),
};
const message = z
  .string()
  .regex(/^\S+>\S+ .+#\d+$/, 'expected a message ID (link, type and number) such as n2>n4 Vote#1')
  .describe('A message by its link, type and number: n2>n4 Vote#1');

export const intervention = z
  .discriminatedUnion('do', [
    ...actions({ for: duration.optional(), ...placed }),
    z.strictObject({
      do: z.literal('request'),
      client: clientName.describe('Who asks'),
      request: name.describe('What for'),
      args: plain.optional(),
      target: name.optional().describe('The node that is asked'),
      ...placed,
    }),
    z.strictObject({ do: z.literal('deliver'), message, ...placed }),
    z.strictObject({ do: z.literal('lose'), message, ...placed }),
    z.strictObject({ do: z.literal('double'), message, ...placed }),
    z.strictObject({ do: z.literal('delay'), message, until: duration, ...placed }),
    z.strictObject({
      do: z.literal('tick'),
      node: name.describe('Whose clock goes on, where clocks go by hand'),
      by: duration,
      ...placed,
    }),
    z.strictObject({ do: z.literal('reseed'), seed: name.describe('Of all choices from here on'), ...placed }),
  ])
  .refine(({ afterEvent, afterTime }) => (afterEvent === undefined) !== (afterTime === undefined), {
    message: 'an intervention needs exactly one of afterEvent and afterTime',
  });
