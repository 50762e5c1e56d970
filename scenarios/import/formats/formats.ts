import { archive } from './archive.js';
import { changes } from './changes.js';
import { disks } from './disks.js';
import type { RecordFormat } from './format.js';
import { lanl } from './lanl.js';
import { matrix } from './matrix.js';
import { outageList } from './outage-list.js';
import { profile } from './profile.js';
import { sessions } from './sessions.js';

export interface FormatOptions {
  /**
   * The sampling interval of an availability matrix. Default: 600, the interval at which Bakkaloglu et al. probed web
   * servers.
   */
  readonly everySeconds?: number;
  /** The assumed length of an outage that has no end time. Default: 3,600. */
  readonly lastsSeconds?: number;
  /** The length to which a periodic profile is extended. Default: one period. */
  readonly untilSeconds?: number;
}

/**
 * Returns the formats in the order in which they are tried during format detection. The most distinctive formats come
 * first. The availability matrix comes last, because almost any line could be mistaken for its header row of host
 * names.
 */
export function recordFormats(options: FormatOptions): readonly RecordFormat[] {
  const { everySeconds = 600, lastsSeconds = 3_600, untilSeconds = 0 } = options;
  const known = [lanl, disks(lastsSeconds), outageList, archive, changes, sessions];
  return [...known, profile(untilSeconds), matrix(everySeconds)];
}
