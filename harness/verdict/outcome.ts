import type { NotChecked } from '../../engine/index.js';
import { checksNothing } from '../check/checks-nothing.js';
import { isPrecondition } from '../check/coverage.js';
import type { RunVerdict } from '../check/scenario-run.js';
import { concludedTotals, idleRequiredCheck, rareFinalChecks, type CheckTotal } from './check-totals.js';
import type { Evidence } from './evidence.js';
import { describeGap, GAP_CODES, gapFinding, type GapFinding } from './finding.js';

/** The obligations of a command or a test, beyond those of every run. */
export interface Asked {
  /** True if a result without any check is undecided. */
  readonly needsCheck: boolean;
  /** True if a search has chosen the runs, and so must have reached each required check and a change of members. */
  readonly isSearch: boolean;
  /** True if the seeds were enough to try every claim. */
  readonly triesClaims: boolean;
  /** The fraction of the runs that may be undecided. */
  readonly undecidedMax: number;
}

/** A checker's budget can run out for any correct system. */
export const FEW_UNDECIDED = 0.05;

export const ONE_RUN: Asked = { needsCheck: false, isSearch: false, triesClaims: false, undecidedMax: 0 };
/** Several runs of a scenario as it is written. */
export const PLAIN_SEEDS: Asked = { ...ONE_RUN, needsCheck: true };
/** Runs that were chosen for another purpose than coverage: a list of seeds, or the sample of a study. */
export const CHOSEN_RUNS: Asked = { ...ONE_RUN, undecidedMax: FEW_UNDECIDED };
export const CAMPAIGN: Asked = { needsCheck: true, isSearch: true, triesClaims: true, undecidedMax: FEW_UNDECIDED };

/** Any this many consecutive seeds try every claim. */
export const CLAIM_SEEDS = 20;

/** @param consecutiveSeeds 0 for a shard, whose seeds have gaps between them */
export function askedOfCampaign(consecutiveSeeds: number): Asked {
  return { ...CAMPAIGN, triesClaims: consecutiveSeeds >= CLAIM_SEEDS };
}

export interface Outcome {
  /** ✓, ✗ or ?. */
  readonly verdict: RunVerdict;
  /** The main reason for ?. */
  readonly gap?: GapFinding;
}

/** The only source of ✓, ✗ and ?, for commands, tests, grades and pages. */
export function outcomeOf(evidence: Evidence, asked: Asked): Outcome {
  if (evidence.findings.some(({ kind }) => kind === 'violation')) return { verdict: 'violation' };
  const checks = concludedTotals(evidence.checks);
  const [gap] = [
    ...evidence.findings.filter((finding) => finding.kind === 'gap'),
    ...checks.flatMap((total) => (total.runs === 0 ? (missedObligation(total, asked) ?? []) : [])),
    ...undecidedRuns(evidence, asked),
    ...(asked.isSearch ? gapsOfSearch(evidence, checks) : []),
    ...(asked.needsCheck && lacksCheck(checks) ? [gapFinding('nothing-checked')] : []),
  ].toSorted((a, b) => GAP_CODES.indexOf(a.code) - GAP_CODES.indexOf(b.code));
  return gap === undefined ? { verdict: 'ok' } : { verdict: 'undecided', gap };
}

/** Returns the fields in which a report gives an outcome. */
export function outcomeFields({ verdict, gap }: Outcome): { verdict: RunVerdict; whyUndecided?: string } {
  return gap === undefined ? { verdict } : { verdict, whyUndecided: describeGap(gap) };
}

/** Returns the gap if this entry of `notChecked` is something that the user has asked for. */
export function missedObligation({ check, code }: Omit<NotChecked, 'reason'>, asked: Asked): GapFinding | undefined {
  switch (code) {
    case 'real-reading':
    case 'disabled-bug':
    case 'unknown-node':
    case 'unchanged-members':
    case 'no-effect':
    case 'written-fault':
    case 'unmeasured':
    case 'unseen-value':
      return gapFinding(code, check);
    case 'unrequested-change':
      return asked.isSearch ? gapFinding(code, check) : undefined;
    case 'claim':
      return asked.triesClaims ? gapFinding(code, check) : undefined;
    default:
      return undefined;
  }
}

function undecidedRuns({ runs, undecidedRuns: count }: Evidence, { undecidedMax }: Asked): GapFinding[] {
  if (count <= undecidedMax * runs) return [];
  return [gapFinding(undecidedMax > 0 ? 'many-undecided-runs' : 'undecided-runs')];
}

function gapsOfSearch({ runs, undecidedRuns: undecided }: Evidence, checks: readonly CheckTotal[]): GapFinding[] {
  const idle = idleRequiredCheck(checks);
  if (idle !== undefined) return [gapFinding(undecided > 0 ? 'undecided-runs' : 'idle-check', idle.check)];
  return rareFinalChecks(checks, runs).map(({ check }) => gapFinding('rare-final-check', check));
}

function lacksCheck(checks: readonly CheckTotal[]): boolean {
  const performed = checks.filter((total) => total.runs > 0 && !isPrecondition(total)).map(({ check }) => check);
  return checksNothing(performed) && !checks.some(({ code }) => code === 'no-check-needed');
}
