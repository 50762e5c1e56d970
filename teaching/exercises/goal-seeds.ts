/**
 * Each goal must be reached with the seeds from 1 to this number, in the playground and by default in `grade`. It has a file of its own so that
 * `--help` does not load the engine.
 */
export const GOAL_SEEDS = 100;
