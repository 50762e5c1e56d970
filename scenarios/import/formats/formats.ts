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
  /** Between two samples of a matrix. Default: 600, as often as the web servers of Bakkaloglu et al. were asked. */
  readonly everySeconds?: number;
  /** How long an outage lasts of which only the beginning is known. Default: an hour. */
  readonly lastsSeconds?: number;
  /** How far a record goes that repeats itself. Default: once. */
  readonly untilSeconds?: number;
}

/** The surest first: a heading of names fits many. */
export function recordFormats(options: FormatOptions): readonly RecordFormat[] {
  const { everySeconds = 600, lastsSeconds = 3_600, untilSeconds = 0 } = options;
  const known = [lanl, disks(lastsSeconds), outageList, archive, changes, sessions];
  return [...known, profile(untilSeconds), matrix(everySeconds)];
}
