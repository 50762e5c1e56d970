import { z } from 'zod';
import {
  CONSISTENCY_LEVELS,
  ISOLATION_LEVELS,
  type ConsistencyLevel,
  type IsolationLevel,
} from '../../checkers/index.js';
import type {
  Budget,
  ClientsConfig,
  ClockConfig,
  DiskConfig,
  Fault,
  FaultFamily,
  Micros,
  NetworkConfig,
  ScriptedOperation,
} from '../../engine/index.js';
import { FAULT_FAMILIES } from '../../engine/faults/fault.js';
import { clientName, fault } from './fault-schema.js';
import type { WithTarget } from './fault-target.js';
import { network } from './network-schema.js';
import { propertySchema } from './property-schema.js';
import { published } from './published-schema.js';
import { count, distribution, duration, name, plain, probability, signedDuration, whom } from './schema-parts.js';

/*
 * What a scenario may say, for TypeScript and YAML alike. Durations are written `'150ms'` or, in TypeScript, as whole
 * microseconds; they come out as microseconds. Everything is strict: an unknown key is an error, never ignored.
 */

// Far beyond what one process runs in reasonable time; a slip of the finger fills its memory.
const NODES_MAX = 10_000;
const CLIENTS_MAX = 100_000;

export const nodeCount = count.max(NODES_MAX);

const clocks = z.strictObject({
  offsetMax: duration.optional(),
  driftPpmMax: z.number().min(0).optional().describe('Clocks run fast or slow by at most so many millionths'),
  byHand: z.boolean().optional().describe('Do they stand still until a hand lets one go on (tick)? Default: false'),
  perNode: z
    .record(
      name,
      z.strictObject({
        driftPpm: z.number().optional().describe('Runs so much faster, in millionths'),
        offset: signedDuration.optional(),
      }),
    )
    .optional()
    .describe('Clocks that are wrong in a way of their own'),
});

export const disk = z.strictObject({
  syncLatency: distribution.optional(),
  loseUnsynced: z.boolean().optional().describe('May a crash lose writes that were not synced? Default: true'),
  torn: probability.optional().describe('How likely a crash keeps a part of the first write that it loses'),
  lyingSync: probability.optional().describe('How likely a sync reports success without syncing'),
  syncBeforeSend: z
    .boolean()
    .optional()
    .describe('Do messages wait for the sync of what they follow from? Default: true'),
});

const afterRequest = z.enum(['continue', 'repeat', 'restart']);

const keep = z
  .string()
  .regex(/^[A-Za-z]\w*$/, 'expected a name made of letters, digits and _')
  .optional()
  .describe('The name for the result: later arguments have it as $name, or a field of it as $name.field');

/** One request of clients. */
const request = {
  request: name.describe('A request of the protocol'),
  args: plain.optional(),
  keep,
  ifFailed: afterRequest
    .optional()
    .describe('After a request that has surely had no effect: go on, ask it again, or begin anew (the default)'),
  ifUnknown: afterRequest
    .optional()
    .describe('After a request without an answer, which may have had its effect: the same. Default: restart'),
};

const clients = z.strictObject({
  count: z.int().min(0).max(CLIENTS_MAX).describe('How many clients'),
  operations: z
    .array(
      z.strictObject({
        ...request,
        weight: z.number().positive().optional().describe('How often, beside the others; default: 1'),
        then: z
          .array(z.strictObject({ ...request, think: distribution.optional().describe('The pause before it') }))
          .optional()
          .describe('Requests that the same client makes afterwards, one by one'),
        times: count.optional().describe('How often each client completes it; default: to the end'),
      }),
    )
    .describe('The requests that they draw from'),
  keys: count.optional().describe('How many keys they use; default: 1'),
  skew: z
    .number()
    .min(0)
    .max(10)
    .optional()
    .describe('How much more the first keys are asked for: the n-th one 1/n^skew as often as the first; default: 0'),
  rate: z.number().positive().optional().describe('Operations a second, all together, in place of think'),
  think: distribution.optional(),
  target: z
    .union([z.enum(['leader', 'random', 'sticky', 'pinned']), z.strictObject({ nodes: whom })])
    .optional()
    .describe('Which node they ask'),
  timeout: duration.optional(),
  retry: z.boolean().optional().describe('Do they ask again when no answer comes?'),
  attemptTimeout: duration.optional(),
  start: duration.optional(),
  stop: duration.optional(),
  operationsMax: z.int().min(0).optional().describe('So many operations, and no more'),
});

export const scripted = z.strictObject({
  at: duration,
  client: clientName.describe('Who asks; the operations of one client follow one another'),
  request: name.describe('A request of the protocol'),
  args: plain.optional(),
  keep,
  target: z
    .union([name, z.array(name).min(1)])
    .optional()
    .describe('The node that is asked, or those that are asked one after the other; default: as the clients choose'),
});

const budget = z.strictObject({
  events: count.optional(),
  eventsPerInstant: count.optional(),
  queue: count.optional(),
  wallMs: z.number().positive().optional(),
});

const leaveOut = z
  .array(name)
  .optional()
  .describe('Requests that concern no data of the model: a change of membership');

const requireInput = z
  .boolean()
  .optional()
  .describe('False: a history that compares nothing is listed as not checked, but leaves the run ok. Default: true');

/** How a history of operations on single keys is judged. */
const operationsCheck = z.strictObject({
  consistency: z
    .enum(CONSISTENCY_LEVELS as readonly [ConsistencyLevel, ...ConsistencyLevel[]])
    .describe('The level that the store promises; `splitbrain list --json` explains each'),
  model: name,
  staleness: z
    .strictObject({ versions: z.int().min(0).optional(), time: duration.optional() })
    .optional()
    .describe('For bounded-staleness: how far behind reads may be'),
  settle: duration.optional().describe('For eventual: how long after the last write of a key all must agree'),
  online: z
    .boolean()
    .optional()
    .describe(
      'Ends the run where its history (linearizable, regular, safe, bounded-staleness) or a property is refuted. Fuzzing does so anyway',
    ),
  leaveOut,
  requireInput,
});

/** How a history of transactions is judged. */
const transactionsCheck = z.strictObject({
  isolation: z
    .enum(ISOLATION_LEVELS as readonly [IsolationLevel, ...IsolationLevel[]])
    .describe('The level of isolation that the store promises to transactions'),
  leaveOut,
  requireInput,
});

const expectation = z.union([
  z.literal('ok'),
  z.strictObject({ violation: name.describe('The property that this scenario is there to see broken') }),
]);

const swarm = z
  .strictObject({
    families: z.array(z.enum(FAULT_FAMILIES)).optional(),
    faultsMax: count.optional(),
    duplicates: z.boolean().optional(),
    disk: z
      .boolean()
      .optional()
      .describe(
        'May disks sync late, and crashes lose and tear the rest? Default: true without families, false with them; never where the scenario has a disk',
      ),
    late: z
      .boolean()
      .optional()
      .describe('May a few messages be very late (0.3 to 1.5 s), while nodes restart? Default: false'),
    requests: z
      .array(z.strictObject({ request: name, args: plain.optional() }))
      .optional()
      .describe('Requests of administrators while faults strike: a change of members, an election'),
    powerCutsAfter: z
      .array(name)
      .optional()
      .describe(
        'Marks of the protocol: the power may fail a few milliseconds after one, and disks tear their last write',
      ),
    nodesMin: nodeCount
      .optional()
      .describe('Each seed has its own number of nodes: from this one up to that of the scenario. Default: as many'),
    options: z
      .union([z.boolean(), z.record(name, z.array(plain).min(1))])
      .optional()
      .describe(
        'Each seed has its own options. true: those that the protocol has for this, but for the ones that the scenario sets; or values for each option. Default: false',
      ),
  })
  .superRefine((profile, context) => {
    const families = swarmFamilies(profile);
    const need = (key: 'late' | 'powerCutsAfter', message: string): void =>
      context.addIssue({ code: 'custom', path: [key], message, input: profile[key] });
    if (profile.late === true && !families.includes('link'))
      need('late', 'this setting requires link in swarm.families');
    if (profile.powerCutsAfter !== undefined && !families.includes('crash'))
      need('powerCutsAfter', 'this setting requires crash in swarm.families');
    if (profile.powerCutsAfter !== undefined && profile.disk === false)
      need('powerCutsAfter', 'power cuts require disks with delayed syncs, which disk: false turns off');
  });

/** The families of faults that a swarm may turn on. */
export function swarmFamilies({
  families,
}: {
  readonly families?: readonly FaultFamily[] | undefined;
}): readonly FaultFamily[] {
  return families ?? FAULT_FAMILIES.filter((family) => family !== 'disk' && family !== 'membership');
}

/** Everything of a scenario that is data. */
export const scenarioSchema = z.strictObject({
  name: z
    .string()
    .regex(/^[a-z0-9][a-z0-9-]*(\/[a-z0-9][a-z0-9-]*)*$/, 'expected a name made of lower-case words, - and /')
    .describe('Lower-case words, - and /: raft/leader-crash'),
  summary: z.string().min(1).describe('What happens, in one sentence'),
  teaches: z.string().optional().describe('What a reader can learn from it'),
  published: published
    .optional()
    .describe('A published account of the failure that the scenario relives: shown beside the run'),
  nodes: z.union([nodeCount, z.array(name).min(1)]).describe('How many nodes, named n1, n2, …; or their names'),
  groupSize: count
    .optional()
    .describe(
      'Nodes form groups of so many, each a system of its own with its own clients and keys. Default: all are one',
    ),
  standby: z.array(name).optional().describe('Nodes that do not run at first: a start fault starts them'),
  zones: z.record(name, z.array(name)).optional().describe('Names for sets of nodes'),
  options: z.record(name, plain).optional().describe('Options of the protocol, for every node'),
  nodeOptions: z.record(name, z.record(name, plain)).optional().describe('Options of the protocol, for some nodes'),
  bug: name.optional().describe('A planted bug of the protocol that is on; none: as without it'),
  network: network.optional().describe('How links behave; default: 1 to 10 ms each way, nothing is lost'),
  clocks: z
    .union([z.literal([true, 'true']).transform(() => ({ offsetMax: 0, driftPpmMax: 0 })), clocks])
    .optional()
    .describe('How wrong clocks are; default: 50 ms and 50 ppm at most. true: not at all'),
  disk: disk.optional().describe('Properties of the disks; default: perfect ones'),
  clients: clients.optional().describe('The requests of clients, and how often they come'),
  script: z.array(scripted).optional().describe('Operations at fixed times, beside or instead of the generated ones'),
  faults: z.array(fault).optional().describe('The faults, and when they strike'),
  survivable: z.boolean().optional().describe('Leave out faults that would leave no majority whole and connected'),
  until: duration.describe('When the run ends, in virtual time'),
  budget: budget.optional().describe('Where a run stops by itself, undecided'),
  check: z
    .union([operationsCheck, transactionsCheck])
    .optional()
    .describe('How the history is judged; without it: by invariants alone'),
  history: z
    .enum(['kept', 'measured'])
    .optional()
    .describe(
      'measured: operations are counted and timed, and then forgotten, so that memory does not grow with them; only invariants are judged. Default: kept',
    ),
  latencyWindow: duration
    .optional()
    .describe('Latencies over time are told for windows of this length. Default: a round time, at most 30 windows'),
  properties: z
    .array(propertySchema(duration))
    .optional()
    .describe('Properties of marks and events that must hold, beside the invariants of the protocol'),
  progress: duration
    .optional()
    .describe(
      'After the last fault has ended, some request must be served within this time, if a majority is reachable',
    ),
  expects: expectation.optional().describe('The outcome that this scenario is there to show; default: ok'),
  swarm: swarm.optional().describe("Additions that fuzzing may make to the scenario's own faults; default: none"),
});

/** The parts of a scenario that say what there is and what happens, and not how it is judged. */
export const planSchema = scenarioSchema.pick({
  nodes: true,
  standby: true,
  zones: true,
  options: true,
  nodeOptions: true,
  network: true,
  clocks: true,
  disk: true,
  clients: true,
  script: true,
  faults: true,
  survivable: true,
  until: true,
});

/** A scenario's input after every fault's `target` has been renamed to `whom`. */
export type NormalizedInput = z.input<typeof scenarioSchema>;

/** The data fields of a scenario as they are written. Durations are strings such as `'150ms'`, or microseconds. */
export type ScenarioInput = Omit<NormalizedInput, 'faults'> & {
  faults?: WithTarget<z.input<typeof fault>>[] | undefined;
};

type Parsed = z.output<typeof scenarioSchema>;

/** A scenario's data, durations in microseconds. */
export interface ScenarioData extends Omit<
  Parsed,
  'network' | 'clocks' | 'disk' | 'clients' | 'script' | 'faults' | 'budget'
> {
  readonly network?: NetworkConfig;
  readonly clocks?: ClockConfig & {
    readonly perNode?: Readonly<Record<string, { driftPpm?: number; offset?: Micros }>>;
  };
  readonly disk?: DiskConfig;
  readonly clients?: ClientsConfig;
  readonly script?: readonly ScriptedOperation[];
  readonly faults?: readonly Fault[];
  readonly budget?: Budget;
}

/** What there is in a run and what happens there: nodes, network, clients, operations, faults. Times are in microseconds. */
export type RunPlan = Pick<ScenarioData, keyof z.output<typeof planSchema>>;
