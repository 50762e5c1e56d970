/**
 * `splitbrain/fast-check`: generate clusters, workloads and faults with fast-check.
 *
 * @module splitbrain/fast-check
 */
import * as fc from 'fast-check';
import { KeptResults } from '../../engine/clients/kept-results.js';
import { requestsOf } from '../../engine/operations/requests-of.js';
import { filledIn } from '../../engine/operations/template.js';
import { keyName, usualArguments } from '../../engine/clients/workload.js';
import type { FaultFamily, Micros, NodeSelector } from '../../engine/index.js';
import { isComposed, partsOf } from '../../engine/layout/parts-of.js';
import { byzantineLimits } from '../../harness/swarm/byzantine-limits.js';
import { kindsOf } from '../../engine/protocol/request-kinds.js';
import { REQUEST_PREFIX } from '../../engine/protocol/runtime.js';
import { qualified } from '../../engine/protocol/system-layout.js';
import type { Scenario, ScenarioInput } from '../../harness/index.js';
import { entryProtocol } from '../../harness/schema/parts.js';
import { planSchema } from '../../harness/schema/schema.js';
import { allowedFaults } from '../../harness/swarm/allowed-faults.js';
import { withoutWorkload } from '../../analysis/diagnosis/shrink/explicit-plan.js';
import type { OneRun } from './test-support/one-run.js';
import { firstRequestTime, hasExperiments, recoveryTime, settleTime } from '../../programs/web/self/index.js';
import { hasWorkload } from '../../engine/operations/has-workload.js';
import { definedFields } from '../../base/maps.js';
import { UsageError } from '../../base/errors.js';

type ScriptEntry = NonNullable<ScenarioInput['script']>[number];
type Fault = NonNullable<ScenarioInput['faults']>[number];
type Plan = NonNullable<OneRun['plan']>;

/** Inclusive bounds on a generated size. */
export interface Bounds {
  readonly min?: number;
  readonly max?: number;
}

/** Arbitraries that replace the defaults of {@link runs}. */
export interface RunParts {
  /** Default: `clusters(scenario)`. */
  readonly nodes?: fc.Arbitrary<number | string[]>;
  /** Default: `workloads(scenario)`. */
  readonly script?: fc.Arbitrary<ScriptEntry[]>;
  /** Default: `faultPlans(scenario)`. */
  readonly faults?: fc.Arbitrary<Fault[]>;
}

const US_PER_MS = 1_000;
/** Faults start within this fraction of the run. The rest is left for the system to recover. */
const INJECTION_WINDOW = 0.6;
const LONGEST_OUTAGE = 0.2;
/** The smallest cluster that still has a majority when one node is down. */
const SMALL_CLUSTER_SIZE = 3;
/**
 * The maximum number of keys in a generated workload. With more keys, a short workload would rarely touch the same key
 * twice.
 */
const KEYS_MAX = 2;
/** `model: self` runs every serial order, so it needs a few requests that overlap. */
const BURST = { operations: 3, ms: 10 };

/**
 * Generates cluster sizes. By default, they range from 3 to the scenario's own size, because the scenario's options may
 * not suit a larger cluster. If the scenario refers to nodes by name, or has parts, its cluster is kept unchanged.
 */
export function clusters(scenario: Scenario, { min, max }: Bounds = {}): fc.Arbitrary<number | string[]> {
  const { nodes, input } = scenario;
  const { faults: _, script, ...world } = input;
  // Every node that the scenario names must exist, including nodes named in the protocol's options.
  if (typeof nodes !== 'number') return fc.constant([...nodes]);
  if (/"n\d+"/.test(JSON.stringify(hasWorkload(scenario.clients) ? world : { ...world, script })))
    return fc.constant(nodes);
  return fc.integer({ min: min ?? Math.min(SMALL_CLUSTER_SIZE, nodes), max: max ?? nodes });
}

/**
 * Generates scripts of 0 to 20 operations (by default), using the request types that the scenario's clients send.
 * Arguments are filled in as in `run` and `fuzz`. An operation with follow-up requests (`then`) counts as one
 * operation. If the scenario has a `script` but no workload, subsets of that script are generated instead. With
 * `model: self`, up to three operations start within 10 ms.
 */
export function workloads(scenario: Scenario, bounds: Bounds = {}): fc.Arbitrary<ScriptEntry[]> {
  const { clients, until, protocol, input } = scenario;
  const isBurst = hasExperiments(scenario);
  const { min = 0, max = isBurst ? Math.max(min, BURST.operations) : 20 } = bounds;
  if (clients?.session !== undefined)
    throw new UsageError(
      'session',
      `cannot generate the requests of ${scenario.name}, because its session makes them`,
      'use testScenario, or pass runs() an arbitrary for script',
    );
  if (!hasWorkload(clients)) {
    const script = input.script ?? [];
    return fc
      .subarray([...script], { minLength: Math.min(min, script.length), maxLength: Math.min(max, script.length) })
      .filter((subset) => keepsWhatItUses(subset, script));
  }
  const kinds = clients!.operations.filter(({ weight = 1 }) => weight > 0);
  // When the nodes are divided into groups, each group has its own keys. The names of those keys are internal to the
  // engine, so in that case only the first key is used.
  const keys = scenario.groupSize === undefined ? Math.min(clients!.keys ?? 1, KEYS_MAX) : 1;
  const operation = fc
    .record({
      at: isBurst
        ? fc.nat(BURST.ms).map((ms) => `${firstRequestTime(scenario) / US_PER_MS + ms}ms`)
        : startTimes(until, 1),
      client: fc.integer({ min: 1, max: Math.max(1, clients!.count) }),
      kind: fc.constantFrom(...kinds),
      key: fc.integer({ min: 0, max: keys - 1 }),
    })
    .map(({ at, client, kind, key }) =>
      // If several requests of a client have the same time, the client sends them one after another.
      requestsOf([kind]).map(
        ({
          request,
          args = usualArguments(request, kindsOf(entryProtocol(scenario, protocol), request)),
          keep,
          target,
        }) => {
          // In a script, `$key` always expands to the first key, so any other key must be named explicitly.
          const filled = filledIn(args, (variable) => (variable === '$key' && key > 0 ? keyName(key) : variable));
          return {
            at,
            client: kind.by?.[client % kind.by.length] ?? `c${client}`,
            request,
            args: filled,
            ...definedFields({ keep, target }),
          } as ScriptEntry;
        },
      ),
    );
  return fc.array(operation, { minLength: min, maxLength: max }).map((operations) => operations.flat());
}

/** False if an operation in `subset` uses a saved result, such as `$found`, whose operation has been left out. */
function keepsWhatItUses(subset: readonly ScriptEntry[], script: readonly ScriptEntry[]): boolean {
  const namesIn = (operations: readonly ScriptEntry[]): string[] => operations.flatMap(({ keep }) => keep ?? []);
  const kept = namesIn(subset);
  const lost = new KeptResults(new Set(namesIn(script).filter((name) => !kept.includes(name))));
  const usesLost = (value: unknown): boolean =>
    typeof value === 'object' && value !== null
      ? Object.values(value).some(usesLost)
      : typeof value === 'string' && value.startsWith('$') && lost.has(value);
  return !subset.some(({ args }) => usesLost(args));
}

/**
 * Generates lists of 0 to 6 faults (by default), using the fault types that the scenario's `swarm` setting allows.
 * Every fault has a limited duration.
 */
export function faultPlans(scenario: Scenario, { min = 0, max = 6 }: Bounds = {}): fc.Arbitrary<Fault[]> {
  const { until, protocol } = scenario;
  const { families } = allowedFaults(scenario);
  const traitors = byzantineLimits(scenario).flatMap(({ nodes, fuzzed }) => nodes.slice(0, fuzzed));
  if (families.length + traitors.length === 0) return fc.constant([]);
  const target = fc.constantFrom<NodeSelector[]>(...targetsOf(scenario), { random: 1 }, { random: 2 });
  const types = [...Object.keys(protocol.onMessage), ...(isComposed(protocol) ? callTypes(scenario) : [])];
  const kinds = families.map((family) => actions(family, target, types));
  if (traitors.length > 0) kinds.push(actions('byzantine', fc.constantFrom(...traitors), types));
  const fault = fc
    .record({
      action: fc.oneof(...kinds),
      at: startTimes(until, INJECTION_WINDOW),
      for: durations(until * LONGEST_OUTAGE),
    })
    .map(({ action, ...when }) => ({ ...action, ...when }) as Fault);
  return fc.array(fault, { minLength: min, maxLength: max });
}

/** Returns a few nodes and the leader. In a composed system, returns those of each copy, and the copy as a whole. */
function targetsOf(scenario: Scenario): string[] {
  return partsOf(scenario).flatMap(({ protocol: { roles }, copies }) =>
    copies.flatMap(({ name, nodes }) => [
      ...nodes.slice(0, SMALL_CLUSTER_SIZE),
      ...(roles?.includes('leader') === true ? [qualified(name, 'leader')] : []),
      ...(name === '' ? [] : [name]),
    ]),
  );
}

/** Returns the types of the messages that carry the workload's requests and results from part to part. */
function callTypes({ clients }: Scenario): string[] {
  return [...(clients?.operations ?? []).map(({ request }) => REQUEST_PREFIX + request), 'reply:ok'];
}

/**
 * Generates runs of a scenario, each with its own cluster, operations and faults. Pass them to `expectHolds` from
 * `splitbrain/testing`, or, if the scenario runs programs, to `expectHoldsAsync`.
 *
 * @example
 * ```ts
 * import * as fc from 'fast-check';
 * import { runs } from 'splitbrain/fast-check';
 * import { scenarioNamed, type Scenario } from 'splitbrain/scenarios';
 * import { expectHolds } from 'splitbrain/testing';
 *
 * const scenario = scenarioNamed('abd/happy-path') as Scenario;
 * const property = fc.property(runs(scenario), (run) => expectHolds(scenario, run));
 * await fc.assert(property, { numRuns: 5, seed: 1 });
 * ```
 */
export function runs(scenario: Scenario, parts: RunParts = {}): fc.Arbitrary<OneRun> {
  const { nodes = clusters(scenario), script = workloads(scenario), faults = faultPlans(scenario) } = parts;
  const { input } = scenario;
  const own = Object.fromEntries(
    Object.entries(input).filter(([field]) => field in planSchema.shape && field !== 'parts'),
  ) as unknown as Plan;
  const clients = own.clients && { clients: { ...withoutWorkload(own.clients), count: 0 } };
  const allowed = allowedFaults(scenario);
  const settling = scenario.selfCheck && {
    until: scenario.until + recoveryTime(scenario) + settleTime(scenario.selfCheck, true),
  };
  const mayDuplicate = allowed.duplicates && allowed.families.includes('link');
  const duplicatePercent = fc.integer({ min: 0, max: mayDuplicate ? 20 : 0 });
  return fc
    .record({ seed: fc.integer({ min: 1, max: 1_000 }), nodes, script, faults, duplicatePercent })
    .map(({ seed, duplicatePercent, ...drawn }) => {
      const network = duplicatePercent === 0 ? {} : { network: { ...own.network, duplicate: duplicatePercent / 100 } };
      const plan = { ...own, ...clients, ...network, ...settling, ...drawn } as Plan;
      return { seed: String(seed), plan };
    });
}

/**
 * Generates times in steps of 1% of the run. Finer steps would add little, because message latencies are random, and
 * coarse steps shrink quickly.
 */
function startTimes(until: Micros, part: number): fc.Arbitrary<string> {
  const hundredth = until / 100 / US_PER_MS;
  return fc.integer({ min: 0, max: 100 * part }).map((count) => `${Math.round(count * hundredth)}ms`);
}

/** Generates durations from 1 ms to 5 s, since a very short outage can expose bugs that a long one hides. */
function durations(longest: Micros): fc.Arbitrary<string> {
  const round = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000];
  return fc.constantFrom(...round.filter((ms) => ms === 1 || ms * US_PER_MS <= longest)).map((ms) => `${ms}ms`);
}

function actions(
  family: FaultFamily,
  target: fc.Arbitrary<NodeSelector>,
  types: readonly string[],
): fc.Arbitrary<object> {
  switch (family) {
    case 'crash':
    case 'pause':
    case 'shutdown':
    case 'fsync':
      return fc.record({ do: fc.constant(family), target });
    case 'failover':
      return fc.constant({ do: family, target: 'primary' });
    case 'byzantine':
      return fc.record({
        do: fc.constant('twin'),
        target,
        peers: fc.record({ random: fc.integer({ min: 1, max: 5 }), of: fc.constant(['all', 'clients']) }),
        amnesia: fc.boolean(),
      });
    case 'membership':
      return fc.record({ do: fc.constant('restart'), target });
    case 'partition': {
      const shape = fc.oneof(fc.record({ isolate: target }), fc.record({ from: target, to: target }));
      return fc.record({ do: fc.constant('partition'), shape });
    }
    case 'link': {
      const rule = fc.constantFrom<object[]>({ loss: 1 }, { loss: 0.3 }, { latency: '300ms' }, { hold: true });
      const type = types.length === 0 ? fc.constant([]) : fc.constantFrom(...types).map((one) => [one]);
      return fc.record({ do: fc.constant('link'), types: type, rule }, { requiredKeys: ['do', 'rule'] });
    }
    case 'clock': {
      const jump = fc.integer({ min: -50, max: 50 }).map((tenths) => `${tenths * 100}ms`);
      return fc.record({ do: fc.constant('clock'), target, jump });
    }
    case 'disk':
      return fc.record({ do: fc.constant('disk'), target, how: fc.constantFrom('slow', 'full', 'unreadable') });
  }
}
