// Compares each benchmark bug's failures per CPU second with its recorded rate: `npm run bench -- rates`.
import { parseArgs } from 'node:util';
import type { Subject } from './bug-subjects.js';
import { selectedDrafts, selectedNames } from './first-drafts/campaign-options.js';
import { subjectsOfDraft } from './first-drafts/campaign.js';
import { changeOf, deadlinesOf, isCheckable, meanChangeOf, type RatePair } from './rates/falling-rates.js';
import { measureRate } from './rates/measure-rate.js';
import { RATES_FILE, readRates, recordRate, type Rate } from './rates/recorded-rates.js';
import { timeReferenceWorkload } from './rates/reference-workload.js';
import { positiveOption, print, settingsOrUsage } from './terminal/command-line.js';

const USAGE = 'usage: npm run bench -- rates [SET | PROTOCOL …] [--bug NAME …] [--record [--seconds 60]]';

const FLAGS = {
  bug: { type: 'string', multiple: true },
  record: { type: 'boolean', default: false },
  seconds: { type: 'string', default: '60' },
} as const;

const RECORDED_FAILURES = 10;
const NAME_WIDTH = 56;

const options = settingsOrUsage(USAGE, () => {
  const { values, positionals } = parseArgs({ allowPositionals: true, options: FLAGS });
  return { ...values, drafts: selectedDrafts(positionals), seconds: positiveOption('seconds', values.seconds) };
});

const summaryOf = ({ failures, seeds, seconds }: Rate): string =>
  `${failures} in ${seeds} seeds, ${seconds.toFixed(1)} s`.padEnd(28);

function fail(line: string): void {
  print(`✗ ${line}`);
  process.exitCode = 1;
}

function record(subject: Subject): void {
  const referenceMs = timeReferenceWorkload();
  const deadlines = Array.from({ length: RECORDED_FAILURES }, () => options.seconds);
  const rate = { ...measureRate(subject, deadlines), referenceMs };
  recordRate(rate);
  print(`${rate.name.padEnd(NAME_WIDTH)} ${summaryOf(rate)}`);
}

/** Returns undefined for a bug whose record cannot show a fall. */
function check(subject: Subject, recorded: Rate | undefined): RatePair | undefined {
  const name = subject.name.padEnd(NAME_WIDTH);
  if (recorded === undefined) return void fail(`${name} has no row in ${RATES_FILE}: add one with --record`);
  if (!isCheckable(recorded)) return void print(`- ${name} not checked: the record has only ${summaryOf(recorded)}`);
  const referenceMs = timeReferenceWorkload();
  const measured = { ...measureRate(subject, deadlinesOf(recorded, referenceMs)), referenceMs };
  const pair = { recorded, measured };
  const line = `${name} ${summaryOf(measured)} recorded: ${summaryOf(recorded)} ${changeOf(pair).toFixed(2)}×`;
  if (measured.failures < recorded.failures) fail(line);
  else print(`✓ ${line}`);
  return pair;
}

function checkAll(subjects: readonly Subject[]): void {
  const rates = new Map(readRates().map((rate) => [rate.name, rate]));
  const pairs = subjects.flatMap((subject) => check(subject, rates.get(subject.name)) ?? []);
  const mean = meanChangeOf(pairs);
  if (Number.isNaN(mean.change)) return;
  const line = `checked ${pairs.length} of ${subjects.length} bugs; those found have ${mean.change.toFixed(2)}× their rates`;
  if (mean.hasFallen) fail(line);
  else print(`✓ ${line}`);
}

const all: Subject[] = [];
for (const draft of options.drafts) all.push(...(await subjectsOfDraft(draft, { twins: false })));
const bugs = settingsOrUsage(USAGE, () => selectedNames(options.bug ?? [], [...new Set(all.map(({ bug }) => bug!))]));
const subjects = all.filter(({ bug }) => bugs.includes(bug!));
if (options.record) for (const subject of subjects) record(subject);
else checkAll(subjects);
