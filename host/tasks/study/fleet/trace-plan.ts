import { z } from 'zod';
import { DIRECTIONS, LOSS_UNITS, MISSING_MEANINGS } from '../../../../analysis/failure-logs/links/link-options.js';
import { FILLS, MEANINGS, PARTIAL_MEANINGS } from '../../../../analysis/failure-logs/trace-scenario.js';
import { duration, nodeCount } from '../../../../harness/fields/schema-parts.js';
import type { ReplacementPolicy } from '../../../../analysis/failure-logs/fleet/membership.js';
import { parseWith, type Problem } from '../../../../harness/fields/problems.js';
import { scalar, setPath, type Settings } from '../../../../harness/schema/settings.js';
import { bareSetting } from '../../../../harness/schema/duration-units.js';
import { SchemaField } from '../../../../harness/fields/schema-field.js';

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
  file: repeatable
    .optional()
    .describe(
      'The files of the failure trace, or patterns such as logs/*.log, relative to the study file; optional with a geography',
    ),
  nodes: z.union([nodeCount, z.array(name).min(1)]).optional(),
  fleetSize: z.int().min(1).optional(),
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
  direction: z.enum(DIRECTIONS).optional(),
  lossUnit: z.enum(LOSS_UNITS).optional(),
  latencyUnit: z.string().optional(),
  roundTrip: z.boolean().optional(),
  cutAfter: z.int().min(1).optional(),
  missing: z.enum(MISSING_MEANINGS).optional(),
});

/** The `trace` of a study: a path, or a mapping with options. */
const traceSchema = z.preprocess((given) => (typeof given === 'string' ? { file: given } : given), traceFields);

/** Fields of a scenario. They are validated when the scenario is loaded. */
const scenarioFields = z.record(z.string(), z.unknown());

/** An entry in the `protocols` of a study. */
export const protocolSchema = z
  .preprocess(
    (given) => (typeof given === 'string' ? { protocol: given } : given),
    z.strictObject({
      protocol: z.string().min(1).describe('A built-in protocol, or a file relative to the study file'),
      name: z.string().min(1).optional().describe('The label in tables and figures; default: the protocol'),
      nodes: traceFields.shape.nodes.describe('Replaces trace.nodes for this protocol'),
      options: scenarioFields.optional(),
      check: scenarioFields.optional().describe("Default: the check of the protocol's happy-path scenario"),
    }),
  )
  .transform(({ name: label, ...rest }) => ({ ...rest, name: label ?? rest.protocol }));

const PLACEMENTS_DEFAULT = 2_000;
const PLACEMENTS_MAX = 100_000;

const placementSchema = z.preprocess(
  (given) => (typeof given === 'string' ? { policy: given } : given),
  z
    .strictObject({
      policy: z.enum(['most-failures', 'random', 'spread']).optional(),
      over: name.optional().describe('The column over whose values a group is spread; default: trace.zone'),
      count: z
        .int()
        .min(2)
        .max(PLACEMENTS_MAX)
        .default(PLACEMENTS_DEFAULT)
        .describe('The number of placements to count'),
    })
    .transform(({ policy, ...rest }) => ({
      ...rest,
      policy: policy ?? (rest.over === undefined ? 'random' : 'spread'),
    })),
);

const replacementSchema = z.preprocess(
  (given) => (typeof given === 'string' ? { after: given } : given),
  z.strictObject({
    after: z
      .union([z.literal('never'), duration])
      .optional()
      .describe('The time for which a member must have been down'),
    copy: duration.default(0).describe('The time that a spare needs to copy the data'),
  }),
);

const sites = z.preprocess((given) => (typeof given === 'string' ? [given] : given), z.array(name).min(1));

const JITTER_DEFAULT = 0.1;

const geographySchema = z.strictObject({
  file: z
    .string()
    .min(1)
    .optional()
    .describe('A latency table, relative to the study file; optional for `leader` alone'),
  roundTrip: z.boolean().optional(),
  unit: z.string().optional(),
  columns: repeatable.optional(),
  nodes: sites.optional().describe("The sites of n1, n2, …, in rotation; default: each machine's zone or name"),
  clients: sites.optional().describe('The sites of c1, c2, …, in rotation; default: those of the nodes'),
  leader: name.optional().describe("The site of the first leader; default: the protocol's choice"),
  jitter: z
    .number()
    .min(0)
    .max(1)
    .default(JITTER_DEFAULT)
    .describe("The fraction by which a message may be slower than the table's latency; 0 makes latencies exact"),
});

/** The keys of a study that describe its fleet. `set` can sweep each of their fields. */
export const fleetSchema = z.strictObject({
  trace: traceSchema.describe('A failure trace, which is replayed on each of the protocols'),
  placement: placementSchema.optional().describe('How the machines of a group are chosen; default: at random'),
  replacement: replacementSchema.optional().describe('When a member that is down is replaced by a spare'),
  geography: geographySchema.optional().describe('The sites of the nodes and the clients'),
  clients: scenarioFields.optional().describe('Changes to the load that all protocols get'),
  network: scenarioFields.optional().describe('Changes to the network that all protocols get'),
});

const sweptSchema = fleetSchema.extend({ groupSize: nodeCount.optional() });

/** The fleet of one configuration. */
export type FleetPlan = z.output<typeof sweptSchema>;
export type LatencyTablePlan = NonNullable<FleetPlan['geography']> & { readonly file: string };
type ProtocolEntry = z.output<typeof protocolSchema>;

/** One configuration of a study with a trace. */
export interface TracePlan {
  readonly protocol: ProtocolEntry;
  readonly fleet: FleetPlan;
  /** The settings that shaped `fleet`, and so are part of the scenario files. */
  readonly fleetSettings: Settings;
  /** The settings that each run applies to its scenario file. */
  readonly runSettings: Settings;
}

/** The settings that stand for a field of the fleet, if their value is not a mapping. */
const SHORT_SETTINGS: ReadonlyMap<string, string> = new Map([
  ['nodes', 'trace.nodes'],
  ['trace', 'trace.file'],
  ['placement', 'placement.policy'],
  ['replacement', 'replacement.after'],
]);
const FLEET_SETTING = /^((nodes|groupSize|clients\.count)$|(trace|placement|replacement|geography)(\.|$))/;

function fleetPathOf(path: string, text: string): string {
  return text.startsWith('{') ? path : (SHORT_SETTINGS.get(path) ?? path);
}

/** Returns a problem for each duration without a unit in a setting of the fleet. */
export function bareFleetSetting(path: string, text: string): Problem[] {
  return bareSetting(fleetPathOf(path, text), text, new SchemaField(sweptSchema));
}

/** Applies one combination of settings to the study's fleet. */
export function tracePlanOf(
  base: Partial<Record<keyof FleetPlan, unknown>>,
  protocol: ProtocolEntry,
  settings: Settings,
): TracePlan | { readonly problems: readonly Problem[] } {
  const entries = Object.entries(settings);
  const own = entries.filter(([path]) => FLEET_SETTING.test(path));
  const fields = structuredClone({ trace: {}, ...base }) as FleetPlan;
  const listed = fields.trace.nodes;
  if (protocol.nodes !== undefined) fields.trace.nodes = protocol.nodes;
  for (const [path, text] of own) setPath(fields, fleetPathOf(path, text), scalar(text));
  const parsed = parseWith(sweptSchema, fields);
  if ('problems' in parsed)
    return {
      problems: parsed.problems.map(({ path, message }) => ({
        path: ['set'],
        message: `${path.join('.')}: ${message}`,
      })),
    };
  const fleet = parsed.data;
  const { nodes } = fleet.trace;
  if (Array.isArray(listed) && typeof nodes === 'number') {
    if (nodes > listed.length)
      return {
        problems: [
          {
            path: ['trace', 'nodes'],
            message: `the study needs ${nodes} nodes, but only ${listed.length} are listed; list more, or give a count`,
          },
        ],
      };
    fleet.trace.nodes = listed.slice(0, nodes);
  }
  if (fleet.trace.file === undefined && fleet.geography?.nodes !== undefined)
    fleet.trace.nodes ??= fleet.geography.nodes.length;
  const problems = [...traceProblems(fleet), ...geographyProblems(fleet), ...conflictsIn(fleet)];
  if (protocol.nodes !== undefined && ('nodes' in settings || 'trace.nodes' in settings))
    problems.push({ path: ['set'], message: `${protocol.name} has its own \`nodes\`, so they cannot be swept` });
  if (problems.length > 0) return { problems };
  const runSettings = Object.fromEntries(entries.filter((entry) => !own.includes(entry)));
  return { protocol, fleet, fleetSettings: Object.fromEntries(own), runSettings };
}

/** Returns the geography, unless it only names the leader's site. */
export function latencyTableOf({ geography }: FleetPlan): LatencyTablePlan | undefined {
  return geography?.file === undefined ? undefined : { ...geography, file: geography.file };
}

/** Returns the policy of a fleet whose members are replaced. */
export function replacementOf({ replacement }: FleetPlan): ReplacementPolicy | undefined {
  return replacement?.after === undefined || replacement.after === 'never'
    ? undefined
    : { after: replacement.after, copy: replacement.copy };
}

/** Returns the number of placements to count, if the members or their spares are drawn. */
export function placementCount({ placement }: FleetPlan): number {
  return placement?.count ?? PLACEMENTS_DEFAULT;
}

/** A study of geography needs no failures. Its `trace` may then give only a number of nodes and a length. */
function traceProblems(fleet: FleetPlan): Problem[] {
  const { file, nodes, for: _, ...others } = fleet.trace;
  if (file !== undefined) return [];
  const readsTrace = Array.isArray(nodes) || Object.keys(others).length > 0;
  const needsFile =
    fleet.geography?.file === undefined || readsTrace || (fleet.placement ?? fleet.replacement) !== undefined;
  const message =
    'missing `file`; without a failure trace, a study needs a `geography`, and can set only a count of `nodes` and `for`';
  return needsFile ? [{ path: ['trace'], message }] : [];
}

function geographyProblems({ geography }: FleetPlan): Problem[] {
  if (geography === undefined || geography.file !== undefined) return [];
  const { leader, jitter, ...others } = geography;
  const isOnlyLeader = leader !== undefined && jitter === JITTER_DEFAULT && Object.keys(others).length === 0;
  const message = 'missing `file`; without a table of latencies, `geography` can set only `leader`';
  return isOnlyLeader ? [] : [{ path: ['geography'], message }];
}

function conflictsIn(fleet: FleetPlan): Problem[] {
  const { trace, placement, geography, network = {}, groupSize } = fleet;
  const replaces = replacementOf(fleet) !== undefined;
  const listed = Array.isArray(trace.nodes) ? trace.nodes : [];
  const rules: readonly (readonly [key: string, isBroken: boolean, message: string])[] = [
    ['trace', new Set(listed).size < listed.length, 'a machine is listed twice in `nodes`'],
    [
      'placement',
      placement !== undefined && listed.length > 0,
      'trace.nodes already lists the machines; give a count instead',
    ],
    [
      'placement',
      placement?.policy === 'spread' && (placement.over ?? trace.zone) === undefined,
      'name the column to spread over, as in `placement: { over: rack }`',
    ],
    [
      'replacement',
      fleet.replacement !== undefined && fleet.replacement.after === undefined,
      'state `after`, the time for which a member must have been down',
    ],
    [
      'replacement',
      replaces && groupSize !== undefined,
      'this needs a single group; remove groupSize, since each placement is a group',
    ],
    [
      'replacement',
      replaces && (trace.means === 'slow' || trace.means === 'zone'),
      `with \`means: ${trace.means}\`, no single member is down`,
    ],
    [
      'geography',
      geography?.leader !== undefined && groupSize !== undefined,
      '`leader` needs a single group; remove groupSize',
    ],
    [
      'network',
      geography?.file !== undefined && ('latency' in network || 'regions' in network),
      'the latencies come from `geography`; remove `latency` and `regions`',
    ],
  ];
  return rules.flatMap(([key, isBroken, message]) => (isBroken ? { path: [key], message } : []));
}
