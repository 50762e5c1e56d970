import { z } from 'zod';
import { listOf, objects, strings } from './fields.js';

const named = z.object({ name: z.string(), summary: z.string() });

/** The output of `list --json`. */
export const listShape = z.object({
  scenarios: objects({
    name: z.string(),
    protocol: z.string(),
    summary: z.string(),
    kind: z.enum(['scenario', 'experiment']),
    expects: z.union([z.string(), z.object({ violation: z.string() })]),
    parts: objects({ name: z.string(), protocol: z.string() })
      .optional()
      .describe('For a composed system: its parts, in the order of the request path'),
    settings: listOf(
      named.extend({ default: z.string(), valid: z.string().describe('A description of the valid values') }),
    )
      .optional()
      .describe('For an experiment: the keys that --set accepts'),
  }),
  protocols: objects({
    name: z.string(),
    source: z.string(),
    summary: z.string(),
    options: objects({
      name: z.string(),
      default: z.unknown(),
      valid: z.string().describe('A description of the valid values'),
    }),
    marks: strings.describe('The names of the events that the protocol records'),
    ports: listOf(
      named.extend({
        optional: z.boolean(),
        many: z.boolean().describe('True if the port accepts several backends'),
        forwards: z.boolean().describe("True if the protocol accepts every request of the port's backends"),
        needs: strings.describe('The requests that every backend must handle'),
      }),
    )
      .optional()
      .describe("The protocol's dependencies on other parts, which a part connects with `uses`"),
    bugs: objects({
      name: z.string(),
      property: z.string(),
      source: z.string(),
      summary: z.string(),
      scenario: z.string().optional().describe('The scenario that demonstrates the bug'),
      reproduce: z.string().optional().describe('The command that demonstrates the bug'),
    }),
  }),
  models: listOf(named),
  consistency: listOf(named),
  formats: listOf(named),
});

export type Listing = z.infer<typeof listShape>;
