import { InvalidArgumentError } from 'commander';
import { valueFromJson } from '../../checkers/formats/json-value.js';
import type { Value } from '../../engine/index.js';
import { parseDuration, US_PER_MS } from '../../engine/time.js';
import type { Variations } from '../tasks/capacity/measure-capacity.js';
import { rules, SEEDS_MAX, TIMER_MS_MAX, WORKERS_MAX } from '../tasks/check-options.js';
import type { GivenValue } from '../workers/pool/jobs.js';
import { NO_BUG } from '../../analysis/report/planted-bug.js';
import type { Settings } from '../../harness/index.js';

/** The headings in the help of a command with many options. */
export const COMMON_OPTIONS = 'Common options:';
export const MORE_OPTIONS = 'More options:';

/** Help text for the formats that `writeHistoryFile` selects by file extension. */
export const HISTORY_FORMATS_HELP =
  "JSON lines, or by extension .edn (Jepsen), .txt or .log (Porcupine's kv and etcd logs)";

export const LOGS_HELP = 'show the whole timeline, with all console output';

export const FULL_HELP = 'print the whole run and explanation of a failure, not only the short report';

/** The help text of `--bug`, shared by all commands that accept it. */
export const BUG_HELP = `enable a planted bug; "${NO_BUG}" disables the scenario's default bug`;

export const POOL_HELP = 'run on the workers that `splitbrain worker` has connected to this Redis, e.g. redis://host';

export function seedOption(text: string): string {
  const problem = rules.seed(text);
  if (problem !== null) throw new InvalidArgumentError(problem);
  // Normalize the string, so that different Unicode encodings of the same text give the same seed.
  return text.normalize('NFC');
}

export function countOption(text: string): number {
  const value = Number(text);
  if (!/^\d+$/.test(text) || !Number.isSafeInteger(value) || value < 1) {
    throw new InvalidArgumentError(`expected a positive integer, got ${JSON.stringify(text)}`);
  }
  return value;
}

export function countOrZeroOption(text: string): number {
  if (/^\d{1,15}$/.test(text)) return Number(text);
  throw new InvalidArgumentError(`expected 0 or a positive integer, got ${JSON.stringify(text)}`);
}

const THOUSANDS: Readonly<Record<string, number>> = { '': 1, k: 1e3, M: 1e6, G: 1e9 };

/** Parses an integer with an optional suffix k, M or G. */
export function stepsOption(text: string): number {
  const [, digits = '', unit = ''] = /^(\d{1,12})([kMG]?)$/.exec(text) ?? [];
  const steps = digits === '' ? NaN : Number(digits) * (THOUSANDS[unit] as number);
  if (Number.isSafeInteger(steps)) return steps;
  throw new InvalidArgumentError(`expected an integer such as 20000000 or 20M, got ${JSON.stringify(text)}`);
}

const BYTES: Readonly<Record<string, number>> = { KB: 1_024, MB: 1_048_576, GB: 1_073_741_824 };

export function memoryOption(text: string): number {
  const [, digits = '', unit = ''] = /^(\d{1,6})(KB|MB|GB)$/.exec(text) ?? [];
  if (digits !== '') return Number(digits) * (BYTES[unit] as number);
  throw new InvalidArgumentError(`expected a size such as 512MB or 2GB, got ${JSON.stringify(text)}`);
}

export function valueOption(text: string): GivenValue {
  return { value: valueOf(text) };
}

/** Parses JSON, an integer of any size, or Clojure's `nil`. Anything else is taken as a string. */
function valueOf(text: string): Value {
  if (text === 'nil') return null;
  if (/^-?\d{1,1000}$/.test(text)) return Number.isSafeInteger(Number(text)) ? Number(text) : BigInt(text);
  try {
    return valueFromJson(JSON.parse(text));
  } catch {
    return text;
  }
}

export function seedsOption(text: string): number {
  return countUpTo(SEEDS_MAX, text, '; use fuzz for more');
}

/** The seed limit for `cap`. Each seed runs every store under every partition, and the histories are kept in memory. */
const CAP_SEEDS_MAX = 10_000;

export function capSeedsOption(text: string): number {
  return countUpTo(CAP_SEEDS_MAX, text);
}

export function workersOption(text: string): number {
  return countUpTo(WORKERS_MAX, text);
}

function countUpTo(max: number, text: string, rest = ''): number {
  const value = countOption(text);
  if (value > max) throw new InvalidArgumentError(`expected at most ${max}, got ${JSON.stringify(text)}${rest}`);
  return value;
}

export function portOption(text: string): number {
  const value = Number(text);
  if (!/^\d+$/.test(text) || value > 65_535)
    throw new InvalidArgumentError(`expected a port from 0 to 65535, got ${JSON.stringify(text)}`);
  return value;
}

/** Parses a wall-clock duration into milliseconds. */
export function timeOption(text: string): number {
  const us = parseDuration(text);
  if (us === undefined || us <= 0 || us / US_PER_MS > TIMER_MS_MAX)
    throw new InvalidArgumentError(`expected a duration such as 30s or 5m, got ${JSON.stringify(text)}`);
  return us / US_PER_MS;
}

/** Parses a virtual time into microseconds. */
export function instantOption(text: string): number {
  const us = parseDuration(text);
  if (us === undefined || us < 0)
    throw new InvalidArgumentError(`expected a time such as 1.9s, got ${JSON.stringify(text)}`);
  return us;
}

export function shardOption(text: string): { readonly index: number; readonly count: number } {
  const match = /^(\d+)\/(\d+)$/.exec(text);
  const shard = Number(match?.[1]);
  const of = Number(match?.[2]);
  if (match === null || of < 1 || shard < 1 || shard > of) {
    throw new InvalidArgumentError(`expected i/n with 1 ≤ i ≤ n, such as 2/4, got ${JSON.stringify(text)}`);
  }
  return { index: shard, count: of };
}

/** Parses one `--set key=value` option and merges it into the earlier settings. */
export function settingOption(text: string, before: Settings = {}): Settings {
  const at = text.indexOf('=');
  if (at < 1 || text.startsWith('.') || /\.[.=]/.test(text.slice(0, at + 1)))
    throw new InvalidArgumentError(`expected key=value, such as network.loss=0.1, got ${JSON.stringify(text)}`);
  return { ...before, [text.slice(0, at)]: text.slice(at + 1) };
}

export function varyOption(text: string, before: Variations = {}): Variations {
  const [key, list] = Object.entries(settingOption(text))[0]!;
  const values = list.split(',').map((value) => value.trim());
  if (values.includes('') || /[[{]/.test(list))
    throw new InvalidArgumentError(`expected scalar values, as in parts.app.nodes=2,4, got ${JSON.stringify(text)}`);
  return { ...before, [key]: values };
}
