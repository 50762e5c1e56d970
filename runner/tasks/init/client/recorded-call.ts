import type { Account } from './accounts.js';
import {
  Code,
  distinct,
  encoded,
  formOf,
  isObject,
  joined,
  literal,
  objectOf,
  queryOf,
  UNIQUE,
  uuid,
  type Call,
  type Text,
} from './code.js';
import { AUTOMATIC_HEADER, UUID, type Credentials } from './credentials.js';
import { jsonIn, type Exchange } from './har.js';
import { isAboutAccess, isAccountName, isEmail, isId, isKey, isPassword } from './names.js';
import { isSentToLogin, redirectDepth } from './rehearsal.js';

/** A recorded value, with the name of its field or, in a path, the segment before it. */
export interface Use {
  readonly name: string;
  readonly value: string;
  readonly isInPath: boolean;
}

export interface Replacements {
  readonly credentials: Credentials;
  /** Returns the value of an earlier reply or a cookie, if the recorded one came from there. */
  link(use: Use): Code | undefined;
  /** Set to the fields that should differ for each `n`: idempotency keys, or also names and new ids. */
  readonly unique?: 'keys' | 'names' | undefined;
  readonly account?: Account | undefined;
}

/** A password such as `admin` must not change the route `/admin`. */
export function isRouteWord(segment: string): boolean {
  return /^([a-z]{0,10}|v\d)$/.test(segment);
}

interface Rewriter {
  readonly textOf: (name: string, value: string, isInPath?: boolean) => Text;
  readonly keyOf: (name: string) => Text;
  readonly valueOf: (name: string, value: unknown) => unknown;
}

function rewriterOf(replacements: Replacements): Rewriter {
  const { credentials, unique, account } = replacements;
  const textOf = (name: string, value: string, isInPath = false): Text => {
    if (isInPath && isRouteWord(value)) return value;
    const whole = replacements.link({ name, value, isInPath });
    if (whole !== undefined) return whole;
    const parts = credentials
      .split(value)
      .map((part, i) =>
        i % 2 === 0 ? part : (replacements.link({ name, value: part, isInPath }) ?? credentials.substitute(part)),
      )
      .filter((part) => part !== '');
    return parts.length === 1 ? parts[0]! : joined(...parts);
  };
  const keyOf = (name: string): Text => (isRouteWord(name) ? name : textOf('', name));
  const valueOf = (name: string, value: unknown): unknown => {
    if (Array.isArray(value)) return value.map((item) => valueOf(name, item));
    if (isObject(value))
      return objectOf(
        Object.entries(value).map(([key, item]) => [keyOf(key), valueOf(key === 'id' ? `${name} id` : key, item)]),
      );
    if (typeof value === 'number') {
      const substitute = credentials.has(String(value)) ? Number(credentials.substitute(String(value))) || 7777 : value;
      return replacements.link({ name, value: String(value), isInPath: false }) ?? substitute;
    }
    if (typeof value !== 'string' || value === '' || (name === 'grant_type' && isRouteWord(value))) return value;
    const nested = jsonIn(value);
    if (nested !== undefined) return new Code(`JSON.stringify(${literal(valueOf(name, nested))})`);
    if (account && isPassword(name)) return account.password;
    if (account && isAccountName(name)) return isEmail(name) || value.includes('@') ? account.email : account.name;
    if (unique && /idempoten/i.test(name)) return uuid(UNIQUE);
    const text = textOf(name, value);
    if (unique !== 'names' || text instanceof Code) return text;
    if (isId(name) && UUID.test(text)) return uuid(UNIQUE);
    return isKey(name) && name !== 'operationName' ? distinct(text, UNIQUE) : text;
  };
  return { textOf, keyOf, valueOf };
}

/** Rewrites a recorded request. Every recorded string that reaches the client passes through this function. */
export function recordedCall(exchange: Exchange, replacements: Replacements): Call {
  const { method, url, segments, body, reply } = exchange;
  const { credentials } = replacements;
  const { textOf, keyOf, valueOf } = rewriterOf(replacements);
  const isForm = body?.kind === 'form' || body?.kind === 'multipart';
  const headers = Object.entries(exchange.headers).flatMap(([name, value]): [string, unknown][] => {
    if (AUTOMATIC_HEADER.test(name) || !/^[\w-]+$/.test(name)) return [];
    if (name === 'accept')
      return value.startsWith('application/json') ||
        (value === '*/*' && !reply.headers['content-type']!.includes('html'))
        ? []
        : [[name, textOf(name, value.split(',')[0]!)]];
    if (name === 'content-type' && (isForm || (body?.kind === 'json' && value.startsWith('application/json'))))
      return [];
    const basic = /^Basic (\S+)$/i.exec(value)?.[1];
    const [user, password] = Buffer.from(basic ?? '', 'base64')
      .toString()
      .split(/:(.*)/);
    if (password)
      return [
        [
          name,
          new Code(`'Basic ' + btoa(${literal(joined(textOf('', user!), ':', credentials.substitute(password)))})`),
        ],
      ];
    if (name === 'next-action') return [[name, value]];
    return [[name, credentials.has(value) && !/idempoten/.test(name) ? textOf(name, value) : valueOf(name, value)]];
  });
  const raw = url.pathname.split('/').slice(1);
  const path = segments.flatMap((segment, i) => {
    const text = textOf(segments[i - 1] ?? '', segment, true);
    return ['/', text === segment ? raw[i]! : encoded(text)];
  });
  return {
    method,
    target: [...path, ...queryOf([...url.searchParams].map(([name, value]) => [keyOf(name), valueOf(name, value)]))],
    headers: Object.fromEntries(headers),
    body: isForm
      ? formOf(
          body.value.map(([name, value]) => [keyOf(name), valueOf(name, value)]),
          body.kind === 'multipart',
        )
      : valueOf('', body?.value),
    isSentToLogin: isSentToLogin(reply),
    // A login leads to whatever page the user came from.
    redirectDepth: isAboutAccess(url.pathname) ? undefined : redirectDepth(reply),
  };
}
