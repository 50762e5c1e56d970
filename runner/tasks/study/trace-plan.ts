import { z } from 'zod';
import { FILLS, MEANINGS, PARTIAL_MEANINGS } from '../../../failure-logs/trace-scenario.js';
import { duration, nodeCount } from '../../../harness/schema/schema-parts.js';

/** YAML reads a node or a column that is named 17 as a number. */
const name = z.union([z.string().min(1), z.number()]).transform(String);
const repeatable = z.union([
  z.array(z.string().min(1)).min(1),
  z
    .string()
    .min(1)
    .transform((one) => [one]),
]);

/** The fields are the options of `import`. */
const traceFields = z.strictObject({
  file: repeatable.describe('The file or files of the failure trace, relative to the study file'),
  nodes: z.union([nodeCount, z.array(name).min(1)]).optional(),
  from: duration.optional(),
  for: duration.optional(),
  means: z.enum(MEANINGS).optional(),
  partial: z.enum(PARTIAL_MEANINGS).optional(),
  fill: z.enum(FILLS).optional(),
  slowness: duration.optional(),
  as: z.string().optional(),
  columns: repeatable.optional(),
  records: z.string().optional(),
  where: repeatable.optional(),
  skipBadRows: z.boolean().optional(),
  down: name.optional(),
  severity: z.string().optional(),
  unit: z.string().optional(),
  durationUnit: z.string().optional(),
  dayFirst: z.boolean().optional(),
  monthFirst: z.boolean().optional(),
  timeZone: z.string().optional(),
  every: duration.optional(),
  lasts: duration.optional(),
  zone: name.optional(),
  unsorted: z.boolean().optional(),
});

/** The `trace` of a study: a path, or a mapping with options. */
export const traceSchema = z.preprocess((given) => (typeof given === 'string' ? { file: given } : given), traceFields);

/** Fields of a scenario. They are validated when the scenario is loaded. */
export const scenarioFields = z.record(z.string(), z.unknown());

/** An entry in the `protocols` of a study. */
export const protocolSchema = z
  .preprocess(
    (given) => (typeof given === 'string' ? { protocol: given } : given),
    z.strictObject({
      protocol: z.string().min(1).describe('A built-in protocol, or a file relative to the study file'),
      name: z.string().min(1).optional().describe('The label in tables and figures; default: the protocol'),
      options: scenarioFields.optional(),
      check: scenarioFields.optional().describe("Default: the check of the protocol's happy-path scenario"),
    }),
  )
  .transform(({ name: label, ...rest }) => ({ ...rest, name: label ?? rest.protocol }));

/** A failure trace, the protocols that face it, and the conditions that they share. */
export interface TracePlan {
  readonly trace: z.output<typeof traceFields>;
  readonly protocols: readonly z.output<typeof protocolSchema>[];
  readonly clients: Readonly<Record<string, unknown>>;
  readonly network: Readonly<Record<string, unknown>>;
}
