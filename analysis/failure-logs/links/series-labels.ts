import { getOrInsert } from '../../../base/maps.js';
import { quoted } from '../table/cells.js';
import type { SharedState, TraceBuilder } from '../trace-builder.js';
import type { LinkRows } from './link-rows.js';
import type { LinkPeriod } from './recorded-link.js';

/** A Prometheus series, with the times of its first and last samples. */
interface Series extends LinkPeriod {
  readonly labels: Readonly<Record<string, unknown>>;
  /** False for a state or a loss. */
  readonly isLatency: boolean;
  /** True for a duration that a failed probe has too. */
  readonly needsState: boolean;
  readonly line: number;
}

/**
 * Refuses a link with two simultaneous series for one quantity, such as its best and its worst latency. Their mean would
 * describe neither. Series that follow each other, as after a restart of the exporter, are one.
 */
export class SeriesLabels implements SharedState {
  private readonly byLink = new Map<LinkRows, Series[]>();

  constructor(private readonly into: TraceBuilder) {}

  /** @throws UsageError if the link already has such a series with other labels */
  add(link: LinkRows, series: Series): void {
    const known = getOrInsert(this.byLink, link, () => []);
    for (const other of known) {
      if (other.isLatency !== series.isLatency || other.to < series.from || series.to < other.from) continue;
      const names = Object.keys({ ...other.labels, ...series.labels }).sort();
      const label = names.find((name) => other.labels[name] !== series.labels[name]);
      if (label === undefined) continue;
      const [first, second] = [other, series].map(({ labels }) => textOf(labels[label]));
      this.into.log.fail(
        series.line,
        `two series from ${quoted(link.source)} to ${quoted(link.target)} differ in the label ${quoted(label)}, which is ${quoted(first!)} and ${quoted(second!)}`,
        `select one, as in --where metric.${label}=${first || second!}`,
      );
    }
    known.push(series);
  }

  /** @throws UsageError if nothing tells the failed probes of some link from its slow ones */
  finish(): void {
    for (const [{ source, target }, all] of this.byLink) {
      const timed = all.find(({ needsState }) => needsState);
      if (timed !== undefined && all.every(({ isLatency }) => isLatency))
        this.into.log.fail(
          timed.line,
          `the probes from ${quoted(source)} to ${quoted(target)} have only a duration, which does not show whether they failed`,
          'export probe_success too, and import both files; if no probe failed, pass --columns latency=values',
        );
    }
  }
}

function textOf(value: unknown): string {
  return typeof value === 'string' ? value : (JSON.stringify(value) ?? '');
}
