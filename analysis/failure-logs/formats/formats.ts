import { alibaba } from './alibaba.js';
import { archive } from './archive.js';
import { backblaze } from './backblaze.js';
import { bamboo } from './bamboo.js';
import { changeLines, changeTable } from './changes.js';
import { disks } from './disks.js';
import type { TraceFormat } from './format.js';
import { google } from './google.js';
import { faultEvents } from './fault-events.js';
import { kubernetes } from './kubernetes.js';
import { lanl } from './lanl.js';
import { linkTable, STATED_LINK_TABLES } from './links.js';
import { matrix, timedMatrix } from './matrix.js';
import { mtr, STATED_MTR } from './mtr.js';
import { outageTable } from './outage-table.js';
import { ping, STATED_PING } from './ping.js';
import { profile } from './profile.js';
import { prometheusLinks, STATED_LINK_SERIES } from './prometheus-links.js';
import { prometheus } from './prometheus.js';
import { sessions } from './sessions.js';
import { skypilot } from './skypilot.js';
import { slurm } from './slurm.js';
import { statuspage } from './statuspage.js';

/**
 * The formats in the order in which they are tried. Specific sources come first, then general tables with a header, and
 * then formats that are recognized only by their values. The availability matrix comes last, because almost any line
 * could be mistaken for its header of host names.
 */
export const TRACE_FORMATS: readonly TraceFormat[] = [
  prometheusLinks,
  prometheus,
  statuspage,
  kubernetes,
  slurm,
  lanl,
  backblaze,
  disks,
  archive,
  google,
  alibaba,
  faultEvents,
  skypilot,
  bamboo,
  mtr,
  ping,
  linkTable,
  changeTable,
  timedMatrix,
  outageTable,
  changeLines,
  sessions,
  profile,
  matrix,
];

/**
 * The formats that a user can name. The stated ones are never detected. Several share the name `links`, and the general
 * tables come last among them, because they would take the `Host` and `Ip` of mtr for the two ends of a link.
 */
export const NAMED_FORMATS: readonly TraceFormat[] = [
  ...TRACE_FORMATS.filter((format) => format !== linkTable),
  ...STATED_MTR,
  ...STATED_PING,
  ...STATED_LINK_SERIES,
  linkTable,
  ...STATED_LINK_TABLES,
];
