import { useLayoutEffect } from 'preact/hooks';
import { captionsOf } from '../../analysis/report/model/captions/captions.js';
import { useRun, type ViewContext } from '../view/view-context.js';
import { stopsOf } from '../playback/caption-keys.js';
import { withLeaderFailure } from '../playback/with-leader-failure.js';

const LABEL = 'the leader fails';

/** Continues an introduction in which nothing fails, on a branch in which the leader does. */
export function LeaderFailure(): null {
  const view = useRun();
  useLayoutEffect(() => {
    const { player } = view;
    player.sequel.value = () => failLeader(view, player.now.value, (time) => player.waitAt({ time }));
    const stopWatching = watchPlayback(view);
    return () => {
      player.sequel.value = null;
      stopWatching();
    };
  }, [view]);
  return null;
}

/**
 * Opens the branch in which the leader crashes just after `seenUntil`, if the run allows one.
 *
 * @param prepare called with the time of the crash
 */
function failLeader({ model, live }: ViewContext, seenUntil: number, prepare: (time: number) => void): boolean {
  const time = crashTime(seenUntil);
  const repro = withLeaderFailure(model, time);
  if (live === null || repro === null) return false;
  prepare(time);
  void live.vary(repro, LABEL);
  return true;
}

/** Lets automatic playback branch where the presenter's key would. A viewer who returns to the original run stays there. */
function watchPlayback(view: ViewContext): () => void {
  const { player } = view;
  const lastStop = lastStopBeforeFailure(view);
  if (lastStop === null) return () => {};
  let before = player.now.peek();
  return player.now.subscribe((now) => {
    const hasPassed = before <= lastStop && lastStop < now;
    const isPlaying = player.playing.peek() && player.approach.peek() === null;
    before = now;
    if (hasPassed && isPlaying && !hasBranched(view)) failLeader(view, lastStop, () => player.seek(lastStop));
  });
}

/** Returns the repro of the branch on which the Stage would continue a run, or null if it would stay on that run. */
export function comingLeaderFailure(view: ViewContext): string | null {
  // A lesson has its own story.
  if (!view.showsFuture || hasBranched(view)) return null;
  const lastStop = lastStopBeforeFailure(view);
  return lastStop === null ? null : withLeaderFailure(view.model, crashTime(lastStop));
}

function lastStopBeforeFailure(view: ViewContext): number | null {
  if (withLeaderFailure(view.model, 0) === null) return null;
  // The last stop is the conclusion.
  const caption = captionsOf(view.model)
    .filter(({ isStop }) => isStop)
    .at(-2);
  return caption === undefined ? null : stopsOf(view).after(caption.at - 1, 0).time;
}

/** The crash must follow the events of the last instant that the audience has seen. */
function crashTime(seenUntil: number): number {
  return Math.floor(seenUntil) + 1;
}

function hasBranched({ live }: ViewContext): boolean {
  return live?.branches.peek().some(({ label }) => label === LABEL) === true;
}
