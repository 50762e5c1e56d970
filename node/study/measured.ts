import type { Comparison } from '../../scenarios/experiments/experiment.js';
import type { RunReport } from '../../report/json/reports.js';
import type { Configuration, Study } from './plan.js';

/** The measurements of one run, or of one experiment with all its runs. */
export interface Measured {
  /** Place among the study's configurations. */
  readonly configuration: number;
  readonly seed: number;
  readonly verdict: RunReport['verdict'];
  /** By metric; null where nothing could be measured. An experiment has figures instead. */
  readonly values: Readonly<Record<string, number | null>>;
  readonly experiment?: ExperimentFigures;
  readonly digest: string;
}

/** What a study keeps of one experiment with one seed. */
export interface ExperimentFigures {
  readonly source: string;
  readonly notes: readonly string[];
  readonly figures: readonly (Omit<Comparison, 'holds' | 'measured'> & {
    /** Null where there is no such number, such as the median of a time that seldom ends. */
    readonly measured: number | null;
  })[];
}

/** The runs of each configuration of this kind. */
export function groupsOf(
  { configurations }: Study,
  measured: readonly Measured[],
  kind: Configuration['kind'],
): readonly { readonly configuration: Configuration; readonly group: readonly Measured[] }[] {
  const groups = configurations.map((configuration) => ({ configuration, group: [] as Measured[] }));
  for (const one of measured) groups[one.configuration]!.group.push(one);
  return groups.filter(({ configuration }) => configuration.kind === kind);
}
