import { compareText } from '../../../checkers/values.js';
import { CELL_STATUSES, FINDING_KINDS } from '../../../harness/search-entry.js';
import type { Repro } from '../../diagnosis/repro/repro.js';

/** The pairs of requests and the faults that a campaign with `model: self` has tried. */
export interface RequestMatrix {
  /** The names of the requests, in the scenario's order. */
  readonly requests: readonly string[];
  /** A pair that was not tried has no cell. */
  readonly cells: readonly MatrixCell[];
}

/** The test cases for two requests, or for one request and one kind of fault. */
export interface MatrixCell {
  /** In alphabetical order. */
  readonly requests: readonly string[];
  readonly fault?: string | undefined;
  /** For a fault, the number of points at which a round injects it. */
  readonly points?: number | undefined;
  readonly experiments: number;
  /** The worst test case, from the first seed that had one as bad. Absent if none was made. */
  readonly worst?: CellRun | undefined;
}

/** The run that a cell stands for. */
export interface CellRun {
  readonly status: (typeof CELL_STATUSES)[number];
  /** The kind of finding or of warning, or the violated property. */
  readonly kind?: string | undefined;
  readonly message?: string | undefined;
  readonly repro: Repro;
}

export function cellKey({ requests, fault }: Pick<MatrixCell, 'requests' | 'fault'>): string {
  return JSON.stringify([requests.toSorted(compareText), fault]);
}

export function worstFirst(a: CellRun, b: CellRun): number {
  const rank = ({ kind }: CellRun): number => FINDING_KINDS.findIndex((one) => one === kind);
  // The seeds of a campaign differ only in their final number.
  const bySeed = a.repro.seed.length - b.repro.seed.length || compareText(a.repro.seed, b.repro.seed);
  return CELL_STATUSES.indexOf(a.status) - CELL_STATUSES.indexOf(b.status) || rank(a) - rank(b) || bySeed;
}

/** The sum does not depend on the order of the seeds, so shards add up to the matrix of a single campaign. */
export function addedMatrices(sum: RequestMatrix | undefined, { requests, cells }: RequestMatrix): RequestMatrix {
  const groups = [...Map.groupBy([...(sum?.cells ?? []), ...cells], cellKey)].sort(([a], [b]) => compareText(a, b));
  return { requests, cells: groups.map(([, same]) => same.reduce(addedCells)) };
}

function addedCells(a: MatrixCell, b: MatrixCell): MatrixCell {
  const [worst] = [a.worst ?? [], b.worst ?? []].flat().sort(worstFirst);
  const points = Math.max(a.points ?? 0, b.points ?? 0);
  return { ...a, ...(points > 0 && { points }), experiments: a.experiments + b.experiments, ...(worst && { worst }) };
}
