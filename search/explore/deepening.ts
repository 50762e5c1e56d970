import type { Bounds } from './model/bounds.js';
import type { SearchResult } from './search/search-types.js';

/** The bounds that grow, in turn, and by how much. */
const INCREMENTS = [
  ['timeouts', 1],
  ['messages', 2],
  ['requests', 1],
  ['faults', 1],
  ['ticks', 1],
] as const;

type Growing = (typeof INCREMENTS)[number][0];

/** The outcome of a search that finished without a violation. */
interface Finished {
  readonly bounds: Bounds;
  readonly states: number;
  readonly cutOff: Readonly<Record<string, number>>;
}

/** Chooses the bounds beyond the defaults. It raises one bound at a time, as long as that adds states. */
class Deepening {
  private readonly spent = new Set<Growing>();
  private last: { readonly index: number; readonly states: number } | null = null;

  /** Returns the next bounds, or null if no larger bound would add a state. */
  next({ bounds, states, cutOff }: Finished): Bounds | null {
    const { last, spent } = this;
    if (last !== null && states === last.states) spent.add(INCREMENTS[last.index]![0]);
    else spent.clear();
    const canGrow = (name: Growing): boolean => {
      if (name === 'requests') return bounds.requests > 0 && bounds.clients > 0;
      return name === 'faults' ? bounds.faultKinds.length > 0 && bounds.faults < Infinity : (cutOff[name] ?? 0) > 0;
    };
    for (let turn = 1; turn <= INCREMENTS.length; turn++) {
      const index = ((last?.index ?? -1) + turn) % INCREMENTS.length;
      const [name, by] = INCREMENTS[index]!;
      if (spent.has(name) || !canGrow(name)) continue;
      this.last = { index, states };
      return { ...bounds, [name]: bounds[name] + by };
    }
    return null;
  }
}

/** The bounds that are lowered for the searches that come before the defaults. */
const LOWERED = ['timeouts', 'faults', 'requests', 'ticks'] as const;
/** A search with lowered bounds gets this fraction of the remaining time. */
const SMALLER_TIME_FRACTION = 1 / 3;

type Outcome = Pick<SearchResult, 'verdict' | 'states' | 'cutOff'>;

/** The searches of a series. */
export interface Searches<Result> {
  /** The bounds that decide the verdict. */
  readonly defaults: Bounds;
  /** @param timeFraction the part of the remaining time that the search may use */
  search(bounds: Bounds, timeFraction: number): Promise<Result>;
  /** False once the time is up, or the user has interrupted the series. */
  mayContinue(): boolean;
}

/** The result of a series of searches. */
export interface Series<Result> {
  /** The search that gives the verdict. */
  readonly main: Result;
  /** If `main` is undecided, the largest searches with smaller bounds that finished. */
  readonly smaller: readonly Result[];
  /** A search with larger bounds that did not finish. */
  readonly unfinished?: Result;
}

/**
 * Searches below the default bounds, then with them, and then beyond. The series ends at the first violation.
 * @param skipsSmaller true to begin with the defaults
 */
export async function searchSeries<Result extends Outcome>(
  searches: Searches<Result>,
  skipsSmaller = false,
): Promise<Series<Result>> {
  const smaller = skipsSmaller ? [] : await searchSmaller(searches);
  if (smaller[0]?.verdict === 'violation') return { main: smaller[0], smaller: [] };
  let bounds: Bounds | null = searches.defaults;
  let main = await searches.search(bounds, 1);
  if (main.verdict === 'undecided') return { main, smaller };
  const deepening = new Deepening();
  while (main.verdict === 'ok' && searches.mayContinue()) {
    bounds = deepening.next({ ...main, bounds });
    if (bounds === null) break;
    const next = await searches.search(bounds, 1);
    if (next.verdict === 'undecided') return { main, smaller: [], unfinished: next };
    main = next;
  }
  return { main, smaller: [] };
}

/**
 * Tries the combinations of lower bounds, starting with those that promise the fewest states. Breadth-first search
 * cannot get far into a large space, and most bugs need little of most bounds: a forgotten vote takes two timeouts and
 * a crash, but no request. A combination is tried only after all smaller ones have finished.
 *
 * @returns the search that found a violation, or else the largest searches that finished
 */
async function searchSmaller<Result extends Outcome>(searches: Searches<Result>): Promise<Result[]> {
  const all = lowerCombinations(searches.defaults);
  const untried = new Set(all);
  const finished = new Map<Bounds, Result>();
  const estimate = (bounds: Bounds): number =>
    Math.max(0, ...all.filter((other) => isBelow(other, bounds)).map((one) => finished.get(one)?.states ?? Infinity));
  while (untried.size > 0 && searches.mayContinue()) {
    const bounds = [...untried].reduce((best, one) => (estimate(one) < estimate(best) ? one : best));
    if (estimate(bounds) === Infinity) break;
    untried.delete(bounds);
    const result = await searches.search(bounds, SMALLER_TIME_FRACTION);
    if (result.verdict === 'violation') return [result];
    if (result.verdict === 'ok') finished.set(bounds, result);
  }
  const isLargest = (bounds: Bounds): boolean => ![...finished.keys()].some((other) => isBelow(bounds, other));
  return [...finished].flatMap(([bounds, result]) => (isLargest(bounds) ? [result] : []));
}

/** Returns the bounds in which each of `LOWERED` is 0, half of its default or the default, except the defaults. */
function lowerCombinations(defaults: Bounds): Bounds[] {
  let combinations = [defaults];
  for (const name of LOWERED) {
    const full = defaults[name];
    if (full === Infinity || (name === 'faults' && defaults.faultKinds.length === 0)) continue;
    const values = [...new Set([0, Math.ceil(full / 2), full])];
    combinations = combinations.flatMap((bounds) => values.map((value) => ({ ...bounds, [name]: value })));
  }
  return combinations.filter((bounds) => isBelow(bounds, defaults));
}

function isBelow(a: Bounds, b: Bounds): boolean {
  return LOWERED.every((name) => a[name] <= b[name]) && LOWERED.some((name) => a[name] < b[name]);
}
