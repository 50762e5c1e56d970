// Prints how often a default campaign finds each bug of the benchmark protocols: `npm run bench -- first-drafts`.
import { parseArgs } from 'node:util';
import { CAMPAIGN_FLAGS, CAMPAIGN_USAGE, campaignOptionsOf } from './first-drafts/campaign-options.js';
import { hasFailed, hasOnlyWarned, runCampaigns, subjectsOfDraft, type Campaign } from './first-drafts/campaign.js';
import { DRAFT_SETS } from './first-drafts/drafts.js';
import { print, settingsOrUsage } from './terminal/command-line.js';

const NAME_WIDTH = 56;

const options = settingsOrUsage(`usage: npm run bench -- first-drafts ${CAMPAIGN_USAGE}`, () =>
  campaignOptionsOf(parseArgs({ allowPositionals: true, options: CAMPAIGN_FLAGS })),
);

function summaryOf(name: string, campaigns: readonly Campaign[]): string {
  const failures = campaigns.filter(hasFailed).length;
  const counts = `${failures} of ${campaigns.length}, ${campaigns.filter(hasOnlyWarned).length} only warned`;
  const seconds = campaigns.reduce((sum, campaign) => sum + campaign.seconds, 0);
  const rate = `${(failures / seconds).toFixed(2)} failures/s`.padStart(17);
  return `${name.padEnd(NAME_WIDTH)} ${counts} ${seconds.toFixed(1).padStart(6)} s ${rate}`;
}

async function measureDraft(draft: string): Promise<Campaign[]> {
  const subjects = await subjectsOfDraft(draft, options);
  return subjects.flatMap((subject) => {
    const campaigns = runCampaigns(subject, options);
    const seeds = campaigns.flatMap(({ failure }) => (failure ? `${failure.seed} ${failure.strategy}` : []));
    print(`${summaryOf(subject.name, campaigns)}   ${seeds.join(', ')}`);
    return campaigns;
  });
}

for (const [set, drafts] of Object.entries(DRAFT_SETS)) {
  const campaigns: Campaign[] = [];
  for (const draft of drafts) if (options.drafts.includes(draft)) campaigns.push(...(await measureDraft(draft)));
  if (campaigns.length > 0) print(`${summaryOf(`${set}: campaigns that failed`, campaigns)}\n`);
  if (options.twins && campaigns.some(hasFailed)) process.exitCode = 1;
}
