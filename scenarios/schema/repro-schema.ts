import { z } from 'zod';
import { fault, intervention } from './fault-schema.js';
import { plain } from './schema-parts.js';
import { network } from './network-schema.js';
import { disk, nodeCount, planSchema, scripted } from './schema.js';

export const REPRO_FORMAT = 'splitbrain-repro';
export const REPRO_VERSION = 1;

/**
 * The seed of the random choices in a recovery period. Files call it `recovery`. Its value in memory is still `peace`,
 * which files may also use, because the seed determines the random stream.
 */
export const RECOVERY_SEED = { written: 'recovery', internal: 'peace' } as const;

function withInternalSeed<T extends object>(item: T): T {
  return 'seed' in item && item.seed === RECOVERY_SEED.written ? { ...item, seed: RECOVERY_SEED.internal } : item;
}

const SEED_MAX = 200;
const name = z.string().min(1);

/** What a repro file may say. Times are written as in a scenario. */
export const reproSchema = z.strictObject({
  format: z.literal(REPRO_FORMAT).describe('Says that this is a repro'),
  version: z.literal(REPRO_VERSION).describe('Of the format'),
  scenario: name.describe('A name of the catalogue, or the name that the scenario of `file` has'),
  file: name.optional().describe("The scenario's file, where it is none of the catalogue"),
  seed: z.string().min(1).max(SEED_MAX).describe('Of all choices that are drawn as usual'),
  bug: name.optional().describe('The planted bug that is switched on'),
  settings: z.record(name, z.string()).optional().describe('As given with --set'),
  plan: planSchema
    .optional()
    .describe(
      'All that there is and happens, in place of the nodes, clients, operations and faults of the scenario; what it does not name is as in a scenario that does not name it',
    ),
  nodes: nodeCount.optional().describe("In place of the scenario's own number"),
  options: z.record(name, plain).optional().describe("Options of the protocol, each in place of the scenario's own"),
  faults: z.array(fault).optional().describe("Added to the scenario's own faults"),
  script: z.array(scripted).optional().describe("Added to the scenario's own operations at fixed times"),
  interventions: z
    .array(intervention.transform(withInternalSeed))
    .optional()
    .describe('What was done by hand, in this order, each right after an event or a time'),
  network: network.optional().describe("In place of the scenario's own, field by field"),
  disk: disk.optional().describe("In place of the scenario's own, field by field"),
  overrides: z
    .record(name, z.union([z.number().min(0).lt(1), z.enum(['default', 'dull']).transform(() => 'dull' as const)]))
    .optional()
    .describe('Choices by key, each a number in [0, 1), or dull: the value with which nothing interesting happens'),
  others: z
    .enum(['usual', 'default', 'dull'])
    .transform((others) => (others === 'usual' ? others : 'dull'))
    .optional()
    .describe('All choices that overrides does not name: drawn as usual (the default), or dull'),
  online: z.boolean().optional().describe('The run ends where its history is refuted'),
  property: name.optional().describe('The property that breaks'),
  digest: z.string().optional().describe('Of the run that it was made of'),
});

/** A repro as a person writes it: times may have their units. */
export type ReproInput = z.input<typeof reproSchema>;
