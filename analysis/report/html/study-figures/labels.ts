import { varyingSettings } from '../configuration-text.js';

export interface Configured {
  readonly scenario: string;
  /** The scenario or the protocol in words, such as `Multi-Paxos`. */
  readonly title?: string;
  readonly settings: Readonly<Record<string, string>>;
}

/** The settings whose keys do not read as words. */
const SETTING_NOUNS: ReadonlyMap<string, string> = new Map([
  ['clients.count', 'clients'],
  ['clients.keys', 'keys'],
  ['clients.rate', 'offered requests per second'],
  ['clients.think', 'think time'],
  ['network.loss', 'message loss'],
  ['network.duplicate', 'message duplication'],
  ['until', 'length of the run'],
  ['geography.leader', 'leader at'],
  ['geography.nodes', 'nodes at'],
  ['geography.clients', 'clients at'],
  ['trace.means', 'outage as'],
  ['trace.nodes', 'machines'],
  ['trace.file', 'trace'],
  ['trace.for', 'length of the trace'],
]);
/** The settings whose values count something, as in `3 nodes`. */
const COUNTS: readonly string[] = ['nodes', 'trace.nodes', 'clients.count', 'clients.keys'];

/** Converts a key to words: `election timeout min (ms)` for `options.electionTimeoutMsMin`. */
export function keyInWords(key: string): string {
  const noun = SETTING_NOUNS.get(key);
  if (noun !== undefined) return noun;
  const path = key.replace(/^clients\./, 'client.').replaceAll(/\b(options|parts|env)\./g, '');
  const words = path.split(/[._]|(?<=[a-z])(?=[A-Z])/).map((word) => word.toLowerCase());
  return words.filter((word) => word !== 'ms').join(' ') + (words.includes('ms') ? ' (ms)' : '');
}

export function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** Removes the punctuation of a list or a mapping, and separates a duration from its unit. */
function valueInWords(value: string): string {
  const words = /^[[{]/.test(value) ? value.replaceAll(/[[\]{}":,]+/g, ' ').trim() || 'none' : value;
  // Each fork has a `protocol.ts`, so its folder names it.
  const named = words.replace(/^(?:.*\/)?(\w[\w-]*)\/protocol\.ts$/, '$1');
  return named.replaceAll(/\b(\d+)(us|ms|s|min|h|d)\b/g, '$1 $2').replace(/^(?:.*\/)?(.+)\.[a-z]{2,5}$/, '$1');
}

export function settingInWords(key: string, value: string): string {
  const noun = keyInWords(key);
  if (COUNTS.includes(key) && /^\d+$/.test(value)) return `${value} ${value === '1' ? noun.slice(0, -1) : noun}`;
  if (key === 'replacement.after')
    return value === 'never' ? 'never replaced' : `replaced after ${valueInWords(value)}`;
  // The name of a placement, such as `random`, explains itself.
  if (key === 'placement') return valueInWords(value);
  if (value === 'true' || value === 'false') return `${value === 'true' ? 'with' : 'without'} ${noun}`;
  return `${noun} ${valueInWords(value)}`;
}

/**
 * Names each configuration by what distinguishes it from the others, as in `Raft, 5 nodes`.
 *
 * @param leftOut a setting that the figure shows in another way
 */
export function labelsOf(rows: readonly Configured[], leftOut?: string): string[] {
  const keys = varyingSettings(rows).filter((key) => key !== leftOut);
  const columns = keys.map((key) => {
    const values = rows.map(({ settings }) => settings[key]!);
    const words = values.map((value) => settingInWords(key, value));
    const staysDistinct = new Set(words).size === new Set(values).size;
    return staysDistinct ? words : values.map((value) => `${keyInWords(key)} ${value}`);
  });
  const scenarios = rows.map(({ scenario, title }) => title ?? scenario);
  if (keys.length === 0 || new Set(scenarios).size > 1) columns.unshift(scenarios);
  return rows.map((_, row) => columns.map((column) => column[row]).join(', '));
}

/** Names each configuration for a file. Documents include figures by these names, so they use keys and not words. */
export function fileStemsOf(rows: readonly Configured[]): string[] {
  const keys = varyingSettings(rows);
  const scenarios = shortened(
    rows.map(({ scenario }) => scenario),
    /^(?:.*[/\\])?(.+)\.(?:ya?ml|m?[jt]s)$/,
  );
  const showsScenario = keys.length === 0 || new Set(scenarios).size > 1;
  const prefixes = shortened(keys, /([^.]+)$/).map((key) => (key === 'placement' ? '' : `${key}=`));
  return rows.map(({ settings }, row) =>
    [...(showsScenario ? [scenarios[row]] : []), ...keys.map((key, i) => `${prefixes[i]}${settings[key]}`)].join(' '),
  );
}

/** Keeps the part of each name that the pattern captures, such as `timeout` of `clients.timeout`, if they stay distinct. */
function shortened(names: readonly string[], pattern: RegExp): readonly string[] {
  const short = names.map((name) => pattern.exec(name)?.[1] ?? name);
  return new Set(short).size === new Set(names).size ? short : names;
}
