import { signal } from '@preact/signals';

/** Large type and few panels, for a projector. It is the same for every run that the page shows. */
export const isTheatre = signal(false);

isTheatre.subscribe((isOn) => document.documentElement.classList.toggle('presenter', isOn));
