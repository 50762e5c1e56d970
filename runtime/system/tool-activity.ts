import { channel } from 'node:diagnostics_channel';

/**
 * Publishes `true` when the thread starts to wait for a compiler, and `false` afterwards. A first build can take
 * minutes, which a watchdog must not mistake for a scenario file that hangs.
 */
export const toolActivity = channel('splitbrain:tool');

/** Publishes a message when a step starts to compute a password hash, which can take many seconds by design. */
export const hashActivity = channel('splitbrain:hash');

/** Publishes a message when the loader first reads a file of the real disk, which an endless loop cannot keep doing. */
export const loadActivity = channel('splitbrain:load');
