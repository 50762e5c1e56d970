import { definedFields } from '../../../base/maps.js';
import {
  describeGap,
  gapFinding,
  isEarlier,
  type Published,
  type ScenarioRun,
  type Settings,
} from '../../../harness/search-entry.js';
import { findDepartures, type Departure } from '../../diagnosis/explain/departures.js';
import { lostCommitsOf, type ShownLostCommit } from '../../diagnosis/explain/lost-commits.js';
import { unrecoveredParts } from '../../diagnosis/explain/unrecovered.js';
import { reproText } from '../../diagnosis/repro/repro-text.js';
import { makeRepro } from '../../diagnosis/repro/repro.js';
import type { SavedRun } from '../../diagnosis/repro/run-trace.js';
import { TRACE_DIFFERS } from '../../diagnosis/repro/saved-run-difference.js';

/**
 * The data that the visualizer needs besides a run's events: a description of the run, and a repro for re-running it.
 */
export interface PageParts {
  readonly about: {
    readonly summary: string;
    readonly teaches?: string;
    readonly published?: Published;
    readonly expected: boolean;
    readonly termName?: string;
    readonly earlierRules?: EarlierRules;
    readonly replayOutcome?: ReplayOutcome;
    readonly departures?: readonly Departure[];
    readonly lostCommits?: readonly ShownLostCommit[];
  };
  readonly repro: string;
}

/** Marks a run whose repro or link was saved under earlier rules. */
export interface EarlierRules {
  /** The property whose violation the repro records, if this run lacks it. */
  readonly missingViolation?: string;
}

/** The outcome of `replay --runs 1` for a run that has no violation, but cannot pass because it differs from its file. */
export interface ReplayOutcome {
  readonly verdict: 'violation' | 'undecided';
  readonly reason: string;
}

/**
 * Collects the visualizer's data for a run. The last argument is the repro of the run, if it has one. It gives the
 * choices that were overridden instead of being drawn at random.
 */
export function pageParts(run: ScenarioRun, settings: Settings, saved: SavedRun = {}): PageParts {
  const { property } = saved;
  const replayOutcome = replayOutcomeOf(run, saved);
  const { summary, teaches, published, protocol } = run.scenario;
  const sites = sitesOf(run.scenario);
  const unrecovered = unrecoveredParts(run);
  const departures = findDepartures(run);
  const lostCommits = lostCommitsOf(run);
  const isMissing = property !== undefined && run.violations.every((violation) => violation.property !== property);
  const about = {
    summary,
    ...(teaches === undefined ? {} : { teaches }),
    ...(published === undefined ? {} : { published }),
    expected: run.expected,
    ...(protocol.termName === undefined ? {} : { termName: protocol.termName }),
    ...(isEarlier(saved) && { earlierRules: isMissing ? { missingViolation: property } : {} }),
    ...(replayOutcome && { replayOutcome }),
    ...(Object.keys(sites).length === 0 ? {} : { sites }),
    ...(unrecovered.length === 0 ? {} : { unrecovered }),
    ...(departures.length === 0 ? {} : { departures }),
    ...(lostCommits.length === 0 ? {} : { lostCommits }),
  };
  return { about, repro: reproText({ ...makeRepro(run, settings), ...keptFields(saved, replayOutcome) }) };
}

function replayOutcomeOf(run: ScenarioRun, saved: SavedRun): ReplayOutcome | undefined {
  if (run.violations.length > 0) return undefined;
  const hasChanged = saved.digest !== undefined && saved.digest !== run.result.digest;
  if (saved.isTrace && hasChanged && !isEarlier(saved)) return { verdict: 'violation', reason: TRACE_DIFFERS };
  const isOpen = saved.property !== undefined || (hasChanged && isEarlier(saved));
  const gap = gapFinding(isEarlier(saved) ? 'earlier-rules' : 'short-search');
  return isOpen ? { verdict: 'undecided', reason: describeGap(gap) } : undefined;
}

/** Returns the fields that the page's repro takes from the saved one. Exporting a run must not turn a ? into a ✓. */
function keptFields(saved: SavedRun, outcome: ReplayOutcome | undefined): object {
  const choices = {
    ...definedFields(saved, ['overrides', 'others']),
    ...(saved.online === false && { online: false }),
  };
  if (outcome === undefined) return choices;
  const result = definedFields(saved, ['property', 'stuck', 'online', 'fuzzed', 'digest', 'origin']);
  // An unlabelled file is of earlier rules too.
  return { ...choices, ...result, runtimeVersion: saved.runtimeVersion };
}

/** Returns the site of each node and client: its region, or else its zone if no node is in two zones. */
function sitesOf({ input, zones = {} }: ScenarioRun['scenario']): Readonly<Record<string, string>> {
  const zoned = Object.entries(zones).flatMap(([zone, nodes]) => nodes.map((node) => [node, zone] as const));
  return input.network?.regions ?? (new Map(zoned).size === zoned.length ? Object.fromEntries(zoned) : {});
}
