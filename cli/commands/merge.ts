import type { Command } from 'commander';
import { UsageError } from '../../engine/errors.js';
import { campaignState } from '../../search/fuzz/campaign.js';
import { mergedTally } from '../../search/fuzz/campaign-tally.js';
import { CampaignFolder } from '../../node/campaign/campaign-folder.js';
import { campaignName, differenceFrom, shardText, type Shard } from '../../node/campaign/campaign-key.js';
import type { CommandContext } from '../../node/context.js';
import { EXIT, type ExitCode } from '../exit.js';
import { checkFolder } from '../../node/files/files.js';
import { fuzzReport } from '../../node/campaign/fuzz-report.js';
import type { KeptCampaign } from '../../node/campaign/stored-campaign.js';
import type { MergeReport } from '../../report/json/campaign-reports.js';
import { ReproFiles } from '../../node/campaign/repro-files.js';
import { mergeScreen } from '../../report/text/merge-screen.js';
import { seedSeries } from '../../node/campaign/seeds.js';

interface MergeFlags {
  readonly out: string;
  readonly json?: boolean;
}

interface ShardFile extends KeptCampaign {
  readonly file: string;
  readonly place: Shard;
}

export function addMerge(program: Command, context: CommandContext, done: (code: ExitCode) => void): void {
  program
    .command('merge')
    .summary('combine the shards of a campaign')
    .description(
      'Combines the results of `fuzz --shard i/n` from several machines, as if one machine had run all the seeds, and writes a repro for each failure.',
    )
    .argument('<files...>', "the .campaign file from each shard's --out folder")
    .option('-o, --out <dir>', 'folder for repros', '.splitbrain')
    .option('--json', 'print the result as JSON')
    .addHelpText('after', '\nExample:\n  splitbrain merge machine-*/*.campaign')
    .action(async (files: readonly string[], flags: MergeFlags) => done(await merge(files, flags, context)));
}

async function merge(files: readonly string[], flags: MergeFlags, { terminal }: CommandContext): Promise<ExitCode> {
  checkFolder(flags.out);
  const { readCampaign } = await import('../../node/campaign/read-campaign.js');
  const shards = files.map((file): ShardFile => {
    const campaign = readCampaign(file);
    return { ...campaign, file, place: campaign.key.shard ?? { shard: 0, of: 1 } };
  });
  shards.sort((a, b) => a.place.shard - b.place.shard);
  checkTogether(shards);
  const [{ key, place }] = shards as [ShardFile];
  const { prefix } = seedSeries(key.seed);
  const tally = mergedTally(
    shards.map((shard) => shard.tally),
    (seed) => Number(seed.slice(prefix.length)),
  );
  const state = campaignState(tally, Math.max(...shards.map(({ seconds }) => seconds)));
  const folder = new CampaignFolder(flags.out, terminal);
  const repros = new ReproFiles(folder, campaignName(key));
  const there = new Set(shards.map((shard) => shard.place.shard));
  const report: MergeReport = {
    ...fuzzReport(
      key,
      state,
      tally.failures.map((failure) => repros.save(failure)),
    ),
    interrupted: shards.some(({ isOver }) => !isOver),
    shards: shards.map((shard) => ({
      shard: shardText(shard.place),
      file: shard.file,
      runs: shard.tally.runs,
      interrupted: !shard.isOver,
    })),
    missing: Array.from({ length: place.of }, (_, shard) => shard)
      .filter((shard) => !there.has(shard))
      .map((shard) => shardText({ shard, of: place.of })),
  };
  terminal.out(flags.json === true ? JSON.stringify(report, null, 2) : mergeScreen(report, terminal));
  if (report.failures.length > 0) return EXIT.violation;
  return report.verdict === 'undecided' || report.interrupted || report.missing.length > 0 ? EXIT.undecided : EXIT.ok;
}

/** @throws UsageError if the files belong to different campaigns, or a shard appears twice */
function checkTogether(shards: readonly ShardFile[]): void {
  const [first] = shards as [ShardFile];
  const seen = new Map<number, string>();
  for (const { key, place, file } of shards) {
    const { shard: _, ...wanted } = first.key;
    const { shard: __, ...found } = key;
    const difference = differenceFrom(wanted, found);
    if (difference !== null) throw new UsageError('merge', `cannot merge ${file} with ${first.file}: it ${difference}`);
    if (place.of !== first.place.of)
      throw new UsageError(
        'merge',
        `cannot merge ${file} with ${first.file}: it is shard ${shardText(place)}, but the campaign has ${first.place.of} shards`,
      );
    const twin = seen.get(place.shard);
    if (twin !== undefined)
      throw new UsageError('merge', `shard ${shardText(place)} appears twice: ${twin} and ${file}`, 'pass each shard only once');
    seen.set(place.shard, file);
  }
}
