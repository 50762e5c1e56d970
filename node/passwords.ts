import { UsageError } from '../engine/errors.js';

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

let removed: string | undefined;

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

/**
 * Arguments end up in file names, repros and the commands that reproduce a run, where they cannot be masked.
 *
 * @throws UsageError if a word contains a Redis URL with a password
 */
export function refusePasswordsIn(words: readonly string[]): void {
  if (words.some((word) => REDIS_URL_WITH_PASSWORD.test(word)))
    throw new UsageError(
      'redis-url',
      'the Redis URL contains a password, which other users can see in the list of processes',
      `remove it from the URL, and set ${PASSWORD_VARIABLE}; the URL of a simulated Redis belongs in the scenario file`,
    );
}

/**
 * Masks the Redis password in an error message, and anything that looks like a password in `words`.
 *
 * @param words the arguments and other values that the message may quote
 */
export function withoutPasswords(message: string, words: readonly string[] = []): string {
  const found = [redisPassword(), ...words.flatMap((word) => FORMS.map((form) => form.exec(word)?.[1]))];
  // A message may quote a value as JSON, or as a normalized path.
  const spellings = found.flatMap((one) =>
    one === undefined ? [] : [one, JSON.stringify(one).slice(1, -1), one.replace(/\/+/g, '/')],
  );
  // Only whole words are masked, because a password such as `e` would otherwise be obvious from the damage.
  const asWord = (text: string): RegExp =>
    new RegExp(`(?<![a-z0-9])${text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')}(?![a-z0-9])`, 'gi');
  return spellings.sort((a, b) => b.length - a.length).reduce((text, one) => text.replace(asWord(one), '***'), message);
}
