import { z } from 'zod';
import { count, listOf, objects, strings, verdict } from './fields.js';

const interval = z.object({
  mean: z.number().nullable(),
  low: z.number().nullable(),
  high: z.number().nullable(),
  bound: z
    .enum(['lower', 'upper'])
    .optional()
    .describe('Present if `mean` is only such a bound, because some runs never reached the mark of a `timeUntil`'),
});

const difference = z.object({
  from: z
    .object({ scenario: z.string(), settings: z.record(z.string(), z.string()) })
    .describe('The configuration whose values are subtracted'),
  estimates: z
    .record(
      z.string(),
      interval.extend({
        pairs: count.describe('The number of seeds that were paired; 0 if the two estimates count as independent'),
      }),
    )
    .describe('The differences with their 95% confidence intervals, by metric name. An unknown one is absent'),
});

const estimate = interval
  .nullable()
  .describe(
    'A mean over seeds or placements, or a percentile of a `timeUntil`, with its 95% confidence interval. Null if nothing was measured. An end of the interval is null if it is unbounded, which happens for a bound, and if too few runs have a value. The mean is null only for a mean time to data loss without any loss, which has just a lower bound',
  );

const timingCounts = z.object({
  runsWithoutStart: count.describe('The number of runs in which the event in `after` never occurred'),
  runsWithoutMark: count.describe('The number of runs in which the timer started, but the mark never followed'),
  starts: count.describe('The number of times that the event in `after` occurred, over all runs'),
  intervals: count.describe('The number of measured intervals, over all runs'),
  unfinished: count.describe('The number of intervals that were still open when their run ended'),
});

const loadWarning = z.object({
  kind: z.literal('offered-load'),
  message: z.string(),
  cause: z.string().describe('The scenario setting that differs, such as clients.stop'),
  ratio: z.number().nullable().describe('The largest value divided by the smallest; null if that is not a number'),
  values: objects({ says: z.string(), configurations: strings }).describe(
    'Each value of the setting, with the configurations that had it',
  ),
  set: z
    .record(z.string(), z.string())
    .describe("The entries for the study's `set` that remove the difference; empty if the scenarios must be edited"),
});

const markWarning = z.object({
  kind: z
    .enum(['unknown-mark', 'no-start', 'no-mark', 'unfinished'])
    .describe(
      'A mark name never occurred; the timer never started in some runs; the mark never followed in some runs; or some measured runs ended with an open interval',
    ),
  message: z.string(),
  metric: z.string().describe('The name of the entry in `timeUntil`'),
  configurations: strings,
});

const serviceWarning = z.object({
  kind: z
    .enum([
      'stopped',
      'exceeds-quorum',
      'fractions-differ',
      'shortened',
      'skipped-time',
      'cut-short',
      'unchecked',
      'uneven-service',
      'unreplaced',
      'unsampled',
      'added-loss',
      'durability-bound',
      'violation',
      'few-seeds',
      'two-peaks',
      'run-warning',
      'unanswered',
      'hidden-outages',
      'skipped-loss',
      'last-seen-down',
      'undecided',
    ])
    .describe(
      'Service stopped for good; the uptime exceeds the time with a quorum; the fractions of requests and of time differ; skipping steady periods may have affected the metrics; the checks did not see the skipped time; runs ended early; nothing checks the replies; a kind of request, a group or a site got much less service than another; the protocol did not complete a replacement; failed runs left a kind of placement unsimulated, or the runs contradict the count; the protocol lost data of which a copy survived; the size of the study limits the lower end of a mean time to data loss; runs violated a property; few runs measured an outage or a mark; the values of a metric have two peaks; runs had a warning of their own; many requests were still waiting at the end; the common threshold hides outages; time with message loss was skipped; outages that were not over at a gap of the log may have cost much more downtime; or a configuration is undecided, so the exit status is 3',
    ),
  message: z.string(),
  configurations: strings,
  isUnexpected: z.literal(true).optional().describe('With violation: it was not expected, so the exit status is 1'),
  ofRun: z.string().optional().describe("With run-warning, the kind of the runs' warning, such as queue"),
  reproduce: z.string().optional().describe('The command that repeats a run with the violation or the warning'),
});

const scenario = z.object({
  kind: z.literal('scenario'),
  scenario: z.string(),
  settings: z.record(z.string(), z.string()),
  runs: count,
  placements: count.optional().describe('The number of placements that were counted directly from the trace'),
  isExact: z.boolean().optional().describe('True if those are all possible placements, so that their mean is exact'),
  unobserved: z
    .number()
    .optional()
    .describe('The mean percentage of the trace in which some member or link was unobserved; absent if there is none'),
  observedTime: z
    .number()
    .optional()
    .describe('With a trace, the mean time for which the log shows whether there was a quorum, in microseconds'),
  replicas: count.optional().describe('The number of replicas of each key, if a group has more nodes than that'),
  period: z
    .object({ from: z.number(), to: z.number() })
    .optional()
    .describe('The mean start and end of the period that the runs measured, in microseconds'),
  hasOverdue: z
    .boolean()
    .optional()
    .describe('True if at least 1 % of the requests had waited past the threshold of an outage when the runs ended'),
  violations: count,
  undecided: count,
  failed: count.describe('The number of runs that ended without measurements. They are not counted in `runs`'),
  estimates: z.record(z.string(), estimate).describe('Estimates by metric name'),
  measuredRuns: z.record(z.string(), count).describe('The number of runs that have a value or a bound, by metric name'),
  timeUntil: z.record(z.string(), timingCounts).describe('Counts for each entry in the study’s `timeUntil`'),
  difference: difference.optional().describe('The differences from the first variant; absent in that variant itself'),
});

const experiment = z.object({
  name: z.string(),
  source: z.string(),
  notes: strings,
  rows: objects({
    name: z.string(),
    unit: z.string(),
    expected: z.number(),
    estimate,
    from: z.number().describe('The lower end of the accepted range'),
    to: z.number().nullable().describe('The upper end of the accepted range; null if there is none'),
    holds: z.boolean(),
  }),
});

const omittedInput = z.object({
  path: z.string().describe('The path from the folder of the study file'),
  reason: z
    .enum(['unlisted', 'large', 'unavailable'])
    .describe('unlisted: a data file, or a log without an excerpt, that the key include does not list'),
});

const failure = z.object({
  scenario: z.string(),
  settings: z.record(z.string(), z.string()),
  seed: count,
  cause: z
    .enum(['runaway', 'crash', 'input', 'internal'])
    .describe('A hung or runaway handler; too little memory or a dead worker; invalid input; or a bug in splitbrain'),
  message: z.string(),
  reproduce: z.string(),
});

const trace = z.object({
  files: objects({ path: z.string().describe('Relative to the study file'), sha256: z.string() }),
  latencyFiles: objects({ path: z.string(), sha256: z.string() }).optional(),
  placements: strings.optional().describe('The ways in which the machines were chosen'),
  isExample: z
    .boolean()
    .optional()
    .describe('True if `nodes` and `faults` describe only the first seed of the configuration with the most nodes'),
  exampleOf: z
    .string()
    .optional()
    .describe('The configuration that `nodes` and `faults` describe, if they are an example'),
  nodes: strings.describe('The nodes of the trace that n1, n2, … replay'),
  faults: count,
  length: z.number().describe('The length of the replayed window, in microseconds'),
  notes: strings.describe('How the file was read, and which outages were omitted or changed'),
});

const threshold = z.object({
  outageAfter: z.number().describe('The length above which a silence is an outage, in microseconds'),
  partOutageAfter: z.number().describe('The same for one kind of request or one site'),
  isDefault: z.boolean().describe('True if it comes from runs without faults, and false if the study states it'),
});

const metric = z.object({
  name: z.string(),
  says: z.string(),
  unit: z.string().optional(),
  table: z
    .enum(['service', 'count', 'durability', 'bounds'])
    .optional()
    .describe('The subject of the metric. Those of `count` are means over the counted placements, not over runs'),
  slice: z
    .object({ metric: z.string(), by: z.enum(['request', 'group', 'site', 'leader']), label: z.string() })
    .optional()
    .describe(
      'Present if the metric covers one kind of request, one group or one site, or one site for one site of the leader',
    ),
  percentile: z
    .object({ metric: z.string(), fraction: z.number() })
    .optional()
    .describe('Present if the metric is a percentile of an entry in `timeUntil`'),
});

/** The output of `study --json`. */
export const studyShape = z.object({
  name: z.string(),
  verdict: verdict.describe('The outcome: ✓, ✗ or ?'),
  seeds: count,
  trace: trace.optional().describe('The failure trace that the protocols faced, if the study names one'),
  threshold: threshold.optional().describe('The threshold of the outages, which all configurations share'),
  metrics: listOf(metric),
  scenarios: listOf(scenario),
  experiments: listOf(experiment),
  warnings: listOf(z.union([loadWarning, markWarning, serviceWarning])),
  failures: listOf(failure).describe('The runs that ended without measurements'),
  resumed: count.describe('The number of runs that were reused from an earlier attempt'),
  files: strings,
  include: strings.optional().describe("The entries of the study's key include; absent if there are none"),
  omittedInputs: listOf(omittedInput)
    .optional()
    .describe('The inputs that were not copied to the output folder; absent if there are none'),
  interrupted: z.boolean(),
});

/** An input of a study that was not copied to its output folder. */
export type OmittedInput = z.infer<typeof omittedInput>;
/** A run of a study that ended without measurements. */
export type StudyFailure = z.infer<typeof failure>;
/** The failure trace of a study, and the part of it that was replayed. */
export type StudyTrace = z.infer<typeof trace>;
/** The length above which a study counts a silence as an outage. */
export type StudyThreshold = z.infer<typeof threshold>;
/** The name, the description and the unit of a study's metric. */
export type StudyMetric = z.infer<typeof metric>;
export type TimingCounts = z.infer<typeof timingCounts>;
export type LoadWarning = z.infer<typeof loadWarning>;
export type MarkWarning = z.infer<typeof markWarning>;
export type ServiceWarning = z.infer<typeof serviceWarning>;
/** A reason why the results of a study may mislead. `message` is the text that the command prints. */
export type StudyWarning = LoadWarning | MarkWarning | ServiceWarning;
