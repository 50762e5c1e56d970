import type { Severities } from './columns/shares.js';
import type { LinkOptions } from './links/link-options.js';
import type { TableOptions } from './table/table-reader.js';
import type { TimeOptions } from './time/time-columns.js';
import type { Unit } from './time/units.js';

/** Options for reading a failure trace. */
export interface ReadOptions extends TableOptions, TimeOptions, LinkOptions {
  /** The name of the format. Default: detected from the contents. */
  readonly format?: string;
  /** The unit of a numeric duration column. Default: from its heading, or seconds if the times are in seconds. */
  readonly durationUnit?: Unit;
  /** The values of the state column that mean down. Default: words such as `down` and `failed`, 0 and false. */
  readonly down?: readonly string[];
  /** The fraction of the service that is down for each severity label. Default: 0 for `none`, and 1 for the others. */
  readonly severities?: Severities;
  /**
   * The sampling interval of an availability matrix without times. Default: 600, the interval at which Bakkaloglu et
   * al. probed web servers. It also overrides the interval of SkyPilot's counts, of samples and of probes.
   */
  readonly everySeconds?: number;
  /**
   * The assumed length of an outage that has no end time. Default: 3,600 if the format records no ends (one day for
   * Backblaze), and otherwise until the end of the trace.
   */
  readonly lastsSeconds?: number;
  /** The number of machines in the fleet, including those that never failed and so are not in the log. */
  readonly fleetSize?: number;
  /** The length to which a periodic profile is extended. Default: one period. */
  readonly untilSeconds?: number;
  /**
   * If true, all state changes are kept in memory and sorted. This is needed only if the input cannot be read twice and
   * its first 200,000 rows are in order, but later ones are not.
   */
  readonly unsorted?: boolean;
}
