import { signal } from '@preact/signals';

/** Presentation mode: large text and fewer panels, for a projector. The setting persists when another run is opened. */
export const isPresenting = signal(false);

isPresenting.subscribe((isOn) => document.documentElement.classList.toggle('presenter', isOn));
