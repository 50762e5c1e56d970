import { z } from 'zod';
import { reproOriginSchema } from '../../../harness/schema/repro-origin-schema.js';
import { chartShape } from './chart-shape.js';
import {
  count,
  coverage,
  digest,
  listOf,
  marks,
  micros,
  notChecked,
  doubtedInvariants,
  objects,
  reach,
  strings,
  verdict,
  violation,
  warnings,
} from './fields.js';
import { fixSearchShape } from './fix-search-report.js';
import { publishedShape } from './published-report.js';
import { serviceShape } from './service-report.js';

/*
 * The shapes of `--json` output. Scripts can rely on them: fields may be added but are never removed. docs/json
 * contains them as JSON Schemas, and tests check that the schemas are up to date and that real output matches them.
 */

export { checkShape, type CheckReport } from './check-report.js';
export { listShape, type Listing } from './list-report.js';

const served = count.describe(
  'The number of successful operations, plus compare-and-set operations that were correctly rejected',
);

const phase = z.object({
  from: micros,
  to: micros,
  faults: strings.describe('Descriptions of the faults that were active during the phase'),
  operations: count.describe('The number of operations that started in the phase'),
  ok: count,
  failed: count,
  unknown: count,
  served,
  longestSilence: micros.describe(
    'The longest time within the phase, between two served requests, during which requests were pending',
  ),
});

const percentile = micros.nullable();
const answers = {
  ok: count,
  failed: count,
  unknown: count,
  served,
  p50: percentile,
  p90: percentile,
  p99: percentile,
  p999: percentile.describe('The 99.9th percentile latency of successful operations'),
  max: percentile,
};

const amount = z.number().min(0);
const partFigures = z.object({
  from: micros,
  to: micros,
  ...answers,
  offered: amount.describe('Calls to the part per second, including retries but not redirects'),
  throughput: amount.describe('Successful replies per second, whether or not the caller was still waiting'),
  goodput: amount.describe('Successful replies per second that reached a caller that was still waiting'),
  queueMean: amount.describe("The time-weighted mean number of requests waiting at the part's nodes"),
  queueMax: amount,
  inFlightMean: amount.describe('The time-weighted mean number of calls that had begun and not ended'),
});

const part = z.object({
  name: z.string(),
  protocol: z.string(),
  copies: objects({ name: z.string(), nodes: strings }),
  uses: z.record(z.string(), strings).describe('The parts behind each connected port'),
  windows: listOf(partFigures).describe('Calls are counted as their callers saw them, when they ended'),
  total: partFigures,
  healthChecks: partFigures.optional().describe('The total of the health checks, which the other figures omit'),
});

const storyLine = z.object({
  timeUs: micros,
  text: z.string(),
  kind: z.enum(['fault', 'healed', 'mark', 'violation', 'node', 'output']),
  node: z.string().optional().describe('For a line of console output: the node or client that printed it'),
  isMinor: z.literal(true).optional().describe('A skipped fault, or output that does not concern the failure'),
});

const caption = z.object({
  timeUs: micros,
  text: z.string(),
  kind: z.enum(['step', 'fault', 'violation', 'conclusion']),
  isMinor: z.literal(true).optional().describe('A routine step, which a short report omits'),
});

const times = z.record(z.string(), z.int().min(1));
const probability = z.number().optional();

export const added = z
  .object({
    nodes: count.optional().describe("The number of nodes, overriding the scenario's"),
    parts: z
      .record(z.string(), z.object({ nodes: count.optional(), copies: count.optional() }))
      .optional()
      .describe("The sizes of parts, overriding the scenario's"),
    options: z.record(z.string(), z.unknown()).optional().describe('Protocol options'),
    nodeOptions: z.record(z.string(), z.record(z.string(), z.unknown())).optional().describe('Options of single nodes'),
    faults: times.optional().describe('The number of faults, by family'),
    lateMessages: z
      .literal(true)
      .optional()
      .describe('Present if a few messages were heavily delayed during part of the run'),
    network: z
      .looseObject({ loss: probability, duplicate: probability })
      .optional()
      .describe('Network settings that apply until the end of the run'),
    disk: z.looseObject({ syncLatency: z.unknown().optional(), torn: probability }).optional(),
    requests: times.optional().describe('The number of administrative requests, by type'),
    permanentOutage: z.literal(true).optional().describe('Present if nodes were crashed and never restarted'),
    lastingPartition: z.literal(true).optional().describe('Present if a partition never healed'),
    clientsStopUs: z.int().optional().describe('The time at which the clients stopped'),
    clocksReset: z.literal(true).optional().describe('Present if monotonic clocks start again from 0 on a restart'),
    openingUntilUs: z.int().optional().describe('The time until which the clients had different settings'),
  })
  .describe('The faults, requests and settings that the swarm added to the scenario');

export const placedEvent = z.object({ event: count, time: z.int().describe('In microseconds'), says: z.string() });

export const runShape = z.object({
  kind: z.literal('scenario'),
  scenario: z.string(),
  summary: z.string(),
  protocol: z.string(),
  seed: z.string(),
  origin: reproOriginSchema.optional(),
  bug: z.string().optional(),
  nodes: count,
  clients: count,
  outcome: verdict.describe('✓, ✗ or ?, which gives the exit status. An expected violation is ok'),
  verdict,
  expected: z.boolean().describe("True if the verdict matches the scenario's expectation"),
  expects: z.string(),
  digest,
  events: count,
  virtualTimeUs: micros,
  violations: listOf(violation),
  undecided: z.string().nullable().describe('Why the verdict is undecided'),
  marks,
  checked: strings,
  notChecked,
  reach,
  doubtedInvariants,
  coverage,
  warnings,
  errors: objects({ error: z.string(), operations: count })
    .optional()
    .describe('The most common errors of the operations with an unknown outcome. Absent if there are none'),
  stalls: objects({
    part: z.string().optional(),
    request: z.string().optional(),
    key: z.string().optional(),
    node: z.string().optional(),
    message: z.string(),
  })
    .optional()
    .describe(
      'The requests, keys, replicas and parts that did not recover, with the likely cause first. Absent if there are none',
    ),
  online: z
    .object({
      judged: strings.describe('Checks that were evaluated while the run was in progress'),
      afterwards: strings.describe('Checks that were evaluated only after the run ended'),
      refuted: z
        .object({ property: z.string(), event: count, timeUs: micros })
        .nullable()
        .describe('The violated property, and the trace event at which the run was stopped'),
      untilUs: micros.describe('The time at which the run would have ended if it had not been stopped early'),
      gaveUp: z
        .boolean()
        .describe('True if a key had too many possible states to check online, so it was checked only after the run'),
    })
    .nullable()
    .describe('Results of online checking, if --online or the scenario enables it'),
  /**
   * The results for any properties that the scenario defines, apart from invariants and history checks. Each result
   * includes a message unless its verdict is `ok`.
   */
  properties: listOf(
    z.strictObject({
      property: z.string(),
      verdict: z.enum(['ok', 'violation', 'undecided']),
      says: z.string().nullable(),
    }),
  ),
  operations: z.object({
    total: count,
    ok: count,
    failed: count,
    unknown: count,
    served,
    inFlight: count.describe(
      'The number of operations with an unknown outcome that were still pending at the end of the run and had waited no longer than the slowest served operation',
    ),
  }),
  service: serviceShape.optional().describe('The time in service. Absent if the history has no operations'),
  throughput: z.number().describe('Successful operations per second of virtual time'),
  latency: z
    .object({ p50: micros, p90: micros, p99: micros, max: micros })
    .nullable()
    .describe('The latency of successful operations'),
  latencies: z
    .object({
      window: micros.describe('The length of a window'),
      windows: objects({ request: z.string(), from: micros, to: micros, ...answers }).describe(
        'Operations grouped by the time window in which they completed',
      ),
      requests: objects({ request: z.string(), ...answers }).describe('Totals for the whole run, by request type'),
      all: z.object(answers).describe('Totals over all request types'),
    })
    .describe('Latency over time and by request type. Percentiles are accurate to within 0.4%'),
  parts: listOf(part)
    .optional()
    .describe('For a composed system: the load on each part, in the order of the request path'),
  timeSpent: z
    .object({
      requests: count,
      slowest: count.describe('The number of requests in the slowest group'),
      parts: objects({ what: z.string(), usual: z.number(), slowest: z.number() }).describe(
        'The mean time that a request spent in each stage, in microseconds, over all requests (usual) and over the slowest group (slowest)',
      ),
    })
    .nullable()
    .optional()
    .describe('The latency breakdown from --slowest; null if no request was answered'),
  availability: listOf(phase),
  messages: z.object({
    sent: count,
    delivered: count,
    dropped: count,
    bytes: count,
    notUnderstood: z
      .record(z.string(), count)
      .describe('Messages dropped because the receiver has no handler for them, by type'),
  }),
  syncs: count,
  faults: count.describe('The number of injected faults'),
  added: added.optional(),
  story: listOf(storyLine).describe('A timeline of faults, leader changes, violations and console output'),
  hasHandlerOutput: z.literal(true).optional().describe('Present if handlers or sessions have printed that output'),
  captions: listOf(caption)
    .optional()
    .describe("For a built-in protocol's introduction: the sentences with which the Stage tells it"),
  teaches: z.string().optional().describe('The lesson that the scenario teaches'),
  published: publishedShape.optional(),
  causes: listOf(placedEvent)
    .optional()
    .describe('For a violation: the last steps that led to it, each caused by the previous one'),
  reproduce: z.string(),
  look: z.string().describe('The command that opens the run in the visualizer'),
  files: strings.describe('The files that were written'),
  notWritten: strings.optional().describe('The reasons why requested files were not written'),
  notes: strings,
  settingNotes: strings
    .optional()
    .describe('The notes that name a default, a smaller cluster or a theorem, which may explain the violation'),
});

const comparison = z.object({
  name: z.string(),
  measured: z.number(),
  expected: z.number(),
  from: z.number(),
  to: z.number(),
  unit: z.string(),
  holds: z.boolean(),
});

export const experimentShape = z.object({
  kind: z.literal('experiment'),
  scenario: z.string(),
  summary: z.string(),
  source: z.string().describe('The source of the expected values'),
  protocol: z.string(),
  seed: z.string(),
  verdict: z.enum(['ok', 'violation']),
  expected: z.boolean(),
  settings: z.record(z.string(), z.number()).optional().describe('The value of every setting, including defaults'),
  parameters: z
    .record(z.string(), z.string())
    .optional()
    .describe('If any parameter was set: the value of every parameter, including defaults'),
  tables: objects({
    title: z.string(),
    columns: strings,
    rows: listOf(listOf(z.union([z.string(), z.number()]))),
    terminalOnly: z.boolean().optional().describe('True for a bar chart drawn with text'),
  }),
  charts: listOf(chartShape).optional().describe('The data of the plots that --html draws'),
  comparisons: listOf(comparison),
  notes: strings,
  digest: z.string(),
  runs: count,
  events: count,
  reproduce: z.string(),
  files: strings.optional().describe('The files that were written'),
  notWritten: strings.optional().describe('The reasons why requested files were not written'),
});

/**
 * The report that is produced when a handler hangs, or keeps running after the run has ended. Such a run has no normal
 * result.
 */
export const runawayShape = z.object({
  kind: z.literal('stray'),
  scenario: z.string(),
  seed: z.string(),
  origin: reproOriginSchema.optional(),
  bug: z.string().optional(),
  verdict: z.literal('violation'),
  expected: z.literal(false),
  digest: z.null(),
  violations: listOf(violation),
  reproduce: z.string(),
});

const outcome = z.object({
  seed: z.string(),
  verdict,
  property: z.string().nullable(),
  message: z.string().nullable(),
  digest: z.string().nullable(),
  events: count,
  warning: z.string().optional().describe('The first warning of a run that passed'),
  stall: z.string().optional().describe('The first stall of a run that passed'),
});

const seedsShape = z.object({
  kind: z.literal('seeds'),
  scenario: z.string(),
  bug: z.string().optional(),
  verdict,
  whyUndecided: z.string().optional().describe('The main reason for an undecided verdict'),
  runs: count,
  failures: listOf(outcome).describe("Seeds whose outcome did not match the scenario's expectation"),
  undecided: count,
  interrupted: z.literal(true).optional().describe('Ctrl-C ended the command, so only the finished seeds are listed'),
  notChecked: notChecked.optional(),
  reach,
  doubtedInvariants,
  coverage,
  outcomes: listOf(outcome),
});

/** The output of `run --json`. */
export const runOutputShape = z.union([runShape, experimentShape, runawayShape, seedsShape]);

export const replayShape = z.object({
  verdict: verdict.describe('The outcome of the replay, which gives the exit status'),
  file: z.string(),
  of: z.enum(['trace', 'repro']),
  same: z.boolean(),
  difference: z.string().nullable().describe('A description of how the replay differs from the recording'),
  failure: z
    .enum(['there', 'another', 'gone'])
    .nullable()
    .describe(
      'For a repro: whether it or a run of the search fails in the same way (there), it fails in a different way (another), or neither (gone). Null for a trace or an undecided result',
    ),
  digest: z.string().nullable(),
  recorded: z.string().nullable().describe('The digest stored in the file'),
  earlierRules: z
    .literal(true)
    .optional()
    .describe('Set if the file was written under the rules of an earlier release'),
  run: z.union([runShape, runawayShape]),
  notChecked: fixSearchShape.shape.notChecked.optional().describe('Without a search: gaps that could hide the failure'),
  search: fixSearchShape.optional().describe("The search that follows if the run of a failure's repro passes"),
});

const verifyReportShape = z.object({
  scenario: z.string(),
  seed: z.string(),
  digest: z.string().nullable(),
  events: count,
  same: z.boolean(),
  rule: z.string().optional().describe('The rule that a handler violated'),
  undecided: z.string().optional().describe('The reason why the runs are undecided'),
  notChecked: z.string().optional().describe('The reason why state outside the nodes was not looked for'),
  difference: z.string().nullable().describe('The handler that violated a rule, or the first event that differs'),
  violation: z.string().optional().describe('The invariant that the runs violate, unless the scenario expects that'),
});

export const verifyShape = z.object({
  scenario: z.string(),
  verdict: verdict.describe('The outcome: ✓, ✗ or ?'),
  runs: count,
  differences: listOf(verifyReportShape),
  reports: listOf(verifyReportShape),
});

export const small = {
  repro: z.string().describe('The path of the minimized repro'),
  faults: count,
  operations: count,
  runs: count.describe('The number of runs that shrinking took'),
};

export const shrinkShape = z.object({
  ...small,
  of: z.string().describe('The path of the original repro'),
  test: z.string().optional().describe('The path of the generated test file'),
  property: z.string().nullable(),
});

/** `drawing` is the evidence as shown in the terminal. It is omitted from the JSON output. */
export type RunReport = z.infer<typeof runShape> & { readonly drawing: string | null };
export type ExperimentRunReport = z.infer<typeof experimentShape>;
export type RunawayReport = z.infer<typeof runawayShape>;
export type ReplayReport = Omit<z.infer<typeof replayShape>, 'run'> & { readonly run: RunReport };
export type VerifyReport = z.infer<typeof verifyReportShape>;
export type SeedsReport = z.infer<typeof seedsShape>;
export type ShrinkReport = z.infer<typeof shrinkShape>;
export type AddedReport = z.infer<typeof added>;
export type StoryLine = z.infer<typeof storyLine>;
export type CaptionLine = z.infer<typeof caption>;
export type PartReport = z.infer<typeof part>;
export type Phase = z.infer<typeof phase>;
/** The result of a replay before its verdict, which may depend on a search. */
export type ReplayFacts = Omit<ReplayReport, 'verdict'>;
