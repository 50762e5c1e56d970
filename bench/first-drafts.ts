// Prints how often a default campaign finds each bug of the benchmark protocols: `npm run bench -- first-drafts`.
import { parseArgs } from 'node:util';
import { withSettings } from '../harness/index.js';
import { PLANNER_VERSION } from '../harness/swarm/planner-version.js';
import { FUZZ_RUNS } from '../search/fuzz/default-runs.js';
import { fuzzSeed, type SeedOutcome } from '../search/fuzz/fuzz-seed.js';
import { subjectsOf, type Subject } from './bug-subjects.js';
import {
  HELD_OUT_DRAFTS,
  LIVENESS_HELD_OUT_DRAFTS,
  LIVENESS_TUNING_DRAFTS,
  scenarioFileOf,
  TUNING_DRAFTS,
} from './first-drafts/drafts.js';
import { positiveOption, print, settingsOrUsage } from './terminal/command-line.js';
import { cpuClock } from './timing/cpu-clock.js';

const USAGE =
  'usage: npm run bench -- first-drafts [held-out | tuning | liveness-held-out | liveness-tuning | PROTOCOL …] ' +
  '[--planner 8] [--campaigns 5] [--twins]';
const SETS = {
  'held-out': HELD_OUT_DRAFTS,
  tuning: TUNING_DRAFTS,
  'liveness-held-out': LIVENESS_HELD_OUT_DRAFTS,
  'liveness-tuning': LIVENESS_TUNING_DRAFTS,
};
const NAME_WIDTH = 56;

interface Campaign {
  readonly failure: SeedOutcome | undefined;
  readonly seconds: number;
}

const options = settingsOrUsage(USAGE, () => {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      planner: { type: 'string', default: String(PLANNER_VERSION) },
      campaigns: { type: 'string', default: '5' },
      twins: { type: 'boolean', default: false },
    },
  });
  const known = Object.entries(SETS).flat(2);
  const unknown = positionals.find((name) => !known.includes(name));
  if (unknown !== undefined) throw new Error(`expected some of ${known.join(', ')}, got ${unknown}`);
  const targets = positionals.length > 0 ? positionals : known;
  return { ...values, campaigns: Math.ceil(positiveOption('campaigns', values.campaigns)), targets };
});

const clock = cpuClock();

/** Runs the seeds of `fuzz --seed FIRST`. Each campaign has its own copy of the scenario, and so makes its own probes. */
function runCampaign({ scenario: written, bug }: Subject, first: number): Campaign {
  const settings = { 'swarm.planner': options.planner };
  const scenario = withSettings(written, settings);
  const startNs = clock.nowNs();
  let failure: SeedOutcome | undefined;
  for (let seed = first; seed < first + FUZZ_RUNS && failure === undefined; seed++) {
    const outcome = fuzzSeed(scenario, String(seed), { settings, ...(bug && { bug }) });
    if (outcome.verdict === 'violation') failure = outcome;
  }
  return { failure, seconds: (clock.nowNs() - startNs) / 1e9 };
}

function summaryOf(name: string, campaigns: readonly Campaign[]): string {
  const failures = campaigns.filter(({ failure }) => failure !== undefined).length;
  const seconds = campaigns.reduce((sum, campaign) => sum + campaign.seconds, 0);
  const rate = `${(failures / seconds).toFixed(2)} failures/s`.padStart(17);
  return `${name.padEnd(NAME_WIDTH)} ${failures} of ${campaigns.length} ${seconds.toFixed(1).padStart(6)} s ${rate}`;
}

async function measureDraft(draft: string): Promise<Campaign[]> {
  const bugs = await subjectsOf(scenarioFileOf(draft));
  const subjects: Subject[] = options.twins ? [{ name: draft, scenario: bugs[0]!.scenario }] : bugs;
  return subjects.flatMap((subject) => {
    const campaigns = Array.from({ length: options.campaigns }, (_, i) => runCampaign(subject, 1 + i * FUZZ_RUNS));
    const seeds = campaigns.flatMap(({ failure }) => (failure ? `${failure.seed} ${failure.strategy}` : []));
    print(`${summaryOf(`${draft} ${subject.bug ?? 'corrected'}`, campaigns)}   ${seeds.join(', ')}`);
    return campaigns;
  });
}

for (const [set, drafts] of Object.entries(SETS)) {
  const campaigns: Campaign[] = [];
  for (const draft of drafts)
    if (options.targets.includes(set) || options.targets.includes(draft))
      campaigns.push(...(await measureDraft(draft)));
  if (campaigns.length > 0) print(`${summaryOf(`${set}: campaigns that failed`, campaigns)}\n`);
  if (options.twins && campaigns.some(({ failure }) => failure !== undefined)) process.exitCode = 1;
}
