import { resolve } from 'node:path';
import { z } from 'zod';
import { WARNING_KINDS } from '../../../harness/wording/warning.js';
import type { SkipLimits } from '../../../harness/timeline/pilot-run.js';
import { count, verdict } from '../../../analysis/report/json/fields.js';
import { bugMeasurementShape, genericControlShape } from '../../../analysis/report/json/generic-zoo-report.js';
import { serviceShape } from '../../../analysis/report/json/service-report.js';
import { zooRowShape } from '../../../analysis/report/json/zoo-report.js';
import type { SeedOutcome } from '../../../analysis/search/index.js';
import type { TrialOutcome } from '../../../analysis/search/mutate/trial.js';
import { codeCoverageShape, failureShape } from '../../tasks/campaign/read-campaign.js';
import type { JobResults } from '../pool/jobs.js';
import { invalidMessage, validated } from './encoding.js';
import { isScenarioFile, type RemoteJob } from './remote-jobs.js';

const text = z.string();
/** A measurement may be infinite or not a number, which `z.number()` refuses. */
const number = z.custom<number>((value) => typeof value === 'number', 'expected a number');

const repro = failureShape.shape.repro.extend({ file: text.optional(), settings: z.record(text, text).optional() });
const comparison = z.object({
  name: text,
  unit: text,
  measured: number.nullable(),
  expected: number,
  from: number,
  to: number,
});
const clientLoad = z.object({
  count,
  thinkMean: number,
  start: number,
  shape: z.string().optional(),
  rate: number.nullable(),
  stop: number.nullable(),
  operationsMax: number.nullable(),
  times: number.nullable(),
});
const tally = z.object({ total: number, squares: number, largest: number });
const account = z.object({
  span: number,
  isCounted: z.boolean(),
  downtime: tally,
  added: tally,
  leaderless: number,
  outages: tally,
  addedOutages: tally,
  joinsLosses: z.boolean(),
  recovery: number.nullable(),
  missing: number,
});
const slice = z.object({
  by: z.enum(['request', 'group', 'site', 'leader']),
  label: text,
  group: count.optional(),
  request: text.optional(),
  leaderSite: text.optional(),
  account: account.optional(),
  values: z.record(text, number.nullable()),
  latencies: z.array(number).optional(),
});

const RESULTS: Readonly<Record<RemoteJob['kind'], z.ZodType>> = {
  seeds: z.array(failureShape.extend({ verdict, repro: repro.nullable(), code: codeCoverageShape.optional() })).min(1),
  measure: z.strictObject({
    verdict,
    values: z.record(text, number.nullable()),
    experiment: z.object({ source: text, notes: z.array(text), figures: z.array(comparison) }).optional(),
    digest: text,
    load: z.object({ until: number, scripted: count, clients: clientLoad.nullable() }).optional(),
    period: z.object({ from: number, to: number }).optional(),
    operations: count.optional(),
    obligations: failureShape.shape.checks,
    isOpen: z.literal(true).optional(),
    hasQuestion: z.literal(true).optional(),
    warnings: z.array(z.object({ kind: z.enum(WARNING_KINDS), message: text })).optional(),
    unanswered: z.object({ all: number, overdue: number }).optional(),
    longestExcused: number.optional(),
    service: serviceShape.optional(),
    groups: z.array(serviceShape).optional(),
    slices: z.array(slice).optional(),
    account: account.optional(),
    outageLengths: z
      .array(z.object({ value: number, weight: number, added: number, isCounted: z.boolean() }))
      .optional(),
    servesWithoutQuorum: z.boolean().optional(),
    leaderSite: text.optional(),
    latencies: z.array(number).optional(),
    messagesPerOperation: number.nullable().optional(),
    networkMessagesPerOperation: number.nullable().optional(),
    overTime: z
      .object({
        window: number,
        successes: z.array(number),
        faults: z.array(z.object({ kind: text, from: number, to: number })),
        isSampled: z.boolean(),
      })
      .optional(),
    scenarioName: text.optional(),
    dataLostAt: number.nullable().optional(),
    replacements: z.object({ begun: count, completed: count }).optional(),
    skipLimits: z
      .object({
        catchUps: count,
        sampledTime: number,
        presumedDownTime: number,
        undecidedTime: number,
        undecidedPeriods: z.array(z.object({ from: number, to: number })),
        isLossy: z.boolean(),
        lossWeightMax: number.optional(),
      } satisfies Record<keyof SkipLimits, z.ZodType>)
      .optional(),
    skippedTime: number.optional(),
    violated: text.optional(),
    isUnexpected: z.literal(true).optional(),
    cutShortAt: number.optional(),
    isUnchecked: z.boolean().optional(),
    timings: z
      .record(
        text,
        z.object({
          starts: count,
          intervals: count,
          unfinished: count,
          totalUs: number,
          lengthsUs: z.array(number),
          waitedUs: z.array(number),
        }),
      )
      .optional(),
    marks: z.array(text).optional(),
  } satisfies Record<keyof JobResults['measure'], z.ZodType>),
  zoo: zooRowShape.pick({ campaigns: true, undecided: true }).extend({
    failure: zooRowShape
      .pick({ scenario: true, seed: true, property: true, says: true })
      .extend({ sizeBefore: count, sizeAfter: count.nullable(), withoutBug: z.boolean() })
      .nullable(),
  }),
  'generic-bug': z.array(bugMeasurementShape.omit({ planner: true }).strict()).min(1),
  'generic-control': genericControlShape.omit({ protocol: true }).strict(),
  trials: z
    .array(
      z.object({
        verdict,
        property: text.nullable(),
        message: text.nullable(),
        digest: text.nullable(),
        steps: count,
        seen: z.instanceof(Uint8Array).nullable(),
      }),
    )
    .min(1),
};

/** @throws UsageError if the result is malformed, or does not answer the job */
export function checkResult(job: RemoteJob, result: unknown): void {
  validated(RESULTS[job.kind], result, 'result');
  const problem =
    job.kind === 'seeds'
      ? (result as SeedOutcome[]).map((outcome, i) => seedProblem(job.target, job.seeds[i], outcome)).find(Boolean)
      : job.kind === 'trials'
        ? trialsProblem(job, result as TrialOutcome[])
        : undefined;
  if (problem !== undefined) throw invalidMessage('result', problem);
}

function seedProblem(target: string, wanted: string | undefined, outcome: SeedOutcome): string | undefined {
  const { seed, verdict, repro, matrix } = outcome;
  if (seed !== wanted) return `expected ${wanted === undefined ? 'no more seeds' : `seed ${wanted}`}, got seed ${seed}`;
  if (repro === null && verdict === 'violation') return `seed ${seed} fails, but has no repro`;
  // The coordinator loads this scenario to shrink or draw a run, so a reply must not be able to choose another file.
  const named = [repro, ...(matrix?.cells ?? []).map(({ worst }) => worst?.repro)]
    .flatMap((one) => one?.file ?? one?.scenario ?? [])
    .find((one) => (isScenarioFile(target) ? resolve(one) !== resolve(target) : isScenarioFile(one)));
  return named === undefined ? undefined : `the repro of seed ${seed} is for ${named}, not ${target}`;
}

function trialsProblem(
  { mutant, trials }: Extract<RemoteJob, { kind: 'trials' }>,
  outcomes: readonly TrialOutcome[],
): string | undefined {
  if (outcomes.length > trials.length) return `expected at most ${trials.length} outcomes, got ${outcomes.length}`;
  return mutant < 0 && outcomes.some(({ seen }) => seen === null) ? 'the original code has no coverage' : undefined;
}
