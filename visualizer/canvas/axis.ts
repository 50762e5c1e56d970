import { batch, computed, signal, type ReadonlySignal } from '@preact/signals';
import type { RunModel } from '../../analysis/report/model/run-model.js';
import { firstAbove } from '../../analysis/report/model/interval-index.js';

type AxisMode = 'time' | 'steps';

/** The horizontal axis and visible window, shared by all diagrams. */
export interface Axis {
  /** `time` is linear in simulated time. `steps` gives each event the same width, which hides idle periods. */
  readonly mode: ReadonlySignal<AxisMode>;
  /** Changes the mode while keeping the same part of the run in view. */
  setMode(mode: AxisMode): void;
  readonly from: ReadonlySignal<number>;
  readonly to: ReadonlySignal<number>;
  readonly end: ReadonlySignal<number>;
  /** Returns the coordinate of the event at index `at`. */
  of(at: number): number;
  /** Converts a time to a coordinate; `toTime` is the inverse. */
  ofTime(time: number): number;
  toTime(coordinate: number): number;
  /** Returns the index of the last event at or before a coordinate. */
  lastAt(coordinate: number): number;
  show(from: number, to: number): void;
  fit(): void;
  pan(fraction: number): void;
  /** Scales the window by `factor` (below 1 zooms in), keeping the coordinate `around` fixed. */
  zoom(factor: number, around: number): void;
  /** Scrolls the window so that it contains a coordinate. */
  reveal(coordinate: number): void;
}

/**
 * Creates the axis for a run.
 *
 * @param past the fraction of the window that `reveal` leaves to the left of the revealed coordinate
 */
export function createAxis(model: RunModel, past = 0.3): Axis {
  const mode = signal<AxisMode>('time');
  const end = computed(() => (mode.value === 'time' ? model.endTime : model.events.length));
  const from = signal(0);
  const to = signal(model.endTime);

  const coordinates = coordinatesOf(model, mode);
  const { ofTime, toTime } = coordinates;
  const show = (first: number, last: number): void => {
    const widthMin = mode.value === 'time' ? 200 : 8;
    const width = Math.max(widthMin, Math.min(end.value * 1.02, last - first));
    const left = Math.max(-0.01 * end.value, Math.min(first, end.value * 1.01 - width));
    batch(() => {
      from.value = left;
      to.value = left + width;
    });
  };
  const fit = (): void => show(0, end.value);
  return {
    mode,
    setMode(wanted) {
      const all = to.value - from.value >= end.value * 0.98;
      const first = toTime(from.value);
      const last = toTime(to.value);
      batch(() => {
        mode.value = wanted;
        if (all) fit();
        else show(ofTime(first), ofTime(last));
      });
    },
    from,
    to,
    end,
    ...coordinates,
    show,
    fit,
    pan: (fraction) =>
      show(from.value + fraction * (to.value - from.value), to.value + fraction * (to.value - from.value)),
    zoom(factor, around) {
      show(around - (around - from.value) * factor, around + (to.value - around) * factor);
    },
    reveal(coordinate) {
      const width = to.value - from.value;
      if (coordinate >= from.value && coordinate <= to.value) return;
      show(coordinate - width * past, coordinate + width * (1 - past));
    },
  };
}

/** Returns the axis of a second run. It has the window of the first, and a change in either diagram moves both. */
export function sharedAxis(first: Axis, model: RunModel): Axis {
  return { ...first, ...coordinatesOf(model, first.mode) };
}

function coordinatesOf(model: RunModel, mode: Axis['mode']): Pick<Axis, 'of' | 'ofTime' | 'toTime' | 'lastAt'> {
  const count = model.events.length;
  const ofTime = (time: number): number => {
    if (mode.value === 'time') return time;
    const at = model.lastAt(time);
    const begin = model.timeOf(at);
    const length = model.timeOf(at + 1) - begin;
    return at + 1 + (length > 0 ? Math.min(1, (time - begin) / length) : 0);
  };
  const toTime = (coordinate: number): number => {
    if (mode.value === 'time') return coordinate;
    const at = Math.floor(coordinate) - 1;
    const begin = model.timeOf(at);
    return begin + (coordinate - 1 - at) * (model.timeOf(at + 1) - begin);
  };
  return {
    of: (at) => (mode.value === 'time' ? model.timeOf(at) : at + 1),
    ofTime,
    toTime,
    lastAt: (coordinate) =>
      mode.value === 'time' ? firstAbove(model.times, coordinate) - 1 : Math.min(count - 1, Math.floor(coordinate) - 1),
  };
}
