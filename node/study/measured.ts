import type { Comparison } from '../../scenarios/experiments/experiment.js';
import type { RunReport } from '../../report/json/reports.js';
import type { Configuration, Study } from './plan.js';

/** The measurements from one seed of a scenario or an experiment. */
export interface Measured {
  /** An index into the study's configurations. */
  readonly configuration: number;
  readonly seed: number;
  readonly verdict: RunReport['verdict'];
  /** Values by metric name; null if a metric could not be measured. Empty for an experiment. */
  readonly values: Readonly<Record<string, number | null>>;
  readonly experiment?: ExperimentFigures;
  readonly digest: string;
}

/** The results of one experiment with one seed. */
export interface ExperimentFigures {
  readonly source: string;
  readonly notes: readonly string[];
  readonly figures: readonly (Omit<Comparison, 'holds' | 'measured'> & {
    /** Null if the metric is undefined, such as the median duration of an operation that rarely completes. */
    readonly measured: number | null;
  })[];
}

/** Groups the runs by configuration, for configurations of the given kind. */
export function groupsOf(
  { configurations }: Study,
  measured: readonly Measured[],
  kind: Configuration['kind'],
): readonly { readonly configuration: Configuration; readonly group: readonly Measured[] }[] {
  const groups = configurations.map((configuration) => ({ configuration, group: [] as Measured[] }));
  for (const one of measured) groups[one.configuration]!.group.push(one);
  return groups.filter(({ configuration }) => configuration.kind === kind);
}
