import type { ViewContext } from './view-context.js';

/** Stops at an event, and brings it into the window of the diagrams. */
export function goTo({ player, axis }: ViewContext, at: number): void {
  player.playing.value = false;
  player.goTo(at);
  axis.reveal(axis.of(at));
}
