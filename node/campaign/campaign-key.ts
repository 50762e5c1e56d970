import { extname } from 'node:path';
import { VERSION } from '../../scenarios/version.js';
import { codeVersion } from '../loading/code-version.js';
import type { Settings } from '../../scenarios/index.js';
import { namePart } from './repro-files.js';

/** All that decides what the seeds of a campaign do. One that has the same key can go on where another ended. */
export interface CampaignKey {
  /** Of splitbrain. */
  readonly version: string;
  /** As it was typed. */
  readonly scenario: string;
  /** Of a scenario's own file: see `codeVersion`. */
  readonly code?: string;
  readonly bug?: string;
  readonly settings: Settings;
  /** The first one. */
  readonly seed: string;
  readonly shard?: Shard;
}

export interface Shard {
  /** From 0. */
  readonly shard: number;
  readonly of: number;
}

export function campaignKey(
  target: string,
  { seed, bug, set = {}, shard }: { seed: string; bug?: string; set?: Settings; shard?: Shard },
): CampaignKey {
  // A name of the catalogue has no ending.
  const code = extname(target) === '' ? undefined : codeVersion(target);
  return {
    version: VERSION,
    scenario: target,
    ...(code === undefined ? {} : { code }),
    ...(bug === undefined ? {} : { bug }),
    settings: set,
    seed,
    ...(shard === undefined ? {} : { shard }),
  };
}

/** What the files of a campaign are named after. */
export function campaignName({ scenario, bug, settings }: CampaignKey): string {
  const changed = Object.entries(settings).map(([key, value]) => `${key}=${value}`);
  return namePart([scenario, ...(bug === undefined ? [] : [bug]), ...changed].join('-')).replace(/^-+|-+$/g, '');
}

/** `2/4` */
export function shardText({ shard, of }: Shard): string {
  return `${shard + 1}/${of}`;
}

/** What tells a campaign from the one that is wanted, in words that follow its name; null where they are the same. */
export function differenceFrom(wanted: CampaignKey, found: CampaignKey): string | null {
  const { scenario, version, code, bug, settings, seed, shard } = found;
  const isSameCode = code !== undefined && code === wanted.code;
  if (scenario !== wanted.scenario && !isSameCode) return `is a campaign of ${scenario}, not of ${wanted.scenario}`;
  if (version !== wanted.version) return `was made by splitbrain ${version}, and this is ${wanted.version}`;
  if (code !== wanted.code) return `was made before ${wanted.scenario}, or a file that it imports, was changed`;
  if (bug !== wanted.bug) return `has ${bugText(bug)}, not ${bugText(wanted.bug)}`;
  if (settingsText(settings) !== settingsText(wanted.settings))
    return `has ${settingsText(settings)}, not ${settingsText(wanted.settings)}`;
  if (seed !== wanted.seed) return `begins with seed ${seed}, not ${wanted.seed}`;
  if (placeText(shard) !== placeText(wanted.shard)) return `is ${placeText(shard)}, not ${placeText(wanted.shard)}`;
  return null;
}

function bugText(bug: string | undefined): string {
  return bug === undefined ? 'no planted bug' : `the bug ${bug}`;
}

function settingsText(settings: Settings): string {
  const each = Object.entries(settings).map(([key, value]) => `--set ${key}=${value}`);
  return each.length === 0 ? 'no --set' : each.sort((a, b) => (a < b ? -1 : 1)).join(' ');
}

function placeText(shard: Shard | undefined): string {
  return shard === undefined ? 'no shard' : `shard ${shardText(shard)}`;
}
