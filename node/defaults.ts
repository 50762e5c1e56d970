// Defaults that `--help` also shows. They have their own module, so that printing the help loads no library code.

export const CAMPAIGN_FOLDER = '.splitbrain';
export const GRADE_FOLDER = '.splitbrain/grade';
export const FUZZ_RUNS = 1_000;

/** Most planted bugs in the catalogue are fully minimized after 1,000 runs. */
export const SHRINK_RUNS = 5_000;
