import { z } from 'zod';
import type {
  Budget,
  ClientsConfig,
  ClockConfig,
  DiskConfig,
  Micros,
  NetworkConfig,
  ScriptedOperation,
} from '../../engine/index.js';
import { historyCheckSchema } from '../history/history-checks.js';
import { clients, finalReads, scripted } from './clients-schema.js';
import { exemption } from './exemption-schema.js';
import { fault, scenarioFault, type ScenarioFault } from './fault-schema.js';
import { cpu, recovery } from './load-schema.js';
import { membership } from './membership-schema.js';
import { network } from './network-schema.js';
import { propertySchema } from './property-schema.js';
import { published } from './published-schema.js';
import {
  count,
  distribution,
  duration,
  name,
  nodeCount,
  plain,
  probability,
  signedDuration,
} from '../fields/schema-parts.js';
import { swarm } from './swarm-schema.js';
import { WARNING_KINDS } from '../wording/warning.js';
import type { SelfCheck } from '../fields/self-check-schema.js';
import type { GivenState } from '../../engine/protocol/given-state.js';
import { stateSchema } from './state/state-lines.js';

/*
 * The scenario schema, used for both TypeScript and YAML. Durations are strings such as `'150ms'` or integer
 * microseconds, and are parsed to microseconds. All objects are strict: an unknown key is an error.
 */

const clocks = z.strictObject({
  offsetMax: duration.optional(),
  driftPpmMax: z
    .number()
    .min(0)
    .optional()
    .describe('The maximum clock drift in either direction, in parts per million'),
  byHand: z.boolean().optional().describe('If true, clocks advance only through tick interventions. Default: false'),
  resetOnRestart: z
    .boolean()
    .optional()
    .describe("If true, a node's monotonic clock starts again from 0 when the node restarts. Default: false"),
  perNode: z
    .record(
      name,
      z.strictObject({
        driftPpm: z.number().optional().describe('Clock drift in parts per million; positive values run fast'),
        offset: signedDuration.optional(),
      }),
    )
    .optional()
    .describe('The drift and offset of specific nodes'),
});

export const disk = z.strictObject({
  syncLatency: distribution.optional(),
  loseUnsynced: z.boolean().optional().describe('Whether a crash can lose unsynced writes. Default: true'),
  torn: probability
    .optional()
    .describe('The probability that a crash keeps part of the first lost write (a torn write)'),
  reorder: probability
    .optional()
    .describe('The probability that a crash keeps the unsynced writes of each durable field independently'),
  lyingSync: probability.optional().describe('The probability that a sync reports success without syncing'),
  syncBeforeSend: z
    .boolean()
    .optional()
    .describe('Whether outgoing messages wait until earlier writes are synced. Default: true'),
});

const budget = z.strictObject({
  events: count.optional(),
  eventsPerInstant: count.optional(),
  queue: count.optional(),
  wallMs: z.number().positive().optional(),
});

const stopAt = z.strictObject({
  mark: z.union([name, z.array(name).min(1)]).describe('The name of the mark, or a list of alternatives'),
  after: name
    .optional()
    .describe('Ignores the mark before this event: crash, fault (any fault begins) or another mark'),
});

const part = z.strictObject({
  protocol: z.string().min(1).describe('The protocol that the nodes of this part run'),
  nodes: z
    .union([
      nodeCount,
      z
        .array(
          z
            .string()
            .regex(/^[A-Za-z][\w-]*$/, 'expected a name made of letters, digits, _ and -, starting with a letter'),
        )
        .min(1),
    ])
    .optional()
    .describe('The number of nodes in each copy, or a list of their names. Default: 1'),
  copies: nodeCount.optional().describe('The number of independent groups of nodes, such as shards. Default: 1'),
  options: z.record(name, plain).optional().describe('Protocol options for the nodes of this part'),
  uses: z
    .record(name, z.union([name, z.array(name).min(1)]))
    .optional()
    .describe("The part or parts that each of the protocol's ports calls"),
  cpu: cpu.optional().describe('The CPU of each node, and the cost of requests. Default: unlimited'),
  check: historyCheckSchema.optional().describe('A check for the history of the calls to each copy of this part'),
});

/** The named parts of a composed system. */
export const parts = z.record(
  z
    .string()
    .regex(/^[A-Za-z][\w-]{0,39}$/, 'expected a name of up to 40 letters, digits, _ and -, starting with a letter'),
  part,
);

/** One part of a composed system, after parsing. */
export type PartData = z.output<typeof part>;

const expectation = z.union([
  z.literal('ok'),
  z.strictObject({ violation: name.describe('The property that this scenario is expected to violate') }),
]);

/** The serializable fields of a scenario. */
export const scenarioSchema = z.strictObject({
  name: z
    .string()
    .regex(/^[a-z0-9][a-z0-9-]*(\/[a-z0-9][a-z0-9-]*)*$/, 'expected a name made of lower-case words, - and /')
    .describe('Lower-case words separated by - and /, such as raft/leader-crash'),
  summary: z.string().min(1).describe('A one-sentence description'),
  teaches: z.string().optional().describe('An explanation of what the scenario demonstrates'),
  published: published
    .optional()
    .describe('A published report of the incident that the scenario reproduces, displayed with the run'),
  importedFrom: z
    .array(
      z.strictObject({
        path: z.string().min(1).describe('The path of the file, relative to the scenario file; - for standard input'),
        sha256: z
          .string()
          .regex(/^[0-9a-f]{64}$/, 'expected 64 hexadecimal digits')
          .describe('The SHA-256 checksum of the file'),
      }),
    )
    .optional()
    .describe('The files that the scenario was imported from. They are not read when it runs'),
  nodes: z
    .union([nodeCount, z.array(name).min(1)])
    .describe('The number of nodes (named n1, n2, …), or a list of node names'),
  parts: parts.optional().describe('The parts of a composed system, by name. They replace protocol and nodes'),
  groupSize: count
    .optional()
    .describe(
      'Splits the nodes into independent groups of this size, each with its own clients and keys. Default: one group',
    ),
  standby: z.array(name).optional().describe('Nodes that stay off until a "start" fault turns them on'),
  membership: membership.optional().describe('The requests that add and remove nodes, which fuzzing then sends'),
  zones: z.record(name, z.array(name)).optional().describe('Named sets of nodes'),
  options: z.record(name, plain).optional().describe('Protocol options for all nodes'),
  nodeOptions: z.record(name, z.record(name, plain)).optional().describe('Protocol options for specific nodes'),
  state: stateSchema
    .optional()
    .describe("Each node's state at time 0: its durable fields, or a line in the protocol's notation. Default: empty"),
  bug: name.optional().describe('The planted bug to enable, or none'),
  network: network.optional().describe('Network behaviour. Default: a one-way latency of 1 to 10 ms and no loss'),
  clocks: z
    .union([z.literal([true, 'true']).transform(() => ({ offsetMax: 0, driftPpmMax: 0 })), clocks])
    .optional()
    .describe('Clock offset and drift. Default: up to 50 ms and 50 ppm. Use true for perfect clocks'),
  disk: disk.optional().describe('Disk behaviour. Default: perfect disks'),
  clients: clients.optional().describe('The client workload'),
  script: z
    .array(scripted)
    .optional()
    .describe('Client operations at fixed times, in addition to or instead of the generated ones'),
  faults: z.array(scenarioFault).optional().describe('The faults to inject'),
  survivable: z.boolean().optional().describe('Skips any fault that would leave no healthy, connected majority'),
  continueAfterViolation: z
    .boolean()
    .optional()
    .describe('Lets the run continue after an invariant is violated, to show what follows. Default: false'),
  until: duration.describe('The length of the run in virtual time'),
  stopAt: stopAt.optional().describe('Ends the run before `until`, as soon as a node has recorded a mark'),
  budget: budget.optional().describe('Resource limits. A run that exceeds one stops and is undecided'),
  check: historyCheckSchema
    .optional()
    .describe(
      'The consistency, isolation or workload check for the client history. Default: the history is not checked',
    ),
  finalReads: z
    .union([z.boolean(), finalReads])
    .optional()
    .describe(
      'Ends the run with a phase in which all faults have healed and clients read everything. Default: true for programs whose check has a read, and for the pipeline workload',
    ),
  history: z
    .enum(['kept', 'measured'])
    .optional()
    .describe(
      'With measured, operations are counted and timed but not stored, so memory stays bounded and only invariants are checked. Default: kept',
    ),
  latencyWindow: duration
    .optional()
    .describe(
      'The length of each window in the latency time series. Default: a round duration that gives at most 30 windows',
    ),
  properties: z
    .array(propertySchema(duration))
    .optional()
    .describe("Properties of marks and events to check in addition to the protocol's invariants"),
  progress: duration
    .optional()
    .describe(
      'Requires some request to be served within this time after the last fault ends, if a majority is reachable',
    ),
  allowStuck: z
    .array(exemption)
    .optional()
    .describe('The requests or refusals that may last for ever without counting as stuck. Default: none'),
  availability: probability.optional().describe('Requires at least this fraction of the operations to succeed'),
  recovery: recovery.optional().describe('Requires most operations to be served again after the last fault or spike'),
  strict: z
    .union(
      [z.boolean(), z.array(z.enum(WARNING_KINDS))],
      `expected true, false or a list of: ${WARNING_KINDS.join(', ')}`,
    )
    .optional()
    .describe('Turns all warnings, or those of the listed kinds, into violations. Default: false'),
  notChecked: z
    .record(z.string().min(1), z.string('expected a reason').min(1), 'expected a mapping from subjects to reasons')
    .optional()
    .describe('The parts of the real system that the scenario lacks, with reasons. Results list them as not checked'),
  expects: expectation.optional().describe('The expected outcome. Default: ok'),
  swarm: swarm.optional().describe('The faults and other variations that fuzzing may add. Default: none'),
});

/** The fields of a scenario that determine what happens in a run, as opposed to how it is checked. */
export const planSchema = scenarioSchema
  .pick({
    standby: true,
    zones: true,
    options: true,
    nodeOptions: true,
    state: true,
    network: true,
    clocks: true,
    disk: true,
    clients: true,
    script: true,
    survivable: true,
    until: true,
    finalReads: true,
  })
  .extend({
    faults: z.array(fault).optional().describe('The faults to inject'),
    nodes: scenarioSchema.shape.nodes.optional(),
    parts: z
      .record(name, part.pick({ nodes: true, copies: true }))
      .optional()
      .describe("In a composed system, replaces nodes: the size of each part. An omitted size is the scenario's"),
  });

/** The data fields of a scenario as they are written. Durations are strings such as `'150ms'`, or microseconds. */
export type ScenarioInput = z.input<typeof scenarioSchema>;

type Parsed = z.output<typeof scenarioSchema>;

/** The data fields of a scenario after parsing. Durations are in microseconds. */
export interface ScenarioData extends Omit<
  Parsed,
  'network' | 'clocks' | 'disk' | 'clients' | 'script' | 'faults' | 'budget'
> {
  /** Takes the place of `check` if its model is `self`. */
  readonly selfCheck?: SelfCheck;
  /**
   * The expanded form of `state`.
   *
   * @internal
   */
  readonly givenState?: GivenState;
  readonly network?: NetworkConfig;
  readonly clocks?: ClockConfig & {
    readonly perNode?: Readonly<Record<string, { driftPpm?: number; offset?: Micros }>>;
  };
  readonly disk?: DiskConfig;
  readonly clients?: ClientsConfig;
  readonly script?: readonly ScriptedOperation[];
  readonly faults?: readonly ScenarioFault[];
  readonly budget?: Budget;
}

/** An explicit plan for a run: its nodes, network, clients, operations and faults. Times are in microseconds. */
export type RunPlan = Pick<ScenarioData, Exclude<keyof z.output<typeof planSchema>, keyof PlanSize>> & PlanSize;

/** The size of a plan's system: `parts` if it is composed, and otherwise `nodes`. */
export interface PlanSize extends Pick<z.output<typeof planSchema>, 'parts'> {
  /** The number of nodes, or their names. */
  // Programs written before systems had parts read this field without testing for undefined, and must still compile.
  // oxlint-disable-next-line typescript/no-explicit-any
  nodes?: any;
}
