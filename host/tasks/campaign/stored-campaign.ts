import type { CampaignState } from '../../../analysis/search/index.js';
import type { Examinations } from '../../../analysis/search/fuzz/causes.js';
import type { FileReads } from '../../input/loading/file-reads.js';
import type { CampaignKey } from './campaign-key.js';
import type { DoubtedInvariant } from '../../../analysis/search/invariants/doubted-invariant.js';
import type { ModulesTrial } from './try-modules.js';

export const CAMPAIGN_FORMAT = 'splitbrain-campaign';
/** The version of the campaign file format. Each release of splitbrain can read this version and all earlier ones. */
export const CAMPAIGN_VERSION = 2;

/** The contents of a campaign file, as read by `--resume` and `merge`. */
export interface StoredCampaign extends Pick<CampaignState, 'tally' | 'seconds'> {
  readonly format: typeof CAMPAIGN_FORMAT;
  readonly version: number;
  readonly key: CampaignKey;
  /** The files that the runs have read. Absent for a built-in scenario, and in files from earlier builds. */
  readonly reads?: FileReads;
  /** With `--keep-going`, the failures that were examined after the search. */
  readonly examined?: Examinations;
  /** If no run failed, the invariants that may be unable to fail. */
  readonly doubtedInvariants?: readonly DoubtedInvariant[];
  /** If no run of a user's scenario failed, the result of looking for state outside the nodes. */
  readonly modules?: ModulesTrial | undefined;
  /** False if the campaign is still running or was interrupted. */
  readonly isOver: boolean;
}

export interface SavedCampaign extends StoredCampaign {
  readonly path: string;
}
