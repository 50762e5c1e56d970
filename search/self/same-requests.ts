import { originOf } from '../../diagnosis/repro/origin.js';
import type { Repro } from '../../diagnosis/repro/repro.js';
import { familyOf } from '../../engine/faults/fault.js';
import type { HostServices } from '../../engine/index.js';
import type { Scenario } from '../../harness/index.js';
import { startingStates } from '../../harness/self/recorded-states.js';
import type { SeedOutcome } from '../fuzz/fuzz-seed.js';
import { seedsOfTwoRounds, subjectOf } from './seed-order.js';
import { firstRoundsLength, stateOfSeed } from './state-order.js';

/**
 * Lists the seeds that try a repro's requests at every point, in the round of its origin and in the next. An edit that
 * adds a statement also adds points, and so moves the later subjects to other seeds.
 */
export function seedsOfSameRequests(scenario: Scenario, repro: Repro, host: HostServices): string[] {
  const { faults = [] } = repro.plan ?? repro;
  const requests = requestsIn(repro);
  const families = new Set(faults.map(familyOf));
  return candidateSeeds(scenario, originOf(repro).seed, host).filter((seed) => {
    const state = stateOfSeed(scenario, seed, host);
    const subject = subjectOf(state.scenario, state.config)?.subject;
    if (subject === undefined) return false;
    const hasSameFault = subject.family === undefined || families.has(subject.family);
    return hasSameFault && subject.cell.requests.every((request) => requests.has(request));
  });
}

/** Recognizes failures that need none of a repro's requests. The races of all routes violate the same property. */
export class OtherRequests {
  private readonly own: ReadonlySet<string>;
  private readonly failedGroups = new Set<string>();

  constructor(repro: Repro) {
    this.own = requestsIn(repro);
  }

  /**
   * True if a failed experiment has none of the repro's requests, or has failed without them before. For a repro of
   * `a + a`, that holds for `b + b`, and from then on for `a + b + b`, but not for `a + b`.
   */
  explain({ finding }: SeedOutcome): boolean {
    const { requests = [] } = finding ?? {};
    const others = requests.filter((request) => !this.own.has(request));
    if (others.length === 0) return false;
    const group = JSON.stringify([finding?.kind, others]);
    if (others.length === requests.length) this.failedGroups.add(group);
    return this.failedGroups.has(group);
  }
}

function requestsIn(repro: Repro): Set<string> {
  const { script = [] } = repro.plan ?? repro;
  return new Set(script.map(({ request }) => request));
}

/** Recorded states have no rounds in common, so the seeds of their first rounds are followed by the origin's own. */
function candidateSeeds(scenario: Scenario, origin: string, host: HostServices): string[] {
  if (startingStates(scenario).length === 1) {
    const { scenario: inState, config } = stateOfSeed(scenario, origin, host);
    return seedsOfTwoRounds(inState, config);
  }
  const first = Array.from({ length: firstRoundsLength(scenario, host) }, (_, i) => String(i + 1));
  return [...new Set([...first, origin])];
}
