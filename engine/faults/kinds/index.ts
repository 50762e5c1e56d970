// Generated from scenarios/manifest.ts by `npm run register`. Do not edit.

import { crash } from './crash.js';
import { restart } from './restart.js';
import { pause } from './pause.js';
import { resume } from './resume.js';
import { slow } from './slow.js';
import { stop } from './stop.js';
import { start } from './start.js';
import { upgrade } from './upgrade.js';
import { partition } from './partition.js';
import { heal } from './heal.js';
import { link } from './link.js';
import { clock } from './clock.js';
import { disk } from './disk.js';

/** The kinds of fault, by the value of a fault's `do` key. */
export const FAULT_KINDS = {
  crash,
  restart,
  pause,
  resume,
  slow,
  stop,
  start,
  upgrade,
  partition,
  heal,
  link,
  clock,
  disk,
};
