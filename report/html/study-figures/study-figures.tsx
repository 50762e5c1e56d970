import type { JSX } from 'preact';
import type { Micros } from '../../../engine/index.js';
import { formatLongDuration } from '../../../engine/time.js';
import { fileNamesOf } from '../../file-names.js';
import type { Estimates } from '../estimate.js';
import type { FigureTable } from '../figure-table.js';
import { DotPlot, type Mean } from './dot-plot.js';
import {
  captionOf,
  labelsOf,
  metricFigure,
  omissionNote,
  ROWS_MAX,
  type Configured,
  type FigureMetric,
} from './metric-figure.js';
import { OutageHistogram } from './outage-histogram.js';
import { TimelinePlot, type Lane, type LaneGroup, type Period } from './timeline-plot.js';

/** The service that one configuration gave. */
export interface ServiceOfRuns extends Configured {
  /** The number of outages per run, in the bins of `binOf`. */
  readonly bins: readonly Mean[];
  /** The run that the timeline shows. */
  readonly example: {
    readonly seed: number;
    readonly to: Micros;
    readonly outageAfter: Micros;
    readonly outages: readonly Period[];
    /** Null if the protocol needs no quorum. */
    readonly quorumLosses: readonly Period[] | null;
  };
}

export interface FigureData {
  readonly seeds: number;
  readonly metrics: readonly FigureMetric[];
  readonly rows: readonly (Configured & Estimates)[];
  readonly services: readonly ServiceOfRuns[];
  /** The outages of each node, if the study replays a failure trace. */
  readonly trace: readonly Lane[];
  readonly experiments: readonly FigureTable[];
}

/** A standalone figure of a study. */
export interface StudyFigure {
  /** A file name without its extension, unique within the study. */
  readonly name: string;
  readonly caption: string;
  readonly svg: JSX.Element;
}

const HISTOGRAMS_MAX = 12;
const LANES_MAX = 16;

/** Returns the figures of a study: each metric, the outage lengths, the timeline and each experiment. */
export function studyFigures({ seeds, metrics, rows, services, trace, experiments }: FigureData): StudyFigure[] {
  const note = `Means of ${seeds} seeds, with 95% confidence intervals.`;
  const figures = [
    { name: 'timeline', caption: 'Timeline of service', svg: timelineFigure(services, trace) },
    { name: 'outage-lengths', caption: 'Distribution of outage lengths', svg: histogramFigure(services, note) },
    ...metrics.map((metric) => ({
      name: `metric-${metric.name}`,
      caption: captionOf(metric),
      svg: metricFigure(metric, rows, note + fewerSeedsNote(metric, rows, seeds)),
    })),
    ...experiments.map((table) => ({
      name: `experiment-${table.name}`,
      caption: table.name,
      svg: experimentFigure(table, note),
    })),
  ];
  const names = fileNamesOf(figures.map(({ name }) => name));
  return figures.flatMap(({ caption, svg }, i) => (svg === null ? [] : [{ name: names[i]!, caption, svg }]));
}

/** Says so if some runs have no value, as when they had no outage to recover from. */
function fewerSeedsNote({ name }: FigureMetric, rows: FigureData['rows'], seeds: number): string {
  const counts = rows.map(({ measuredRuns }) => measuredRuns[name] ?? 0).filter((count) => count > 0);
  const fewest = counts.reduce((least, count) => Math.min(least, count), seeds);
  return fewest < seeds ? ` Some means have fewer values, down to ${fewest}.` : '';
}

function histogramFigure(services: readonly ServiceOfRuns[], note: string): JSX.Element | null {
  if (services.length === 0) return null;
  const rows = labelsOf(services)
    .slice(0, HISTOGRAMS_MAX)
    .map((label, i) => ({ label, bins: services[i]!.bins }));
  const [threshold, ...others] = new Set(services.map(({ example }) => example.outageAfter));
  const definition = others.length === 0 ? ` An outage is a silence of over ${formatLongDuration(threshold!)}.` : '';
  return (
    <OutageHistogram
      rows={rows}
      note={note + definition + omissionNote(HISTOGRAMS_MAX, services.length, 'configurations')}
    />
  );
}

function timelineFigure(services: readonly ServiceOfRuns[], trace: readonly Lane[]): JSX.Element | null {
  if (services.length === 0) return null;
  const runs = labelsOf(services)
    .slice(0, LANES_MAX)
    .map((label, i) => ({ label, ...services[i]!.example }));
  const losses = runs.flatMap(({ label, quorumLosses }) =>
    quorumLosses === null ? [] : [{ label, periods: quorumLosses }],
  );
  const isShared =
    losses.length > 1 &&
    losses.length === runs.length &&
    new Set(losses.map(({ periods }) => JSON.stringify(periods))).size === 1;
  const groups: LaneGroup[] = [
    { heading: 'Outages in the trace', lanes: trace.slice(0, LANES_MAX), isService: false },
    { heading: 'No quorum', lanes: isShared ? [{ ...losses[0]!, label: 'in each run' }] : losses, isService: false },
    { heading: 'No service', lanes: runs.map(({ label, outages }) => ({ label, periods: outages })), isService: true },
  ];
  const seeds = [...new Set(runs.map(({ seed }) => seed))].join(' or ');
  const omitted =
    omissionNote(LANES_MAX, trace.length, 'nodes') + omissionNote(LANES_MAX, services.length, 'configurations');
  return (
    <TimelinePlot groups={groups} until={Math.max(...runs.map(({ to }) => to))} note={`Seed ${seeds}.${omitted}`} />
  );
}

/** An experiment's quantities have different units, so each is shown relative to its expected value. */
function experimentFigure({ rows }: FigureTable, note: string): JSX.Element | null {
  const comparable = rows.flatMap(({ name, expected, estimate }) => {
    if (estimate === null || expected <= 0) return [];
    const range = Number.isFinite(estimate.high) && {
      range: [estimate.low / expected, estimate.high / expected] as const,
    };
    return [{ label: name, value: { mean: estimate.mean / expected, ...range } }];
  });
  if (comparable.length === 0) return null;
  const shown = comparable.slice(0, ROWS_MAX);
  const omitted = shown.length < rows.length ? ` ${shown.length} of ${rows.length} quantities are shown.` : '';
  return <DotPlot quantity="Measured / expected" unit="" rows={shown} labelWidth={180} note={note + omitted} />;
}
