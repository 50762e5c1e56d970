import { legible } from '../../checkers/report/legible.js';
import { UsageError } from '../../base/errors.js';
import { shellWord } from '../../analysis/report/shell-words.js';

/** The environment variable that holds the password of a pool's Redis. */
export const PASSWORD_VARIABLE = 'SPLITBRAIN_REDIS_PASSWORD';

// These patterns do not rely on `URL`, which rejects or misreads a password that contains `/`, `#`, `?` or `@`.
const PARAMETER = String.raw`[?&;](?:password|passwd|pass|pwd|auth)=`;
const REDIS_URL_WITH_PASSWORD = new RegExp(String.raw`redis[\w+-]*(?::/|:?//)(?:.*:.*@|.*${PARAMETER}.)`, 'is');
/** The forms in which a word may hold a password. The first group of each is the password. */
const FORMS = [
  // `scheme://user:password@host`. The user is masked too, because some clients take a lone name for the password.
  /:\/\/(.+)@/s,
  // The scheme is missing or malformed.
  /^(?!.*:\/\/)[^:]*:(.+)@/s,
  // The host is missing, so the password is where the port should be.
  /:\/\/[^:/@[]*:(?!\d*(?:[/?#,]|$))([^@]+)$/,
  new RegExp(`${PARAMETER}(.+)`, 'is'),
  /^--?[\w-]*(?:password|pass|auth)=(.+)/is,
];
/** The credentials in a URL that a command accepts, and a pattern for their surroundings in the output. */
const URL_CREDENTIALS = [
  { form: /redis[\w+-]*(?::\/\/?|\/\/)([^:/]*:.+)@/is, within: (text: string) => `(?<=/)${text}(?=@)` },
  { form: /:\/\/([^:/]*:[^/]+)@/s, within: (text: string) => `(?<=/)${text}(?=@)` },
  { form: new RegExp(`/.*${PARAMETER}(.+)`, 'is'), within: (text: string) => `(?<=${PARAMETER})${text}` },
];
/** Matches in URLs that come from a file, such as a repro, and in those that the output has truncated. */
const ANY_REDIS_CREDENTIALS = String.raw`(?<=rediss?://)[^\s"'\\:/@]*:[^\s"'\\]{1,200}(?=[@…])`;
export const MASK = '***';
/** A variable such as `JWT_SECRET`, `DB_PASS` or `STRIPE_KEY`. */
const SECRET_NAME = /(^|_)(\w*SECRETS?|\w*PASSWORD|PASS|PASSPHRASE|PWD|PIN|SALT|PEPPER|TOKEN|(API)?KEYS?|KEY_BASE)$/i;

let removed: string | undefined;

export function isSecretName(variable: string): boolean {
  return SECRET_NAME.test(variable);
}

/** Returns the password of the pool's Redis, or undefined if there is none. */
export function redisPassword(): string | undefined {
  return process.env[PASSWORD_VARIABLE] || removed;
}

/**
 * Removes the password from the environment, so that no thread or child process inherits it. They run scenarios,
 * submissions and Maelstrom nodes, any of which may print its environment.
 */
export function removePasswordFromEnvironment(): void {
  removed = redisPassword();
  delete process.env[PASSWORD_VARIABLE];
}

/** @throws UsageError if the URL of a pool contains a password */
export function refusePasswordIn(url: string): void {
  if (REDIS_URL_WITH_PASSWORD.test(url))
    throw new UsageError(
      'redis-url',
      'the Redis URL contains a password, which other users can see in the list of processes',
      `remove it from the URL, and set ${PASSWORD_VARIABLE}`,
    );
}

/**
 * Returns a function that masks the credentials of Redis URLs, and of any URL in `words`. It changes a text only inside
 * such a URL, so it is safe for results: the password `ok` cannot damage a verdict.
 */
export function urlMask(words: readonly string[], mask = MASK): (text: string) => string {
  const known = URL_CREDENTIALS.flatMap(({ form, within }) =>
    words.flatMap((word) => spellingsOf(form.exec(word)?.[1])).map((one) => within(patternOf(one))),
  );
  const pattern = new RegExp([...known, ANY_REDIS_CREDENTIALS].join('|'), 'gi');
  return (text) => text.replace(pattern, mask);
}

/**
 * Masks the Redis password in an error message, and anything that looks like a password in `words`.
 *
 * @param words the arguments and other values that the message may quote
 */
export function withoutPasswords(message: string, words: readonly string[] = []): string {
  const found = [redisPassword(), ...words.flatMap((word) => FORMS.map((form) => form.exec(word)?.[1]))];
  const spellings = found.flatMap(spellingsOf).sort((a, b) => b.length - a.length);
  // Only whole words are masked, because a password such as `e` would otherwise be obvious from the damage.
  const asWord = (text: string): RegExp => new RegExp(`(?<![a-z0-9])${patternOf(text)}(?![a-z0-9])`, 'gi');
  return spellings.reduce((text, one) => text.replace(asWord(one), MASK), message);
}

/** Output may show a value as a normalized path or in a shell command, and either of these as JSON. */
export function spellingsOf(value: string | undefined): string[] {
  if (value === undefined) return [];
  const plain = [value, legible(value), value.replace(/\/+/g, '/'), shellWord(value).replace(/^\$?['"]|['"]$/g, '')];
  return [...new Set(plain.flatMap((one) => [JSON.stringify(one).slice(1, -1), one]))];
}

/** Matches a string, even if a line was wrapped inside it, or its punctuation was escaped for JSON or HTML. */
export function patternOf(text: string): string {
  const escapedForms = String.raw`\\{0,3}&#?\w+;|\\{1,2}u00[\da-f]{2}`;
  const punctuation = (mark: string): string => `(?:\\\\{0,3}\\${mark}|${escapedForms})`;
  return text.replace(/\s+|[!-/:-@[-`{-~]/g, (found) => (found.trim() === '' ? '\\s+' : punctuation(found)));
}
