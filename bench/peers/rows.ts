/** A workload has a scenario in `splitbrain/`, and a program for each other tool. */
export type Workload = 'register' | 'busy' | 'quiet';

/** The work of one process: the seeds 1 to `seeds` of a workload. */
export interface Campaign {
  readonly workload: Workload;
  readonly seeds: number;
}

/** A row of the comparison. */
export interface Row {
  /** The value of `--row` that selects it. */
  readonly name: string;
  readonly title: string;
  readonly campaign: Campaign;
  /** A shorter campaign, whose time in the same round is subtracted. */
  readonly less?: Campaign;
}

const THOUSAND: Campaign = { workload: 'register', seeds: 1_000 };

export const ROWS: readonly Row[] = [
  { name: 'one', title: 'Register, one seed', campaign: { workload: 'register', seeds: 1 } },
  { name: 'thousand', title: 'Register, 1,000 seeds', campaign: THOUSAND },
  {
    name: 'further',
    title: 'Register, each further thousand',
    campaign: { workload: 'register', seeds: 2_000 },
    less: THOUSAND,
  },
  { name: 'busy', title: 'Busy, 20 seeds', campaign: { workload: 'busy', seeds: 20 } },
  { name: 'quiet', title: 'Quiet, 50 seeds', campaign: { workload: 'quiet', seeds: 50 } },
];
