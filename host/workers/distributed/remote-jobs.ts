import { isAbsolute } from 'node:path';
import { z } from 'zod';
import { FRONT_PARTS } from '../../../scenarios/shared/front-parts.js';
import { count } from '../../../analysis/report/json/fields.js';
import { eventPattern } from '../../../harness/schema/property-schema.js';
import { isCodeFile, isScript, isYaml, shown } from '../../input/files/files.js';
import type { Job } from '../pool/jobs.js';
import { settingFiles, withMovedFiles } from '../../../harness/protocol-settings.js';

const name = z.string().min(1).max(1_000);
const names = z.array(name).min(1).readonly();
const settings = z.record(z.string(), z.string());
const limit = z.number().min(0).or(z.literal(Infinity));
const periods = z.array(z.strictObject({ from: z.number(), to: z.number() }));
const countedSets = z.array(
  z.strictObject({
    group: count,
    positions: z.array(count),
    share: z.number().min(0).max(1),
    losses: periods,
    electionGaps: periods,
  }),
);
const patterns = z.array(eventPattern).readonly();

/**
 * The jobs that a remote worker accepts. None of them contains code or names an output file, and unknown keys are
 * refused. A mutant is only an index into the list that the worker derives from its own files.
 */
export const remoteJobSchema = z.discriminatedUnion('kind', [
  z.strictObject({
    kind: z.literal('seeds'),
    target: name,
    settings,
    bug: name.optional(),
    seeds: names,
    swarm: z.literal(true),
    limitMs: count.optional(),
    announcesSteps: z.boolean().optional(),
    foldsTotals: z.boolean().optional(),
    coverageId: name.optional(),
  }),
  z.strictObject({
    kind: z.literal('measure'),
    attempt: z.uuid().optional(),
    target: name,
    listedAs: z.enum(['scenario', 'experiment']),
    settings,
    seed: name,
    timers: z.array(
      z.strictObject({ marks: patterns, after: patterns, from: z.enum(['first', 'last']), sameNode: z.boolean() }),
    ),
    outageAfter: z.number().min(0).optional(),
    thresholds: z.strictObject({ outageAfter: z.number().min(0), partOutageAfter: z.number().min(0) }).optional(),
    context: z
      .strictObject({
        counted: countedSets,
        countedByRequest: z.record(name, countedSets),
        clientSites: z.array(name),
        nodeSites: z.array(name),
      })
      .optional(),
    skipsSteady: z.boolean().optional(),
  }),
  z.strictObject({
    kind: z.literal('zoo'),
    protocol: name,
    bug: name.nullable(),
    campaigns: z.array(names),
    shrinkRuns: count,
  }),
  z.strictObject({
    kind: z.literal('generic-bug'),
    protocol: name,
    bug: name,
    seed: name,
    behind: z.enum(FRONT_PARTS).optional(),
    limits: z.strictObject({ seconds: limit, failures: limit }),
  }),
  z.strictObject({
    kind: z.literal('generic-control'),
    protocol: name,
    seed: name,
    seeds: count,
    behind: z.enum(FRONT_PARTS).optional(),
  }),
  z.strictObject({
    kind: z.literal('trials'),
    targets: names,
    mutant: z.int().min(-1),
    trials: z.array(z.strictObject({ scenario: count, seed: name, stepsMax: limit, both: z.boolean() })).min(1),
  }),
]) as z.ZodType<RemoteJob>;

const REMOTE_KINDS = ['seeds', 'measure', 'zoo', 'generic-bug', 'generic-control', 'trials'] as const;

export type RemoteJob = Extract<Job, { kind: (typeof REMOTE_KINDS)[number] }>;

/** True if the job belongs on a remote worker. The others are short, depend on each other, or use local files. */
export function isRemote(job: Job): job is RemoteJob {
  return job.kind === 'seeds'
    ? job.swarm && job.stored === undefined && job.hung === undefined
    : (REMOTE_KINDS as readonly string[]).includes(job.kind);
}

/** The source code that a job loads in addition to splitbrain's build. */
export interface JobSources {
  /** Scenario files, scripts and the protocols that settings name, relative to the working directory. */
  readonly files: readonly string[];
  /** Built-in protocols whose source files are mutated. */
  readonly protocols: readonly string[];
}

export function isScenarioFile(target: string): boolean {
  return isYaml(target) || isCodeFile(target) || isScript(target);
}

/** The name of a catalogue scenario has a slash. */
function isProtocolName(target: string): boolean {
  return !isScenarioFile(target) && !target.includes('/');
}

export function subjectOf(job: RemoteJob): JobSources {
  const targets = 'targets' in job ? job.targets : 'target' in job ? [job.target] : [];
  return {
    files: [...targets.filter(isScenarioFile), ...('settings' in job ? settingFiles(job.settings) : [])],
    protocols: job.kind === 'trials' ? targets.filter(isProtocolName) : [],
  };
}

export function subjectKey({ files, protocols }: JobSources): string {
  return JSON.stringify([files, protocols]);
}

/** Makes the paths in a job relative to the working directory, which differs between machines. */
export function withRelativePaths(job: RemoteJob): RemoteJob {
  const relative = (target: string): string => (isAbsolute(target) ? shown(target) : target);
  if ('targets' in job) return { ...job, targets: job.targets.map(relative) };
  if (!('target' in job)) return job;
  return { ...job, target: relative(job.target), settings: withMovedFiles(job.settings, relative) };
}

/** Names a job in a message. */
export function jobText(job: RemoteJob, seedIndex: number): string {
  if (job.kind === 'seeds') return `seed ${job.seeds[seedIndex]} of ${job.target}`;
  if (job.kind === 'measure') return `seed ${job.seed} of ${job.target}`;
  if (job.kind === 'trials') return `${job.mutant < 0 ? 'the original code' : 'a mutant'} of ${job.targets.join(' ')}`;
  return 'bug' in job && job.bug !== null ? `${job.protocol} with the bug ${job.bug}` : job.protocol;
}
