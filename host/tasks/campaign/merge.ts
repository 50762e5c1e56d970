import { UsageError } from '../../../base/errors.js';
import type { MergeReport } from '../../../analysis/report/json/campaign-reports.js';
import { mergedTally } from '../../../analysis/search/fuzz/campaign-tally.js';
import { campaignState } from '../../../analysis/search/fuzz/campaign.js';
import { withExaminations } from '../../../analysis/search/fuzz/causes.js';
import { checkArgument, checkOptions, rules } from '../check-options.js';
import { CAMPAIGN_FOLDER } from '../defaults.js';
import { checkFolder } from '../../output/check-outputs.js';
import { ReadLog } from '../../input/loading/file-reads.js';
import { someOf } from '../study/measured.js';
import { CampaignFolder } from './campaign-folder.js';
import { campaignName, differenceFrom, shardText, type Shard } from './campaign-key.js';
import { coverageOfCampaign } from './campaign-coverage.js';
import { fuzzReport } from './fuzz-report.js';
import { ReproFiles } from './repro-files.js';
import { seedSeries } from './seeds.js';
import type { StoredCampaign } from './stored-campaign.js';
import { withDoubts } from '../../../analysis/search/invariants/doubted-invariant.js';
import { withComparison } from '../../../harness/instances/outside-state.js';
import { withTrialFailure, type ModulesTrial } from './try-modules.js';
import { evidenceOfCampaign } from '../../../analysis/search/fuzz/campaign-evidence.js';
import { askedOfCampaign, outcomeFields, outcomeOf } from '../../../harness/verdict/outcome.js';
import { JSON_REPROS } from './repro-format.js';

/** Options for {@link mergeCampaigns}. */
export interface MergeOptions {
  /** The folder for repros. Default: `.splitbrain`. */
  readonly out?: string;
  /** Receives a warning if a repro cannot be written. */
  readonly onLog?: (text: string) => void;
}

interface ShardFile extends StoredCampaign {
  readonly file: string;
  readonly place: Shard;
}

/**
 * Combines the `.campaign` files of a sharded campaign, as if one machine had run all the seeds, and writes a repro for
 * each failure. The result is the output of `splitbrain merge --json`; it lists any shards that are missing.
 *
 * @throws UsageError if a file is invalid or belongs to a different campaign, or a shard appears twice
 */
export async function mergeCampaigns(files: readonly string[], options: MergeOptions = {}): Promise<MergeReport> {
  checkArgument('files', files, rules.paths);
  checkOptions(options, { out: rules.string, onLog: rules.callback });
  const { out = CAMPAIGN_FOLDER, onLog = () => {} } = options;
  checkFolder(out);
  const { readCampaign } = await import('./read-campaign.js');
  const shards = files.map((file): ShardFile => {
    const campaign = readCampaign(file);
    return { ...campaign, file, place: campaign.key.shard ?? { shard: 0, of: 1 } };
  });
  shards.sort((a, b) => a.place.shard - b.place.shard);
  checkSameCampaign(shards);
  const [{ key, place }] = shards as [ShardFile];
  const series = seedSeries(key.seed);
  const positionOf = (seed: string): number => Number(seed.slice(series.prefix.length));
  const tally = mergedTally(
    shards.map((shard) => shard.tally),
    positionOf,
  );
  const searched = campaignState(tally, Math.max(...shards.map(({ seconds }) => seconds)));
  const modules = searched.failed > 0 ? {} : mergedTrial(shards, positionOf);
  const state = withTrialFailure(searched, modules);
  const folder = new CampaignFolder(out, onLog);
  const repros = new ReproFiles(folder, campaignName(key), JSON_REPROS, series);
  const examined = Object.fromEntries(shards.flatMap((shard) => Object.entries(shard.examined ?? {})));
  const present = new Set(shards.map((shard) => shard.place.shard));
  const missing = Array.from({ length: place.of }, (_, shard) => shard)
    .filter((shard) => !present.has(shard))
    .map((shard) => shardText({ shard, of: place.of }));
  // The first seed that no shard has run ends the consecutive ones.
  const firstUnrun = Math.min(...shards.map((shard) => shard.place.shard + shard.tally.runs * place.of));
  const asked = askedOfCampaign(missing.length > 0 ? 0 : firstUnrun);
  const summary = fuzzReport(
    key,
    state,
    asked,
    withExaminations(state.failures, examined).map((failure) => repros.save(failure)),
  );
  const report = withComparison(repros.withWarningFiles(summary), modules);
  // All shards try the invariants on the same seeds, and the longest on the most.
  const [longest] = shards.filter(({ isOver }) => isOver).toSorted((a, b) => b.tally.runs - a.tally.runs);
  const doubts = state.failed > 0 ? [] : (longest?.doubtedInvariants ?? []);
  const interrupted = shards.some(({ isOver }) => !isOver);
  const hasOutsideState = report.outsideState !== undefined;
  const end = { asked, doubts, hasOutsideState, isInterrupted: interrupted, lacksShards: missing.length > 0 };
  return {
    ...outcomeFields(outcomeOf(evidenceOfCampaign(state.tally, end), asked)),
    ...withDoubts(report, doubts),
    ...coverageOfCampaign(tally, folder),
    interrupted,
    shards: shards.map((shard) => ({
      shard: shardText(shard.place),
      file: shard.file,
      runs: shard.tally.runs,
      interrupted: !shard.isOver,
    })),
    missing,
  };
}

/** All shards compare the same runs, but each repeats only its own seeds with separate modules. */
function mergedTrial(shards: readonly ShardFile[], positionOf: (seed: string) => number): ModulesTrial {
  const trials = shards.flatMap(({ modules }) => modules ?? []);
  const failures = trials.flatMap(({ failure }) => failure ?? []);
  const [failure] = failures.toSorted((a, b) => positionOf(a.seed) - positionOf(b.seed));
  return trials.find((trial) => trial.failure === failure) ?? {};
}

/** @throws UsageError if the files belong to different campaigns, or a shard appears twice */
function checkSameCampaign(shards: readonly ShardFile[]): void {
  const [first] = shards as [ShardFile];
  const seen = new Map<number, string>();
  const readLog = new ReadLog();
  for (const { key, place, file, reads = {} } of shards) {
    const { shard: _, ...wanted } = first.key;
    const { shard: __, ...found } = key;
    const difference = differenceFrom(wanted, found);
    if (difference !== null) throw new UsageError('merge', `cannot merge ${file} with ${first.file}: it ${difference}`);
    if (place.of !== first.place.of)
      throw new UsageError(
        'merge',
        `cannot merge ${file} with ${first.file}: it is shard ${shardText(place)}, but the campaign has ${first.place.of} shards`,
      );
    const differing = readLog.conflictsWith(reads);
    if (differing.length > 0)
      throw new UsageError(
        'merge',
        `cannot merge ${file}: ${someOf(differing)} differed from what the earlier shards read`,
        'give every shard the same files',
      );
    readLog.add(reads);
    const twin = seen.get(place.shard);
    if (twin !== undefined)
      throw new UsageError(
        'merge',
        `shard ${shardText(place)} appears twice: ${twin} and ${file}`,
        'pass each shard only once',
      );
    seen.set(place.shard, file);
  }
}
