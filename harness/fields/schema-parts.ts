import { z } from 'zod';
import { parseDuration, type Distribution, type Micros, type Plain, type NodeSelector } from '../../engine/index.js';
import { DURATION_UNITS } from '../../engine/time.js';

/*
 * Building blocks shared by the scenario, fault and repro schemas: durations, distributions, node selectors and link
 * rules.
 */

const expectedDuration = `expected a duration such as 150ms (units: ${DURATION_UNITS.join(', ')})`;

/** A number is in microseconds. `SchemaField` finds such numbers where a unit is required. */
export const writtenDuration = z.union([z.string(), z.int()]);

export const signedDuration = writtenDuration
  .transform((value, context): Micros => {
    const us = typeof value === 'number' ? value : parseDuration(value);
    if (us !== undefined) return us;
    context.addIssue({ code: 'custom', message: expectedDuration, input: value });
    return z.NEVER;
  })
  .meta({
    description: 'A duration such as 150ms, 2s or 1.5h',
    examples: ['150ms', '2s'],
  });

export const duration = signedDuration
  .refine((us) => us >= 0, { message: 'expected a non-negative duration' })
  .meta({
    id: 'duration',
    description: 'A duration such as 150ms, 2s or 1.5h',
    examples: ['150ms', '2s'],
  });

export const probability = z.number().min(0).max(1);
export const count = z.int().min(1);
/** Far more than one process can simulate in a reasonable time. The limit stops a typo from exhausting memory. */
export const NODES_MAX = 10_000;
export const nodeCount = count.max(NODES_MAX);
export const name = z.string().min(1).max(100);

export const plain: z.ZodType<Plain> = z
  .lazy(() => z.union([z.null(), z.boolean(), z.number(), z.string(), z.array(plain), z.record(z.string(), plain)]))
  .meta({ id: 'plain' });

const spread = z.union([
  z.tuple([duration, duration]).readonly(),
  duration.transform((us): readonly [Micros, Micros] => [us, us]),
]);

/** One kind of distribution. Every kind accepts an upper limit. */
function capped(fields: z.ZodRawShape): z.ZodType {
  return z.strictObject({ ...fields, max: duration.optional() });
}

/** A plain duration is shorthand for a constant distribution. */
export const distribution: z.ZodType<Distribution> = z
  .lazy(() =>
    z.union([
      duration.transform((constant): Distribution => ({ constant })),
      capped({ constant: duration }),
      capped({ uniform: spread.describe('A uniform distribution between two durations') }),
      capped({
        exponential: z
          .strictObject({ mean: duration, min: duration.optional() })
          .describe('An exponential distribution'),
      }),
      capped({
        normal: z
          .strictObject({ mean: duration, deviation: duration, min: duration.optional() })
          .describe('A normal distribution'),
      }),
      capped({
        logNormal: z
          .strictObject({
            median: duration,
            sigma: z.number().describe('The standard deviation of the logarithm; 0.5 is a moderate spread'),
          })
          .describe('A log-normal distribution, which has a long tail'),
      }),
      capped({
        pareto: z
          .strictObject({
            min: duration,
            alpha: z.number().describe('The shape parameter; smaller values give a heavier tail'),
          })
          .describe('A Pareto distribution: mostly close to the minimum, with a heavy tail'),
      }),
      capped({
        empirical: z
          .array(z.tuple([probability, duration]).readonly())
          .readonly()
          .describe('Measured quantiles, as pairs of cumulative probability and duration'),
      }),
      capped({
        mixture: z
          .array(
            z.strictObject({
              weight: z.number().min(0).describe('The relative weight of this component'),
              of: distribution,
            }),
          )
          .readonly()
          .describe('A weighted mixture of distributions'),
      }),
    ]),
  )
  .meta({
    id: 'distribution',
    description: 'A constant duration, or a distribution of durations',
  }) as unknown as z.ZodType<Distribution>;

export const selector: z.ZodType<NodeSelector> = z
  .lazy(() =>
    z.union(
      [
        name,
        z.array(selector),
        z.strictObject({ role: name.describe('All nodes that currently have this role') }),
        z.strictObject({ zone: name.describe('All nodes in this zone') }),
        z.strictObject({ random: count.describe('The number of nodes to pick at random'), of: selector.optional() }),
        z.strictObject({ not: selector }),
      ],
      'expected a node name, a role or another node selector',
    ),
  )
  .meta({
    id: 'selector',
    description:
      'A node selector: a name (n2, c1), a role (leader), a zone, all, clients, subject, peer, a list of selectors, or a random choice',
  }) as unknown as z.ZodType<NodeSelector>;

export const linkRule = {
  latency: distribution.optional(),
  loss: probability.optional().describe('The probability that a message is lost'),
  duplicate: probability.optional().describe('The probability that a message is duplicated'),
  corrupt: probability.optional().describe('The probability that a message is corrupted'),
  corruptionNoticed: z
    .boolean()
    .optional()
    .describe('Whether corrupted messages are detected and dropped. Default: true'),
  bandwidth: z.number().min(0).optional().describe('Bytes per second; 0 means unlimited'),
  hold: z
    .boolean()
    .optional()
    .describe('Holds messages until the rule ends, then delivers them in the order they were sent'),
};

export const types = z.array(name).optional().describe('Applies only to messages of these types');

/** The schema of a field that holds a string or a user's code. JSON Schemas have only the string. */
export function ownCode<Code>(
  isCode: (value: unknown) => boolean,
  what: string,
): z.ZodUnion<[typeof name, z.ZodCustom<Code, Code>]> {
  return z.union([name, z.custom<Code>(isCode, `expected ${what}`)]);
}
