/**
 * Each goal must be reached with seeds 1 to `GOAL_SEEDS`, in the playground and by default in `grade`. This constant
 * has its own file so that `--help` does not load the engine.
 */
export const GOAL_SEEDS = 100;
