import { preparationEnd } from '../../../../engine/clients/client-phase.js';
import type { Action, Fault, Micros } from '../../../../engine/index.js';
import { faultPeriodOf, slowestRoundTrip, type PlanRandom, type Scenario } from '../../../../harness/search-entry.js';
import { ifAllowed } from '../frame.js';
import type { FaultWindow, WindowFrame } from './window.js';

/*
 * Long outages of one node in an otherwise healthy system. Client libraries have keep-alives, leases, watchdogs and
 * reconnection back-offs, and the code behind them runs only if a peer stays silent for several of their periods. Dense
 * faults rarely last that long, and a later restart of the client would hide that it had stalled.
 */

/** The fraction of the seeds of programs that have only outages. */
export const OUTAGES = 0.4;
/** The shortest and the longest outage, as multiples of the progress limit. */
const [SHORTEST, LONGEST] = [0.4, 1.5];

/** Draws a window that has room for one outage, or for several in a row. */
export function drawOutageWindow(random: PlanRandom, scenario: Scenario): FaultWindow {
  const { limit, last } = faultPeriodOf(scenario);
  // The first outage usually finds the connections established.
  const begin = Math.min(
    Math.floor((preparationEnd(scenario.clients) + last) / 2),
    (scenario.clients?.start ?? 0) + random.integer(0, Math.ceil(limit / 2)),
  );
  const longest = Math.min(last - begin, random.logUniform(SHORTEST * limit, LONGEST * limit));
  const end = random.chance(0.5) ? begin + longest : last;
  return { kind: 'short', begin, end, roundTrip: slowestRoundTrip(scenario), longest };
}

/** Fills the window with outages of one kind. Between two of them, the system has some time to recover. */
export function outages(frame: WindowFrame): Fault[] {
  const { random, nodes, begin, end, longest } = frame;
  const outageOf = random.weighted<(node: string) => Action>([
    [ifAllowed(frame, 'crash', 6), (target) => ({ do: 'crash', target })],
    [ifAllowed(frame, 'pause', 1), (target) => ({ do: 'pause', target })],
    [ifAllowed(frame, 'partition', 1.5), (isolate) => ({ do: 'partition', shape: { isolate } })],
    // The node's requests take effect, but it learns of that only much later.
    [ifAllowed(frame, 'link', 2), (to) => ({ do: 'link', to, rule: { hold: true } })],
    [ifAllowed(frame, 'link', 0.5), (from) => ({ do: 'link', from, rule: { hold: true } })],
  ]);
  const faults: Fault[] = [];
  for (let at: Micros = begin; at + longest <= end; at += longest + random.logUniform(longest / 20, longest / 2))
    faults.push({ ...outageOf(random.pick(nodes)), at, for: longest });
  return faults;
}

/** True if one of the families can make a node unavailable. */
export function mayHaveOutages({ families }: WindowFrame['allowed']): boolean {
  return (['crash', 'pause', 'partition', 'link'] as const).some((family) => families.includes(family));
}
