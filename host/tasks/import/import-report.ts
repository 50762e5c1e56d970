import { z } from 'zod';

const count = z.int().min(0);
const strings = z.array(z.string()).readonly();

const readings = z
  .array(
    z.object({
      files: strings,
      format: z.string(),
      description: z.string(),
      syntax: z.string(),
      columns: z.record(z.string(), strings).describe('The columns that were used for each role'),
      ignored: strings.describe('The columns that were not used'),
      timeUnit: z.string(),
      timeZone: z.string().nullable().describe('Null if the times are not dates'),
      rows: count.describe('The number of rows that were used'),
      filtered: count.describe('The number of rows that --where excluded'),
      skipped: count.describe('The number of malformed rows that were skipped'),
      otherLines: count.describe('The number of title lines, comments and repeated headers'),
    }),
  )
  .readonly()
  .optional()
  .describe('How the input was read. Files that were read in the same way share one entry');

const durations = z
  .object({
    mean: z.number(),
    median: z.number(),
    law: z
      .object({
        name: z.enum(['exponential', 'Weibull', 'log-normal', 'gamma']),
        parameters: z.record(z.string(), z.number()),
        p: z.number().describe('The p-value of the goodness-of-fit test; below 0.05, the distribution fits poorly'),
        values: count.describe('The number of positive values'),
        fitted: count.describe('The number of values from which the parameters were estimated'),
        tested: count.describe('The number of values from which the p-value was computed'),
        censored: count.optional().describe('The number of further periods that a gap or the end of the log cut off'),
        isStationary: z.boolean().optional().describe('False if the nodes appear to have been new when the log began'),
      })
      .nullable()
      .describe('The best-fitting distribution; null if there are fewer than ten samples'),
  })
  .nullable();

const failureLog = z
  .object({
    format: z.string(),
    readings,
    nodes: count,
    outages: count,
    seconds: z.number().describe('The time that the log covers'),
    availability: z.number().describe('The uptime: the fraction of the observed time in which nodes were up'),
    unobserved: z.number().describe('The fraction of the time in which nodes were neither seen up nor down'),
    upSeconds: durations.describe("The time from the end of an outage to the same node's next outage"),
    downSeconds: durations.describe('The duration of the outages whose end the log shows'),
    beforeMerging: z
      .object({ outages: count, meanSeconds: z.number(), medianSeconds: z.number().nullable() })
      .optional()
      .describe('The outages as the log lists them, if any were merged. The median is null above a million outages'),
    together: z.number().describe("The fraction of outages that start within five minutes of another node's outage"),
    downAtOnce: count.describe('The largest number of nodes that were down at the same time'),
    causes: z
      .array(z.tuple([z.string(), count]).readonly())
      .readonly()
      .describe('Each cause with its number of outages, most frequent first'),
    remarks: strings.describe('Notes about log entries that were skipped or corrected'),
  })
  .describe('The summary of a failure log');

const latencyMatrix = z
  .object({
    format: z.literal('latencies'),
    readings,
    remarks: strings.describe('Notes about pairs of sites that were missing or repeated'),
    places: count.describe('The number of sites'),
    least: z.number().describe('The lowest one-way latency between two sites, in milliseconds'),
    median: z.number().describe('The median one-way latency, in milliseconds'),
    most: z.number().describe('The highest one-way latency, in milliseconds'),
    uneven: count.describe('The number of site pairs whose latencies in the two directions differ by more than 10%'),
    detours: count.describe(
      'The number of site pairs for which a route through a third site is faster than the direct route',
    ),
    worst: z
      .object({ from: z.string(), to: z.string(), by: z.string(), saves: z.number() })
      .nullable()
      .describe('The site pair that would gain the most, in milliseconds, from a route through a third site'),
  })
  .describe('The summary of a latency matrix');

const partitionCount = z.object({ count, seconds: z.number() });

const linkLog = latencyMatrix
  .partial()
  .extend({
    format: z.string(),
    sites: count,
    seconds: z.number().describe('The time that the log covers'),
    pairs: z
      .array(
        z.object({
          source: z.string(),
          target: z.string().nullable().describe('Null for an uplink'),
          cuts: count.describe('The number of periods in which at least one direction was cut'),
          cutSeconds: z.number(),
          gaps: count.describe('The number of periods without probes in either direction'),
          gapSeconds: z.number(),
          loss: z.number().describe('The usual fraction of lost messages'),
          latencyMs: z.number().nullable().describe('The usual latency; null if the log has none'),
        }),
      )
      .readonly(),
    partitions: z
      .object({ complete: partitionCount, partial: partitionCount, oneWay: partitionCount })
      .describe('The periods in which the network had each kind of partition'),
    outages: count.describe('The number of periods in which a host was down'),
    outageSeconds: z.number(),
    lossPeriods: count.describe('The number of periods in which one direction of a link had an unusual loss'),
    latencyPeriods: count.describe('The same for an unusual latency'),
    remarks: strings.describe('Notes about what was inferred, skipped or corrected'),
  })
  .describe(
    'The summary of a log of links. If it has latencies, the fields of a latency matrix describe the usual ones',
  );

const period = z.object({ from: z.number(), to: z.number() });
const periods = z.array(period).readonly();
const comparedService = z.object({
  uptime: z.number().describe('The fraction of the compared period that was outside outages'),
  outages: periods,
});

const comparison = period
  .extend({
    protocol: z.string(),
    seed: z.string(),
    digest: z.string().describe('The digest of the replay'),
    outageAfter: z.number().describe('The length above which a silence is an outage'),
    recorded: comparedService,
    replayed: comparedService,
    downtime: z
      .object({ both: z.number(), onlyRecorded: z.number(), onlyReplayed: z.number() })
      .describe('The time for which both services were in an outage, or only one of them'),
    changesAcknowledged: count.describe('The number of changes of membership that succeeded in the replay'),
    stoppedAt: z.number().nullable().describe('Set if a violation or a budget ended the replay early'),
    faults: z
      .array(z.object({ kind: z.string(), node: z.string().nullable(), periods }))
      .readonly()
      .describe('The periods of each kind of fault; crashes and pauses are listed by node'),
  })
  .describe("The recorded and the replayed service between from and to, in microseconds of the scenario's time");

export type ComparisonReport = z.infer<typeof comparison>;

const history = z
  .object({
    format: z.string(),
    events: count,
    faults: count,
    operations: count.describe('The number of client operations that are replayed'),
    recorded: z
      .object({ operations: count, clients: count })
      .describe('The client operations in the selected window, whether or not they can be replayed'),
    hasTimes: z.boolean().describe('False if the file has only the order of the events'),
    untold: z
      .array(z.object({ line: z.int(), why: z.string() }))
      .readonly()
      .describe('The events that cannot be replayed, each with its line and the reason'),
    nemesis: z
      .object({ replayed: count, withoutEffect: count, skipped: count })
      .describe("The number of the nemesis's operations with each fate. A request and its result count as one"),
    membershipChanges: count.describe('The number of changes of membership that the scenario requests'),
    crashedSeconds: z.number().describe('The time for which nodes are down in the scenario, summed over the nodes'),
    pausedSeconds: z.number().describe('The time for which nodes are paused in the scenario, summed over the nodes'),
    unexplainedStarts: count.describe('The number of times that the nemesis found a node down that it had not stopped'),
    comparison: comparison.optional(),
  })
  .describe('The summary of a Jepsen history');

export type HistoryReport = z.infer<typeof history>;

/** The output of `splitbrain import --json`. */
export const importShape = z.union([failureLog, latencyMatrix, history, linkLog]);

export type ImportReport = z.infer<typeof importShape>;
