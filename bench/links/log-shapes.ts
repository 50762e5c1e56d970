// The irregularities of real logs, as changes to the rows of a perfect one. They apply to probes and to samples alike.
import { Draws, type KnownNetwork } from './known-network.js';
import { UNIX_START, type ProbeRow } from './probe-log.js';

/** A perfect log, with one row for each link or machine in every round. */
export interface PerfectLog {
  readonly network: KnownNetwork;
  readonly rows: readonly ProbeRow[];
  readonly intervalSeconds: number;
}

export interface LogShape {
  readonly change: (log: PerfectLog, draws: Draws) => readonly ProbeRow[];
  /** True if the shape has gaps that can hide an event. Any other shape must keep the events of the perfect log. */
  readonly hasGaps?: true;
  /** True if the shape adds unobserved time outside the perfect log, which must not change the figures of the observed time. */
  readonly isLonger?: true;
  /** If set, the times are local ones in Berlin, and the clocks go back in the middle of the log. */
  readonly timeZone?: 'stated' | 'unstated';
  /** True if the shape applies only to machines. */
  readonly needsMachines?: true;
}

/** A slow prober takes part in one of this many rounds. */
const SLOWDOWN = 4;
const COPY_LAG_SECONDS = 0.004;
/** A stray row is this far from the others. */
const STRAY_SECONDS = 30 * 86_400;
export const LOCAL_ZONE = 'Europe/Berlin';
/** At this instant, the clocks in Berlin go back from 03:00 to 02:00. */
const CLOCK_CHANGE = Date.parse('2025-10-26T01:00:00Z') / 1_000;

function slowedWhere({ rows, intervalSeconds }: PerfectLog, isSlow: (row: ProbeRow) => boolean): ProbeRow[] {
  return rows.filter((row) => !isSlow(row) || Math.floor(row.time / intervalSeconds) % SLOWDOWN === 0);
}

/** Returns a test for a random period of up to a third of the log, away from its ends. */
function randomPeriod({ seconds }: KnownNetwork, { fraction }: Draws): (row: ProbeRow) => boolean {
  const from = seconds * (0.1 + 0.45 * fraction());
  const to = from + seconds * (0.1 + 0.23 * fraction());
  return ({ time }) => from <= time && time < to;
}

function withCopies(row: ProbeRow, lags: readonly number[]): ProbeRow[] {
  return [row, ...lags.map((lag) => ({ ...row, time: row.time + lag }))];
}

/** Removes four rounds in every twenty, which is less than any outage or the time between two. */
function withRests({ rows, intervalSeconds }: PerfectLog, offsetOf: (row: ProbeRow) => number): ProbeRow[] {
  return rows.filter((row) => (Math.floor(row.time / intervalSeconds) + offsetOf(row)) % 20 < 16);
}

/** Removes the rows of a machine from its ninth failed sample until its repair, as service discovery does. */
function deregistered({ rows }: PerfectLog): ProbeRow[] {
  const failures = new Map<string, number>();
  return rows.filter(({ source, cells }) => {
    const count = cells === 'down' ? (failures.get(source) ?? 0) + 1 : 0;
    failures.set(source, count);
    return count <= 8;
  });
}

/** The shapes with which the readers were developed. */
export const SHAPES: Readonly<Record<string, LogShape>> = {
  perfect: { change: ({ rows }) => rows },
  copies: { change: ({ rows }) => rows.flatMap((row) => withCopies(row, [0])) },
  'late copies': { change: ({ rows }) => rows.flatMap((row) => withCopies(row, [COPY_LAG_SECONDS])) },
  'faster later': { change: (log) => slowedWhere(log, ({ time }) => time < log.network.seconds / 2) },
  'one slow source': { change: (log) => slowedWhere(log, ({ source }) => source === 'site2') },
  'repeated hour': { change: ({ rows }) => rows, timeZone: 'stated' },
  'collector off': {
    hasGaps: true,
    change({ network, rows }, draws) {
      const isOff = randomPeriod(network, draws);
      return rows.filter((row) => !isOff(row));
    },
  },
  'retired monitors': {
    hasGaps: true,
    needsMachines: true,
    change: ({ rows }) => [...['old1', 'old2'].map((source) => ({ ...rows[0]!, source, cells: 'up' })), ...rows],
  },
  'short rests': { change: (log) => withRests(log, () => 4) },
  'a stray row before': {
    isLonger: true,
    needsMachines: true,
    change: ({ rows }) => [{ ...rows[0]!, time: -STRAY_SECONDS }, ...rows],
  },
  'deregistered while down': { hasGaps: true, needsMachines: true, change: deregistered },
};

/** The shapes that were set aside until the readers were written. */
export const HELD_OUT_SHAPES: Readonly<Record<string, LogShape>> = {
  'slower for a while': { change: (log, draws) => slowedWhere(log, randomPeriod(log.network, draws)) },
  'some rows three times': {
    change: ({ rows }, { fraction }) => rows.flatMap((row) => withCopies(row, fraction() < 0.5 ? [0.01, 0.03] : [])),
  },
  'repeated hour, no zone': { change: ({ rows }) => rows, timeZone: 'unstated' },
  'repeated hour, newest first': { change: ({ rows }) => rows.toReversed(), timeZone: 'stated' },
  'one source silent': {
    hasGaps: true,
    change({ network, rows }, draws) {
      const isSilent = randomPeriod(network, draws);
      return rows.filter((row) => row.source !== 'site1' || !isSilent(row));
    },
  },
  'off at regular times': {
    hasGaps: true,
    change: ({ network, rows }) => rows.filter(({ time }) => ((7 * time) / network.seconds + 0.3) % 1 < 0.7),
  },
  'a tenth of the rows lost': {
    hasGaps: true,
    change: ({ rows }, { fraction }) => rows.filter(() => fraction() > 0.1),
  },
  'renamed monitors': {
    hasGaps: true,
    needsMachines: true,
    change({ network, rows }, { fraction }) {
      const renamedAt = network.seconds * (0.2 + 0.6 * fraction());
      return rows.map((row) => (row.time < renamedAt ? { ...row, source: `old-${row.source}` } : row));
    },
  },
  'short rests in turn': {
    needsMachines: true,
    change: (log) => withRests(log, ({ source }) => 3 * Number(source.at(-1))),
  },
  'a stray row after': {
    isLonger: true,
    needsMachines: true,
    change: ({ rows }) => [...rows, { ...rows.at(-1)!, time: STRAY_SECONDS }],
  },
};

/** @param headings the columns after the time */
export function shapedLog(log: PerfectLog, { change, timeZone }: LogShape, headings: string, seed: number): string {
  const localTime = (time: number): string => {
    const instant = CLOCK_CHANGE - log.network.seconds / 2 + time;
    const offsetHours = instant < CLOCK_CHANGE ? 2 : 1;
    return new Date(1_000 * (instant + 3_600 * offsetHours)).toISOString().slice(0, -1);
  };
  const lines = change(log, new Draws(seed, 'shape')).map(({ time, source, target, cells }) => {
    const stamp = timeZone === undefined ? (UNIX_START + time).toFixed(3) : localTime(time);
    return [stamp, source, ...(target === '' ? [] : [target]), cells].join(',');
  });
  return [`time,${headings}`, ...lines, ''].join('\n');
}
