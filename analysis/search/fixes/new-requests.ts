import { definedFields } from '../../../base/maps.js';
import { ms, type Micros, type OpeningPhase } from '../../../engine/index.js';
import { requestsOf } from '../../../engine/operations/requests-of.js';
import { descriptionOf, FEW_NODES, recoveryTimeOf, SeededDraws, type Scenario } from '../../../harness/search-entry.js';
import { originOf } from '../../diagnosis/repro/origin.js';
import type { Repro } from '../../diagnosis/repro/repro.js';
import { mayVaryLoad } from '../strategies/horizon.js';
import { requestsIn } from './other-requests.js';
import { timesIn } from './plan-times.js';
import { mayBeExtended, retimed, seedOfVariation, type Freedom } from './variation.js';

/*
 * A shrunk repro has the fewest requests that show its failure, so an edit passes it if it handles just those. Here, the
 * scenario's own clients send new requests of the same kinds, under the repro's faults. They choose their arguments and
 * follow their replies as in a campaign, so this also suits a workload whose requests cannot be moved.
 */

/** The facts that the variations with new requests need. They are data, so a worker can send them. */
export interface RequestSearch {
  /** The first request of each of the workload's operations, and whether the repro has a request of that operation. */
  readonly operations: readonly { readonly request: string; readonly isSaved: boolean }[];
  readonly clientsStart: Micros;
  /** The repro's smaller number of nodes, if any workload may run on it. */
  readonly nodes: number | undefined;
  readonly recoveryTime: Micros;
  readonly freedom: Freedom;
}

/** A run that ends with its requests, and the same run with time to recover. */
export interface NewRequests {
  readonly short: Repro;
  readonly whole: Repro;
}

const THINK_MEANS: readonly Micros[] = [ms(1), ms(5), ms(20), ms(50)];
const EXTRA_CLIENTS = [0, 2, 4, 6];
const WEIGHTS = [1, 1, 2, 4];
/** The requests continue for this long after the last entry of the saved plan. */
const AFTERMATHS: readonly Micros[] = [ms(200), ms(600)];

/** Returns null unless handlers have violated safety, in a scenario whose load and timing the fuzzer may choose. */
export function requestSearchOf(scenario: Scenario, repro: Repro, freedom: Freedom): RequestSearch | null {
  const { plan } = repro;
  const { timeline, hasWorkload, smallerCluster } = descriptionOf(scenario);
  if (plan === undefined || !mayBeExtended(scenario, repro) || freedom.times !== 'moved') return null;
  if (!hasWorkload || timeline.exists || !mayVaryLoad(scenario)) return null;
  const { operations, start = 0 } = scenario.clients!;
  const saved = requestsIn(repro);
  const size = typeof plan.nodes === 'number' ? plan.nodes : plan.nodes?.length;
  return {
    operations: operations
      .filter(({ weight }) => weight !== 0)
      .map((operation) => ({
        request: operation.request,
        isSaved: requestsOf([operation]).some(({ request }) => saved.has(request)),
      })),
    clientsStart: start,
    nodes: smallerCluster === 'allowed' && size !== undefined && size <= FEW_NODES ? FEW_NODES : undefined,
    recoveryTime: recoveryTimeOf(scenario),
    freedom,
  };
}

/** @param number counts on from the repro's other variations, and determines all the changes */
export function withNewRequests(repro: Repro, search: RequestSearch, number: number): NewRequests {
  const seed = seedOfVariation(number);
  const draws = new SeededDraws(seed);
  const { format, version, scenario } = repro;
  const plan = retimed(repro.plan!, search.freedom, draws);
  const end = Math.max(search.clientsStart, ...timesIn(plan)) + draws.pick('aftermath', AFTERMATHS);
  const common: Repro = {
    format,
    version,
    scenario,
    seed,
    ...definedFields(repro, ['file', 'base', 'bug', 'settings', 'property']),
    ...definedFields(plan, ['faults', 'options', 'nodeOptions', 'network', 'disk']),
    ...definedFields(search, ['nodes']),
    ...(search.freedom.isSurvivable && { survivable: true }),
    clients: { opening: drawOpening(search, end, draws) },
    origin: { ...originOf(repro), variation: number },
  };
  return {
    short: { ...common, until: end, explored: 'safety' },
    whole: { ...common, until: end + search.recoveryTime, fuzzed: true },
  };
}

/** Applies swarm testing to the requests. Most runs leave out the operations that the saved failure did not need. */
function drawOpening({ operations }: RequestSearch, until: Micros, draws: SeededDraws): OpeningPhase {
  const omitsOthers = operations.some(({ isSaved }) => isSaved) && draws.chance('only saved requests', 0.7);
  const weightOf = (request: string): number => {
    const isSaved = operations.some((operation) => operation.request === request && operation.isSaved);
    return omitsOthers && !isSaved ? 0 : draws.pick(`weight of ${request}`, WEIGHTS);
  };
  const weights = Object.fromEntries(operations.map(({ request }) => [request, weightOf(request)]));
  return {
    until,
    extraClients: draws.pick('extra clients', EXTRA_CLIENTS),
    think: { exponential: { mean: draws.pick('think', THINK_MEANS) } },
    ...(operations.length > 0 && { weights }),
    ...(draws.chance('one key', 0.6) && { keys: 1 }),
  };
}
