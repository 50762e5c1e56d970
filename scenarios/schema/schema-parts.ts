import { z } from 'zod';
import { parseDuration, type Distribution, type Micros, type Plain, type Whom } from '../../engine/index.js';
import { DURATION_UNITS } from '../../engine/time.js';

/* What scenarios, faults and repros are written with: durations, distributions, selectors, rules for links. */

const expectedDuration = `expected a duration such as 150ms (units: ${DURATION_UNITS.join(', ')})`;

export const signedDuration = z
  .union([z.string(), z.int()])
  .transform((value, context): Micros => {
    const us = typeof value === 'number' ? value : parseDuration(value);
    if (us !== undefined) return us;
    context.addIssue({ code: 'custom', message: expectedDuration, input: value });
    return z.NEVER;
  })
  .meta({ description: 'A duration: 150ms, 2s, 1.5h, … or whole microseconds', examples: ['150ms', '2s'] });

export const duration = signedDuration
  .refine((us) => us >= 0, { message: 'expected a non-negative duration' })
  .meta({
    id: 'duration',
    description: 'A duration: 150ms, 2s, 1.5h, … or whole microseconds',
    examples: ['150ms', '2s'],
  });

export const probability = z.number().min(0).max(1);
export const count = z.int().min(1);
export const name = z.string().min(1).max(100);

export const plain: z.ZodType<Plain> = z
  .lazy(() => z.union([z.null(), z.boolean(), z.number(), z.string(), z.array(plain), z.record(z.string(), plain)]))
  .meta({ id: 'plain' });

const spread = z.union([
  z.tuple([duration, duration]).readonly(),
  duration.transform((us): readonly [Micros, Micros] => [us, us]),
]);

/** A bare duration is a constant. */
export const distribution: z.ZodType<Distribution> = z
  .lazy(() =>
    z.union([
      duration.transform((constant): Distribution => ({ constant })),
      z.strictObject({ constant: duration, max: duration.optional() }),
      z.strictObject({ uniform: spread.describe('Evenly between two durations'), max: duration.optional() }),
      z.strictObject({
        exponential: z.strictObject({ mean: duration, min: duration.optional() }).describe('Mostly short, seldom long'),
        max: duration.optional(),
      }),
      z.strictObject({
        normal: z
          .strictObject({ mean: duration, deviation: duration, min: duration.optional() })
          .describe('About the mean, as often below as above'),
        max: duration.optional(),
      }),
      z.strictObject({
        logNormal: z
          .strictObject({ median: duration, sigma: z.number().describe('Of the logarithm: 0.5 is a moderate spread') })
          .describe('About the median, with a long tail'),
        max: duration.optional(),
      }),
      z.strictObject({
        pareto: z
          .strictObject({ min: duration, alpha: z.number().describe('The smaller, the heavier the tail') })
          .describe('Mostly near the least, with a heavy tail'),
        max: duration.optional(),
      }),
      z.strictObject({
        empirical: z
          .array(z.tuple([probability, duration]).readonly())
          .readonly()
          .describe('As measured: shares with the duration that each stays below'),
        max: duration.optional(),
      }),
      z.strictObject({
        mixture: z
          .array(
            z.strictObject({ weight: z.number().min(0).describe('How often, beside the others'), of: distribution }),
          )
          .readonly()
          .describe('One of several distributions'),
        max: duration.optional(),
      }),
    ]),
  )
  .meta({
    id: 'distribution',
    description: 'How long something takes: a duration, or how it is drawn',
  }) as unknown as z.ZodType<Distribution>;

export const whom: z.ZodType<Whom> = z
  .lazy(() =>
    z.union([
      name,
      z.array(whom),
      z.strictObject({ role: name.describe('Every node that has this role now') }),
      z.strictObject({ zone: name.describe('Every node of a zone') }),
      z.strictObject({ random: count.describe('So many, drawn by chance'), of: whom.optional() }),
      z.strictObject({ not: whom }),
    ]),
  )
  .meta({
    id: 'whom',
    description:
      'Whom: a name (n2, c1), a role (leader), all, clients, subject, peer, a zone, a list of these, or a choice',
  }) as unknown as z.ZodType<Whom>;

export const linkRule = {
  latency: distribution.optional(),
  loss: probability.optional().describe('How likely a message is lost'),
  duplicate: probability.optional().describe('How likely a second copy arrives'),
  corrupt: probability.optional().describe('How likely the content arrives damaged'),
  corruptionNoticed: z.boolean().optional().describe('Is a damaged message dropped? Default: true'),
  bandwidth: z.number().min(0).optional().describe('Bytes a second; 0: as many as there are'),
  hold: z.boolean().optional().describe('Messages wait until this ends, and arrive in the order of sending'),
};

export const types = z.array(name).optional().describe('Only messages of these types');
