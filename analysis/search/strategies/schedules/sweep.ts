import { type Fault, type Micros } from '../../../../engine/index.js';
import { faultPeriodOf } from '../../../../harness/search-entry.js';
import type { ProfiledFrame } from '../profiled-frame.js';
import { aimsAt, drawAimDuration, faultOf, type Aim } from '../probes/aimed-faults.js';
import type { Schedule } from '../recipes/recipe.js';

/** Enough clients to fill a connection pool, so that a broken connection has requests waiting for it. */
const CROWD = 24;

/**
 * Injects one fault at one observed point of an otherwise healthy run. When each fault has been at each point, the next
 * pass adds a second fault to each. Passes alternate in this way, so they go through all pairs.
 */
export function sweep(frame: ProfiledFrame): Schedule | null {
  const {
    scenario,
    random,
    seen,
    context: { turn },
  } = frame;
  const aims = diagonal(seen.points.map((point) => aimsAt(scenario, point)));
  if (aims.length === 0) return null;
  const { last } = faultPeriodOf(scenario);
  const pass = Math.floor(turn / aims.length);
  const first = aims[turn % aims.length]!;
  const { times, isSteady, outage } = first.point;
  const faults: Fault[] = outage === undefined ? [] : [outage];
  const from = outage?.at ?? (isSteady ? random.integer(Math.min(times[0]!, seen.settled), seen.settled) : 0);
  const add = (aim: Aim, nth: number, expectedBy: Micros): Micros => {
    const until = Math.max(from, Math.min(expectedBy, last - 1));
    const duration = drawAimDuration(random, seen, aim, last - until);
    faults.push(faultOf(aim, { from, until, ...(nth > 1 && { nth }) }, duration));
    return until + duration;
  };
  // One label can stand for several statements, such as the INSERTs of a transaction or of a migration.
  const later = times.filter((time) => time >= from);
  const nth = random.integer(1, Math.min(later.length, isSteady ? 4 : Infinity));
  const slack = Math.ceil((seen.settled - seen.begin) / 3);
  let end = add(first, nth, later[nth - 1]! + slack);
  if (pass % 2 === 1) end = Math.max(end, add(aims[(turn + (pass - 1) / 2) % aims.length]!, nth + 1, end + slack));
  if (outage !== undefined) end = Math.max(end, outage.at! + outage.for!);
  const isCrowded = end <= seen.settled + 2 * slack && random.chance(0.4);
  return { faults, end, ...(isCrowded && { load: { extraClients: CROWD } }) };
}

/** Lists all items so that neighbours differ in both their row and their column. */
function diagonal<T>(rows: readonly (readonly T[])[]): T[] {
  const width = Math.max(0, ...rows.map(({ length }) => length));
  return Array.from({ length: width }, (_, step) =>
    rows.flatMap((row, i) => (step < row.length ? [row[(i + step) % row.length]!] : [])),
  ).flat();
}
