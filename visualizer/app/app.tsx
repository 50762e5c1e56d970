import type { JSX } from 'preact';
import { useEffect, useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import { computed, effect, signal, untracked } from '@preact/signals';
import type { PageRecord } from '../../report/embed/embed-run.js';
import { buildRunModel, type RunModel } from '../../report/model/run-model.js';
import { describeEvent } from '../../report/model/sentences.js';
import type { Address } from '../source/address.js';
import { createAxis } from '../canvas/axis.js';
import { Cluster } from '../cluster/cluster.js';
import { EventTable } from '../events/event-table.js';
import { EventPanel } from '../events/event-panel.js';
import { Help } from './help.js';
import { ClientHistory } from '../history/history.js';
import { handleKey } from './keys.js';
import type { LiveRun, Way } from '../interactive/live-run.js';
import { LessonPanel } from '../lesson-panel/lesson-panel.js';
import { stepOfRun, type LessonPlayer } from '../lesson-panel/lesson-player.js';
import { leaveRoomAfter, openOnWhatMatters, openStep } from './opening.js';
import { createPlayer } from './player.js';
import { About, RunHeader, Violations } from './run-header.js';
import { Scrubber } from './scrubber.js';
import { SpaceTime } from '../space-time/space-time.js';
import { StatePanel } from '../state/state-panel.js';
import { stateViews } from '../state/state-views.js';
import { StoryPanel } from '../events/story-panel.js';
import { keepAddress, openAddress } from './view-address.js';
import { RunContext, useRun, useRunEffect, type ViewContext } from './view-context.js';
import { Ways } from '../interactive/branches.js';

export interface AppProps {
  readonly record: PageRecord;
  readonly notices: readonly string[];
  readonly live: LiveRun | null;
  /** Where to open the run. Default: where it matters. */
  readonly address: Address | null;
  /** The lesson that this run is a step of. */
  readonly lesson?: LessonPlayer;
  /** Goes back to where this run was looked at from. */
  readonly back?: () => void;
}

/** One of these has room beside the cluster in front of a class. */
const BESIDE_CLUSTER: ReadonlySet<string> = new Set(['messages', 'clients', 'state', 'event']);

/** The whole page for one run. */
export function App(props: AppProps): JSX.Element {
  const { live, address, lesson, back } = props;
  const way = live?.shown.value;
  const record = way?.record ?? props.record;
  const before = live?.compares.value === true ? way?.departs?.from : undefined;
  const latest = useRef<ViewContext | null>(null);
  const view = useMemo(() => {
    const before = latest.current;
    return (latest.current = before === null ? firstView(record, live, lesson) : nextView(way!, before));
  }, [record]);
  const missing = useMemo(() => (address === null ? [] : openAddress(view, address.view)), [address]);
  const notices = [...missing, ...props.notices];
  useEffect(() => {
    document.title = `${record.header.scenario} · seed ${record.header.seed} · splitbrain`;
  }, [record]);
  // Before the first paint: whoever sees the page may already press a key.
  useLayoutEffect(() => listenToKeys(view, lesson), [view]);
  useEffect(() => keepPlaying(view), [view]);
  // The address of a lesson names its step, and that of an exercise stays.
  useEffect(() => (lesson === undefined && back === undefined ? keepAddress(view) : undefined), [view]);
  return (
    <RunContext.Provider value={view}>
      {back === undefined ? null : (
        <button type="button" class="back" onClick={back}>
          ← back to the exercise
        </button>
      )}
      <RunHeader />
      {lesson === undefined ? (
        <section class="shows" aria-label="What this run shows">
          <About />
          <Violations />
        </section>
      ) : null}
      <Ways areExpected={lesson !== undefined && lesson.step.value.task !== null} />
      {notices.length > 0 ? (
        <ul class="notices" role="status">
          {notices.slice(0, 5).map((notice) => (
            <li key={notice}>{notice}</li>
          ))}
        </ul>
      ) : null}
      <main {...(lesson === undefined ? {} : lessonAttributes(lesson))}>
        <div class="column column-left">
          <Cluster />
          <StatePanel />
        </div>
        <div class="column column-middle">
          <SpaceTime />
          {before === undefined ? <ClientHistory /> : <OtherWay way={before} />}
        </div>
        <div class="column column-right">
          {lesson === undefined ? null : <LessonPanel player={lesson} />}
          <EventPanel />
          {lesson === undefined ? <StoryPanel /> : null}
        </div>
      </main>
      <EventTable />
      <Scrubber />
      <Help />
    </RunContext.Provider>
  );
}

/** By these, a lesson decides which panels there are, and how large. */
function lessonAttributes({ step, isAsking }: LessonPlayer): Readonly<Record<string, string>> {
  const { focus } = step.value;
  const beside = focus.find((panel) => BESIDE_CLUSTER.has(panel)) ?? '';
  const given = { 'data-focus': focus.join(' '), 'data-beside': beside };
  return { class: 'has-lesson', ...given, ...(isAsking.value ? { 'data-asks': '' } : {}) };
}

/** Another way of the run, at the same instant and in the same window. */
function OtherWay(props: { readonly way: Way }): JSX.Element {
  const view = useRun();
  const other = useMemo(
    () => ({ ...viewOf(props.way.record, null, view.tellsAhead, view.model), differsAt: view.differsAt }),
    [props.way, view],
  );
  useRunEffect(() => {
    const { axis, player } = view;
    const [mode, from, to, now] = [axis.mode.value, axis.from.value, axis.to.value, player.now.value];
    untracked(() => {
      other.axis.setMode(mode);
      other.axis.show(from, to);
      other.player.seek(now);
    });
  }, other);
  return (
    <RunContext.Provider value={other}>
      <SpaceTime title="The way before the change" isSecond />
    </RunContext.Provider>
  );
}

function firstView(record: PageRecord, live: LiveRun | null, lesson: LessonPlayer | undefined): ViewContext {
  const view = viewOf(record, live, lesson === undefined);
  openOnWhatMatters(view);
  if (lesson !== undefined)
    openStep(view, stepOfRun(lesson.lesson, lesson.index.peek())?.until ?? null, lesson.step.peek().focus);
  return view;
}

/** Another way of the run: at the change that began it, or at the instant at which the last one stood. */
function nextView({ record, departs }: Way, before: ViewContext): ViewContext {
  const { pinnedNode, stateView, foldsHeartbeats, showsCones, byHand, player, axis, live } = before;
  const isChange = departs?.from.record === before.model.record;
  const shared = { pinnedNode, stateView, foldsHeartbeats, showsCones, byHand, differsAt: departs?.sameEvents ?? null };
  // Up to the change, events have the same numbers: a message can be delayed again.
  const view = {
    ...viewOf(record, live, before.tellsAhead, before.model),
    ...shared,
    ...(isChange ? { pinnedMessage: before.pinnedMessage } : {}),
  };
  view.axis.setMode(axis.mode.value);
  view.axis.show(axis.from.value, axis.to.value);
  view.player.speed.value = player.speed.value;
  if (isChange) {
    view.player.goTo(departs.changedEvents - 1);
    leaveRoomAfter(view.axis, view.axis.of(departs.changedEvents - 1));
  } else view.player.seek(player.now.value);
  return view;
}

/** @param like another way of the same run */
function viewOf(record: PageRecord, live: LiveRun | null, tellsAhead: boolean, like?: RunModel): ViewContext {
  const model = buildRunModel(record, like?.messages.types);
  const player = createPlayer(model);
  const announcement = computed(() => {
    const event = model.events[player.cursor.value];
    return event === undefined ? 'before the first event' : `Event ${event.id}: ${describeEvent(event)}`;
  });
  return {
    model,
    player,
    // Where the rest is hidden, there is more to see of what has been.
    axis: createAxis(model, tellsAhead ? undefined : 0.8),
    pinnedNode: signal(null),
    pinnedMessage: signal(null),
    stateView: signal(stateViews(model)[0]!),
    helpOpen: signal(false),
    foldsHeartbeats: signal(true),
    showsCones: signal(false),
    tellsAhead,
    live,
    byHand: signal(null),
    differsAt: null,
    announcement,
  };
}

function listenToKeys(view: ViewContext, lesson: LessonPlayer | undefined): () => void {
  const onKey = (event: KeyboardEvent): void => {
    if (lesson !== undefined && turnsPage(event, lesson)) return event.preventDefault();
    if (!event.defaultPrevented && handleKey(event, view)) event.preventDefault();
  };
  // A button that was clicked with a pointer would take the space bar, which plays.
  const onClick = (event: MouseEvent): void => {
    const button = event.detail > 0 && event.target instanceof Element ? event.target.closest('button') : null;
    if (button?.closest('dialog') === null) button.blur();
  };
  addEventListener('keydown', onKey);
  addEventListener('click', onClick);
  return () => {
    removeEventListener('keydown', onKey);
    removeEventListener('click', onClick);
  };
}

/** The keys that a presenter's remote control sends go through the lesson. */
function turnsPage({ key }: KeyboardEvent, lesson: LessonPlayer): boolean {
  const by = { PageDown: 1, PageUp: -1 }[key];
  if (by !== undefined) lesson.goTo(lesson.index.value + by);
  return by !== undefined;
}

/** Lets time pass while playing, and keeps the cursor in the window. */
function keepPlaying(view: ViewContext): () => void {
  const { player, axis } = view;
  return effect(() => {
    if (!player.playing.value) return;
    let last = performance.now();
    let frame = requestAnimationFrame(function tick(time) {
      // A tab that slept does not leap.
      player.advance(Math.min(0.1, Math.max(0, time - last) / 1_000));
      last = time;
      axis.reveal(axis.ofTime(player.now.peek()));
      if (player.playing.peek()) frame = requestAnimationFrame(tick);
    });
    return () => cancelAnimationFrame(frame);
  });
}
