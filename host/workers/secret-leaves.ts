import type { Settings } from '../../harness/index.js';
import { jsonOr } from '../../checkers/values.js';
import { isSecretName, urlMask } from './passwords.js';

/** One value in a setting: `env={"A":"x"}` and `env.A=x` have the same leaf. */
export interface Leaf {
  /** The dotted path, continued by the keys inside the setting's JSON. */
  readonly path: string;
  readonly value: string;
}

/** A program's variable. Its options are variables too, and are recognized by their capitals. */
const VARIABLE = /(?:^|\.)(?:env\.[^.]+|(?:options|nodeOptions\.[^.]+)\.[A-Z][A-Z\d_]*)$/;
/** The end of a name such as `JWT_SECRET_V2`. */
const VERSION = /(?:[_-]?v?\d+|_(?:old|new|next|previous|b64|base64|json))$/i;
/** Options such as `keys` and `token` are common in protocols, so these words leave out some that mark a variable. */
const SECRET_WORD = String.raw`(?:passw(?:or)?d|passphrase|secret|credential|authorization|dsn|(?:api|secret|access|private)[_-]?key|(?:api|auth|access|refresh)[_-]?token)s?`;
/** The end of a path such as `options.apiKey` or `options.secrets.stripe`. */
const SECRET_FIELD = new RegExp(String.raw`${SECRET_WORD}$|(?:secrets|credentials|passwords)\.[^.]+$`, 'i');
/** These match values that announce a secret, unless `urlMask` has already replaced it. */
const ANNOUNCED_SECRETS = [
  new RegExp(
    String.raw`(?:${SECRET_WORD}|[?&;](?:\w*token|key|sig|signature))["']?\s*[:=]\s*(?![\s*]|\d+(?:/|$))`,
    'i',
  ),
  /^https?:\/\/[^/@*]+@/,
  /^(?:Bearer|Basic) \S{8}/,
];
/** A word that mixes letters and digits, as a generated key does. */
export const GENERATED_WORD = /(?<![a-z\d])(?=[a-z\d]*\d[a-z]+\d)[a-z\d]{12,}/gi;
/** Names of modes, such as `read-committed`, are not long. They also occur in reports and in the code of pages. */
const LONG = /^(?![a-z-]{12,15}$).{12,}$/s;

/** Returns the leaves of some settings. A variable is one leaf, even if its value is JSON. */
export function leavesOf(settings: Settings): Leaf[] {
  return Object.entries(settings).flatMap(([path, text]) => {
    const parsed = jsonOr(text, text);
    return typeof parsed === 'string' || (typeof parsed === 'object' && !VARIABLE.test(path))
      ? leavesIn(parsed, path)
      : { path, value: text };
  });
}

function leavesIn(value: unknown, path: string): Leaf[] {
  if (typeof value !== 'object' || value === null) return [{ path, value: String(value) }];
  return Object.entries(value).flatMap(([key, field]) => leavesIn(field, `${path}.${key}`));
}

/** Returns the last key of a leaf's path that is no index of a list. */
export function nameOf({ path }: Leaf): string {
  return withoutIndexes(path).split('.').at(-1)!;
}

/** True if the name or the form of a leaf shows that its whole value is a secret. */
export function isSecret(leaf: Leaf): boolean {
  if (['', 'true', 'false', 'null'].includes(leaf.value)) return false;
  const path = withoutIndexes(leaf.path).replace(VERSION, '');
  const rest = urlMask([leaf.value])(leaf.value);
  if (SECRET_FIELD.test(path) || ANNOUNCED_SECRETS.some((form) => form.test(rest))) return true;
  return VARIABLE.test(path) && (isSecretName(path.split('.').at(-1)!) || rest.search(GENERATED_WORD) >= 0);
}

/** A list of names always misses some, so any long value of a variable may be a secret. */
export function mayBeSecret(leaf: Leaf): boolean {
  return isSecret(leaf) || (VARIABLE.test(leaf.path) && isLong(leaf.value));
}

export function isLong(value: string): boolean {
  return LONG.test(value);
}

export function hasPassword({ value }: Leaf): boolean {
  return urlMask([value])(value) !== value;
}

function withoutIndexes(path: string): string {
  return path.replace(/(\.\d+)+$/, '');
}
