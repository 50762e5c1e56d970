// Times `fuzz` from the failing seed to its report, for every benchmark bug: `npm run bench -- reports`.
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { readRepro } from '../analysis/diagnosis/index.js';
import { entryCount } from '../analysis/diagnosis/shrink/plan-entries.js';
import { overrideCount } from '../analysis/diagnosis/shrink/search.js';
import { mean, median } from '../harness/statistics.js';
import { ROOT } from './root.js';
import { CAMPAIGN_FLAGS, campaignOptionsOf } from './first-drafts/campaign-options.js';
import { runCampaigns, subjectsOfDraft } from './first-drafts/campaign.js';
import { scenarioFileOf } from './first-drafts/drafts.js';
import { print, progress, settingsOrUsage } from './terminal/command-line.js';
import { table } from './terminal/report.js';
import { timedCommand } from './timing/timed-command.js';

const USAGE = 'usage: npm run bench -- reports [SET | PROTOCOL …] [--checkout DIR]…  [--out .splitbrain/reports]';
const SLOWEST_FRACTION = 0.1;

interface Failure {
  readonly draft: string;
  readonly bug: string;
  readonly seed: string;
}

interface Measurement {
  /** The CPU time beyond that of finding the failure. */
  readonly seconds: number;
  /** The faults and operations of the minimized repro. */
  readonly entries: number;
  readonly overrides: number;
}

const options = settingsOrUsage(USAGE, () => {
  const flags = {
    ...CAMPAIGN_FLAGS,
    checkout: { type: 'string', multiple: true, default: [ROOT] as string[] },
    out: { type: 'string', default: '.splitbrain/reports' },
  } as const;
  const parsed = parseArgs({ allowPositionals: true, options: flags });
  const checkouts = parsed.values.checkout.map((checkout) => resolve(checkout));
  return { ...campaignOptionsOf(parsed), campaigns: 1, checkouts, out: resolve(parsed.values.out) };
});

/** Keeps each result in `--out`, so that another checkout can be measured later. */
function stored<Value>(folder: string, compute: () => Value): Value {
  const file = join(folder, 'result.json');
  if (!existsSync(file)) {
    mkdirSync(folder, { recursive: true });
    writeFileSync(file, JSON.stringify(compute()));
  }
  return JSON.parse(readFileSync(file, 'utf8')) as Value;
}

async function failuresOf(draft: string): Promise<Failure[]> {
  return (await subjectsOfDraft(draft, options)).flatMap((subject) => {
    const bug = subject.bug!;
    const folder = join(options.out, 'seeds', `${draft}.${bug}`);
    const seed = stored(folder, () => runCampaigns(subject, options)[0]!.failure?.seed ?? null);
    return seed === null ? [] : [{ draft, bug, seed }];
  });
}

/** Each checkout runs its own copy of the protocol, which imports that checkout's engine. */
function measure({ draft, bug, seed }: Failure, checkout: string): Measurement {
  const folder = join(options.out, basename(checkout), `${draft}.${bug}`);
  return stored(folder, () => {
    progress(`${basename(checkout)}: ${draft} ${bug}`);
    const seedFlags = ['--seed', seed, '--runs', '1'];
    const words = [scenarioFileOf(draft), '--bug', bug, ...seedFlags, '--workers', '1', '--out', folder];
    const search = timedCommand(checkout, checkout, ['fuzz', '--no-shrink', '--json', ...words]);
    const whole = timedCommand(checkout, checkout, ['fuzz', ...words]);
    const seconds = whole.seconds - search.seconds;
    writeFileSync(join(folder, 'report.txt'), whole.stdout);
    const name = readdirSync(folder).find((file) => file.endsWith('-small.json'));
    if (name === undefined) return { seconds, entries: NaN, overrides: NaN };
    const repro = readRepro(readFileSync(join(folder, name), 'utf8'), name);
    return { seconds, entries: entryCount(repro), overrides: overrideCount(repro) };
  });
}

function summaryOf(measurements: readonly Measurement[]): Readonly<Record<string, string>> {
  const times = measurements.map(({ seconds }) => seconds).sort((a, b) => b - a);
  const slowest = times.slice(0, Math.ceil(SLOWEST_FRACTION * times.length));
  const entries = measurements.map((measurement) => measurement.entries);
  return {
    'median time': `${median(times).toFixed(1)} s`,
    'mean time of the slowest tenth': `${mean(slowest).toFixed(1)} s`,
    'median faults and operations': `${median(entries)}`,
    'mean faults and operations': mean(entries).toFixed(1),
  };
}

const rows: { readonly name: string; readonly measurements: readonly Measurement[] }[] = [];
for (const draft of options.drafts)
  for (const failure of await failuresOf(draft)) {
    const measurements = options.checkouts.map((checkout) => measure(failure, checkout));
    // A seed that fails in only one of the checkouts allows no comparison.
    if (measurements.every(({ entries }) => Number.isInteger(entries)))
      rows.push({ name: `${draft} ${failure.bug}`, measurements });
  }
const summaries = options.checkouts.map((_, i) => summaryOf(rows.map(({ measurements }) => measurements[i]!)));
const cellOf = ({ seconds, entries, overrides }: Measurement): string =>
  `${seconds.toFixed(1)} s, ${entries} entries, ${overrides} overrides`;
print(
  table([
    [`${rows.length} bugs`, ...options.checkouts.map((checkout) => basename(checkout))],
    ...rows.map(({ name, measurements }) => [name, ...measurements.map(cellOf)]),
    ...Object.keys(summaries[0]!).map((line) => [line, ...summaries.map((summary) => summary[line]!)]),
  ]),
);
