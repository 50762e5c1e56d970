import {
  isEarlier,
  type Published,
  type ScenarioRun,
  type Settings,
  type StoredLabel,
} from '../../../harness/search-entry.js';
import { findDepartures, type Departure } from '../../diagnosis/explain/departures.js';
import { lostCommitsOf, type ShownLostCommit } from '../../diagnosis/explain/lost-commits.js';
import { unrecoveredParts } from '../../diagnosis/explain/unrecovered.js';
import { reproText } from '../../diagnosis/repro/repro-text.js';
import { makeRepro, type Repro } from '../../diagnosis/repro/repro.js';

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

/**
 * Collects the visualizer's data for a run. The last argument is the repro of the run, if it has one. It gives the
 * choices that were overridden instead of being drawn at random.
 */
export function pageParts(
  run: ScenarioRun,
  settings: Settings,
  saved: Pick<Repro, 'overrides' | 'others'> & StoredLabel = {},
): PageParts {
  const { overrides, others, property } = saved;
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
    ...(Object.keys(sites).length === 0 ? {} : { sites }),
    ...(unrecovered.length === 0 ? {} : { unrecovered }),
    ...(departures.length === 0 ? {} : { departures }),
    ...(lostCommits.length === 0 ? {} : { lostCommits }),
  };
  const choices = { ...(overrides === undefined ? {} : { overrides }), ...(others === undefined ? {} : { others }) };
  return { about, repro: reproText({ ...makeRepro(run, settings), ...choices }) };
}

/** Returns the site of each node and client: its region, or else its zone if no node is in two zones. */
function sitesOf({ input, zones = {} }: ScenarioRun['scenario']): Readonly<Record<string, string>> {
  const zoned = Object.entries(zones).flatMap(([zone, nodes]) => nodes.map((node) => [node, zone] as const));
  return input.network?.regions ?? (new Map(zoned).size === zoned.length ? Object.fromEntries(zoned) : {});
}
