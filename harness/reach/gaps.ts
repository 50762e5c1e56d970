import { isFaultKind, kindOf } from '../../engine/faults/fault.js';
import type { NotChecked } from '../../engine/index.js';
import { SCALE_METRICS, type Reach, type ReachDimension, type ScaleMetric } from './reach.js';
import { editAdvice } from '../wording/edit-advice.js';
import { nameList } from '../wording/name-list.js';

/**
 * Decides whether a gap competes for the few lines of a short report:
 * - `urgent`: it comes first, because a part of the test did not take place, or every run misses a whole class of bugs;
 * - `major`: it can hide a common bug;
 * - `idle`: a check that had no input;
 * - `middle`: if a campaign has few other gaps, and its user can close it;
 * - `minor`: never, because most results have the gap. It is only counted.
 */
export type GapRank = 'urgent' | 'major' | 'idle' | 'middle' | 'minor';

/** The source of a result: runs without fuzzing, a campaign with random faults, or the sweep of `model: self`. */
export type GapSubject = 'run' | 'campaign' | 'sweep';

export interface Gap extends NotChecked {
  readonly rank: GapRank;
  /** The way to close the gap, unless the reason already includes it. */
  readonly remedy?: string | undefined;
}

/** The remedies that need no edit of the scenario. */
export const COMMAND_REMEDIES = { fuzz: 'use fuzz', moreSeeds: 'run more seeds' } as const;

interface GapRule {
  readonly dimension: ReachDimension;
  /** The name of the gap under `not checked`. */
  readonly check: string;
  /** A name is a gap only if it was done in this dimension. Otherwise, an earlier rule has already reported it. */
  readonly among?: ReachDimension;
  /** The gap is reported only if this holds, for the same reason. */
  readonly applies?: (reach: Reach) => boolean;
  /** Selects the names for this rule, if a dimension has several. */
  readonly only?: (name: string, reach: Reach) => boolean;
  readonly some: (names: string, missing: readonly string[], reach: Reach) => string;
  /** An edit of the scenario, which follows the reason in every report. */
  readonly edit?: string | ((missing: readonly string[], reach: Reach) => string | undefined);
  /** Replaces `some` if nothing was done in the dimension. */
  readonly none?: string;
  readonly rank: GapRank;
  /** Raises the rank to `major`. */
  readonly isMajor?: (missing: readonly string[], reach: Reach) => boolean;
  readonly remedy?: string | Readonly<Partial<Record<GapSubject, Remedy>>>;
}

type Remedy = string | ((missing: readonly string[], reach: Reach) => string);

const hasHistory = ({ scale }: Reach): boolean => scale.overlappingRequests !== undefined;
const hasFaults = ({ done }: Reach): boolean => done.faults !== undefined;
const hasCrashes = ({ done }: Reach): boolean => done.faults?.includes('crash') === true;

/** True for a variant within a family that was injected, as `slow` is of `pause`. The planner seldom draws those. */
function isRareFault(name: string, { done }: Reach): boolean {
  const family = familyOfKind(name);
  return family !== name && done.faults?.includes(family) === true;
}

function familyOfKind(name: string): string {
  return isFaultKind(name) ? kindOf({ do: name }).family : name;
}

/**
 * Reports count faults by family, so `pause ×1` may be a `slow` fault, although no `pause` fault was injected. Likewise,
 * `link ×1` may be a delay with which `model: self` chooses an interleaving.
 */
function variantsText(missing: readonly string[], { done }: Reach): string {
  const variants = (done.faults ?? []).filter((name) => missing.includes(familyOfKind(name)));
  const texts = variants.map((name) => `the ${familyOfKind(name)} variant ${name}`);
  if (done.interleavings?.some((family) => missing.includes(family)) === true)
    texts.push('short delays that order the requests');
  return texts.length === 0 ? '' : `, apart from ${nameList(texts, 'and')}`;
}

function excludedAmong(faults: readonly string[], { possible }: Reach): string[] {
  return faults.filter((name) => possible.excludedFaults?.includes(name) === true);
}

function remedyForUninjected(missing: readonly string[], reach: Reach): string {
  const excluded = excludedAmong(missing, reach);
  if (excluded.length === 0) return COMMAND_REMEDIES.moreSeeds;
  if (excluded.length === missing.length) return 'allow them in "swarm"';
  return `allow ${nameList(excluded, 'and')} in "swarm", and ${COMMAND_REMEDIES.moreSeeds}`;
}

/** The faults that expose most bugs: those of durability, of retries and of reconnecting. */
const BASIC_FAULTS = new Set(['crash', 'link', 'partition']);

/** The most important gap comes first. */
const RULES: readonly GapRule[] = [
  {
    dimension: 'compared',
    among: 'succeeded',
    check: 'replies',
    some: () => 'no check compares the replies that the clients got',
    edit: 'add "check"',
    rank: 'major',
  },
  {
    dimension: 'succeeded',
    among: 'sent',
    check: 'successful requests',
    some: (names) => `${names} never succeeded`,
    rank: 'major',
    remedy: 'check the arguments',
  },
  {
    dimension: 'setAside',
    check: 'requests set aside',
    some: (names) => `no client sent ${names}, which never succeeded (see check.neverSucceeded)`,
    // No number of seeds tests these requests, and the user has not chosen to leave them out.
    rank: 'urgent',
  },
  {
    dimension: 'effects',
    among: 'succeeded',
    check: 'effects',
    some: (names) => `no result depended on an update by ${names}`,
    edit: 'check its arguments',
    rank: 'major',
  },
  {
    dimension: 'repeatedEffects',
    among: 'effects',
    check: 'later updates',
    some: (names) => `no result depended on any ${names} after the first of its key`,
    edit: (missing, { possible }) =>
      missing.every((name) => possible.uniqueValues?.includes(name)) ? undefined : 'vary the values with $unique',
    rank: 'major',
  },
  {
    dimension: 'secondExecutions',
    among: 'retried',
    applies: ({ runs }) => runs > 1,
    check: 'second executions',
    some: (names) => `a retried ${names} only overwrites, so a second execution is hard to see`,
    rank: 'major',
    remedy: 'an append shows it',
  },
  {
    dimension: 'transactions',
    applies: (reach) => hasHistory(reach) && reach.done.succeeded !== undefined,
    check: 'transactions',
    some: (patterns) => `no transaction ${patterns} (each $key of an operation is the same key)`,
    rank: 'major',
  },
  {
    dimension: 'sent',
    only: (name, { possible }) => possible.setAside?.includes(name) !== true,
    check: 'requests',
    some: (names) => `no client sent ${names}`,
    none: 'no request was sent',
    rank: 'middle',
    isMajor: (_, { done }) => done.sent === undefined,
    remedy: 'add to clients.operations',
  },
  {
    dimension: 'logMarks',
    check: 'log lines',
    some: (names) => `no line matched the pattern for ${names} in "logs"`,
    rank: 'major',
  },
  {
    dimension: 'faults',
    only: (name, reach) => !isRareFault(name, reach),
    check: 'faults',
    some: (names, missing, reach) => `no ${names} fault was injected${variantsText(missing, reach)}`,
    rank: 'middle',
    isMajor: (missing) => missing.some((name) => BASIC_FAULTS.has(name)),
    remedy: {
      run: (missing, reach) =>
        excludedAmong(missing, reach).length < missing.length
          ? COMMAND_REMEDIES.fuzz
          : `allow them in "swarm", and ${COMMAND_REMEDIES.fuzz}`,
      campaign: remedyForUninjected,
      sweep: 'with a swarm, model: self injects crash and link; the others need a model',
    },
  },
  {
    dimension: 'succeededAfterFault',
    among: 'succeeded',
    applies: (reach) => hasFaults(reach) && hasHistory(reach),
    check: 'requests after a fault',
    some: (names) => `no ${names} succeeded after a fault`,
    none: 'no request succeeded after a fault',
    rank: 'middle',
    remedy: { campaign: 'let the clients outlast the faults' },
  },
  {
    dimension: 'temporaryFaults',
    among: 'faults',
    check: 'ends of faults',
    some: (names) => `no ${names} fault ended`,
    rank: 'middle',
    remedy: { campaign: 'raise "until"' },
  },
  {
    dimension: 'restarted',
    applies: hasCrashes,
    check: 'restarts',
    some: (names) => `no restart of ${names} happened`,
    none: 'no node restarted',
    rank: 'middle',
    isMajor: (_, { done }) => done.restarted === undefined,
    remedy: { run: 'give a crash a "for"', campaign: COMMAND_REMEDIES.moreSeeds },
  },
  {
    dimension: 'powerFailures',
    applies: (reach) => hasCrashes(reach) && reach.done.powerFailures === undefined,
    check: 'power failures',
    some: (names) => `no crash cut the power to the files of ${names}, so a missing sync would pass`,
    rank: 'major',
    remedy: {
      run: 'give a crash "scope: machine"',
      campaign: 'allow crashes with "scope: machine", or run more seeds',
      sweep: 'model: self kills only processes; also fuzz with a model such as register',
    },
  },
  {
    dimension: 'recoveryMarks',
    applies: (reach) => reach.runs > 1 && reach.done.restarted !== undefined,
    check: 'recovery',
    some: (names) => `no run reached ${names}, so that path of the recovery is untested`,
    rank: 'major',
  },
  {
    dimension: 'permanentFaults',
    among: 'faults',
    check: 'permanent faults',
    some: (names) => `no ${names} was permanent`,
    rank: 'minor',
  },
  {
    dimension: 'failed',
    among: 'sent',
    // In most systems some request cannot fail, so only a run or a campaign without any error is reported.
    applies: (reach) => hasHistory(reach) && reach.done.failed === undefined,
    check: 'errors',
    some: () => 'no request failed',
    rank: 'minor',
  },
  {
    dimension: 'retried',
    among: 'sent',
    check: 'retries',
    some: (names) => `no ${names} was sent again after a fault`,
    none: 'no request was sent again after a fault',
    rank: 'minor',
  },
  {
    dimension: 'faults',
    only: isRareFault,
    check: 'rare faults',
    some: (names) => `no ${names} fault was injected`,
    edit: 'see swarm.kinds',
    rank: 'minor',
  },
];

/** The words for a maximum of one, and the noun for a higher one. */
const SCALE_WORDS: Readonly<Record<ScaleMetric, readonly [one: string, many: string]>> = {
  servers: ['only one server', 'servers'],
  answeringServers: ['only one server answered', 'answering servers'],
  clients: ['only one client', 'clients'],
  overlappingRequests: ['no requests overlapped', 'overlapping requests'],
  keys: ['only one key', 'keys'],
};

/** The gap for a maximum of one. A single client cannot overlap its requests, so that gap covers both. */
const MINIMAL_SCALE: Readonly<Record<ScaleMetric, Omit<Gap, 'reason'>>> = {
  servers: { check: 'replication', rank: 'major', remedy: 'add one to "nodes"' },
  answeringServers: { check: 'replication', rank: 'major', remedy: 'if others may, set clients.target to random' },
  clients: { check: 'clients', rank: 'minor' },
  overlappingRequests: { check: 'concurrency', rank: 'major', remedy: 'raise clients.count' },
  keys: { check: 'keys', rank: 'minor' },
};

/**
 * Subtracts what was done from what was possible.
 *
 * @param listed the checks that the report already lists, such as `request pay` with the error that it always got
 */
export function reachGaps(reach: Reach, listed: readonly NotChecked[]): NotChecked[] {
  return ruleGaps(reach, listed, 'campaign').map(({ check, reason }) => ({ check, reason }));
}

/** Returns the gaps of `reachGaps` and those of a minimal scale, each with its rank and remedy. */
export function rankedGaps(reach: Reach, listed: readonly NotChecked[], subject: GapSubject): Gap[] {
  return [...ruleGaps(reach, listed, subject), ...minimalScaleGaps(reach, subject)];
}

function ruleGaps(reach: Reach, listed: readonly NotChecked[], subject: GapSubject): Gap[] {
  const { possible, done } = reach;
  const isListed = (request: string): boolean => listed.some(({ check }) => check === `request ${request}`);
  return RULES.flatMap((rule) => {
    const { dimension, check, among, only, applies, some, edit, none, isMajor, remedy } = rule;
    const missing = (possible[dimension] ?? [])
      .filter((name) => done[dimension]?.includes(name) !== true && only?.(name, reach) !== false)
      .filter((name) => among === undefined || done[among]?.includes(name) === true)
      .filter((name) => dimension !== 'succeeded' || !isListed(name));
    if (missing.length === 0 || applies?.(reach) === false) return [];
    const isEmpty = none !== undefined && done[dimension] === undefined;
    const names = nameList(missing, dimension === 'succeeded' ? 'and' : 'or');
    const ownEdit = typeof edit === 'function' ? edit(missing, reach) : edit;
    const advice = ownEdit === undefined ? '' : editAdvice(reach, ` (${ownEdit})`);
    const ownRemedy = typeof remedy === 'object' ? remedy[subject] : remedy;
    return {
      check,
      reason: isEmpty ? none : some(names, missing, reach) + advice,
      rank: isMajor?.(missing, reach) === true ? 'major' : rule.rank,
      remedy: typeof ownRemedy === 'function' ? ownRemedy(missing, reach) : ownRemedy,
    };
  });
}

/** True for a gap such as `only one server`, which may be the system's design rather than a limit of the test. */
export function isOfScale({ check }: NotChecked): boolean {
  return Object.values(MINIMAL_SCALE).some((gap) => gap.check === check);
}

/** Clients that follow a leader meet the other servers in a campaign, which replaces the leader and varies their target. */
function remedyForOneAnswering({ possible }: Reach, subject: GapSubject): string | undefined {
  if (possible.targetPolicy?.includes('random') === true) return undefined;
  const followsLeader = possible.targetPolicy?.includes('leader') === true;
  return subject === 'run' && followsLeader ? COMMAND_REMEDIES.fuzz : MINIMAL_SCALE.answeringServers.remedy;
}

function minimalScaleGaps(reach: Reach, subject: GapSubject): Gap[] {
  // A second server would add nothing to a system without messages.
  const isByDesign = (metric: ScaleMetric): boolean =>
    metric === 'servers' && reach.possible.withoutMessages !== undefined;
  return scaleMetrics(reach)
    .filter((metric) => reach.scale[metric] === 1 && !isByDesign(metric))
    .map((metric) => ({
      ...MINIMAL_SCALE[metric],
      reason: SCALE_WORDS[metric][0],
      ...(metric === 'answeringServers' && { remedy: remedyForOneAnswering(reach, subject) }),
    }));
}

/** Describes the largest runs, such as `only one client; at most 3 servers and 2 keys`. */
export function scaleGaps(reach: Reach): NotChecked[] {
  const { minimal, larger } = scaleWords(reach);
  const bounds = larger.length === 0 ? [] : [`at most ${nameList(larger, 'and')} in one run`];
  const reasons = [...minimal, ...bounds];
  return reasons.length === 0 ? [] : [{ check: 'larger scale', reason: reasons.join('; ') }];
}

/** Puts the gaps of a single run into one entry. Of its scale, only a lack of concurrency is worth a mention. */
export function runGaps(reach: Reach, listed: readonly NotChecked[]): NotChecked[] {
  const reasons = [...reachGaps(reach, listed).map(({ reason }) => reason), ...scaleWords(reach).minimal];
  return reasons.length === 0 ? [] : [{ check: 'reach', reason: reasons.join('; ') }];
}

function scaleMetrics({ scale, possible }: Reach): ScaleMetric[] {
  // A program that takes neither requests nor faults, such as `go test`, is not a server.
  if (possible.sent === undefined && possible.faults === undefined) return [];
  const { servers = 0, answeringServers = 0 } = scale;
  const isRedundant = (metric: ScaleMetric): boolean =>
    metric === 'answeringServers' && (answeringServers > 1 || servers === 1);
  return SCALE_METRICS.filter((metric) => (scale[metric] ?? 0) > 0 && !isRedundant(metric));
}

function scaleWords(reach: Reach): Record<'minimal' | 'larger', string[]> {
  const { scale } = reach;
  const metrics = scaleMetrics(reach);
  return {
    minimal: metrics.filter((metric) => scale[metric] === 1).map((metric) => SCALE_WORDS[metric][0]),
    larger: metrics
      .filter((metric) => scale[metric]! > 1)
      .map((metric) => `${scale[metric]} ${SCALE_WORDS[metric][1]}`),
  };
}
