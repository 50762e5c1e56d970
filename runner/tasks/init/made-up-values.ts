import { createHash } from 'node:crypto';

const SECRET_NAME = /(^|_)(\w*SECRETS?|\w*PASSWORD|PASS|PASSPHRASE|PWD|SALT|PEPPER|TOKEN|(API)?KEYS?|KEY_BASE)$/i;
/** These hold keys in PEM format, for which an arbitrary string is worse than none. */
const PEM_NAME = /(SSL|TLS|PRIVATE|PUBLIC|DATABASE|DB)_KEY$/i;
const PLACEHOLDER =
  /\*{3}|x{4}|^x{3}$|\.{3}|…|<[^<>@]+>|\{\{.*\}\}|\[[A-Z_ -]{4,}\]|\$\(|(change|replace)[-_ ]?(me|this|it|with)|(^|[_/@:])your[-_ ]|^(todo|tbd|placeholder)$|^generate[-_ ]/i;

export function isPlaceholder(value: string): boolean {
  return PLACEHOLDER.test(value);
}

export function isSecret(name: string): boolean {
  return SECRET_NAME.test(name) && !PEM_NAME.test(name);
}

/**
 * Returns a value for a secret that is empty or a placeholder, and undefined for any other variable. It depends only on
 * the name, and keeps a prefix such as `sk_test_`, which libraries check.
 */
export function madeUpValue(name: string, value: string): string | undefined {
  if (!isSecret(name) || (value !== '' && !isPlaceholder(value))) return undefined;
  const prefix = /^(?!your|change|replace|generate)[a-z]{2,5}[_-]((test|live)_)?/.exec(value)?.[0] ?? '';
  const digits = createHash('sha256').update(name).digest('hex');
  return prefix + (/PASS|PWD/i.test(name) ? `Made-up-${digits.slice(0, 8)}` : digits);
}

/** Returns a value of the type that the name suggests, with which a trial may get past a missing variable. */
export function plausibleValue(name: string): string {
  if (/(URL|URI|ORIGIN|ENDPOINT)$/.test(name)) return 'http://localhost:3000';
  if (/(EMAIL|FROM)$/.test(name)) return 'someone@example.com';
  return name.endsWith('PORT') ? '3000' : (madeUpValue(name, '') ?? '1');
}
