import type { JSX } from 'preact';
import type { Micros } from '../../../../engine/index.js';
import { formatLongDuration } from '../../../../engine/time.js';
import { fileNamesOf } from '../../file-names.js';
import type { StudyMetric, StudyThreshold, StudyWarning } from '../../json/study-report.js';
import type { Estimates } from '../estimate.js';
import type { FigureTable } from '../figure-table.js';
import { isFlawless, shownMetrics } from '../shown-metrics.js';
import { replicasSuffix, unobservedText } from '../study-tables.js';
import type { WithPeriod } from '../../text/period-text.js';
import { DotPlot } from '../plots/dot-plot.js';
import { captionOf, metricFigure, omissionNote, ROWS_MAX, quantityOf, UNMEASURED_NOTE } from './metric-figure.js';
import { subjectOf, warningNote, type FigureSubject } from './figure-warnings.js';
import { fileStemsOf, labelsOf, type Configured } from './labels.js';
import { loadFigures } from './load-figure.js';
import { atHighestLoad } from './sweeps.js';
import { throughputFigures, type ThroughputSeries } from './throughput-figure.js';
import { placementLanes } from './placement-lanes.js';
import { differenceFigure } from './difference-figure.js';
import { distributionFigures, type Distribution } from './distribution-figure.js';
import { TimelinePlot, type Lane, type LaneGroup, type Period } from '../plots/timeline-plot.js';

/** The service that one configuration gave. */
export interface ServiceOfRuns extends Configured {
  readonly isPartlyUnmeasured: boolean;
  readonly outageLengths: Distribution['samples'];
  readonly latencies: Distribution['samples'];
  /** The latencies of the clients at each site, for each site of the leader if there is one. */
  readonly sites: readonly {
    readonly leaderSite: string | undefined;
    readonly distributions: readonly Distribution[];
  }[];
  /** The outages of the machines in the run that the timeline shows, if the study replays a failure trace. */
  readonly machines?: readonly Lane[];
  /** The run that the timeline shows, with one entry for each group. */
  readonly examples: readonly {
    readonly seed: number;
    readonly to: Micros;
    readonly outages: readonly Period[];
    /** Null if the protocol needs no quorum. */
    readonly quorumLosses: readonly Period[] | null;
    readonly unmeasured: readonly Period[];
  }[];
}

/** The intervals that the timers of one configuration measured, by the name of the timer. */
export interface TimersOfRuns extends Configured {
  readonly intervals: ReadonlyMap<string, Distribution['samples']>;
}

/** The first measured run of a configuration. */
export interface FirstRun extends Configured, ThroughputSeries {
  readonly seed: number;
}

export interface FigureData {
  readonly seeds: number;
  readonly metrics: readonly StudyMetric[];
  readonly rows: readonly (Configured & Estimates & WithPeriod)[];
  readonly services: readonly ServiceOfRuns[];
  readonly firstRuns: readonly FirstRun[];
  readonly timers?: readonly TimersOfRuns[];
  readonly experiments: readonly FigureTable[];
  /** The length of the failure trace, if the study has one. */
  readonly traceLength?: Micros | undefined;
  readonly threshold?: StudyThreshold | undefined;
  readonly warnings?: readonly StudyWarning[];
}

/** Returns the sentences that every figure on a subject needs: its scope, the threshold of its outages, and its warnings. */
type Remarks = (subject: FigureSubject | undefined) => string;

/** A standalone figure of a study. */
export interface StudyFigure {
  /** A file name without its extension, unique within the study. */
  readonly name: string;
  readonly caption: string;
  readonly svg: JSX.Element;
}

const LANES_MAX = 16;
const PANELS_MAX = 12;
/** The latencies that are plotted against the throughput. */
const LATENCIES: readonly string[] = ['p50', 'p99'];
/** Besides the timers, these metrics get a figure of their differences. */
const COMPARED: readonly string[] = ['downtime'];
/** The counted parts of an estimate get no figure that could be cited in its place. */
const UNPLOTTED: readonly string[] = ['counted downtime', 'counted mean time to data loss'];

/** Returns the figures of a study that have data. */
export function studyFigures(data: FigureData): StudyFigure[] {
  const { seeds, metrics, rows, services, firstRuns, experiments, threshold, warnings = [] } = data;
  const definition = threshold ? ` An outage is a silence of over ${formatLongDuration(threshold.outageAfter)}.` : '';
  const scope = scopeNote(data);
  const remarks: Remarks = (subject) =>
    scope + (subject === 'service' ? definition : '') + warningNote(warnings, subject, rows);
  // A timer sees the whole run, and not only the period of the other metrics.
  const remarksOn = (metric: StudyMetric): string =>
    isTimer(data, metric) && data.traceLength === undefined
      ? warningNote(warnings, 'requests', rows)
      : remarks(subjectOf(metric));
  const note = `Means of ${seeds} seeds, with 95% confidence intervals.`;
  const placements = placementsIn(rows);
  const isSample = placements > 1;
  const sampleNote = isSample
    ? `Means over ${areExact(rows) ? 'all ' : ''}${placements} placements, from ${seeds} weighted runs, with 95% confidence intervals.`
    : note;
  const plotted = shownMetrics(metrics, rows).filter(
    ({ name, percentile }) => !UNPLOTTED.includes(name) && !isFlawless(rows, name) && percentile === undefined,
  );
  const source = isSample ? `Weighted over ${placements} placements.` : 'All seeds.';
  const figures = [
    ...metrics
      .filter(({ name }) => LATENCIES.includes(name))
      .flatMap((metric) =>
        named(
          `latency-throughput-${metric.name}`,
          `${quantityOf(metric)} against throughput`,
          loadFigures(metric, rows, sampleNote + fewerValuesNote(metric, rows, seeds) + remarks('requests')),
        ),
      ),
    ...named('throughput-over-time', 'Throughput over time', figuresOverTime(firstRuns, isSample)),
    { name: 'timeline', caption: 'Timeline of service', svg: timelineFigure(services, isSample, remarks) },
    ...distributionsOf(services, source, remarks),
    ...timerFigures(data, source, remarksOn),
    ...plotted.map((metric) => ({
      name: `metric-${metric.name}`,
      caption: captionOf(metric),
      svg: metricFigure(
        metric,
        rows,
        metric.table === 'count'
          ? countNote(metric, rows) + scope
          : sampleNote + fewerValuesNote(metric, rows, seeds) + remarksOn(metric),
      ),
    })),
    ...plotted
      .filter((metric) => COMPARED.includes(metric.name) || isTimer(data, metric))
      .map((metric) => ({
        name: `difference-${metric.name}`,
        caption: `${quantityOf(metric)}: difference from the first variant`,
        svg: differenceFigure(metric, rows, remarksOn(metric)),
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

/** States the period, the unobserved time and the replicas, because a figure may be cited without its report. */
function scopeNote({ rows, traceLength }: FigureData): string {
  const lengths =
    traceLength === undefined ? rows.flatMap(({ period }) => (period ? period.to - period.from : [])) : [traceLength];
  const range = new Set(
    [Math.min(...lengths), Math.max(...lengths)].map((length) => formatLongDuration(Math.round(length))),
  );
  const labels = labelsOf(rows);
  const replicated = rows.flatMap((row, index) =>
    row.replicas === undefined ? [] : labels[index] + replicasSuffix(row),
  );
  const sentences = [
    lengths.length > 0 && `The period is ${[...range].join(' to ')}.`,
    unobservedText(rows),
    replicated.length > 0 && `${replicated.join('; ')} of each key.`,
  ];
  return sentences.map((sentence) => (sentence === false ? '' : ` ${sentence}`)).join('');
}

function areExact(rows: FigureData['rows']): boolean {
  return rows.every(({ isExact }) => isExact === true);
}

function named(name: string, caption: string, svgs: readonly JSX.Element[]): StudyFigure[] {
  return svgs.map((svg) => ({ name, caption, svg }));
}

function seedNote(runs: readonly { readonly seed: number }[], isSample: boolean): string {
  const seeds = [...new Set(runs.map(({ seed }) => seed))].join(' or ');
  return `Seed ${seeds}${isSample ? ', whose placement is chosen for its outages and is not typical' : ''}.`;
}

function figuresOverTime(firstRuns: readonly FirstRun[], isSample: boolean): JSX.Element[] {
  const { rows, note } = atHighestLoad(firstRuns);
  const panels = labelsOf(rows)
    .slice(0, PANELS_MAX)
    .map((label, i) => ({ ...rows[i]!, label }));
  return throughputFigures(
    panels,
    seedNote(panels, isSample) + note + omissionNote(PANELS_MAX, rows.length, 'configurations'),
  );
}

/** Says so if some runs have no value, as when they had no outage to recover from. */
function fewerValuesNote({ name }: StudyMetric, rows: FigureData['rows'], seeds: number): string {
  const counts = rows.map(({ measuredRuns }) => measuredRuns[name] ?? 0).filter((count) => count > 0);
  const fewest = counts.reduce((least, count) => Math.min(least, count), seeds);
  return fewest < seeds ? ` Some means have fewer values, down to ${fewest}.` : '';
}

function placementsIn(rows: FigureData['rows']): number {
  return rows.reduce((most, { placements = 0 }) => Math.max(most, placements), 0);
}

function countNote(metric: StudyMetric, rows: FigureData['rows']): string {
  const count = placementsIn(rows);
  if (count === 1) return 'Counted from the trace.';
  if (areExact(rows)) return 'Exact means of all placements.';
  return `Means of ${count} placements, with 95% confidence intervals.${fewerValuesNote(metric, rows, count)}`;
}

/** @param source a sentence that says what the distributions cover */
function distributionsOf(ofAllLoads: readonly ServiceOfRuns[], source: string, remarks: Remarks): StudyFigure[] {
  const { rows: all, note: load } = atHighestLoad(ofAllLoads);
  const stems = fileStemsOf(ofAllLoads).filter((_, i) => all.includes(ofAllLoads[i]!));
  const services = labelsOf(all)
    .slice(0, ROWS_MAX)
    .map((label, i) => ({ ...all[i]!, stem: stems[i]!, label: all[i]!.isPartlyUnmeasured ? `${label} *` : label }));
  const partial = services.some(({ isPartlyUnmeasured }) => isPartlyUnmeasured) ? UNMEASURED_NOTE : '';
  const note = `${source}${load}${partial}${omissionNote(ROWS_MAX, all.length, 'configurations')}`;
  const outages = services.map(({ label, outageLengths }) => ({ label, samples: outageLengths }));
  const latencies = services.map(({ label, latencies: samples }) => ({ label, samples }));
  return [
    ...named(
      'outage-lengths',
      'Distribution of outage lengths',
      distributionFigures(outages, 'Outages', 'Outage length', note + remarks('service')),
    ),
    ...named(
      'latencies',
      'Distribution of latencies',
      distributionFigures(latencies, 'Successful requests', 'Latency', note + remarks('requests')),
    ),
    ...services.flatMap(({ label, stem, sites }) =>
      sites.flatMap(({ leaderSite, distributions }) => {
        const leader = leaderSite === undefined || sites.length === 1 ? '' : `, leader at ${leaderSite}`;
        const svgs = distributionFigures(distributions, 'Successful requests', 'Latency', `${label}. ${note}`);
        return named(`latencies-by-site-${stem}${leader}`, `Latency by site: ${label}${leader}`, svgs);
      }),
    ),
  ];
}

function isTimer({ timers = [] }: FigureData, { name }: StudyMetric): boolean {
  return timers.some(({ intervals }) => intervals.has(name));
}

/** Plots the distribution function of each timer. */
function timerFigures(data: FigureData, source: string, remarksOn: (metric: StudyMetric) => string): StudyFigure[] {
  const { metrics, timers = [] } = data;
  const { rows, note: load } = atHighestLoad(timers);
  const labels = labelsOf(rows).slice(0, ROWS_MAX);
  const omitted = omissionNote(ROWS_MAX, rows.length, 'configurations');
  return metrics
    .filter((metric) => isTimer(data, metric))
    .flatMap((metric) => {
      const curves = labels.map((label, i) => ({ label, samples: rows[i]!.intervals.get(metric.name)! }));
      const isOpen = curves.some(({ samples }) => samples.some(({ isUnfinished }) => isUnfinished));
      const open = isOpen ? ' Runs that never got there keep a curve below 100%.' : '';
      const note = source + open + load + omitted + remarksOn(metric);
      const svgs = distributionFigures(curves, 'Times', quantityOf(metric), note);
      return named(`distribution-${metric.name}`, `Distribution of ${metric.name}`, svgs);
    });
}

function timelineFigure(services: readonly ServiceOfRuns[], isSample: boolean, remarks: Remarks): JSX.Element | null {
  const placements = placementLanes(
    services.map(({ machines = [] }) => machines),
    LANES_MAX,
  );
  const all = labelsOf(services).flatMap((label, i) =>
    services[i]!.examples.map((example, group, { length }) => ({
      ...example,
      label: (length > 1 ? `${label}, group ${group + 1}` : label) + placements.suffixes[i]!,
    })),
  );
  const runs = all.slice(0, LANES_MAX);
  const losses = runs.flatMap(({ label, quorumLosses, unmeasured, to }) =>
    // The quorum is known for as long as the run lasted.
    quorumLosses === null
      ? []
      : [{ label, periods: quorumLosses, unmeasured: unmeasured.filter(({ from }) => from >= to) }],
  );
  const isShared =
    losses.length > 1 &&
    losses.length === runs.length &&
    new Set(losses.map(({ periods, unmeasured }) => JSON.stringify([periods, unmeasured]))).size === 1;
  const groups: LaneGroup[] = [
    ...placements.groups,
    { heading: 'No quorum', lanes: isShared ? [{ ...losses[0]!, label: 'in each run' }] : losses, isService: false },
    {
      heading: 'No service',
      lanes: runs.map(({ label, outages, unmeasured }) => ({ label, periods: outages, unmeasured })),
      isService: true,
    },
  ];
  const lanes = groups.flatMap((group) => group.lanes);
  if (lanes.every(({ periods, unmeasured = [] }) => periods.length + unmeasured.length === 0)) return null;
  const legend = placements.groups.length > 1 ? ' P1, P2, … are the placements.' : '';
  const omitted =
    omissionNote(LANES_MAX, placements.machineCount, 'nodes or links') +
    omissionNote(LANES_MAX, all.length, 'services');
  return (
    <TimelinePlot
      groups={groups}
      until={Math.max(...runs.map(({ to, unmeasured }) => Math.max(to, unmeasured.at(-1)?.to ?? 0)))}
      note={seedNote(runs, isSample) + legend + omitted + remarks('service')}
    />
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
