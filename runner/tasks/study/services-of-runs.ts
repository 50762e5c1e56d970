import type { ServiceSummary } from '../../../harness/timeline/service-summary.js';
import type { Mean } from '../../../report/html/study-figures/dot-plot.js';
import { BIN_COUNT, binOf } from '../../../report/html/study-figures/outage-histogram.js';
import type { ServiceOfRuns } from '../../../report/html/study-figures/study-figures.js';
import { groupsOf, type Measured } from './measured.js';
import type { Study } from './plan.js';
import { estimateOf } from './results.js';

/** Prepares the outages of each configuration for the figures. The timeline shows the first seed that has a history. */
export function servicesOfRuns(study: Study, measured: readonly Measured[]): ServiceOfRuns[] {
  return groupsOf(study, measured, 'scenario').flatMap(({ configuration, group }) => {
    const runs = group.flatMap(({ seed, service }) => (service === undefined ? [] : [{ seed, ...service }]));
    const [first] = runs;
    if (first === undefined) return [];
    const counts = runs.map(countsByBin);
    const bins = Array.from({ length: BIN_COUNT }, (_, bin): Mean => {
      const { mean, low, high } = estimateOf(counts.map((ofRun) => ofRun[bin]!))!;
      return { mean, ...(runs.length > 1 && { range: [low, high] }) };
    });
    const example = { ...first, quorumLosses: first.quorumTime === null ? null : first.quorumLosses };
    return [{ ...configuration, bins, example }];
  });
}

function countsByBin({ outages }: ServiceSummary): number[] {
  const counts = Array.from({ length: BIN_COUNT }, () => 0);
  for (const { length, count } of outages) counts[binOf(length)]! += count;
  return counts;
}
