import type { History, HistoryEvent, Value } from '../../engine/history.js';
import { showValue } from '../values.js';

/** A time interval during which a fault was active or a node was the leader. */
export interface EvidenceBand {
  readonly from: number;
  /** Null if the interval lasts until the end of the history. */
  readonly to: number | null;
  readonly text: string;
  readonly kind: 'fault' | 'leader';
  /** The row to draw the band in. Bands in one row do not overlap. */
  readonly row: number;
}

/**
 * The value of a nemesis event written by splitbrain: a description (`says`), and an id (`of`) that links the end of a
 * fault to its start.
 */
export interface NemesisNote {
  readonly [name: string]: Value;
  readonly says: string;
  readonly of: string;
}

interface OpenBand {
  readonly from: number;
  to: number | null;
  readonly text: string;
  readonly kind: EvidenceBand['kind'];
  readonly name: string;
}

// A nemesis operation whose name starts with one of these words ends a fault or a node's time as leader.
const ENDS = /^(stop|heal|end|resume|restart|recover|reset|fast|unclog)/;
const BEGINS_OR_ENDS = /^(start|stop|begin|end|heal)[-_]?/;

/**
 * Uses the nemesis events to find the intervals during which each fault was active and each node was the leader. For
 * example, a partition lasts from `start-partition` to `stop-partition`. A node is the leader from its `leader` event
 * until the next one. splitbrain's own histories use `start-leader` and `stop-leader` instead, so they can show two
 * leaders at the same time.
 */
export function bandsOf(history: History, timed: boolean): EvidenceBand[] {
  const bands: OpenBand[] = [];
  const at = (event: HistoryEvent, place: number): number => (timed ? event.time : place);
  for (const [place, event] of history.entries()) {
    if (event.process !== 'nemesis') continue;
    const kind = /leader/.test(event.f) ? 'leader' : 'fault';
    const note = noteOf(event.value);
    const succeeds = kind === 'leader' && note === undefined;
    const name = note?.of ?? (succeeds ? 'leader' : event.f.replace(BEGINS_OR_ENDS, ''));
    const open = bands.find((band) => band.to === null && band.kind === kind && (band.name === name || name === ''));
    const ends = ENDS.test(event.f);
    if (open !== undefined && (ends || succeeds)) open.to = at(event, place);
    // Jepsen logs each nemesis operation twice: once for the request and once for the result.
    if (ends || (open !== undefined && !succeeds)) continue;
    const value = event.value === null ? '' : ` ${showValue(event.value)}`;
    bands.push({ from: at(event, place), to: null, text: note?.says ?? `${event.f}${value}`, kind, name });
  }
  return inRows(bands);
}

function noteOf(value: Value): NemesisNote | undefined {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return undefined;
  const { says, of } = value as Readonly<Record<string, Value>>;
  return typeof says === 'string' && typeof of === 'string' ? { says, of } : undefined;
}

/** Assigns each band to the first free row, with leaders above faults. */
function inRows(bands: readonly OpenBand[]): EvidenceBand[] {
  const rows: number[] = [];
  let above = 0;
  return (['leader', 'fault'] as const).flatMap((kind) => {
    const placed = bands
      .filter((band) => band.kind === kind)
      .map(({ from, to, text }) => {
        const free = rows.findIndex((end, row) => row >= above && end <= from);
        const row = free === -1 ? rows.length : free;
        rows[row] = to ?? Infinity;
        return { from, to, text, kind, row };
      });
    above = rows.length;
    return placed;
  });
}
