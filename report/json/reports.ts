import { z } from 'zod';
import { publishedShape } from './published-report.js';

/*
 * What commands print with `--json`. Scripts may rely on these shapes: more fields may come, none goes. docs/json holds them as
 * JSON Schemas; tests keep those up to date, and hold real outputs against them.
 */

export const micros = z.int().min(0).describe('Microseconds of virtual time');
export const count = z.int().min(0);
const verdict = z.enum(['ok', 'violation', 'undecided']);
const digest = z
  .string()
  .regex(/^[0-9a-f]{16}$/)
  .describe('Of everything that happened: the same run has the same digest');
export const marks = z.record(z.string(), count).describe('How often protocol code came by each of its marks');

const violation = z.object({
  property: z.string().describe('The invariant or consistency level that is broken'),
  message: z.string(),
  time: micros.optional(),
  node: z.string().optional(),
  event: count.optional().describe('The trace event at which it was noticed'),
  evidence: z.unknown().optional(),
});

export const notChecked = z
  .array(z.object({ check: z.string(), reason: z.string() }))
  .readonly()
  .describe('Checks that were disabled, had no input or compared nothing');

const served = count.describe('The ok operations, plus each compare-and-set that was correctly refused');

const phase = z.object({
  from: micros,
  to: micros,
  faults: z.array(z.string()).readonly().describe('In force during the phase, in words'),
  operations: count.describe('That began in the phase'),
  ok: count,
  failed: count,
  unknown: count,
  served,
  longestSilence: micros.describe('The longest time in which requests were waiting and none was answered'),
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
  p999: percentile.describe('Of 1,000 operations that succeeded, 999 took no longer'),
  max: percentile,
};

const storyLine = z.object({
  timeUs: micros,
  text: z.string(),
  kind: z.enum(['fault', 'healed', 'mark', 'violation', 'node']),
});

const times = z.record(z.string(), z.int().min(1));
const share = z.number().optional();

export const added = z
  .object({
    nodes: count.optional().describe('In place of as many as the scenario has'),
    options: z.record(z.string(), z.unknown()).optional().describe('Of the protocol'),
    faults: times.optional().describe('How many of each family'),
    lateMessages: z.literal(true).optional().describe('For a part of the run a few messages were very late'),
    network: z.looseObject({ loss: share, duplicate: share }).optional().describe('To the end of the run'),
    disk: z.looseObject({ syncLatency: z.unknown().optional(), torn: share }).optional(),
    requests: times.optional().describe('Requests of administrators'),
  })
  .describe("Additions of the swarm to the scenario's own world");

export const placedEvent = z.object({ event: count, time: z.int().describe('In microseconds'), says: z.string() });

export const runShape = z.object({
  kind: z.literal('scenario'),
  scenario: z.string(),
  summary: z.string(),
  protocol: z.string(),
  seed: z.string(),
  bug: z.string().optional(),
  nodes: count,
  clients: count,
  verdict,
  expected: z.boolean().describe('Does the run show what the scenario expects?'),
  expects: z.string(),
  digest,
  events: count,
  virtualTimeUs: micros,
  violations: z.array(violation).readonly(),
  undecided: z.string().nullable().describe('Why the verdict is undecided'),
  marks,
  checked: z.array(z.string()).readonly(),
  notChecked,
  online: z
    .object({
      judged: z.array(z.string()).readonly().describe('Judged while the run went'),
      afterwards: z.array(z.string()).readonly().describe('Judged only after the run'),
      refuted: z
        .object({ property: z.string(), event: count, timeUs: micros })
        .nullable()
        .describe('The property that was refuted, and the trace event that refuted it: the run ended there'),
      untilUs: micros.describe('How long the run would have gone on otherwise'),
      gaveUp: z.boolean().describe('Had a key too many possibilities, so that it was judged afterwards only?'),
    })
    .nullable()
    .describe('With --online, or if the scenario asks for it: results of the checkers during the run'),
  /** What the scenario asks for beside invariants and the history, each with a sentence where it is not `ok`. */
  properties: z
    .array(
      z.strictObject({
        property: z.string(),
        verdict: z.enum(['ok', 'violation', 'undecided']),
        says: z.string().nullable(),
      }),
    )
    .readonly(),
  operations: z.object({
    total: count,
    ok: count,
    failed: count,
    unknown: count,
    served,
    inFlight: count.describe(
      'Unknown operations that the end of the run cut off before they had waited longer than the slowest served one',
    ),
  }),
  throughput: z.number().describe('Successful operations per second of virtual time'),
  latency: z
    .object({ p50: micros, p90: micros, p99: micros, max: micros })
    .nullable()
    .describe('Of operations that succeeded'),
  latencies: z
    .object({
      window: micros.describe('The length of a window'),
      windows: z
        .array(z.object({ request: z.string(), from: micros, to: micros, ...answers }))
        .readonly()
        .describe('Operations by the window of time in which they ended'),
      requests: z
        .array(z.object({ request: z.string(), ...answers }))
        .readonly()
        .describe('The whole run'),
      all: z.object(answers).describe('All requests together'),
    })
    .describe('Over time, and by request; percentiles are at most 0.4 % off'),
  timeSpent: z
    .object({
      requests: count,
      slowest: count.describe('How many of them are the slowest ones'),
      parts: z
        .array(z.object({ what: z.string(), usual: z.number(), slowest: z.number() }))
        .readonly()
        .describe('Mean microseconds of all requests, and of the slowest ones'),
    })
    .nullable()
    .optional()
    .describe('With --slowest; null where no request was answered'),
  availability: z.array(phase).readonly(),
  messages: z.object({
    sent: count,
    delivered: count,
    dropped: count,
    bytes: count,
    notUnderstood: z.record(z.string(), count).describe('Dropped, by type: the receiver has no handler for it'),
  }),
  syncs: count,
  faults: count.describe('How many faults struck'),
  added: added.optional(),
  story: z.array(storyLine).readonly().describe('Violations, leaders and faults, with their times'),
  teaches: z.string().optional().describe('What a reader can learn from the scenario'),
  published: publishedShape.optional(),
  causes: z
    .array(placedEvent)
    .readonly()
    .optional()
    .describe('Of a violation: the last steps that led to it, each caused by the one before'),
  reproduce: z.string(),
  look: z.string().describe('The command that shows the run in a browser'),
  files: z.array(z.string()).readonly().describe('That were written'),
  notWritten: z.array(z.string()).readonly().optional().describe('Why a file that was asked for is not there'),
  notes: z.array(z.string()).readonly(),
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
  source: z.string().describe('Where the expected figures come from'),
  protocol: z.string(),
  seed: z.string(),
  verdict: z.enum(['ok', 'violation']),
  expected: z.boolean(),
  tables: z
    .array(
      z.object({
        title: z.string(),
        columns: z.array(z.string()).readonly(),
        rows: z.array(z.array(z.union([z.string(), z.number()])).readonly()).readonly(),
      }),
    )
    .readonly(),
  comparisons: z.array(comparison).readonly(),
  notes: z.array(z.string()).readonly(),
  digest: z.string(),
  runs: count,
  events: count,
  reproduce: z.string(),
});

/** A handler never came back, or went on when the run was over: there is no run to tell of. */
export const strayShape = z.object({
  kind: z.literal('stray'),
  scenario: z.string(),
  seed: z.string(),
  bug: z.string().optional(),
  verdict: z.literal('violation'),
  expected: z.literal(false),
  digest: z.null(),
  violations: z.array(violation).readonly(),
  reproduce: z.string(),
});

const outcome = z.object({
  seed: z.string(),
  verdict,
  property: z.string().nullable(),
  message: z.string().nullable(),
  digest: z.string().nullable(),
  events: count,
});

export const seedsShape = z.object({
  kind: z.literal('seeds'),
  scenario: z.string(),
  bug: z.string().optional(),
  runs: count,
  failures: z.array(outcome).readonly().describe('Seeds that did not show what the scenario expects'),
  undecided: count,
  outcomes: z.array(outcome).readonly(),
});

/** Of `run --json`. */
export const runOutputShape = z.union([runShape, experimentShape, strayShape, seedsShape]);

export const replayShape = z.object({
  file: z.string(),
  of: z.enum(['trace', 'repro']),
  same: z.boolean(),
  difference: z.string().nullable().describe('How the replay differs from the record, in a sentence'),
  failure: z
    .enum(['there', 'another', 'gone'])
    .nullable()
    .describe('Of a repro: whether its failure is still there. Null if the run is undecided, and for a trace'),
  digest: z.string().nullable(),
  recorded: z.string().nullable().describe('The digest that the file holds'),
  run: z.union([runShape, strayShape]),
});

const verifyReportShape = z.object({
  scenario: z.string(),
  seed: z.string(),
  digest: z.string().nullable(),
  events: count,
  same: z.boolean(),
  rule: z.string().optional().describe('The rule that a handler broke'),
  difference: z.string().nullable().describe('The handler that broke a rule, or the first event that differs'),
});

export const verifyShape = z.object({
  scenario: z.string(),
  runs: count,
  differences: z.array(verifyReportShape).readonly(),
  reports: z.array(verifyReportShape).readonly(),
});

export const small = {
  repro: z.string().describe('The file to replay'),
  faults: count,
  operations: count,
  runs: count.describe('Runs that it took to find it'),
};

export const shrinkShape = z.object({
  ...small,
  of: z.string().describe('The repro that was given'),
  test: z.string().optional().describe('The test that was written of it'),
  property: z.string().nullable(),
});

const named = z.object({ name: z.string(), summary: z.string() });

export const listShape = z.object({
  scenarios: z
    .array(
      z.object({
        name: z.string(),
        protocol: z.string(),
        summary: z.string(),
        kind: z.enum(['scenario', 'experiment']),
        expects: z.union([z.string(), z.object({ violation: z.string() })]),
      }),
    )
    .readonly(),
  protocols: z
    .array(
      z.object({
        name: z.string(),
        source: z.string(),
        summary: z.string(),
        options: z
          .array(
            z.object({
              name: z.string(),
              default: z.unknown(),
              valid: z.string().describe('The valid values, in words'),
            }),
          )
          .readonly(),
        bugs: z
          .array(
            z.object({
              name: z.string(),
              property: z.string(),
              source: z.string(),
              summary: z.string(),
              scenario: z.string().optional().describe('That shows it'),
              reproduce: z.string().optional().describe('The command that shows it'),
            }),
          )
          .readonly(),
      }),
    )
    .readonly(),
  models: z.array(named).readonly(),
  consistency: z.array(named).readonly(),
  formats: z.array(named).readonly(),
});

const keyVerdict = z.looseObject({ key: z.unknown().optional(), verdict, operations: count });

const spent = z.object({ steps: count, memoryBytes: count });

export const checkShape = z.object({
  verdict,
  model: z.string(),
  consistency: z.string(),
  operations: count,
  violations: z
    .array(keyVerdict)
    .readonly()
    .describe('The keys, levels or anomalies of transactions that are not consistent, with evidence'),
  keys: z.array(keyVerdict).readonly(),
  steps: count,
  memoryBytes: count.describe('The most memory that the check used at once, tables included'),
  certified: z
    .boolean()
    .optional()
    .describe(
      'With --certify: did the separate checker confirm it? Nothing undecided can be, nor that a level of transactions is broken',
    ),
  exhausted: z
    .string()
    .nullable()
    .describe(
      'If undecided: the budget that ran out, no-answers (nothing was compared) or initial-value (it is unknown)',
    ),
  reason: z.string().optional().describe('Why the verdict is undecided, as a sentence'),
  interrupted: z.boolean().optional().describe('Ctrl-C ended the check: these are the results until then'),
  certificate: z
    .object({ order: z.array(count).readonly(), snapshots: z.array(count).readonly().optional() })
    .optional()
    .describe('Transactions: the order of commits that proves the level, by the index of each invocation'),
  assumed: z
    .object({
      says: z.array(z.string()).readonly(),
      initial: z
        .array(
          z.object({
            key: z.unknown().optional(),
            name: z.unknown().optional(),
            value: z.unknown(),
            by: count,
            text: z.string(),
          }),
        )
        .readonly()
        .optional()
        .describe('The initial value of registers, and the operation that shows it, if --initial does not give it'),
      nil: z.enum(['absent', 'unknown']).optional().describe('How answers of null were read, if it matters'),
    })
    .optional()
    .describe('Assumptions of the verdict that the history does not state'),
  takenForPairs: z
    .boolean()
    .optional()
    .describe('Values were taken for pairs of a key and a value, as in independent tests, without --independent'),
  levels: z
    .array(
      z.looseObject({
        level: z.string(),
        verdict,
        follows: z.string().optional().describe('The level from which this follows'),
        unjudged: z.string().optional().describe('Why it is undecided'),
        longest: z
          .object({ operations: count, of: count, waiting: z.array(count).readonly() })
          .optional()
          .describe('If undecided: the longest order found, and the next operation of each client'),
        spent: spent.optional().describe('On this level'),
        evidence: z.unknown().optional(),
      }),
    )
    .readonly()
    .optional()
    .describe('Levels other than linearizable, or of isolation, each judged: with --consistency all every one'),
  strongest: z
    .array(z.string())
    .readonly()
    .optional()
    .describe('Levels that hold and that no other such level implies'),
  staleness: z
    .object({ versions: count, us: count, staleReads: count, reads: count })
    .nullable()
    .optional()
    .describe('How far behind reads were, at the least'),
  convergence: z
    .object({ keysRead: count, keys: count, us: count })
    .nullable()
    .optional()
    .describe('How long after the last write of a key it was read with another value than the final one'),
  isolation: z
    .object({
      graph: z
        .object({ transactions: count, edges: count, complete: z.boolean() })
        .describe('How much was examined; incomplete if a budget of memory ended'),
      counts: z.record(z.string(), count),
      phenomena: z.record(z.string(), count).describe('How often each phenomenon of SQL was found, P0 to A5B'),
      strongest: z.array(z.string()).readonly(),
      not: z.array(z.string()).readonly(),
      notAlso: z.array(z.string()).readonly(),
      assumptions: z.array(z.string()).readonly(),
    })
    .optional()
    .describe('Of transactions: how often each anomaly was found, which levels may still hold, and which cannot'),
  workload: z
    .object({ counts: z.record(z.string(), count), notes: z.array(z.string()).readonly(), open: z.string().nullable() })
    .optional()
    .describe('Of a workload: how often each anomaly was found, other observations, and why the verdict is undecided'),
});

/** The drawing of the evidence is for people, and stays out of the JSON. */
export type RunReport = z.infer<typeof runShape> & { readonly drawing: string | null };
export type ExperimentRunReport = z.infer<typeof experimentShape>;
export type StrayReport = z.infer<typeof strayShape>;
export type ReplayReport = Omit<z.infer<typeof replayShape>, 'run'> & { readonly run: RunReport };
export type VerifyReport = z.infer<typeof verifyReportShape>;
export type SeedsReport = z.infer<typeof seedsShape>;
export type ShrinkReport = z.infer<typeof shrinkShape>;
export type Listing = z.infer<typeof listShape>;
export type CheckReport = z.infer<typeof checkShape>;
export type AddedReport = z.infer<typeof added>;
export type StoryLine = z.infer<typeof storyLine>;
export type Phase = z.infer<typeof phase>;
