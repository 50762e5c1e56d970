import type { Campaign, Row } from './rows.js';

/** The result of one process. */
export interface Sample {
  /** The CPU time of all threads. */
  readonly seconds: number;
  /** The total of delivered messages over all seeds. */
  readonly delivered: number;
}

/** A tool in the comparison. */
export interface Contestant {
  readonly name: string;
  /** Runs a campaign in a new process. */
  run(campaign: Campaign): Promise<Sample>;
}

/** The measurements of one contestant in one row. */
export interface Cell {
  readonly contestant: string;
  /** The CPU seconds of each round. */
  readonly seconds: readonly number[];
  readonly messagesPerSeed: number;
}

export interface RowResult {
  readonly title: string;
  readonly cells: readonly Cell[];
}

/** The fraction by which the contestants' means of delivered messages may differ. */
const TOLERANCE = 0.02;
/** The tools draw different random numbers, and one seed of the register has a standard deviation of about 4%. */
const ONE_SEED_TOLERANCE = 0.25;
/** The clock of child processes has steps of 10 ms, so a shorter command is repeated. */
const MEASURED_SECONDS_MIN = 0.5;

/**
 * Measures the rows. In each round the contestants take turns at each campaign, and another contestant goes first.
 * @throws Error if the contestants deliver different numbers of messages.
 */
export async function compare(
  contestants: readonly Contestant[],
  rows: readonly Row[],
  rounds: number,
  progress: (line: string) => void,
): Promise<RowResult[]> {
  const campaigns = new Set(rows.flatMap(({ campaign, less }) => (less === undefined ? [campaign] : [less, campaign])));
  const samples: (Sample & { contestant: Contestant; campaign: Campaign })[] = [];
  for (let round = 0; round < rounds; round++) {
    const first = round % contestants.length;
    for (const campaign of campaigns) {
      const delivered = new Map<string, number>();
      for (const contestant of [...contestants.slice(first), ...contestants.slice(0, first)]) {
        const sample = await meanSample(contestant, campaign);
        samples.push({ ...sample, contestant, campaign });
        delivered.set(contestant.name, sample.delivered);
        progress(`round ${round + 1}, ${campaignText(campaign)}, ${contestant.name}: ${sample.seconds.toFixed(3)} s`);
      }
      assertSameWork(campaign, delivered);
    }
  }

  function cellOf(contestant: Contestant, { campaign, less }: Row): Cell {
    const own = samples.filter((sample) => sample.contestant === contestant);
    const measured = own.filter((sample) => sample.campaign === campaign);
    const subtracted = own.filter((sample) => sample.campaign === less);
    return {
      contestant: contestant.name,
      seconds: measured.map(({ seconds }, round) => seconds - (subtracted[round]?.seconds ?? 0)),
      messagesPerSeed: measured[0]!.delivered / campaign.seeds,
    };
  }
  return rows.map((row) => ({ title: row.title, cells: contestants.map((contestant) => cellOf(contestant, row)) }));
}

async function meanSample(contestant: Contestant, campaign: Campaign): Promise<Sample> {
  let seconds = 0;
  for (let runs = 1; ; runs++) {
    const sample = await contestant.run(campaign);
    seconds += sample.seconds;
    if (seconds >= MEASURED_SECONDS_MIN) return { ...sample, seconds: seconds / runs };
  }
}

function campaignText({ workload, seeds }: Campaign): string {
  return `${seeds} ${seeds === 1 ? 'seed' : 'seeds'} of ${workload}`;
}

/**
 * Ensures that no contestant can win by doing less work.
 * @param delivered the total of delivered messages, by the name of the contestant
 */
export function assertSameWork(campaign: Campaign, delivered: ReadonlyMap<string, number>): void {
  const tolerance = campaign.seeds === 1 ? ONE_SEED_TOLERANCE : TOLERANCE;
  if (Math.max(...delivered.values()) / Math.min(...delivered.values()) <= 1 + tolerance) return;
  const means = [...delivered].map(([name, total]) => `${name} ${Math.round(total / campaign.seeds)}`);
  throw new Error(
    `the tools did different work in ${campaignText(campaign)}. ` +
      `Expected the same messages per seed within ${tolerance * 100}%, got ${means.join(', ')}`,
  );
}
