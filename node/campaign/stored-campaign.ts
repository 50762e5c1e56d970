import type { CampaignState } from '../../search/index.js';
import type { CampaignKey } from './campaign-key.js';

export const CAMPAIGN_FORMAT = 'splitbrain-campaign';
/** Later releases read every version up to theirs. */
export const CAMPAIGN_VERSION = 1;

/** A campaign as its file holds it. Another one can go on with it, and `merge` adds those of shards. */
export interface KeptCampaign extends Pick<CampaignState, 'tally' | 'seconds'> {
  readonly format: typeof CAMPAIGN_FORMAT;
  readonly version: typeof CAMPAIGN_VERSION;
  readonly key: CampaignKey;
  /** False while it runs, and where it was interrupted. */
  readonly isOver: boolean;
}
