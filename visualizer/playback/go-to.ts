import type { ViewContext } from '../app/view-context.js';

/** Pauses playback at an event and scrolls the diagrams to it. */
export function goTo({ player, axis }: ViewContext, at: number): void {
  player.playing.value = false;
  player.goTo(at);
  axis.reveal(axis.of(at));
}
