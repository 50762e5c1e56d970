import { effect } from '@preact/signals';
import { formatDuration } from '../../engine/index.js';
import { slideParameters, writeAddress, type AddressedView } from '../source/address.js';
import { impliedTab, shownTab, showTab, tabsOf } from './panel-tabs.js';
import { stateViews } from './state-views.js';
import { isPresenting } from './presentation-mode.js';
import type { ViewContext } from './view-context.js';
import { openLink, type Visit } from '../source/visit.js';
import type { ViewMode } from './view-mode.js';
import { isEmbedded } from '../widgets/is-embedded.js';

/** The debounce interval for URL updates. Browsers limit how often a page may change its URL. */
const ADDRESS_MS = 400;

/** Keeps the URL in sync with the run and the view, so that it can be shared as a link. */
export function syncAddress(view: ViewContext, visit: Visit): () => void {
  const { repro } = view.model.record;
  // An embedded page keeps its link, so that reloading it shows what its author chose.
  if (repro === undefined || isEmbedded()) return () => {};
  let timer = 0;
  const stop = effect(() => {
    clearTimeout(timer);
    const isPlaying = view.player.playing.value;
    if (isPlaying && view.viewMode.value !== 'stage') return;
    const address = { repro, view: isPlaying ? playingStage() : linkedView(view) };
    timer = window.setTimeout(() => visit.replaceAddress(writeAddress(address)), ADDRESS_MS);
  });
  return () => {
    stop();
    clearTimeout(timer);
  };
}

/** Opens another run by changing the URL, so that the browser's back button returns to this one. */
export function openRun(repro: string, view: AddressedView): void {
  openLink(writeAddress({ repro, view: { ...view, ...slideParameters(location.hash) } }));
}

/** The view of a visit at the moment when the user left it. */
export interface LeftView {
  readonly view: AddressedView & { readonly view: ViewMode };
  readonly wasPlaying: boolean;
}

/** Notes the view when the user leaves it. The URL is not enough: it lags behind, and a lesson's has no position. */
export function noteViewOnLeaving(view: ViewContext, visit: Visit): () => void {
  const describe = (): LeftView => ({
    view: { ...addressOf(view), view: view.viewMode.value },
    wasPlaying: view.player.playing.value,
  });
  const note = (): void => void visit.note('view', describe());
  visit.onLeave = note;
  return () => {
    if (visit.onLeave === note) visit.onLeave = null;
  };
}

/** Returns the parameters of a link to the present view. */
export function linkedView(view: ViewContext): AddressedView {
  if (view.viewMode.value !== 'stage') return addressOf(view);
  const { axis: _, from: __, to: ___, ...position } = addressOf(view);
  return { view: 'stage', ...position };
}

/** The URL of a Stage that is playing has no position, so that it plays from the start. */
function playingStage(): AddressedView {
  return { view: 'stage', ...(isPresenting.value && { show: 'presentation' }) };
}

/** Returns the parameters of a link for the player's position. */
export function positionOf(
  model: ViewContext['model'],
  { now, cursor }: ViewContext['player'],
): Pick<AddressedView, 'at' | 'event'> {
  const at = Math.floor(now.value);
  return cursor.value === model.lastAt(at) ? { at } : { at, event: model.events[cursor.value]?.id ?? 0 };
}

function addressOf(view: ViewContext): AddressedView {
  const { model, player, axis } = view;
  const [node, message, state] = [view.pinnedNode.value, view.pinnedMessage.value, view.stateView.value];
  const switches = {
    heartbeats: !view.foldsHeartbeats.value,
    cones: view.showsCones.value,
    presentation: isPresenting.value,
    [shownTab(view)]: shownTab(view) !== impliedTab(view),
  };
  const show = Object.entries(switches).flatMap(([name, isOn]) => (isOn ? [name] : []));
  return {
    ...(view.viewMode.value === 'explain' ? { view: 'explain' } : {}),
    ...positionOf(model, player),
    ...(node === null || !model.nodes.includes(node) ? {} : { node }),
    ...(message === null ? {} : { message }),
    axis: axis.mode.value,
    from: Math.round(axis.from.value),
    to: Math.round(axis.to.value),
    ...(state === stateViews(model)[0] ? {} : { state }),
    ...(show.length === 0 ? {} : { show: show.join() }),
  };
}

/** Applies the view from a URL. Returns a warning for each parameter that does not match the run. */
export function openAddress(view: ViewContext, requested: AddressedView): readonly string[] {
  const missing = [...goToPosition(view, requested), ...select(view, requested)];
  const { from, to, axis, state, show = '' } = requested;
  if (axis === 'time' || axis === 'steps') view.axis.setMode(axis);
  if (from !== undefined && to !== undefined) view.axis.show(from, to);
  else view.axis.reveal(view.axis.ofTime(view.player.now.peek()));
  if (![undefined, 'stage', 'inspect', 'explain'].includes(requested.view))
    missing.push(`the view ${requested.view}, but the views are stage, inspect and explain`);
  const switches = show.split(',');
  view.foldsHeartbeats.value = !switches.includes('heartbeats');
  view.showsCones.value = switches.includes('cones');
  const tab = tabsOf(view.model).find((name) => switches.includes(name));
  showTab(view, tab ?? impliedTab(view));
  if (switches.includes('presentation')) isPresenting.value = true;
  if (state !== undefined && stateViews(view.model).includes(state)) view.stateView.value = state;
  else if (state !== undefined) missing.push(`the state view ${state}, which this run does not have`);
  return missing.map((what) => `the link refers to ${what}`);
}

function goToPosition({ model, player }: ViewContext, { at, event }: AddressedView): readonly string[] {
  if (at !== undefined) player.seek(at);
  if (at !== undefined && at > model.endTime)
    return [`time ${formatDuration(at)}, but this run ends at ${formatDuration(model.endTime)}`];
  if (event === undefined) return [];
  const position = event === 0 ? -1 : model.positionOf(event);
  if (position === undefined) return [`event ${event}, which this run does not have`];
  if (at !== undefined && model.timeOf(position) !== at)
    return [`event ${event} at ${formatDuration(at)}, but in this run it happens at a different time`];
  player.goTo(position);
  return [];
}

function select({ model, pinnedNode, pinnedMessage }: ViewContext, { node, message }: AddressedView): string[] {
  const missing: string[] = [];
  if (node !== undefined && model.nodes.includes(node)) pinnedNode.value = node;
  else if (node !== undefined) missing.push(`node ${node}, which this run does not have`);
  if (message === undefined) return missing;
  if (model.messages.begunBy.has(model.positionOf(message) ?? -1)) pinnedMessage.value = message;
  else missing.push(`a message sent by event ${message}, but in this run that event sends no message`);
  return missing;
}
