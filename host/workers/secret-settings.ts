import type { Settings } from '../../harness/index.js';
import { isSecretName, MASK, patternOf, spellingsOf, urlMask } from './passwords.js';

const VARIABLE = /^(?:parts\.[^.]+\.)?env\.(\w+)$/;
/** Options such as `keys` and `token` are common in protocols, so fewer names count than for a variable. */
const SECRET_OPTION =
  /(?:^|\.)options\.[\w.]*(?:password|passwd|passphrase|secret|(?:api|secret|access)_?key|(?:api|auth|access)_?token)$/i;
/** A value that cannot be mistaken for a word or a number of a report, and so is masked wherever it appears. */
const DISTINCTIVE = /^(?![a-z-]+$|[\d.]+$).{8,}$/s;

/** Returns the paths of the settings that hold a secret: a URL with a password, or a name such as `env.API_KEY`. */
export function secretSettings(settings: Settings = {}): string[] {
  return Object.keys(settings).filter((path) => hasSecretName(path) || hasPassword(settings[path]!));
}

/** Returns a function that masks the secrets of some settings, in a file name or a file that is meant for others. */
export function secretMask(settings: Settings = {}): (text: string) => string {
  const paths = secretSettings(settings);
  if (paths.length === 0) return (text) => text;
  const maskUrls = urlMask(Object.values(settings));
  const patterns = paths.filter(hasSecretName).flatMap((path) => {
    const value = settings[path]!;
    const context = DISTINCTIVE.test(value) ? '' : `(?<=${patternOf(path)}(?:\\W|&quot;){1,6})`;
    return value === '' ? [] : spellingsOf(value).map((one) => new RegExp(context + patternOf(one), 'g'));
  });
  return (text) => maskUrls(patterns.reduce((masked, pattern) => masked.replace(pattern, MASK), text));
}

/** Masks the secrets in each string of some plain data. A format may shorten or encode a string, so this comes first. */
export function withoutSecrets<Data>(data: Data, settings: Settings = {}): Data {
  if (secretSettings(settings).length === 0) return data;
  const mask = secretMask(settings);
  const masked = (value: unknown): unknown => {
    if (typeof value === 'string') return mask(value);
    if (Array.isArray(value)) return value.map(masked);
    if (typeof value !== 'object' || value?.constructor !== Object) return value;
    return Object.fromEntries(Object.entries(value).map(([key, field]) => [mask(key), masked(field)]));
  };
  return masked(data) as Data;
}

function hasSecretName(path: string): boolean {
  return isSecretName(VARIABLE.exec(path)?.[1] ?? '') || SECRET_OPTION.test(path);
}

function hasPassword(value: string): boolean {
  return urlMask([value])(value) !== value;
}
