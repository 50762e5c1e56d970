// Prints how many bugs a campaign still reports after a harmless edit of the scenario: `npm run bench -- spellings`.
import { parseArgs } from 'node:util';
import type { Subject } from './bug-subjects.js';
import { CAMPAIGN_FLAGS, CAMPAIGN_USAGE, campaignOptionsOf, selectedNames } from './first-drafts/campaign-options.js';
import { hasFailed, isReported, runCampaigns, subjectsOfDraft, type Campaign } from './first-drafts/campaign.js';
import { respell, SPELLINGS } from './spellings/respell.js';
import { bugSummaryOf, twinSummaryOf, type Trial } from './spellings/summary.js';
import { print, progress, settingsOrUsage } from './terminal/command-line.js';

const USAGE = `usage: npm run bench -- spellings ${CAMPAIGN_USAGE} [--only SPELLING,…]`;
const AS_WRITTEN = 'as-written';
const NAME_WIDTH = 48;
const SPELLING_WIDTH = 16;

const options = settingsOrUsage(USAGE, () => {
  const parsed = parseArgs({ allowPositionals: true, options: { ...CAMPAIGN_FLAGS, only: { type: 'string' } } });
  const spellings = selectedNames(parsed.values.only?.split(',') ?? [], Object.keys(SPELLINGS));
  return { ...campaignOptionsOf(parsed), spellings };
});

function findingOf({ failure, warning }: Campaign): string {
  if (failure !== undefined) return `✗ ${failure.seed} ${failure.property}`;
  if (warning === undefined) return '✓';
  const [first] = warning.warnings!;
  return `${first!.isQuestion ? '?' : '✓ with a note'} ${warning.seed} ${first!.kind}`;
}

function measure(subject: Subject, spelling: string): Campaign[] {
  const campaigns = runCampaigns(subject, { ...options, endsAtFirstReport: !options.twins });
  const findings = campaigns.map(findingOf).join(', ');
  progress(`${subject.name.padEnd(NAME_WIDTH)} ${spelling.padEnd(SPELLING_WIDTH)} ${findings}`);
  return campaigns;
}

function trialsOf(subject: Subject): Trial[] {
  const original = measure(subject, AS_WRITTEN);
  if (!options.twins && !original.some(isReported)) return [];
  const respelled = options.spellings.flatMap((spelling) => {
    const scenario = respell(subject.scenario, spelling);
    if (scenario === undefined) return [];
    return { spelling, original, campaigns: measure({ ...subject, scenario }, spelling) };
  });
  return [{ spelling: AS_WRITTEN, original, campaigns: original }, ...respelled];
}

const trials: Trial[] = [];
for (const draft of options.drafts) trials.push(...(await subjectsOfDraft(draft, options)).flatMap(trialsOf));

const summaryOf = options.twins ? twinSummaryOf : bugSummaryOf;
for (const spelling of [AS_WRITTEN, ...options.spellings]) {
  const own = trials.filter((trial) => trial.spelling === spelling);
  print(`${spelling.padEnd(SPELLING_WIDTH)} ${own.length === 0 ? 'nothing to compare' : summaryOf(own)}`);
}
if (options.twins && trials.some(({ campaigns }) => campaigns.some(hasFailed))) process.exitCode = 1;
