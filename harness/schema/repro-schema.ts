import { RUNTIME_VERSION } from '../stored/runtime-version.js';
import { z } from 'zod';
import { clients, scripted } from './clients-schema.js';
import { fault, intervention } from './fault-schema.js';
import { nodeCount, plain } from '../fields/schema-parts.js';
import { reproOriginSchema } from './repro-origin-schema.js';
import { network } from './network-schema.js';
import { disk, planSchema, type PlanSize, type ScenarioInput } from './schema.js';
import { DEFAULT } from '../../engine/random/choice-override.js';
import { settingsWithUnits } from './duration-units.js';
import { SchemaField } from '../fields/schema-field.js';

/** The value of `format` in a repro file. */
export const REPRO_FORMAT = 'splitbrain-repro';
/** The current version of the repro format. */
export const REPRO_VERSION = 1;

const SEED_MAX = 200;
const name = z.string().min(1);

/** The schema of a repro file. Times use the same syntax as in a scenario. */
export const reproSchema = z.strictObject({
  format: z.literal(REPRO_FORMAT).describe('Identifies the file as a repro'),
  version: z.literal(REPRO_VERSION).describe('The version of the repro format'),
  scenario: name.describe('The name of a catalogue scenario, or of the scenario in `file`'),
  file: name.optional().describe("The scenario's file, if it is not in the catalogue"),
  base: name.optional().describe("The folder to which `file` is relative, as a path from the repro's own folder"),
  seed: z.string().min(1).max(SEED_MAX).describe('The seed for all random choices that are not overridden'),
  bug: name.optional().describe('The planted bug to enable'),
  runtimeVersion: z
    .int()
    .min(1)
    .max(RUNTIME_VERSION)
    .optional()
    .describe(
      'The number of the rules that wrote the repro. It does not affect the run, but a repro of earlier rules cannot confirm a fix',
    ),
  settings: z
    .record(name, z.string())
    .transform(settingsWithUnits)
    .optional()
    .describe('Scenario settings, as given with --set'),
  plan: planSchema
    .refine(({ nodes, parts }) => (nodes ?? parts) !== undefined, 'expected "nodes", or "parts" for a composed system')
    .optional()
    .describe(
      "An explicit plan that replaces the scenario's nodes, clients, operations and faults; omitted fields take their defaults, not the scenario's values",
    ),
  nodes: nodeCount.optional().describe("Overrides the scenario's number of nodes"),
  parts: planSchema.shape.parts.describe('Overrides the numbers of nodes and copies of these parts'),
  options: z.record(name, plain).optional().describe('Overrides individual protocol options'),
  nodeOptions: planSchema.shape.nodeOptions.describe('Overrides individual protocol options of specific nodes'),
  faults: z.array(fault).optional().describe("Faults to inject in addition to the scenario's"),
  script: z.array(scripted).optional().describe("Timed operations to issue in addition to the scenario's"),
  interventions: z
    .array(intervention)
    .optional()
    .describe('Manual actions, applied in order, each after a given event or at a given time'),
  network: network.optional().describe("Overrides individual fields of the scenario's network"),
  disk: disk.optional().describe("Overrides individual fields of the scenario's disk"),
  clients: clients
    .pick({ target: true, calls: true, opening: true, stop: true, warmUp: true })
    .optional()
    .describe("Overrides these fields of the scenario's clients"),
  clocks: planSchema.shape.clocks.describe("Overrides individual fields of the scenario's clocks"),
  until: planSchema.shape.until.optional().describe("Overrides the scenario's length"),
  survivable: z.literal(true).optional().describe('Skips any fault that would leave no healthy, connected majority'),
  overrides: z
    .record(name, z.union([z.number().min(0).lt(1), z.literal(DEFAULT)]))
    .optional()
    .describe('Random choices by key, each a number in [0, 1) or "default" for the least disruptive value '),
  others: z
    .enum(['usual', DEFAULT])
    .optional()
    .describe(
      'How to make the choices that are not in overrides: "usual" draws them from the seed, and applies if this field is omitted; "default"  uses the least disruptive value',
    ),
  explored: z
    .literal([true, 'unlimited-faults', 'safety'])
    .optional()
    .describe(
      'Check the run as explore does: for deadlock and liveness goals, and with final checks only if nothing more can happen; "unlimited-faults" also accepts a cycle that contains faults, and "safety" skips these checks',
    ),
  stuck: z.literal('replica').optional().describe('Set if the failure is that a replica did not catch up'),
  fuzzed: z
    .literal(true)
    .optional()
    .describe(
      'Set if the fuzzer drew the plan, so that a lack of service is judged as in a campaign, with its excuses',
    ),
  online: z.boolean().optional().describe('Stop the run as soon as its history shows a violation'),
  property: name.optional().describe('The property that the run is expected to violate'),
  digest: z.string().optional().describe('The digest of the run from which the repro was made'),
  recordedWith: z
    .record(name, z.string())
    .optional()
    .describe(
      'The platform and the versions of the software with which the failure was recorded. It does not affect the run',
    ),
  origin: reproOriginSchema.optional(),
});

export const reproFields = new SchemaField(reproSchema);

/** A repro in the form that users write, in which times may have units. */
export type ReproInput = Omit<Input, 'plan'> & {
  plan?: (Pick<ScenarioInput, Exclude<keyof z.input<typeof planSchema>, keyof PlanSize>> & PlanSize) | undefined;
};

type Input = z.input<typeof reproSchema>;
