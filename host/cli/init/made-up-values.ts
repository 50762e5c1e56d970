import { createHash, generateKeyPairSync } from 'node:crypto';
import { isSecretName } from '../../workers/passwords.js';

/** A variable such as `TLS_KEY` holds a key in PEM format, for which an arbitrary string is worse than none. */
const PEM_NAME = /(SSL|TLS|PRIVATE|PUBLIC|DATABASE|DB)_KEY$/i;
/** A variable such as `JWT_PRIVATE_KEY` or `PUBLIC_KEY_BASE64` holds one half of a key pair for signing. */
const SIGNING_KEY_NAME = /^(\w*(JWT|TOKEN|AUTH|RSA|SIGN)\w*_)?(?<half>PUBLIC|PRIVATE)_KEY(?<base64>_B(ASE)?64)?$/;
/** The ways in which samples say that a value must be filled in. */
const PLACEHOLDERS = [
  /\*{3}|x{4}|^x{3}$|\.{3}|…/i, // sk_xxxx
  /<[^<>@]+>|\{\{.*\}\}|\[[a-z_ -]{4,}\]/i, // <your key>, but not Ann <ann@example.com>
  /\$\(/, // $(openssl rand -hex 32)
  /(change|replace)[-_ ]?(me|this|it|with)|^generate[-_ ]/i, // change-me
  /(^|[_/@:])your[-_ ]/i, // postgres://your_user@db
  /^(todo|tbd|placeholder)$/i,
];
/** The `sk_test_` of `sk_test_xxxx`, but not the `your_` of `your_key`. */
const KEY_PREFIX = /^(?!your|change|replace|generate)[a-z]{2,5}[_-]((test|live)_)?/;
const PASSWORD_NAME = /PASS|PWD/i;
/** The value for a variable whose name has one of these endings, such as `MAIL_FROM`. */
const PLAUSIBLE_VALUES = [
  { endings: ['URL', 'URI', 'ORIGIN', 'ENDPOINT'], value: 'http://localhost:3000' },
  { endings: ['EMAIL', 'FROM'], value: 'someone@example.com' },
  { endings: ['PORT'], value: '3000' },
];

export function isPlaceholder(value: string): boolean {
  return PLACEHOLDERS.some((pattern) => pattern.test(value));
}

export function isSecret(name: string): boolean {
  return isSecretName(name) && !PEM_NAME.test(name);
}

/**
 * Returns a value for a secret that is empty or a placeholder, and undefined for any other variable. It depends only on
 * the name, and keeps a prefix such as `sk_test_`, which libraries check.
 */
export function madeUpValue(name: string, value: string): string | undefined {
  if (!isSecret(name) || (value !== '' && !isPlaceholder(value))) return undefined;
  const prefix = KEY_PREFIX.exec(value)?.[0] ?? '';
  const digits = createHash('sha256').update(name).digest('hex');
  return prefix + (PASSWORD_NAME.test(name) ? `Made-up-${digits.slice(0, 8)}` : digits);
}

let keyPair: Record<'publicKey' | 'privateKey', string> | undefined;

/** Returns an RSA key if the name asks for one. All such variables get the halves of one new pair. */
export function madeUpKey(name: string): string | undefined {
  const { half, base64 } = SIGNING_KEY_NAME.exec(name)?.groups ?? {};
  if (half === undefined) return undefined;
  keyPair ??= generateKeyPairSync('rsa', {
    modulusLength: 2048,
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  });
  const pem = half === 'PUBLIC' ? keyPair.publicKey : keyPair.privateKey;
  return base64 === undefined ? pem : Buffer.from(pem).toString('base64');
}

/** Returns a value of the type that the name suggests, with which a trial may get past a missing variable. */
export function plausibleValue(name: string): string {
  const rule = PLAUSIBLE_VALUES.find(({ endings }) => endings.some((ending) => name.endsWith(ending)));
  return rule?.value ?? madeUpValue(name, '') ?? '1';
}
