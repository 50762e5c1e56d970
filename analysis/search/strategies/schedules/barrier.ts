import type { Fault } from '../../../../engine/index.js';
import { nodeKindOf } from '../../../../engine/protocol/node-kind.js';
import { selectorOf } from '../../../../engine/selectors/node-selector.js';
import { faultPeriodOf } from '../../../../harness/search-entry.js';
import type { ProfiledFrame } from '../profiled-frame.js';
import { caseAt } from '../probes/case-at.js';
import type { Point } from '../probes/points.js';
import type { Schedule } from '../recipes/recipe.js';

const POINTS_PER_RUN = 3;
const RELEASES = 3;

/**
 * Holds the messages of a point and releases them together, which widens the gap between a check and its action. For
 * example, all replicas find a table empty while the first one's INSERT waits.
 */
export function barrier(frame: ProfiledFrame): Schedule | null {
  const {
    scenario,
    random,
    seen,
    context: { turn },
  } = frame;
  const { points, timers, begin, settled, roundTrip } = seen;
  const { isService } = nodeKindOf(scenario.protocol);
  // Frequent messages meet by chance, so the rare ones come first.
  const held = points
    .filter((point) => mayBeHeld(point) && isService?.(point.node!.nodes[0]!) !== true)
    .toSorted((a, b) => a.times.length - b.times.length);
  if (held.length === 0) return null;
  const batches = held.flatMap((_, i) => (i % POINTS_PER_RUN === 0 ? [held.slice(i, i + POINTS_PER_RUN)] : []));
  const batch = caseAt(batches, turn);
  const at = batch.every(({ isSteady }) => isSteady) ? settled : begin;
  const longest = (faultPeriodOf(scenario).last - at) / (RELEASES + 1);
  // A rival that has lost an earlier race at the start comes back after one of its timers.
  const fitting = [0, ...timers.filter((delay) => delay < longest)];
  const wait = at === begin ? fitting.at(-1)! : random.pick(fitting);
  const every = Math.max(2, Math.floor(Math.min(longest, 1.2 * wait + 20 * roundTrip)));
  // Most runs release one node after another, so that a failure does not also need a race within the receiver.
  const stagger = turn % 4 === 3 ? 0 : Math.ceil(2 * roundTrip);
  const faults = batch.flatMap(({ event, node, peer }) =>
    node!.nodes.map((from, i): Fault => {
      const links = { from, to: selectorOf(peer!.nodes), types: [event.sent!] };
      const first = at + Math.min(every, i * stagger);
      return { do: 'link', ...links, rule: { hold: true }, at: first, for: every - 1, every, times: RELEASES };
    }),
  );
  return { faults, end: Math.max(...faults.map((fault) => fault.at!)) + RELEASES * every };
}

/** The start of a single node has no rival, and a held SYN would only postpone the other messages. */
function mayBeHeld({ event, node, peer, isSteady, outage }: Point): boolean {
  if (event.sent === 'SYN' || ![node, peer].every((tier) => tier?.families.includes('link'))) return false;
  return isSteady || (outage === undefined && node!.nodes.length > 1);
}
