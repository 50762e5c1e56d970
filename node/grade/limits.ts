/** So much time of a processor has a student's file, for all that is done with it. */
export const GIVE_UP_MS = 120_000;
/** So much memory has its process, in bytes; and each thread in it, in megabytes of objects. */
export const MEMORY_MAX = 1.5e9;
export const HEAP_MAX_MB = 500;
/** A handler that takes longer counts as one that never ends. `SPLITBRAIN_HANG_MS` sets another limit. */
export const HANG_MS = 3_000;
/** A process that says nothing for so long has not even looked at its own limits. */
export const SILENCE_MS = 20 * GIVE_UP_MS;
