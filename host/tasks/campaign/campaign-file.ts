import { readFileSync } from 'node:fs';
import { UsageError } from '../../../base/errors.js';
import { definedFields } from '../../../base/maps.js';
import type { UnknownRecord } from '../../../base/objects.js';
import { upgradedCampaign } from '../../../harness/stored/readers.js';
import type { Repro } from '../../../analysis/diagnosis/index.js';
import type { CampaignState, SeedOutcome } from '../../../analysis/search/index.js';
import type { Examinations } from '../../../analysis/search/fuzz/causes.js';
import type { CampaignFolder } from './campaign-folder.js';
import { campaignName, differenceFrom, type CampaignKey } from './campaign-key.js';
import { CAMPAIGN_FORMAT, CAMPAIGN_VERSION, type SavedCampaign, type StoredCampaign } from './stored-campaign.js';
import { removeAbandoned, removeIfExists } from '../../output/partial-file.js';
import { isKeptAside, keepAside, writeOutput, type Standing } from '../../output/write-output.js';
import { shown } from '../../input/files/files.js';
import { changedFiles, ReadLog } from '../../input/loading/file-reads.js';
import { someOf } from '../study/measured.js';
import { namePart } from './repro-files.js';
import type { DoubtedInvariant } from '../../../analysis/search/invariants/doubted-invariant.js';
import { joinPath } from '../../../base/node/native-paths.js';
import type { ModulesTrial } from './try-modules.js';

export const EXTENSION = '.campaign';
/** The interval between checkpoints. If the machine crashes, at most this much work is lost. */
const SAVE_EVERY_MS = 2_000;
export const START_AGAIN = 'omit --resume to start a new campaign';

/** The checkpoint file of a running campaign. */
export class CampaignFile {
  readonly path: string;
  /** The files that the campaign's runs have read. */
  readonly readLog = new ReadLog();
  /** The examined failures, beginning with those of the campaign that is being resumed. */
  examined: Examinations = {};
  doubtedInvariants: readonly DoubtedInvariant[] = [];
  modules: ModulesTrial | undefined;
  private savedAt = performance.now();
  /** The campaigns that were kept aside for being longer. Each is removed once this campaign is as long. */
  private longer: readonly { readonly path: string; readonly runs: number }[] = [];

  constructor(
    readonly folder: CampaignFolder,
    readonly key: CampaignKey,
  ) {
    const { seed, shard } = key;
    const parts = [
      campaignName(key),
      ...(seed === '1' ? [] : ['from', namePart(seed)]),
      ...(shard === undefined ? [] : [`${shard.shard + 1}-of-${shard.of}`]),
    ];
    this.path = joinPath(folder.path, parts.join('-') + EXTENSION);
    removeAbandoned(this.path);
  }

  /**
   * Continues with the examinations and the reads of a saved campaign.
   *
   * @throws UsageError if a file that it read has changed
   */
  resume(found: SavedCampaign): void {
    const changed = changedFiles(found.reads ?? {});
    if (changed.length > 0)
      throw new UsageError('resume', `cannot resume: ${someOf(changed)} changed after the saved runs`, START_AGAIN);
    if (isKeptAside(found.path, this.path)) this.longer = [{ path: found.path, runs: found.tally.runs }];
    this.examined = found.examined ?? {};
    this.readLog.add(found.reads ?? {});
  }

  /** Returns the failing seeds of the saved campaign, even if the code has changed since. */
  failedSeeds(): string[] {
    const failures: unknown = peek(this.path)?.tally.failures;
    const seeds = Array.isArray(failures) ? failures.map((one: { readonly seed?: unknown } | null) => one?.seed) : [];
    return seeds.filter((seed) => typeof seed === 'string');
  }

  /** Returns the repros of those failures whose seeds may have another plan now that the code has changed. */
  async storedPlans(): Promise<Repro[]> {
    if (this.failedSeeds().length === 0) return [];
    const { needsStoredPlan } = await import('../../../analysis/search/strategies/stored-plan.js');
    const failures: readonly (SeedOutcome | null)[] = peek(this.path)?.tally.failures ?? [];
    return failures.flatMap((one) => (one?.repro && needsStoredPlan(one.strategy) ? [one.repro] : []));
  }

  /** Saves the state if the checkpoint interval has passed. Cheap enough to call after every batch. */
  saveAtTimes(state: CampaignState): void {
    if (performance.now() - this.savedAt > SAVE_EVERY_MS) this.save(state, false);
  }

  /** Saves the campaign's state, unless the file holds an earlier attempt at the same campaign that ran more seeds. */
  save({ tally, seconds }: CampaignState, isOver: boolean): void {
    const about = { format: CAMPAIGN_FORMAT, version: CAMPAIGN_VERSION, key: this.key } as const;
    const reads = this.key.code === undefined ? {} : { reads: this.readLog.reads };
    const examined = Object.keys(this.examined).length === 0 ? {} : { examined: this.examined };
    const doubts = this.doubtedInvariants.length === 0 ? {} : { doubtedInvariants: this.doubtedInvariants };
    const kept: StoredCampaign = {
      ...about,
      ...reads,
      ...examined,
      ...doubts,
      modules: this.modules,
      isOver,
      seconds,
      tally,
    };
    const judge = (file: string): Standing => this.makeRoom(peek(file), tally.runs);
    this.folder.attempt(() => {
      writeOutput(this.path, [`${JSON.stringify(kept)}\n`], { judge, isDurable: true });
      for (const { path, runs } of this.longer) if (runs <= tally.runs) removeIfExists(path);
      this.longer = this.longer.filter(({ runs }) => runs > tally.runs);
    });
    this.savedAt = performance.now();
  }

  /** Judges the present file. A longer campaign of other code or data is moved aside, because the edit may be undone. */
  private makeRoom(saved: StoredCampaign | null, runs: number): Standing {
    if (saved === null) return 'foreign';
    const { code, ...withoutCode } = saved.key;
    const isEdited = saved.key.scenario === this.key.scenario && code !== this.key.code;
    const updated = isEdited ? { ...withoutCode, ...definedFields(this.key, ['code']) } : saved.key;
    if (differenceFrom(this.key, updated) !== null) return 'foreign';
    if (saved.tally.runs <= runs) return 'replaceable';
    if (!isEdited && changedFiles(saved.reads ?? {}).length === 0) return 'further';
    const path = keepAside(this.path);
    this.longer = [...this.longer, { path, runs: saved.tally.runs }];
    this.folder.log(
      `splitbrain: the ${saved.tally.runs} runs from before your edit are kept in ${shown(path)}, until this campaign is as long`,
    );
    return 'replaceable';
  }
}

/** Reads a campaign file with only minimal validation. Returns null if it is missing or malformed. */
export function peek(file: string): StoredCampaign | null {
  try {
    const found = upgradedCampaign(
      JSON.parse(readFileSync(file, 'utf8')) as UnknownRecord,
    ) as unknown as StoredCampaign;
    const { format, key, tally } = found;
    return format === CAMPAIGN_FORMAT && typeof tally.runs === 'number' && Object.keys(key.settings).length >= 0
      ? found
      : null;
  } catch {
    return null;
  }
}
