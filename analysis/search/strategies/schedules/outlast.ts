import { seconds, type Fault, type Micros } from '../../../../engine/index.js';
import { faultPeriodOf } from '../../../../harness/search-entry.js';
import type { ProfiledFrame } from '../profiled-frame.js';
import { horizonOf } from '../horizon.js';
import { caseAt } from '../probes/case-at.js';
import { distinctDelays, type Observation } from '../probes/observe.js';
import { outagesOf } from '../probes/tiers.js';
import type { Schedule } from '../recipes/recipe.js';

/** An outage outlasts a timer once, or as often as it takes to use up ten retries. */
const PERIODS = [1.15, 12];
/** Lengths near this one come first. It outlasts most defaults of libraries, and longer runs cost more. */
const TYPICAL = seconds(45);
/** The number of operations of each client during the faults of a run that has been made longer. */
const OPERATIONS = 40;

/**
 * Takes its times from the code's timers, and makes the run as long as they need. One node is unavailable until a timer
 * has expired, or it fails briefly twice, and the timers that the first failure has set expire before the second.
 */
export function outlast(frame: ProfiledFrame): Schedule | null {
  const {
    scenario,
    random,
    seen,
    context: { turn },
  } = frame;
  const at = random.integer(Math.ceil((seen.begin + seen.settled) / 2), seen.settled);
  const instant = Math.ceil(seen.roundTrip / 10);
  const lengths = lengthsOf(seen, horizonOf(scenario) - seen.settled - instant);
  const victims = seen.tiers.map(({ nodes, families }) => ({ node: random.pick(nodes), families }));
  const plain = victims
    .flatMap(({ node }, tier) =>
      outagesOf(scenario, node).flatMap((action, kind) =>
        lengths.flatMap((length, order) => {
          const faults: Fault[] = [{ ...action, at, for: length }];
          if (action.do === 'crash') faults.push({ ...action, at, for: instant, times: 2, every: length });
          return faults.map((fault) => ({ faults: [fault], length, rank: tier + kind + 2 * order }));
        }),
      ),
    )
    .toSorted((a, b) => a.rank - b.rank);
  const rarer = lengths.flatMap((length) =>
    victims
      .filter(({ families }) => families.includes('link'))
      .flatMap(({ node }) => linkOutages(node, at, length).map((faults) => ({ faults, length }))),
  );
  if (plain.length === 0) return null;
  const { faults, length } = caseAt([...plain, ...rarer], turn);
  const end = at + length + instant;
  const isLonger = end > faultPeriodOf(scenario).last;
  const think = { uniform: [0, Math.ceil((2 * length) / OPERATIONS)] } as const;
  return { faults, end, ...(isLonger && { load: { think } }) };
}

/**
 * In the first outage, the node executes every retry but its answers are lost, until it has forgotten the first copy. In
 * the second, a peer loses its connection and then uses up its attempts to reconnect.
 */
function linkOutages(node: string, at: Micros, length: Micros): Fault[][] {
  const lost = { do: 'link', rule: { loss: 1 }, at, for: length } as const;
  return [
    [{ ...lost, from: node }],
    [
      { do: 'reset', to: node, at },
      { ...lost, to: node },
    ],
  ];
}

function lengthsOf({ timers }: Observation, longest: Micros): Micros[] {
  const distance = (length: Micros): number => Math.max(length / TYPICAL, TYPICAL / length);
  const lengths = PERIODS.flatMap((periods) => timers.map((delay) => Math.ceil(periods * delay)));
  return distinctDelays(lengths.filter((length) => length <= longest)).toSorted((a, b) => distance(a) - distance(b));
}
