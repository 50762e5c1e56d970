import { computed, signal, type Signal } from '@preact/signals';
import type { PageRecord } from '../../analysis/report/embed/embed-run.js';
import { previewLength } from '../../analysis/report/model/protocol-views.js';
import { buildRunModel } from '../../analysis/report/model/run-model.js';
import { describeEvent } from '../../analysis/diagnosis/event-in-words.js';
import { createAxis } from '../canvas/axis.js';
import type { Branch, InteractiveRun } from '../interactive/interactive-run.js';
import { firstLowerPanel } from './lower-panel.js';
import { leaveRoomAfter } from '../playback/initial-view.js';
import { createPlayer } from '../playback/player.js';
import { stateViews } from './state-views.js';
import { firstTab } from './panel-tabs.js';
import type { ViewContext } from './view-context.js';
import type { ViewMode } from './view-mode.js';

/** Creates the view state for a run. */
export function createView(
  record: PageRecord,
  live: InteractiveRun | null,
  showsFuture: boolean,
  viewMode: Signal<ViewMode>,
): ViewContext {
  const model = buildRunModel(record);
  const player = createPlayer(model, viewMode);
  const announcement = computed(() => {
    const event = model.events[player.cursor.value];
    return event === undefined ? 'before the first event' : `Event ${event.id}: ${describeEvent(event)}`;
  });
  return {
    model,
    player,
    // When future events are hidden, use more of the visible window for past events.
    axis: createAxis(model, showsFuture ? undefined : 0.8),
    viewMode,
    pinnedNode: signal(null),
    pinnedMessage: signal(null),
    stateView: signal(stateViews(model)[0]!),
    lowerPanel: signal(firstLowerPanel(model)),
    coveringPanel: signal(firstTab(model) === 'cluster' ? 'cluster' : null),
    helpOpen: signal(false),
    foldsHeartbeats: signal(true),
    showsCones: signal(false),
    shownClock: signal(null),
    showsFuture,
    live,
    openTool: signal(null),
    differsAt: null,
    announcement,
    seeksQuickly: signal(previewLength(model) === model.events.length),
  };
}

/**
 * Creates the view after a switch to another branch of the run. A newly created branch opens at the user's intervention
 * that created it. Any other branch opens at the current time.
 */
export function viewOfBranch({ record, fork }: Branch, before: ViewContext): ViewContext {
  const { viewMode, pinnedNode, pinnedMessage, openTool, stateView, lowerPanel, foldsHeartbeats, showsCones } = before;
  const { player, axis, shownClock, coveringPanel } = before;
  const isChange = fork?.from.record === before.model.record;
  const isStage = viewMode.peek() === 'stage';
  const view = {
    ...createView(record, before.live, before.showsFuture, viewMode),
    stateView,
    lowerPanel,
    coveringPanel,
    foldsHeartbeats,
    showsCones,
    shownClock,
    differsAt: fork?.sameEvents ?? null,
    // On the Stage, a selection would cover the effect of the action and hold playback.
    ...(isStage ? {} : { pinnedNode, openTool }),
    // The new branch has the same event IDs as its parent up to the user's intervention. The selected message can
    // therefore stay selected, for example so that the user can delay it a second time.
    ...(isChange && !isStage ? { pinnedMessage } : {}),
  };
  view.axis.setMode(axis.mode.peek());
  view.axis.show(axis.from.peek(), axis.to.peek());
  view.player.speed.value = player.speed.peek();
  if (isChange) {
    const last = fork.changedEvents - 1;
    // A request that waits behind an open one adds no event. Going back to the last event would undo the request.
    if (view.model.timeOf(last) < fork.time) view.player.seek(fork.time);
    else view.player.goTo(last);
    leaveRoomAfter(view.axis, view.axis.of(last));
  } else view.player.seek(player.now.peek());
  // A presenter who interferes on the way to a stop keeps setting the pace.
  if (isStage && player.playing.peek() && player.approach.peek() === null) view.player.togglePlay();
  return view;
}
