import { usualArguments } from '../../../engine/clients/workload.js';
import type { HostServices } from '../../../engine/index.js';
import { requestsOf } from '../../../engine/operations/requests-of.js';
import { mentions } from '../../../engine/operations/template.js';
import { workloadRequests } from '../../../engine/operations/workload-requests.js';
import { nodeKindOf } from '../../../engine/protocol/node-kind.js';
import { kindsOf } from '../../../engine/protocol/request-kinds.js';
import {
  addsFaults,
  allowedEverywhere,
  experimentsOf,
  exploredProperties,
  warningKindOf,
  type Scenario,
} from '../../../harness/search-entry.js';
import { DETERMINISM } from '../../diagnosis/repro/determinism.js';
import { originOf } from '../../diagnosis/repro/origin.js';
import type { Repro, ReproOrigin } from '../../diagnosis/repro/repro.js';
import { hasRandomWorkload } from '../../diagnosis/shrink/plan-entries.js';
import { FUZZ_RUNS } from '../fuzz/default-runs.js';
import type { FuzzOptions } from '../fuzz/fuzz-seed.js';
import { seedIndex } from '../fuzz/seed-index.js';
import { strategyOf } from '../strategies/portfolio.js';
import { experimentSearchOf } from '../strategies/self-model/self-model.js';
import { changeableRequests, type ChangeableRequests } from './changed-requests.js';
import { laterSeedCount, type SystemKind } from './fix-budget.js';
import { hasFollowUps } from './follows-workload.js';
import { requestSearchOf, type RequestSearch } from './new-requests.js';
import { reportingChecks } from './reporting-checks.js';
import { freedomOf, type Freedom } from './variation.js';

/** The facts about a scenario that guide the search for a repro's failure. They are data, so a worker can send them. */
export interface FixPlan {
  readonly kind: SystemKind;
  /** Null if the repro must not be varied. */
  readonly freedom: Freedom | null;
  /** Null if the repro's requests must stay as they are. */
  readonly changeable: ChangeableRequests | null;
  /** Null if the scenario's clients cannot send new requests under the repro's faults. */
  readonly requestSearch: RequestSearch | null;
  /** The seeds that are most likely to find the failure again, starting with the seed that found it. */
  readonly seeds: readonly string[];
  /** Further seeds of the strategy that found the failure, which follow a default campaign. */
  readonly laterSeeds: readonly string[];
  /** The costly checks that a seed needs in order to show the failure. */
  readonly seedOptions: Pick<FuzzOptions, 'both' | 'warnings'>;
  /** The requests that must succeed in some seed. Otherwise, an edit may have hidden the failure by refusing them. */
  readonly neededRequests: readonly string[];
  /** See `reportingChecks`. */
  readonly reportingChecks: readonly string[] | null;
  /** True if the repro's property is a goal or a deadlock, for which only `explore` searches. */
  readonly needsExploration: boolean;
  /** The property that the scenario expects to be violated. */
  readonly expected: string | undefined;
  /** True if every seed must have a verdict. */
  readonly isStrict: boolean;
}

/** The number of consecutive seeds among which those of the origin's strategy are sought. */
const SEEDS_SCANNED = 3_000;
/** The limit on the seeds that take turns with those of a default campaign, and so delay its end. */
const SEEDS_OF_STRATEGY_MAX = 300;

export function fixPlanOf(scenario: Scenario, repro: Repro, host: HostServices): FixPlan {
  const { expects, strict = false } = scenario;
  const kind = runKindOf(scenario);
  const origin = originOf(repro);
  const related = experimentSearchOf(scenario)?.relatedSeeds(repro, host) ?? nearbySeeds(scenario, origin);
  const seeds = [origin.seed, ...related];
  const freedom = freedomOf(scenario, repro, host);
  const requestSearch = requestSearchOf(scenario, repro, freedom);
  return {
    kind,
    freedom: dependsOnRecordedReplies(scenario, repro) ? null : freedom,
    changeable: requestSearch && changeableRequests(scenario, repro, host),
    requestSearch,
    seeds,
    laterSeeds: laterSeeds(scenario, origin, new Set(seeds)),
    seedOptions: {
      both: repro.property === DETERMINISM,
      warnings: strict !== false || warningKindOf(repro.property) !== undefined,
    },
    neededRequests: neededRequests(scenario, repro),
    reportingChecks: reportingChecks(scenario, repro),
    needsExploration:
      repro.explored !== undefined && exploredProperties(scenario.protocol).includes(repro.property ?? ''),
    expected: typeof expects === 'object' ? expects.violation : undefined,
    isStrict: strict === true,
  };
}

/** Only the random workload counts, because a script may consist of requests that a correct system refuses. */
export function neededRequests(scenario: Scenario, { plan, interventions = [] }: Repro): string[] {
  const { clients, check } = scenario;
  if (clients === undefined || check?.requireInput === false || runKindOf(scenario) === 'experiments') return [];
  const workload = workloadRequests(scenario).map(({ request }) => request);
  // Nothing says which requests a session is meant to send.
  if (plan === undefined || hasRandomWorkload(plan)) return clients.session === undefined ? workload : [];
  const sent = [...(plan.script ?? []), ...interventions.filter((action) => action.do === 'request')];
  return workload.filter((name) => sent.some(({ request }) => request === name));
}

function runKindOf(scenario: Scenario): SystemKind {
  if (experimentsOf(scenario) !== undefined) return 'experiments';
  return nodeKindOf(scenario.protocol).isCostly === true ? 'programs' : 'handlers';
}

/** The nearest seeds come first, because a sweep gives neighbouring points to them. */
function nearbySeeds(scenario: Scenario, origin: ReproOrigin): string[] {
  const found = seedIndex(origin.seed) + 1;
  const first = Math.max(1, found - SEEDS_SCANNED / 2);
  const nearest = scannedFrom(first).sort((a, b) => Math.abs(a - found) - Math.abs(b - found));
  return seedsOfStrategy(scenario, origin, nearest, SEEDS_OF_STRATEGY_MAX);
}

function scannedFrom(first: number): number[] {
  return Array.from({ length: SEEDS_SCANNED }, (_, i) => first + i);
}

/** Returns the first candidates that belong to the strategy of the origin. */
function seedsOfStrategy(
  scenario: Scenario,
  origin: ReproOrigin,
  candidates: readonly number[],
  countMax: number,
): string[] {
  const { strategy = strategyOf(scenario, origin.seed).strategy.name } = origin;
  const seeds: string[] = [];
  for (const seed of candidates.map(String)) {
    if (seeds.length === countMax) break;
    if (strategyOf(scenario, seed).strategy.name === strategy) seeds.push(seed);
  }
  return seeds;
}

function laterSeeds(scenario: Scenario, origin: ReproOrigin, earlier: ReadonlySet<string>): string[] {
  const unused = scannedFrom(FUZZ_RUNS + 1).filter((seed) => !earlier.has(String(seed)));
  return seedsOfStrategy(scenario, origin, unused, laterSeedCount(runKindOf(scenario), origin));
}

/**
 * True if a repro lists requests that its clients chose because of earlier replies. With other timing, no real client
 * would send them. For example, a `put` could have the context of a version that does not exist yet. A correct system
 * may then fail. `followsWorkload` recognizes impossible follow-up requests, provided that they may be arbitrarily late.
 */
function dependsOnRecordedReplies(scenario: Scenario, { plan }: Repro): boolean {
  const { protocol, clients, script = [], swarm } = scenario;
  if (plan === undefined || hasRandomWorkload(plan)) return false;
  const operations = clients?.operations ?? [];
  const mayBeLate = addsFaults(scenario) && allowedEverywhere(scenario).families.includes('link');
  if (hasFollowUps(scenario) && (!mayBeLate || swarm?.late === false)) return true;
  return [...requestsOf(operations), ...script].some(
    ({ request, args = usualArguments(request, kindsOf(protocol, request)) }) => {
      // A compare-and-set is valid with any expected value.
      return mentions(args, '$context') || (mentions(args, '$seen') && request !== 'cas');
    },
  );
}
