/**
 * A version of the rules by which programs run. Repros and traces record it, so that they replay by their own rules.
 *
 * - In version 1, acknowledgements are never lost, a write of up to 64 KiB is one packet, a pause stops the kernel too,
 *   and a process handles its events in their order of arrival.
 * - Up to version 2, a commit in PostgreSQL is visible at once.
 * - Up to version 2, protocols have their `formerOptions`.
 * - Up to version 3, clients without a list of targets also call services such as Redis, and the salts of
 *   passwords depend on the seed.
 */
export type RuntimeVersion = 1 | 2 | 3 | 4;

/** The version that new runs use. */
export const RUNTIME_VERSION: RuntimeVersion = 4;
