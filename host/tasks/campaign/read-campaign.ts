import { z } from 'zod';
import { UsageError } from '../../../base/errors.js';
import {
  coverageCode,
  doubtedInvariants,
  outsideState,
  reach,
  requestMatrix,
  signature,
  stack,
  stalledRuns,
  storedRepro,
  warnedRuns,
} from '../../../analysis/report/json/fields.js';
import { parseWith } from '../../../harness/fields/problems.js';
import { upgradedCampaign } from '../../../harness/stored/readers.js';
import type { UnknownRecord } from '../../../base/objects.js';
import { readText } from '../../input/files/files.js';
import { CAMPAIGN_FORMAT, CAMPAIGN_VERSION, type StoredCampaign } from './stored-campaign.js';
import { settingsWithUnits } from '../../../harness/schema/duration-units.js';

const count = z.int().min(0);
const marks = z.record(z.string(), count);
const names = z.array(z.string());
const faults = z.object({
  own: z.array(z.object({ family: z.string(), struck: count, why: z.string().optional() })),
  swarm: z.record(z.string(), z.object({ planned: count, struck: count })),
});
const missed = z.object({ marks: names, handlers: names });
const checks = z.array(
  z.object({
    check: z.string(),
    runs: count,
    reason: z.string().nullable(),
    code: coverageCode,
    isRequired: z.boolean(),
    corrupted: z.object({ runs: count, whyUnnoticed: z.string().nullable() }).optional(),
    skipped: z.object({ runs: count, advice: z.string() }).optional(),
  }),
);

const codePoint = z.object({
  kind: z.enum(['line', 'function', 'branch']),
  line: count,
  column: count,
  name: z.string(),
  arm: count,
  hasRun: z.boolean(),
});
export const codeCoverageShape = z.object({
  runs: count,
  files: z.array(z.object({ file: z.string(), points: z.array(codePoint) })),
});

/** The outcome of a failing seed. */
export const failureShape = z.object({
  seed: z.string(),
  strategy: z.string().optional(),
  verdict: z.literal('violation'),
  property: z.string().nullable(),
  message: z.string().nullable(),
  stall: z.string().optional(),
  cause: z.string().optional(),
  stallTraffic: names.optional(),
  finding: z.object({ kind: z.string(), rows: names, requests: names.exactOptional() }).optional(),
  stack: stack.optional(),
  details: names.optional(),
  digest: z.string().nullable(),
  events: count,
  faults,
  marks,
  missed: missed.optional(),
  checks: checks.optional(),
  reach,
  matrix: requestMatrix,
  repro: storedRepro,
});

const signedFailure = failureShape
  .pick({ property: true, message: true, cause: true, stack: true })
  .extend({ signature });

const campaign = z.object({
  format: z.literal(CAMPAIGN_FORMAT),
  version: z.literal([1, CAMPAIGN_VERSION]),
  key: z.object({
    version: z.string(),
    scenario: z.string(),
    code: z.string().optional(),
    runtimeVersion: z.int().min(1),
    bug: z.string().optional(),
    settings: z.record(z.string(), z.string()).transform(settingsWithUnits),
    setAside: z.array(signedFailure).optional(),
    seed: z.string(),
    shard: z.object({ shard: count, of: z.int().min(1) }).optional(),
  }),
  reads: z.record(z.string(), z.string()).optional(),
  examined: z.record(z.string(), z.array(signedFailure.extend({ repro: storedRepro }))).optional(),
  doubtedInvariants,
  modules: z.object({ outsideState, notChecked: z.string().optional(), failure: failureShape.optional() }).optional(),
  isOver: z.boolean(),
  seconds: z.number().min(0),
  tally: z.object({
    runs: count,
    events: count,
    undecided: z.array(z.object({ reason: z.string(), runs: count, first: z.string() })),
    stalled: stalledRuns,
    warnings: warnedRuns,
    matrix: requestMatrix,
    failures: z.array(failureShape),
    setAside: count.optional(),
    alike: z.record(z.string(), count).optional(),
    marks,
    faults,
    missed: missed.nullable(),
    checks: checks.optional(),
    reach,
    code: codeCoverageShape.optional(),
  }),
});

/** @throws UsageError if the file is not a valid campaign file */
export function readCampaign(file: string): StoredCampaign {
  const expected = 'expected a .campaign file, which fuzz writes to its --out folder';
  let content: unknown;
  try {
    content = JSON.parse(readText(file));
  } catch (error) {
    if (error instanceof UsageError) throw error;
  }
  if ((content as { readonly format?: unknown } | null | undefined)?.format !== CAMPAIGN_FORMAT)
    throw new UsageError('campaign', `${file} is not a campaign file`, expected);
  const parsed = parseWith(campaign, upgradedCampaign(content as UnknownRecord));
  if ('data' in parsed) return parsed.data as unknown as StoredCampaign;
  const [{ path, message }] = parsed.problems as [(typeof parsed.problems)[number]];
  throw new UsageError('campaign', `${file}: ${path.join('.')}: ${message}`);
}
