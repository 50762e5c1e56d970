import { z } from 'zod';
import type { FaultField, FieldType } from '../../engine/faults/fault-kind.js';
import { FAULT_KIND_NAMES, kindOf } from '../../engine/faults/fault.js';
import type { Action, Fault, LinkRule, PartitionShape } from '../../engine/index.js';
import { compileDistribution, DistributionError, type Distribution } from '../../engine/random/distribution.js';
import { ANY_SYSTEM_CALL, SYSTEM_CALLS } from '../../engine/programs/system-calls.js';
import {
  count,
  distribution,
  duration,
  linkRule,
  name,
  plain,
  selector,
  signedDuration,
} from '../fields/schema-parts.js';

export const clientName = z.string().regex(/^c[1-9]\d*$/, 'expected a client name such as c1 or c2');

export const sessionChoices = z
  .record(z.string(), z.array(z.number()))
  .optional()
  .describe("Lets the client's session make the request, in place of args. It lists the session's choices by label");

const shape: z.ZodType<PartitionShape> = z.union([
  z.strictObject({ groups: z.array(selector).describe('The groups of nodes that can still communicate internally') }),
  z.strictObject({ from: selector, to: selector }),
  z.strictObject({ isolate: selector }),
  z.strictObject({ halves: z.literal(true), with: selector.optional() }),
  z.strictObject({ ring: z.literal('majorities') }),
  z.strictObject({ bridge: selector }),
  z.strictObject({ hub: selector }),
  z.strictObject({
    constrained: z
      .strictObject({ leader: selector, hub: selector })
      .describe('The leader is isolated, and all other nodes can reach only the hub'),
  }),
  z.strictObject({
    pendant: z
      .strictObject({ leader: selector, hub: selector })
      .describe('The leader can reach only the hub, and all other links work'),
  }),
  z.strictObject({ chain: z.literal(true) }),
]) as unknown as z.ZodType<PartitionShape>;

const trigger = z.strictObject({
  mark: name.optional().describe('Triggers when protocol code emits this mark; * matches any mark'),
  sent: name.optional().describe('Triggers when a message of this type is sent'),
  delivered: name.optional().describe('Triggers when a message of this type is handled'),
  systemCall: z
    .enum([...SYSTEM_CALLS, ANY_SYSTEM_CALL])
    .optional()
    .describe('Triggers when a program is about to make such a call, which a crash then prevents; * matches any call'),
  file: name.optional().describe('With systemCall: only calls that change a file with this name, such as *.snap'),
  afterMark: name.optional().describe('With systemCall: only the calls of nodes that have recorded this mark'),
  node: selector.optional(),
  peer: selector.optional(),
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
  rolling: duration.optional().describe('Affects one node of the target at a time, with this pause between them'),
};

const randomDuration = z
  .union([duration, distribution], 'expected a duration such as 150ms, or a distribution such as { uniform: [1s, 2s] }')
  .meta({ id: 'randomDuration', description: 'A duration, or a distribution from which each run draws one' });

/** The fields of a scenario's own fault that may be distributions. */
const randomTiming = {
  at: randomDuration.optional(),
  after: randomDuration.optional(),
  for: randomDuration.optional(),
};

const target = selector.describe('The nodes that the fault applies to');

const rule = z.strictObject(linkRule);

const FIELD_TYPES: Readonly<Record<FieldType, z.ZodType>> = {
  boolean: z.boolean(),
  name,
  count,
  duration,
  signedDuration,
  distribution,
  selector,
  messageTypes: z.array(name),
  options: z.record(name, plain),
  linkRule: rule,
  partitionShape: shape,
};

function fieldSchema({ type, required, description }: FaultField): z.ZodType {
  const value =
    typeof type === 'string'
      ? FIELD_TYPES[type]
      : 'min' in type
        ? z.number().min(type.min).max(type.max)
        : z.enum(type);
  const field = required === true ? value : value.optional();
  return description === undefined ? field : field.describe(description);
}

/** A field as it is written. A duration (a branded number) may be a string, and recursive schemas accept anything. */
type Written<Value> = Value extends number
  ? Value | (keyof Value extends keyof number ? never : string)
  : Value extends string | boolean | readonly string[] | undefined
    ? Value
    : LinkRule extends Value
      ? z.input<typeof rule>
      : unknown;
type WrittenAction<One = Action> = {
  -readonly [Key in keyof One]: Written<One[Key]> | (undefined extends One[Key] ? undefined : never);
};

type ActionSchema<Common extends z.ZodRawShape> = z.ZodType<
  Action & z.output<z.ZodObject<Common>>,
  WrittenAction & z.input<z.ZodObject<Common>>
> &
  z.core.$ZodTypeDiscriminable;

/** The schema of each kind of fault, extended with the `common` fields that say when and how often it is injected. */
function actions<Common extends z.ZodRawShape>(common: Common): [ActionSchema<Common>, ...ActionSchema<Common>[]] {
  return FAULT_KIND_NAMES.map((kindName) => {
    const kind = kindOf({ do: kindName });
    const fields = Object.entries(kind.fields).map(([key, field]) => [key, fieldSchema(field)] as const);
    const own = { do: z.literal(kindName), ...Object.fromEntries(fields) };
    return z.strictObject({ ...own, ...('begin' in kind && { target }), ...common });
  }) as never;
}

/** The schema of one fault of a plan, whose times are fixed. */
export const fault = z.discriminatedUnion('do', actions(timing));

/** A fault of a scenario, after parsing. */
export type ScenarioFault = Fault & {
  /**
   * The distributions from which each run draws these fields. Until then, a field holds its 99.9th percentile, so that
   * a search plans for a late fault.
   *
   * @internal
   */
  readonly distributions?: Readonly<Partial<Record<keyof typeof randomTiming, Distribution>>>;
};

/** The quantile that stands for a distribution until a run draws from it. */
const LATE = 0.999;

/** The schema of one fault in a scenario. */
export const scenarioFault = z
  .discriminatedUnion('do', actions({ ...timing, ...randomTiming }))
  .transform((written, context): ScenarioFault => {
    let parsed = written as ScenarioFault;
    for (const field of Object.keys(randomTiming) as (keyof typeof randomTiming)[]) {
      const given = written[field];
      if (typeof given !== 'object') continue;
      try {
        const distributions = { ...parsed.distributions, [field]: given };
        parsed = { ...parsed, [field]: compileDistribution(given).sample(LATE), distributions };
      } catch (error) {
        if (!(error instanceof DistributionError)) throw error;
        context.addIssue({ code: 'custom', path: [field], message: error.message, input: undefined });
      }
    }
    return parsed;
  });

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

const runningTimer = {
  node: name.describe('The node whose timer fires now'),
  timer: name.optional().describe('The name of the timer; by default, the timer that is due next'),
  key: z.string().optional().describe('The key of the timer, if it was set with one'),
};

export const intervention = z
  .discriminatedUnion('do', [
    ...actions({
      for: duration.optional(),
      survivable: z.literal(true).optional().describe('Skips the fault if it would leave no working majority'),
      ...placed,
    }),
    z.strictObject({
      do: z.literal('request'),
      client: clientName.describe('The client that sends the request'),
      request: name.describe('The name of the request'),
      args: plain.optional(),
      session: sessionChoices,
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
    z.strictObject({ do: z.literal('sever'), message, ...placed }),
    z.strictObject({ do: z.literal('double'), message, ...placed }),
    z.strictObject({
      do: z.literal('lie'),
      message,
      set: z.record(name, plain).describe('The false values, by paths such as entries.0.term'),
      ...placed,
    }),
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
    z.strictObject({ do: z.literal('timeout'), ...runningTimer, ...placed }),
    z.strictObject({ do: z.literal('expire'), ...runningTimer, ...placed }),
    z.strictObject({ do: z.literal('end-script'), ...placed }),
    z.strictObject({ do: z.literal('unfreeze'), latency: duration, ...placed }),
    z.strictObject({
      do: z.literal('hold'),
      until: duration,
      sender: name.optional().describe("Holds only this node's messages to itself"),
      ...placed,
    }),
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
