import type { JSX } from 'preact';
import type { AnswerFigures, Latencies, Micros, WindowFigures } from '../../engine/index.js';
import { formatLongDuration } from '../../engine/time.js';
import { pageText } from './page.js';
import { Plot, PlotLegend, type PlotAxis, type PlotMark, type PlotPoint } from './plot.js';

export interface LatencyPageProps {
  /** The scenario and seed. */
  readonly title: string;
  readonly summary: string;
  readonly until: Micros;
  readonly latencies: Latencies;
  /** The start times of faults. */
  readonly faults: readonly Micros[];
  /** The command that regenerates the page. */
  readonly reproduce: string;
}

const PERCENTILES = [
  { name: 'p50', of: 'p50' },
  { name: 'p90', of: 'p90' },
  { name: 'p99', of: 'p99' },
  { name: 'p99.9', of: 'p999' },
] as const;
/**
 * The maximum number of fault markers to draw. If a run has more faults than this, none of them are marked, because the
 * markers would obscure the plot.
 */
const MARKS_MAX = 40;
const SIZE = { width: 720, height: 220 };

/** Renders latency percentiles and throughput over time, for each request type. */
export function latencyPage(props: LatencyPageProps): string {
  const { title, summary, until, latencies, faults, reproduce } = props;
  const unit = unitOf(until);
  const x: PlotAxis = { from: 0, to: until / unit.us, says: unit.name };
  const marks = faults.length > MARKS_MAX ? [] : faults.map((at): PlotMark => ({ x: at / unit.us }));
  const { window, windows, requests, all } = latencies;
  const body = (
    <main>
      <h1>{title}</h1>
      <p>{summary}</p>
      <p class="quiet">
        Each point covers a window of {formatLongDuration(window)}. An operation is counted in the window in which it
        completed. Percentiles are accurate to within 0.4 %. {faultsText(faults.length, marks.length)}
      </p>
      {requests.map(({ request }) => {
        const own = windows.filter((one) => one.request === request);
        return <RequestPlots key={request} {...{ request, windows: own, x, marks, unit: unit.us }} />;
      })}
      <table>
        <thead>
          <tr>
            {['', 'ok', 'failed', 'unknown', ...PERCENTILES.map(({ name }) => name), 'longest'].map((name) => (
              <th key={name}>{name}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {[...requests, { request: 'all', ...all }].map((row) => (
            <tr key={row.request}>
              <td>{row.request}</td>
              {[row.ok, row.failed, row.unknown].map((count, i) => (
                <td key={i}>{count}</td>
              ))}
              {[...PERCENTILES.map(({ of }) => row[of]), row.max].map((time, i) => (
                <td key={i}>{time === null ? '–' : formatLongDuration(Number(time.toPrecision(3)))}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      <p class="quiet">
        <code>{reproduce}</code>
      </p>
    </main>
  );
  return pageText({ title, style: 'th, td { padding: 0.1rem 0.8rem 0.1rem 0; text-align: right }', body });
}

function faultsText(faults: number, shown: number): string {
  if (faults === 0) return 'There were no faults.';
  return shown === 0 ? `There were ${faults} faults.` : 'Dashed lines mark the start of each fault.';
}

interface RequestPlotsProps {
  readonly request: string;
  readonly windows: readonly WindowFigures[];
  readonly x: PlotAxis;
  readonly marks: readonly PlotMark[];
  /** The number of microseconds per unit of the x axis. */
  readonly unit: Micros;
}

function RequestPlots({ request, windows, x, marks, unit }: RequestPlotsProps): JSX.Element {
  const middle = ({ from, to }: WindowFigures): number => (from + to) / 2 / unit;
  const series = PERCENTILES.map(({ name, of }) => ({
    name,
    points: windows.map((one): PlotPoint => ({ x: middle(one), y: heightOf(one[of]) })),
  }));
  const bars = windows.map(({ from, to, ok, failed, unknown }) => {
    const perSecond = 1_000_000 / (to - from);
    return { from: from / unit, to: to / unit, y: ok * perSecond, of: (ok + failed + unknown) * perSecond };
  });
  const top = Math.max(...bars.map((bar) => bar.of));
  return (
    <>
      <h2>{request}</h2>
      <Plot
        says={`Latency percentiles of ${request} over time`}
        x={x}
        y={latencyAxis(windows)}
        {...{ series, marks, ...SIZE }}
      />
      <PlotLegend series={series} />
      <Plot
        says={`Throughput of ${request} over time`}
        x={x}
        y={{ from: 0, to: top === 0 ? 1 : top, says: 'operations per second (pale: failed or unknown)' }}
        series={[{ name: 'succeeded', bars }]}
        {...{ marks, ...SIZE, height: 150 }}
      />
    </>
  );
}

/**
 * Maps a latency to its y value. The axis is logarithmic, because latency during an outage can be a thousand times
 * higher than normal.
 */
function heightOf(latency: Micros | null): number | null {
  return latency === null ? null : Math.log10(Math.max(1, latency));
}

function latencyAxis(windows: readonly AnswerFigures[]): PlotAxis {
  const times = windows.flatMap(({ p50, p999 }) => (p50 === null ? [] : [p50, p999!]));
  const from = Math.floor(heightOf(Math.min(...times, 1_000_000))!);
  const to = Math.max(from + 1, Math.ceil(heightOf(Math.max(...times, 1))!));
  const ticks = Array.from({ length: to - from + 1 }, (_, i) => ({
    at: from + i,
    says: formatLongDuration(Math.round(10 ** (from + i))),
  }));
  return { from, to, ticks, says: 'latency' };
}

const UNITS = [
  { name: 'days', us: 86_400_000_000 },
  { name: 'hours', us: 3_600_000_000 },
  { name: 'minutes', us: 60_000_000 },
  { name: 'seconds', us: 1_000_000 },
] as const;

/** Returns the largest time unit that fits into the duration of the run at least three times. */
function unitOf(until: Micros): (typeof UNITS)[number] {
  return UNITS.find(({ us }) => until >= 3 * us) ?? UNITS.at(-1)!;
}
