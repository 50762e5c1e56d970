import { hash } from 'node:crypto';
import { extname } from 'node:path';
import { isEarlier, RUNTIME_VERSION } from '../../../harness/stored/runtime-version.js';
import { VERSION } from '../../../harness/version.js';
import { codeVersion } from '../../input/loading/code-version.js';
import type { Settings } from '../../../harness/index.js';
import type { SignedFailure } from '../../../analysis/diagnosis/causes/signature.js';
import { secretMask, terminalMask } from '../../workers/secret-settings.js';
import { namePart } from './repro-files.js';
import { settingFiles } from '../../../harness/protocol-settings.js';

/** These are too few to confirm a guess of a long value. */
const CHECKSUM_DIGITS = 4;

/** All the inputs that determine the results of a campaign. A campaign can be resumed only if its key is unchanged. */
export interface CampaignKey {
  /** The version of splitbrain. */
  readonly version: string;
  /** The scenario's name or path, as the user gave it. */
  readonly scenario: string;
  /** A hash of the scenario's source files and of the protocols in the settings, if there are any. See `codeVersion`. */
  readonly code?: string;
  /** The number of the rules by which the seeds ran. */
  readonly runtimeVersion: number;
  readonly bug?: string;
  readonly settings: Settings;
  /** The causes that `--set-aside` names. */
  readonly setAside?: readonly SignedFailure[];
  /** The first seed. */
  readonly seed: string;
  readonly shard?: Shard;
}

export interface Shard {
  /** The zero-based index of this shard. */
  readonly shard: number;
  readonly of: number;
}

export function campaignKey(
  target: string,
  { seed, bug, set = {}, shard }: { seed: string; bug?: string; set?: Settings; shard?: Shard },
  programs: readonly string[] = [],
): CampaignKey {
  // Catalogue names have no file extension.
  const [first, ...others] = [...(extname(target) === '' ? [] : [target, ...programs]), ...settingFiles(set)];
  const code = first === undefined ? undefined : codeVersion(first, others);
  return {
    version: VERSION,
    runtimeVersion: RUNTIME_VERSION,
    scenario: target,
    ...(code === undefined ? {} : { code }),
    ...(bug === undefined ? {} : { bug }),
    settings: set,
    seed,
    ...(shard === undefined ? {} : { shard }),
  };
}

/** Returns the prefix of a campaign's file names. */
export function campaignName({ scenario, bug, settings }: CampaignKey): string {
  const changed = Object.entries(settings).map((pair) => pair.join('='));
  const masked = changed.map(secretMask(settings));
  const printed = changed.map(terminalMask(settings)).join();
  // A value that is masked only for its length may select a mode, whose campaign needs files of its own.
  const checksum = printed === masked.join() ? [] : [hash('sha256', printed).slice(0, CHECKSUM_DIGITS)];
  const words = [scenario, ...(bug === undefined ? [] : [bug]), ...masked, ...checksum];
  return namePart(words.join('-')).replace(/^-+|-+$/g, '');
}

/** Formats a shard as `2/4`. */
export function shardText({ shard, of }: Shard): string {
  return `${shard + 1}/${of}`;
}

/**
 * Describes how `found` differs from `wanted`, as a phrase that can follow a file name, such as "starts at seed 5, not
 * 1". Returns null if the keys match.
 */
export function differenceFrom(wanted: CampaignKey, found: CampaignKey): string | null {
  const { scenario, version, code, bug, seed, shard } = found;
  const isSameCode = extname(scenario) !== '' && code !== undefined && code === wanted.code;
  if (scenario !== wanted.scenario && !isSameCode) return `is a campaign for ${scenario}, not ${wanted.scenario}`;
  if (!haveSameRules(wanted, found))
    return `was written by splitbrain ${version}, whose rules differ from those of ${wanted.version}`;
  const files = settingFiles(wanted.settings);
  // The settings choose some of the files, so a difference in them is the better explanation.
  if (code !== wanted.code && files.join() === settingFiles(found.settings).join())
    return `was written before a change to ${[wanted.scenario, ...files].join(', ')} or a file that it imports`;
  if (bug !== wanted.bug) return `has ${bugText(bug)}, but ${bugText(wanted.bug)} was expected`;
  const [foundSettings, wantedSettings] = [settingsText(found), settingsText(wanted)];
  if (foundSettings !== wantedSettings) return `has ${foundSettings} instead of ${wantedSettings}`;
  if (setAsideText(found) !== setAsideText(wanted)) return 'ran with other causes for --set-aside';
  if (seed !== wanted.seed) return `starts at seed ${seed}, not ${wanted.seed}`;
  if (shardDescription(shard) !== shardDescription(wanted.shard))
    return `is ${shardDescription(shard)}, not ${shardDescription(wanted.shard)}`;
  return null;
}

/** The number alone does not tell the rules of earlier releases apart. */
function haveSameRules(one: CampaignKey, other: CampaignKey): boolean {
  return one.runtimeVersion === other.runtimeVersion && (!isEarlier(one) || one.version === other.version);
}

function setAsideText({ setAside = [] }: CampaignKey): string {
  const causes = setAside.map(({ property, cause, signature }) => JSON.stringify([property, cause, signature]));
  return causes.sort().join();
}

function bugText(bug: string | undefined): string {
  return bug === undefined ? 'no planted bug' : `the bug ${bug}`;
}

function settingsText({ settings }: CampaignKey): string {
  const each = Object.entries(settings).map(([key, value]) => `--set ${key}=${value}`);
  return each.length === 0 ? 'the default settings' : each.sort((a, b) => (a < b ? -1 : 1)).join(' ');
}

function shardDescription(shard: Shard | undefined): string {
  return shard === undefined ? 'unsharded' : `shard ${shardText(shard)}`;
}
