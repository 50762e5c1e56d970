import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { useSignal } from '@preact/signals';
import type { RunModel } from '../../report/model/run-model.js';
import { nextCaption, previousCaption } from './caption-keys.js';
import { goToTime, step } from './go-to.js';
import { isHeld, togglePlay } from './keep-playing.js';
import { SPEEDS, STORY } from './player.js';
import { clockText } from '../canvas/clock-text.js';
import { useRun, useRunComputed, useRunEffect } from '../app/view-context.js';

/** The playback bar: transport buttons, clock, position slider and speed. */
export function Scrubber(): JSX.Element {
  const view = useRun();
  const { model, player, viewMode } = view;
  const last = model.events.length - 1;
  return (
    <section class="scrubber" aria-label="Time">
      <Transport />
      <output class="clock">
        <strong>{clockText(player.now.value)}</strong>
        <span data-testid="event-number">
          event {player.cursor.value < 0 ? 0 : (model.events[player.cursor.value]?.id ?? 0)} of{' '}
          {model.events[last]?.id ?? 0}
        </span>
      </output>
      <div class="track">
        <TrackMarks />
        <input
          type="range"
          min={0}
          max={model.endTime}
          step={1}
          aria-label="Position in the run"
          aria-valuetext={`${clockText(player.now.value)}, event ${player.cursor.value + 1}`}
          value={player.now.value}
          onInput={(event) => goToTime(view, Number(event.currentTarget.value))}
        />
      </div>
      <label class="inline-label">
        <span class="visually-hidden">Speed</span>
        <select
          value={String(player.speed.value)}
          aria-label="Speed"
          onChange={(event) => (player.speed.value = Number(event.currentTarget.value))}
        >
          <option value={String(STORY)}>{viewMode.value === 'stage' ? 'auto speed' : 'story mode'}</option>
          {SPEEDS.map((speed, index) => (
            <option key={speed.rate} value={String(index)}>
              {speed.says}
            </option>
          ))}
        </select>
      </label>
      <Announcer />
    </section>
  );
}

function Transport(): JSX.Element {
  const view = useRun();
  const { player } = view;
  const isMoving = player.playing.value && !isHeld(view);
  const move = (by: number) => () => step(view, by);
  const isStage = view.viewMode.value === 'stage';
  const shift = isStage ? 'Shift + ' : '';
  return (
    <div class="transport">
      <IconButton label="Go to start" shortcut="Home" path="M5 4v12M16 4 8 10l8 6z" onClick={move(-Infinity)} />
      {isStage ? (
        <IconButton
          label="Previous caption"
          shortcut="←"
          path="M10 5 3 10l7 5zM17 5l-7 5 7 5z"
          onClick={() => previousCaption(view)}
        />
      ) : null}
      <IconButton
        class="icon by-event"
        label="Previous event"
        shortcut={`${shift}←`}
        path="M14 4 6 10l8 6z"
        onClick={move(-1)}
      />
      <IconButton
        class="icon play"
        label={isMoving ? 'Pause' : 'Play'}
        shortcut="space"
        path={isMoving ? 'M6 4h3v12H6zM11 4h3v12h-3z' : 'M6 3.5 16 10 6 16.5z'}
        onClick={() => togglePlay(view)}
      />
      <IconButton
        class="icon by-event"
        label="Next event"
        shortcut={`${shift}→`}
        path="M6 4l8 6-8 6z"
        onClick={move(1)}
      />
      {isStage ? (
        <IconButton
          label="Next caption"
          shortcut="→"
          path="M10 5l7 5-7 5zM3 5l7 5-7 5z"
          onClick={() => nextCaption(view)}
        />
      ) : null}
      <IconButton label="Go to end" shortcut="End" path="M15 4v12M4 4l8 6-8 6z" onClick={move(Infinity)} />
    </div>
  );
}

type IconButtonProps = Readonly<Record<'label' | 'shortcut' | 'path', string> & { class?: string; onClick(): void }>;

function IconButton({ label, shortcut, path, ...button }: IconButtonProps): JSX.Element {
  return (
    <button type="button" class="icon" aria-label={label} title={`${label} (${shortcut})`} {...button}>
      <svg viewBox="0 0 20 20" width="20" height="20" aria-hidden="true">
        <path d={path} fill="currentColor" stroke="currentColor" stroke-width="1.5" stroke-linejoin="round" />
      </svg>
    </button>
  );
}

/** Draws leaders, faults and violations along the slider. The Stage does not reveal a violation in advance. */
function TrackMarks(): JSX.Element {
  const { model, player, viewMode } = useRun();
  const violations = useMemo(() => model.story.filter(({ kind }) => kind === 'violation'), [model]);
  const revealed = useRunComputed(
    () => violations.filter(({ at }) => viewMode.value !== 'stage' || at <= player.cursor.value).length,
  ).value;
  const share = (at: number): string => `${((100 * model.timeOf(at)) / model.endTime).toFixed(3)}%`;
  const leaders = useMemo(() => leaderSpans(model), [model]);
  return (
    <svg class="track-marks" preserveAspectRatio="none" aria-hidden="true">
      {leaders.map((span) => (
        <rect
          key={span.from}
          x={share(span.from)}
          width={width(model, span.from, span.to)}
          y="0"
          height="5"
          class="track-leader"
        />
      ))}
      {model.faults.slice(0, 500).map((fault) => (
        <rect
          key={fault.fault}
          x={share(fault.beginsAt)}
          width={width(model, fault.beginsAt, fault.endsAt)}
          y="23"
          height="5"
          class="track-fault"
        />
      ))}
      {violations.slice(0, revealed).map((item) => (
        <rect key={item.at} x={share(item.at)} width="3" y="0" height="28" class="track-violation" />
      ))}
    </svg>
  );
}

function width(model: RunModel, from: number, to: number): string {
  return `${Math.max(0.15, (100 * (model.timeOf(to) - model.timeOf(from))) / model.endTime).toFixed(3)}%`;
}

function leaderSpans(model: RunModel): readonly { readonly from: number; readonly to: number }[] {
  return [...model.lanes.values()]
    .flatMap((lane) => lane.roles.filter((span) => model.roles.get(span.role.name)?.leads === true))
    .slice(0, 500);
}

/** Announces the current event to screen readers, except during playback. */
function Announcer(): JSX.Element {
  const { player, announcement } = useRun();
  const said = useSignal('');
  useRunEffect(() => {
    if (!player.playing.value) said.value = announcement.value;
  });
  return (
    <p class="visually-hidden" aria-live="polite">
      {said.value}
    </p>
  );
}
