import type { Micros } from '../../../../engine/index.js';
import type { GroupCount } from '../../../../failure-logs/fleet/count-group.js';
import type { Settings } from '../../../../harness/schema/settings.js';

/** The count for one placement. With several groups, it has their mean, and their first loss of data. */
export interface PlacementCount extends GroupCount {
  readonly until: Micros;
  readonly replacements: number;
}

/** One configuration of a study with a trace, ready to run. */
export interface Replay {
  /** The scenario file of each seed, or a single one for all seeds. */
  readonly files: readonly string[];
  /** The settings that are not part of those files. */
  readonly settings: Settings;
  /** The site of each client. Empty without a geography. */
  readonly clientSites: readonly string[];
  /** The direct count of each placement. Seed n simulates the nth. */
  readonly counts: readonly PlacementCount[];
}
