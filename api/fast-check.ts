import * as fc from 'fast-check';
import { filledIn } from '../engine/clients/template.js';
import { keyName, usualArguments } from '../engine/clients/workload.js';
import type { FaultFamily, Micros } from '../engine/index.js';
import { kindsOf } from '../engine/protocol/request-kinds.js';
import type { Scenario, ScenarioInput } from '../scenarios/index.js';
import { nodesOf } from '../scenarios/schema/scenario.js';
import { planSchema, swarmFamilies } from '../scenarios/schema/schema.js';
import type { OneRun } from './test-support/one-run.js';

type Operation = NonNullable<ScenarioInput['script']>[number];
type Fault = NonNullable<ScenarioInput['faults']>[number];
type Plan = NonNullable<OneRun['plan']>;
type Whom = Extract<Fault, { do: 'crash' }>['whom'];

export interface Bounds {
  readonly min?: number;
  readonly max?: number;
}

/** What `runs` draws, in place of the scenario's own. */
export interface RunParts {
  /** Default: `clusters(scenario)`. */
  readonly nodes?: fc.Arbitrary<number | string[]>;
  /** Default: `workloads(scenario)`. */
  readonly script?: fc.Arbitrary<Operation[]>;
  /** Default: `faultPlans(scenario)`. */
  readonly faults?: fc.Arbitrary<Fault[]>;
}

const US_PER_MS = 1_000;
/** Faults begin in this part of the run; the rest is left for the system to recover. */
const STRIKING = 0.6;
const LONGEST_OUTAGE = 0.2;
/** Fewer have no majority without one of them. */
const NODES_FEW = 3;
/** With more keys, a few operations would rarely touch the same one. */
const KEYS_FEW = 2;

/** How many nodes there are: up to as many as in the scenario, whose options may be made for so many. */
export function clusters(scenario: Scenario, { min, max }: Bounds = {}): fc.Arbitrary<number | string[]> {
  const { nodes, input } = scenario;
  const { faults: _, script, ...world } = input;
  // What a scenario names must be there, be it in the options of its protocol.
  if (typeof nodes !== 'number') return fc.constant([...nodes]);
  if (/"n\d+"/.test(JSON.stringify(hasWorkload(scenario) ? world : { ...world, script }))) return fc.constant(nodes);
  return fc.integer({ min: min ?? Math.min(NODES_FEW, nodes), max: max ?? nodes });
}

/**
 * Operations of the kinds that the scenario's own clients do, with arguments filled in as `run` and `fuzz` do. An operation with `then`
 * counts as one and adds all of its requests. A scenario that has only a `script` gives subsets of that script.
 */
export function workloads(scenario: Scenario, { min = 0, max = 20 }: Bounds = {}): fc.Arbitrary<Operation[]> {
  const { clients, until, protocol, input } = scenario;
  if (!hasWorkload(scenario)) {
    const script = input.script ?? [];
    return fc.subarray([...script], {
      minLength: Math.min(min, script.length),
      maxLength: Math.min(max, script.length),
    });
  }
  const kinds = clients!.operations.filter(({ weight = 1 }) => weight > 0);
  // Groups of nodes have keys of their own, which only the engine can name.
  const keys = scenario.groupSize === undefined ? Math.min(clients!.keys ?? 1, KEYS_FEW) : 1;
  const operation = fc
    .record({
      at: moments(until, 1),
      client: fc.integer({ min: 1, max: Math.max(1, clients!.count) }),
      kind: fc.constantFrom(...kinds),
      key: fc.integer({ min: 0, max: keys - 1 }),
    })
    .map(({ at, client, kind, key }) =>
      // A client makes requests with the same time one after the other.
      [kind, ...(kind.then ?? [])].map(
        ({ request, args = usualArguments(request, kindsOf(protocol, request)), keep }) => {
          // In a script, `$key` is always the first key.
          const filled = filledIn(args, (variable) => (variable === '$key' && key > 0 ? keyName(key) : variable));
          return {
            at,
            client: `c${client}`,
            request,
            args: filled,
            ...(keep === undefined ? {} : { keep }),
          } as Operation;
        },
      ),
    );
  return fc.array(operation, { minLength: min, maxLength: max }).map((operations) => operations.flat());
}

function hasWorkload({ clients }: Scenario): boolean {
  return clients !== undefined && clients.operations.length > 0;
}

/** Faults of the families that the scenario's `swarm` allows. All end by themselves. */
export function faultPlans(scenario: Scenario, { min = 0, max = 6 }: Bounds = {}): fc.Arbitrary<Fault[]> {
  const { until, protocol, swarm } = scenario;
  const families = swarmFamilies(swarm ?? {});
  if (families.length === 0) return fc.constant([]);
  const few = nodesOf(scenario).slice(0, NODES_FEW);
  const leader = protocol.roles?.includes('leader') === true ? ['leader'] : [];
  const whom = fc.constantFrom<Whom[]>(...few, ...leader, { random: 1 }, { random: 2 });
  const kinds = families.map((family) => actions(family, whom, Object.keys(protocol.onMessage)));
  const fault = fc
    .record({ action: fc.oneof(...kinds), at: moments(until, STRIKING), for: spans(until * LONGEST_OUTAGE) })
    .map(({ action, ...when }) => ({ ...action, ...when }) as Fault);
  return fc.array(fault, { minLength: min, maxLength: max });
}

/**
 * Runs of a scenario, each with a cluster, operations and faults of its own. `expectHolds` of `splitbrain/testing` takes them.
 *
 * @example
 * fc.assert(fc.property(runs(scenario), (run) => expectHolds(scenario, run)));
 */
export function runs(scenario: Scenario, parts: RunParts = {}): fc.Arbitrary<OneRun> {
  const { nodes = clusters(scenario), script = workloads(scenario), faults = faultPlans(scenario) } = parts;
  const { input, swarm } = scenario;
  const own = Object.fromEntries(
    Object.entries(input).filter(([field]) => field in planSchema.shape),
  ) as unknown as Plan;
  // Clients do what the script says, and nothing else.
  const clients = own.clients && { clients: { ...own.clients, count: 0, operations: [] } };
  const mayDouble = swarm?.duplicates !== false && swarmFamilies(swarm ?? {}).includes('link');
  const doubled = fc.integer({ min: 0, max: mayDouble ? 20 : 0 });
  return fc
    .record({ seed: fc.integer({ min: 1, max: 1_000 }), nodes, script, faults, doubled })
    .map(({ seed, doubled, ...drawn }) => {
      const network = doubled === 0 ? {} : { network: { ...own.network, duplicate: doubled / 100 } };
      return { seed: String(seed), plan: { ...own, ...clients, ...network, ...drawn } };
    });
}

/** Hundredths of a run are exact enough, as chance decides how long messages take, and there are few to try. */
function moments(until: Micros, part: number): fc.Arbitrary<string> {
  const hundredth = until / 100 / US_PER_MS;
  return fc.integer({ min: 0, max: 100 * part }).map((count) => `${Math.round(count * hundredth)}ms`);
}

/** Of all scales: an outage of a few milliseconds shows what one of a second hides. */
function spans(longest: Micros): fc.Arbitrary<string> {
  const round = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000];
  return fc.constantFrom(...round.filter((ms) => ms === 1 || ms * US_PER_MS <= longest)).map((ms) => `${ms}ms`);
}

function actions(family: FaultFamily, whom: fc.Arbitrary<Whom>, types: readonly string[]): fc.Arbitrary<object> {
  switch (family) {
    case 'crash':
    case 'pause':
      return fc.record({ do: fc.constant(family), whom });
    case 'membership':
      return fc.record({ do: fc.constant('restart'), whom });
    case 'partition': {
      const shape = fc.oneof(fc.record({ isolate: whom }), fc.record({ from: whom, to: whom }));
      return fc.record({ do: fc.constant('partition'), shape });
    }
    case 'link': {
      const rule = fc.constantFrom<object[]>({ loss: 1 }, { loss: 0.3 }, { latency: '300ms' }, { hold: true });
      const type = types.length === 0 ? fc.constant([]) : fc.constantFrom(...types).map((one) => [one]);
      return fc.record({ do: fc.constant('link'), types: type, rule }, { requiredKeys: ['do', 'rule'] });
    }
    case 'clock': {
      const jump = fc.integer({ min: -50, max: 50 }).map((tenths) => `${tenths * 100}ms`);
      return fc.record({ do: fc.constant('clock'), whom, jump });
    }
    case 'disk':
      return fc.record({ do: fc.constant('disk'), whom, how: fc.constantFrom('slow', 'full', 'unreadable') });
  }
}
