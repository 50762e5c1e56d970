import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../../engine/errors.js';
import type { CampaignState } from '../../search/index.js';
import type { CampaignFolder } from './campaign-folder.js';
import { campaignName, differenceFrom, type CampaignKey } from './campaign-key.js';
import { CAMPAIGN_FORMAT, CAMPAIGN_VERSION, type KeptCampaign } from './stored-campaign.js';
import { removeForsaken, writeDurably } from '../files/files.js';
import { namePart } from './repro-files.js';

const ENDING = '.campaign';
/** The checkpoint interval, and therefore the most work that a machine crash can lose. */
const SAVE_EVERY_MS = 2_000;

/** The checkpoint file of a running campaign. */
export class CampaignFile {
  readonly path: string;
  private savedAt = performance.now();

  constructor(
    private readonly folder: CampaignFolder,
    private readonly key: CampaignKey,
  ) {
    const { seed, shard } = key;
    const parts = [
      campaignName(key),
      ...(seed === '1' ? [] : ['from', namePart(seed)]),
      ...(shard === undefined ? [] : [`${shard.shard + 1}-of-${shard.of}`]),
    ];
    this.path = join(folder.path, parts.join('-') + ENDING);
    removeForsaken(this.path);
  }

  /**
   * Reads the campaign to resume.
   *
   * @throws UsageError if there is no saved campaign with the same key
   */
  async earlier(): Promise<KeptCampaign> {
    const { readCampaign } = await import('./read-campaign.js');
    const { path: folder } = this.folder;
    const hint = 'omit --resume to start a new campaign';
    const names = namesIn(folder).filter((name) => name.endsWith(ENDING));
    const files = names.map((name) => join(folder, name));
    if (files.includes(this.path)) {
      const found = readCampaign(this.path);
      const difference = differenceFrom(this.key, found.key);
      if (difference === null) return found;
      throw new UsageError('resume', `cannot resume: ${this.path} ${difference}`, hint);
    }
    const others = files.flatMap((file) => {
      const key = quickLook(file)?.key;
      return key?.scenario === this.key.scenario ? [`${file} ${differenceFrom(this.key, key)}`] : [];
    });
    const none = `cannot resume: no matching campaign in ${folder}`;
    throw new UsageError('resume', others[0] === undefined ? none : `${none}; ${others[0]}`, hint);
  }

  /** Saves the state if the checkpoint interval has passed. Cheap enough to call after every batch. */
  saveAtTimes(state: CampaignState): void {
    if (performance.now() - this.savedAt > SAVE_EVERY_MS) this.save(state, false);
  }

  /** Saves the state, unless the file holds an interrupted run of the same campaign that got further. */
  save({ tally, seconds }: CampaignState, isOver: boolean): void {
    const there = quickLook(this.path);
    const isFurther =
      there !== null &&
      there.tally.runs > tally.runs &&
      !(there.isOver && isOver) &&
      differenceFrom(this.key, there.key) === null;
    const about = { format: CAMPAIGN_FORMAT, version: CAMPAIGN_VERSION, key: this.key } as const;
    const kept: KeptCampaign = { ...about, isOver, seconds, tally };
    if (!isFurther) this.folder.attempt(() => writeDurably(this.path, `${JSON.stringify(kept)}\n`));
    this.savedAt = performance.now();
  }
}

/** Reads a campaign file with only minimal validation. Returns null if it is missing or malformed. */
function quickLook(file: string): KeptCampaign | null {
  try {
    const found = JSON.parse(readFileSync(file, 'utf8')) as KeptCampaign;
    const { format, key, tally } = found;
    return format === CAMPAIGN_FORMAT && typeof tally.runs === 'number' && Object.keys(key.settings).length >= 0
      ? found
      : null;
  } catch {
    return null;
  }
}

function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder).sort();
  } catch {
    return [];
  }
}
