import { goTo, step, switchView } from '../playback/go-to.js';
import { actionsNow, intervene, nodeOfKey, selectNextMessage, toggleTool } from '../interactive/manual-actions.js';
import type { LessonPlayer } from '../lesson-panel/lesson-player.js';
import { nextCaption, previousCaption } from '../playback/caption-keys.js';
import { clearSelection, togglePlay } from '../playback/keep-playing.js';
import { togglePresenting } from '../view/presentation-mode.js';
import type { Tool, ViewContext } from '../view/view-context.js';
import { focusActions } from '../scene/selectable.js';

type Shortcuts = Readonly<Record<string, (view: ViewContext, event: KeyboardEvent) => unknown>>;

/** The controls that the space bar activates. */
const TAKES_SPACE = 'button, summary, input[type="checkbox"]';

const TOOL_KEYS: Readonly<Record<string, Tool>> = { a: 'request', e: 'pending', g: 'split' };

/** The keys that have another meaning on the Stage. Remotes send either Page Down and Page Up, or the arrow keys. */
const STAGE_SHORTCUTS: Shortcuts = {
  ArrowRight: (view, { shiftKey }) => (shiftKey ? step(view, 1) : nextCaption(view)),
  ArrowLeft: (view, { shiftKey }) => (shiftKey ? step(view, -1) : previousCaption(view)),
  PageDown: nextCaption,
  PageUp: previousCaption,
  n: nextCaption,
  p: previousCaption,
  e: (view) => {
    selectNextMessage(view);
    focusActions();
  },
};

const SHORTCUTS: Shortcuts = {
  ArrowRight: (view, { shiftKey }) => (shiftKey ? view.axis.pan(0.15) : step(view, 1)),
  ArrowLeft: (view, { shiftKey }) => (shiftKey ? view.axis.pan(-0.15) : step(view, -1)),
  PageDown: (view) => step(view, 50),
  PageUp: (view) => step(view, -50),
  Home: (view) => step(view, -Infinity),
  End: (view) => step(view, Infinity),
  ' ': togglePlay,
  '+': (view) => zoom(view, 1 / 1.5),
  '=': (view) => zoom(view, 1 / 1.5),
  '-': (view) => zoom(view, 1.5),
  '0': ({ axis }) => axis.fit(),
  s: ({ axis }) => axis.setMode(axis.mode.value === 'time' ? 'steps' : 'time'),
  o: ({ showsCones }) => (showsCones.value = !showsCones.value),
  i: (view) => switchView(view, view.viewMode.value === 'stage' ? 'inspect' : 'stage'),
  t: togglePresenting,
  n: (view) => jump(view, view.model.story.find(({ at }) => at > view.player.cursor.value)?.at),
  p: (view) => jump(view, view.model.story.findLast(({ at }) => at < view.player.cursor.value)?.at),
  v: (view) => jump(view, view.model.story.find(({ kind }) => kind === 'violation')?.at),
  Escape: clearSelection,
};

/** Starts handling the keyboard shortcuts. Returns a function that stops. */
export function listenToKeys(view: ViewContext, lesson: LessonPlayer | undefined): () => void {
  const onKey = (event: KeyboardEvent): void => {
    if (lesson !== undefined && handleLessonKey(event, lesson)) return event.preventDefault();
    if (!event.defaultPrevented && handleKey(event, view)) event.preventDefault();
  };
  // Remove focus from a clicked button or answer, which would otherwise take the space bar and the arrow keys.
  // A click by the keyboard has a `detail` of 0, and keeps the focus.
  const onClick = ({ detail, target }: MouseEvent): void => {
    if (detail === 0 || !(target instanceof Element)) return;
    const control = target.closest<HTMLElement>('button, summary, input[type="checkbox"], .question input');
    if (control?.closest('dialog') === null) control.blur();
  };
  addEventListener('keydown', onKey);
  addEventListener('click', onClick);
  return () => {
    removeEventListener('keydown', onKey);
    removeEventListener('click', onClick);
  };
}

/** Handles Page Down and Page Up, the keys that presentation remotes send. Returns true if the key was handled. */
function handleLessonKey({ key }: KeyboardEvent, lesson: LessonPlayer): boolean {
  const by = { PageDown: 1, PageUp: -1 }[key];
  if (by !== undefined) lesson.goTo(lesson.index.value + by);
  return by !== undefined;
}

/** Handles a keyboard shortcut. Returns true if the key was handled. */
function handleKey(event: KeyboardEvent, view: ViewContext): boolean {
  if (event.ctrlKey || event.metaKey || event.altKey || isTyping(event)) return false;
  const { helpOpen } = view;
  if (event.key === '?') {
    helpOpen.value = !helpOpen.value;
    return true;
  }
  if (helpOpen.value) return false;
  if (event.key === ' ' && event.target instanceof Element && event.target.matches(TAKES_SPACE)) return false;
  const shortcut = (view.viewMode.value === 'stage' ? STAGE_SHORTCUTS[event.key] : undefined) ?? SHORTCUTS[event.key];
  shortcut?.(view, event);
  return shortcut !== undefined || handleInterventionKey(event.key, view);
}

/** Zooms around the cursor if it is in view, and otherwise around the middle. */
function zoom({ axis, player }: ViewContext, factor: number): void {
  const [cursor, from, to] = [axis.of(player.cursor.value), axis.from.value, axis.to.value];
  axis.zoom(factor, cursor >= from && cursor <= to ? cursor : (from + to) / 2);
}

/**
 * Handles the keyboard shortcuts that let the user intervene in a run: `1` to `9` select a node, and letters trigger
 * the action buttons.
 */
function handleInterventionKey(key: string, view: ViewContext): boolean {
  const { live, model, pinnedNode, pinnedMessage } = view;
  if (live === null || view.viewMode.value === 'explain') return false;
  const node = nodeOfKey(model.nodes, key);
  if (node !== undefined) {
    pinnedNode.value = node;
    pinnedMessage.value = null;
    focusActions();
    return true;
  }
  const tool = TOOL_KEYS[key];
  if (tool !== undefined) {
    toggleTool(view, tool);
    focusActions();
    return true;
  }
  const action = actionsNow(view).find((one) => one.key === key);
  if (action !== undefined) intervene(view, action.does);
  return action !== undefined;
}

function jump(view: ViewContext, at: number | undefined): void {
  if (at !== undefined) goTo(view, at);
}

function isTyping(event: KeyboardEvent): boolean {
  const target = event.target;
  if (event.key === 'Escape') return false;
  if (target instanceof HTMLSelectElement || target instanceof HTMLTextAreaElement) return true;
  if (!(target instanceof HTMLInputElement)) return false;
  // In a lesson's question, leave the space bar and the arrow keys to the radio buttons.
  if (target.type === 'radio') return event.key === ' ' || event.key.startsWith('Arrow');
  // The only slider on the page sets the playback position. When it has focus, the arrow keys should still step by an
  // event or a caption, not by one microsecond.
  return target.type !== 'range' && target.type !== 'checkbox';
}
