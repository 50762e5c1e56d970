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
/** So much work is lost at most if the machine is. */
const SAVE_EVERY_MS = 2_000;

/** Keeps the state of a campaign while it runs. */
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

  /** The campaign to go on with. @throws UsageError where there is none with the same key */
  async earlier(): Promise<KeptCampaign> {
    const { readCampaign } = await import('./read-campaign.js');
    const { path: folder } = this.folder;
    const hint = 'without --resume a campaign begins';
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
    const none = `cannot resume: ${folder} has no such campaign`;
    throw new UsageError('resume', others[0] === undefined ? none : `${none}; ${others[0]}`, hint);
  }

  /** To be called often. */
  saveAtTimes(state: CampaignState): void {
    if (performance.now() - this.savedAt > SAVE_EVERY_MS) this.save(state, false);
  }

  /** A campaign that was interrupted when it was further stays: the same seeds did the same there. */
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

/** What a campaign file says, where it can be read and looks like one. */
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
