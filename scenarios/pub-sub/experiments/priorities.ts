import { ms, type ObservedEvent } from '../../../engine/index.js';
import { appServer } from '../../../protocols/app-server/protocol.js';
import { pubSub } from '../../../protocols/pub-sub/protocol.js';
import { rateLimiter } from '../../../protocols/rate-limiter/protocol.js';
import { series } from '../workload.js';
import { defineScenario, type Scenario } from '../../../harness/schema/scenario.js';
import { lineChart, seriesBy } from '../../../harness/experiment/chart.js';
import { compare } from '../../../harness/experiment/experiment.js';
import { type Bench, benchExperiment, Mean, MEAN_NOTE, sampleSize } from '../../../harness/experiment/measure.js';

/** S: the interval between two messages at the provider's rate limit. */
const SLOT_MS = 100;
/** ρ: the fraction of the rate limit that one-time passwords use. */
const PASSWORD_LOAD = 0.2;
/** The time that publishing the campaign takes at most. Passwords start to arrive after it. */
const START_MS = SLOT_MS / 2;
/** B: the number of bulk messages, as multiples of the setting `campaign`. */
const SIZES = [1, 2, 4];

interface Design {
  readonly name: string;
  readonly options: { readonly priorityMax: number; readonly prefetch: number };
}

const DESIGNS: readonly Design[] = [
  { name: 'FIFO', options: { priorityMax: 0, prefetch: 1 } },
  { name: 'priority, prefetch 10', options: { priorityMax: 9, prefetch: 10 } },
  { name: 'priority, prefetch 1', options: { priorityMax: 9, prefetch: 1 } },
];

/** T: passwords arrive during the first half of the campaign, so that there is always a backlog. */
const windowMs = (campaign: number): number => (campaign * SLOT_MS) / 2;

/** Returns the expected time from publishing a password until the provider sends it. */
function expectedWaitMs({ options: { priorityMax, prefetch } }: Design, campaign: number): number {
  // At the time t, the work ahead of a password is BS + ρt − t, so its mean is the value at t = T/2.
  if (priorityMax === 0) return campaign * SLOT_MS - START_MS - ((1 - PASSWORD_LOAD) * windowMs(campaign)) / 2;
  // Cobham's formula for the highest class of a server that is always busy, plus the P slots that are already taken.
  return SLOT_MS / (2 * (1 - PASSWORD_LOAD)) + prefetch * SLOT_MS;
}

function scenarioOf({ options }: Design, campaign: number): Scenario {
  const durationMs = 2 * campaign * SLOT_MS;
  return defineScenario({
    name: 'pub-sub/priorities',
    summary: 'One design with one campaign.',
    parts: {
      broker: {
        protocol: pubSub,
        uses: { subscribers: 'provider' },
        options: { ...options, timeoutMs: durationMs, lengthMax: 2 * campaign },
      },
      provider: {
        protocol: rateLimiter,
        uses: { backend: 'sms' },
        options: { algorithm: 'leaky-bucket', limit: 1, windowMs: SLOT_MS, queueMax: 100 },
      },
      sms: { protocol: appServer, options: { serviceMs: 0 } },
    },
    network: { latency: '10us' },
    clocks: true,
    script: series(campaign, 'bulk', 0, START_MS / campaign).map((entry) => ({ ...entry, client: 'c3' })),
    clients: {
      count: 2,
      rate: (1_000 * PASSWORD_LOAD) / SLOT_MS,
      start: ms(START_MS),
      stop: ms(START_MS + windowMs(campaign)),
      operations: [{ request: 'publish', args: { key: 'otp', value: '$unique', priority: 9 } }],
    },
    until: ms(durationMs),
  });
}

/** Runs one campaign, and returns the wait of each password in milliseconds. */
function passwordWaits(bench: Bench, scenario: Scenario, seed: string): number[] {
  const publishedAt = new Map<number, number>();
  const waits: number[] = [];
  const observer = ({ kind, name, body, time }: ObservedEvent): undefined => {
    if (kind !== 'mark') return;
    const { key, value } = body as { readonly key: string; readonly value: number };
    if (key !== 'otp') return;
    if (name === 'published') publishedAt.set(value, time);
    if (name === 'acknowledged') waits.push((time - publishedAt.get(value)!) / ms(1));
  };
  bench.run({ ...bench.configOf(scenario, seed), observer });
  if (waits.length < publishedAt.size)
    throw new Error(`only ${waits.length} of ${publishedAt.size} passwords were sent`);
  return waits;
}

interface Row {
  readonly design: Design;
  readonly campaign: number;
  readonly passwords: number;
  readonly wait: Mean;
  readonly expected: number;
}

function measure(bench: Bench, seed: string, trials: number, design: Design, campaign: number): Row {
  const scenario = scenarioOf(design, campaign);
  const runs = Array.from({ length: trials }, (_, trial) => passwordWaits(bench, scenario, `${seed}/${trial}`));
  const passwords = runs.flat().length;
  const { mean } = Mean.of(runs.flat());
  // The waits within a run are correlated, so each run is one sample: its deviation from the overall mean, weighted by
  // its number of passwords (the delta method for a ratio).
  const weightOf = ({ length }: readonly number[]): number => (length * trials) / Math.max(1, passwords);
  const wait = Mean.of(runs.map((waits) => mean + weightOf(waits) * (Mean.of(waits).mean - mean)));
  return { design, campaign, passwords, wait, expected: expectedWaitMs(design, campaign) };
}

/**
 * Allows about four standard errors. With FIFO, the standard deviation of a wait is about a quarter of the window. With
 * priority, it is about half a slot, and a little more is allowed for correlation.
 */
function comparisonOf({ design, campaign, passwords, wait, expected }: Row) {
  const deviation = design.options.priorityMax === 0 ? windowMs(campaign) / 4 : 0.6 * SLOT_MS;
  const tolerance = (4 * deviation) / Math.sqrt(Math.max(1, passwords));
  return compare(`${design.name}, ${campaign} bulk messages`, wait.mean, expected, tolerance, 'ms');
}

export const priorities = benchExperiment({
  name: 'pub-sub/priorities',
  summary: 'The wait of one-time passwords behind a bulk campaign at a rate-limited provider, FIFO against priority.',
  teaches:
    'In a FIFO queue, the wait grows with the campaign. With priority, it depends only on the rate limit and on the ' +
    'prefetch count, because a password cannot overtake the messages that have already left the broker.',
  protocol: pubSub,
  source:
    'Cobham, Priority Assignment in Waiting Line Problems, 1954; derived in scenarios/pub-sub/experiments/priorities.ts',
  settings: {
    trials: sampleSize(5, 'the number of campaigns for each design and size'),
    campaign: {
      default: 50,
      summary: 'the number of messages in the smallest campaign',
      valid: { min: 40, max: 1_000, integer: true },
    },
  },
  run({ seed, settings }, bench) {
    const cases = DESIGNS.flatMap((design) =>
      SIZES.map((size) => ({ design, campaign: size * settings['campaign']! })),
    );
    const rows = bench.map(cases, ({ design, campaign }) =>
      measure(bench, seed, settings['trials']!, design, campaign),
    );
    const waits = seriesBy(
      rows,
      ({ design }) => design.name,
      ({ wait, expected }) => ({ ...wait.estimate(), expected }),
    );
    const axes = { x: { label: 'bulk messages' }, y: { label: 'mean wait, ms', log: true } };
    return {
      tables: [
        {
          title: `The provider sends ${1_000 / SLOT_MS} messages per second, and passwords use ${100 * PASSWORD_LOAD}% of that rate`,
          columns: ['queue', 'bulk messages', 'passwords', 'mean wait, ms', 'formula'],
          rows: rows.map(({ design, campaign, passwords, wait, expected }) => [
            design.name,
            campaign,
            passwords,
            wait.tell(0),
            expected.toFixed(0),
          ]),
        },
      ],
      charts: [
        lineChart('Wait of a one-time password during a campaign', axes, rows, ({ campaign }) => campaign, waits),
      ],
      comparisons: rows.map(comparisonOf),
      notes: [
        'The provider is a leaky bucket that sends one message per interval S. A campaign of B messages is published at ' +
          'once. Passwords then arrive at random for the time T = BS/2, and use the fraction ρ of the rate.',
        'In a FIFO queue, a password waits about BS − (1 − ρ)T/2. With priority, it waits S/(2(1 − ρ)) at the broker, and ' +
          'then PS behind the P prefetched messages, whatever the size of the campaign.',
        MEAN_NOTE,
      ],
    };
  },
});
