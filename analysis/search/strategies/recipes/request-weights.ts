import { READ_SYNONYMS } from '../../../../checkers/models/register.js';
import type { OpeningPhase, Plain } from '../../../../engine/index.js';
import { withChoices } from '../../../../engine/operations/template.js';
import { historyCheckOf, sumOf, type PlanRandom, type Scenario } from '../../../../harness/search-entry.js';

type Weights = OpeningPhase['weights'];

/** A request is rare if its weight is at most this fraction of the greatest. */
const RARE_WEIGHT = 1 / 3;
const READS_PER_UPDATE = 3;
/** The probability that a random mix keeps a request, and the possible weights of one that it keeps. */
const KEPT = 0.7;
const MIXED_WEIGHTS = [1, 1, 2, 4];
/** The weight of a request that relates objects, where the others have at most 1. */
const RELATING_WEIGHT = 6;

/**
 * Applies swarm testing (Groce et al., ISSTA 2012) to the workload. One request can mask a bug in another: a `remove`,
 * for example, keeps a tree too small for a loop of renames. The reads stay, because they show the damage.
 */
export function drawRequestMix(random: PlanRandom, scenario: Scenario): Weights {
  const requests = [...usualWeights(scenario)].flatMap(([request, weight]) => (weight > 0 ? request : []));
  if (requests.length < 2) return undefined;
  const reads = readRequestsOf(scenario);
  const kept = [...reads, random.pick(requests.filter((request) => !reads.includes(request)))];
  const weightOf = (request: string): number =>
    kept.includes(request) || random.chance(KEPT) ? random.pick(MIXED_WEIGHTS) : 0;
  return Object.fromEntries(requests.map((request) => [request, weightOf(request)]));
}

/** Favours the requests that relate objects. The reads stay, and each other request is omitted from half of the runs. */
export function drawRelatingMix(random: PlanRandom, scenario: Scenario): Weights {
  const relating = relatingRequestsOf(scenario);
  const reads = readRequestsOf(scenario);
  const weightOf = (request: string, usual: number): number => {
    if (relating.includes(request)) return RELATING_WEIGHT;
    return usual > 0 && (reads.includes(request) || random.chance(0.5)) ? 1 : 0;
  };
  return Object.fromEntries([...usualWeights(scenario)].map(([request, usual]) => [request, weightOf(request, usual)]));
}

/**
 * Returns the updates that name two objects of one kind, such as a rename or a transfer. Two of them can each read the
 * object that the other writes, which is write skew (Berenson et al., SIGMOD 1995).
 */
export function relatingRequestsOf(scenario: Scenario): string[] {
  const reads = readRequestsOf(scenario);
  return (scenario.clients?.operations ?? [])
    .filter(({ request, args = null, weight = 1 }) => weight > 0 && !reads.includes(request) && hasRelatedChoices(args))
    .map(({ request }) => request);
}

/** True if two `$oneOf` lists of the arguments have a value in common. */
function hasRelatedChoices(args: Plain): boolean {
  const values: Plain[] = [];
  withChoices(args, (list) => {
    values.push(...new Set(list));
    return null;
  });
  return new Set(values).size < values.length;
}

/**
 * Varies the rare requests of a workload. For example, if one request in ten
 * transfers the leadership, two transfers hardly ever meet the same fault, and yet no leader outlasts a long fault. So
 * some walks repeat such a request, and others leave it out.
 */
export function drawRareWeights(random: PlanRandom, scenario: Scenario): Weights {
  const omitting = withoutRareRequests(scenario);
  if (omitting === undefined) return undefined;
  const repeating = { [random.pick(Object.keys(omitting))]: 2 * Math.max(...usualWeights(scenario).values()) };
  return random.weighted<Weights>([
    [1, undefined],
    [1, repeating],
    [1.5, omitting],
  ]);
}

/** Returns weights that leave out the rare requests that do not touch the data, if there are any. */
export function withoutRareRequests(scenario: Scenario): Weights {
  const weights = usualWeights(scenario);
  const rareMax = RARE_WEIGHT * Math.max(...weights.values());
  // Without its rare writes, a workload could show no stale read.
  const administrative = historyCheckOf(scenario)?.leaveOut ?? [];
  const rare = [...weights].filter(
    ([request, weight]) => administrative.includes(request) && weight > 0 && weight <= rareMax,
  );
  return rare.length === 0 ? undefined : Object.fromEntries(rare.map(([request]) => [request, 0]));
}

/**
 * Returns weights with which most requests are reads, unless they already are. A lost write shows only if a read comes
 * before the next write, and a stale read only if no unanswered write could explain it.
 */
export function mostlyReads(scenario: Scenario): Weights {
  const weights = usualWeights(scenario);
  const read = readRequestsOf(scenario).find((request) => (weights.get(request) ?? 0) > 0);
  if (read === undefined) return undefined;
  const others = sumOf([...weights], ([request, weight]) => (request === read ? 0 : weight));
  if (weights.get(read)! >= READS_PER_UPDATE * others) return undefined;
  // The new weight applies to each operation with that request.
  const operations = scenario.clients!.operations.filter(({ request }) => request === read);
  return { [read]: (READS_PER_UPDATE * others) / operations.length };
}

/** Returns the usual names of a read, and those that the scenario's check takes for one. */
export function readRequestsOf(scenario: Scenario): string[] {
  const check = historyCheckOf(scenario);
  return ['read', ...READ_SYNONYMS, ...(check === undefined || check.isTransactional ? [] : check.reads.names)];
}

function usualWeights({ clients }: Scenario): Map<string, number> {
  const weights = new Map<string, number>();
  for (const { request, weight = 1 } of clients?.operations ?? [])
    weights.set(request, (weights.get(request) ?? 0) + weight);
  return weights;
}
