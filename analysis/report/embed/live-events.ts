/** The visualizer cannot change a run with more events than this, because each intervention executes all of it again. */
export const LIVE_EVENTS_MAX = 200_000;
