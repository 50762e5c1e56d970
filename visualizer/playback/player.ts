import { computed, signal, untracked, type ReadonlySignal, type Signal } from '@preact/signals';
import type { RunModel } from '../../analysis/report/model/run-model.js';
import type { StoryItem } from '../../analysis/report/model/story.js';
import type { ClusterImage } from '../../analysis/report/model/node-states.js';
import type { Caption } from '../../analysis/report/model/captions/captions.js';
import type { ViewMode } from '../view/view-mode.js';
import { StoryPlayer } from './story-player.js';
import { createPosition, type PlaybackPosition } from './position.js';
import { createPresenter, type Presenter } from './presenter.js';
import { StagePacer, type Pace, type Pacer } from './stage-pacer.js';

/** Playback speeds. `rate` is in simulated microseconds per wall-clock second. */
export const SPEEDS: readonly { readonly rate: number; readonly says: string }[] = [
  { rate: 2_000, says: '500× slower' },
  { rate: 5_000, says: '200× slower' },
  { rate: 10_000, says: '100× slower' },
  { rate: 20_000, says: '50× slower' },
  { rate: 50_000, says: '20× slower' },
  { rate: 100_000, says: '10× slower' },
  { rate: 250_000, says: '4× slower' },
  { rate: 1_000_000, says: 'real time' },
  { rate: 5_000_000, says: '5× faster' },
  { rate: 30_000_000, says: '30× faster' },
];

/**
 * A special value for `Player.speed` that selects story mode. Playback then fast-forwards through idle periods, and
 * pauses at each key event long enough for the viewer to read its description.
 */
export const STORY = -1;

/** The target duration of a message's animation. */
const FLIGHT_SECONDS = 0.7;
/** When no message is in flight, playback speeds up to reach the next event within this time. */
const QUIET_SECONDS = 0.4;

/** The playback position and its controls. */
export interface Player extends PlaybackPosition, Presenter {
  readonly image: ReadonlySignal<ClusterImage>;
  /** The causal chain of the event at the cursor, most recent event first. Empty during playback. */
  readonly chain: ReadonlySignal<readonly number[]>;
  readonly playing: Signal<boolean>;
  /** An index into `SPEEDS`, or `STORY`. */
  readonly speed: Signal<number>;
  /** The index of an event at which playback will pause. It is reset to null once playback has paused there. */
  readonly stopsAt: Signal<number | null>;
  /** The entry in the story panel at which playback is currently waiting. */
  readonly currentEntry: ReadonlySignal<StoryItem | null>;
  /** The caption that playback is holding on the Stage. Null when paused or playing at a fixed speed. */
  readonly pacedCaption: ReadonlySignal<Caption | null>;
  /** The caption that the Stage shows. */
  readonly caption: ReadonlySignal<Caption>;
  readonly pace: ReadonlySignal<Pace>;
  /** If set, it creates the pacer of the Stage in place of the usual one. */
  readonly ownPacer: Signal<(() => Pacer) | null>;
  togglePlay(): void;
  /** Advances playback by this many wall-clock seconds. */
  advance(seconds: number): void;
}

export function createPlayer(model: RunModel, viewMode: ReadonlySignal<ViewMode>): Player {
  const position = createPosition(model);
  const { cursor, now, goTo, seek, isAtEnd } = position;
  const playing = signal(false);
  const presenter = createPresenter(model, position, playing);
  const speed = signal(STORY);
  const stopsAt = signal<number | null>(null);
  const story = new StoryPlayer(model, SPEEDS[suitableSpeed(model)]!.rate);
  const { approach, report, scanFrom: scan, captionAt: captionOf } = presenter;
  const isAutomatic = computed(() => playing.value && approach.value === null && speed.value === STORY);
  const isPaced = computed(() => isAutomatic.value && viewMode.value === 'stage');
  const ownPacer = signal<(() => Pacer) | null>(null);
  const usualPacer = computed(() => {
    const captions = report.value;
    return (): Pacer => new StagePacer(model, cursor.value, captions === null ? scan : () => captions);
  });
  // A new pacer starts from the cursor each time paced playback begins. Inspect never computes the captions.
  const pacer = computed(() => (isPaced.value ? untracked(ownPacer.value ?? usualPacer.value) : null));
  const pass = (seconds: number): void => {
    if (speed.value === STORY) {
      const reached = (pacer.value ?? story).advance(seconds, cursor.value, now.value);
      if (typeof reached === 'number') seek(reached);
      else goTo(reached.at);
      return;
    }
    seek(now.value + elapsedUs(model, speed.value, seconds, cursor.value, now.value));
  };
  const pacedCaption = computed(() => presenter.heldCaption.value ?? pacer.value?.caption?.value ?? null);
  return {
    ...position,
    ...presenter,
    playing,
    speed,
    stopsAt,
    ownPacer,
    currentEntry: computed(() => {
      const entry = story.currentEntry.value;
      return entry !== null && playing.value && model.timeOf(entry.at) === now.value ? entry : null;
    }),
    pacedCaption,
    caption: computed(() => pacedCaption.value ?? captionOf(cursor.value)),
    pace: computed(() => approach.value?.paceAt(now.value) ?? pacer.value?.pace?.value ?? 'normal'),
    image: computed(() => model.states.at(cursor.value)),
    chain: computed(() => (playing.value || cursor.value < 0 ? [] : model.chainOf(cursor.value))),
    togglePlay() {
      if (!playing.value && isAtEnd()) goTo(-1);
      story.forget();
      playing.value = !playing.value;
    },
    advance(seconds) {
      if (approach.value !== null) return presenter.approachStop(seconds);
      const from = cursor.value;
      pass(seconds);
      const stop = stopsAt.value ?? pacer.value?.violationAt ?? null;
      const hasReachedStop = stop !== null && from < stop && stop <= cursor.value;
      if (hasReachedStop) {
        goTo(stop);
        stopsAt.value = null;
      }
      if (hasReachedStop || isAtEnd()) playing.value = false;
    },
  };
}

/** Returns the simulated time that passes in `seconds` at a fixed speed, which is exceeded in idle periods. */
function elapsedUs(model: RunModel, speed: number, seconds: number, cursor: number, now: number): number {
  const us = seconds * (SPEEDS[speed]?.rate ?? 1);
  const slowest = (seconds / QUIET_SECONDS) * (model.timeOf(cursor + 1) - now);
  return slowest > us && !hasMessageInFlight(model, cursor) ? slowest : us;
}

function hasMessageInFlight(model: RunModel, cursor: number): boolean {
  let moves = false;
  model.messages.overlapping(cursor, cursor, (leg) => {
    if (leg.sentAt <= cursor && leg.endedAt > cursor && leg.outcome !== 'open') moves = true;
  });
  return moves;
}

function suitableSpeed(model: RunModel): number {
  const wanted = model.flightUs / FLIGHT_SECONDS;
  const index = SPEEDS.findIndex((entry) => entry.rate >= wanted);
  return index < 0 ? SPEEDS.length - 1 : index;
}
