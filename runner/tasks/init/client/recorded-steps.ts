import { getOrInsert } from '../../../../checkers/maps.js';
import { Code } from './code.js';
import type { Credentials } from './credentials.js';
import { fieldsOf, type Exchange } from './har.js';
import * as names from './names.js';
import { isRouteWord, recordedCall, type Use } from './recorded-call.js';
import { replyValues, type ReplyValue } from './reply-values.js';

/** The origin of a value. `found` is missing if the recording lacks the reply's body. */
export interface Link {
  readonly from: RecordedStep;
  readonly found?: ReplyValue;
}

export interface RecordedStep {
  readonly exchange: Exchange;
  /** The path, with `{}` for each id. */
  readonly path: string;
  /** The name of a GraphQL or JSON-RPC operation, or an empty string. */
  readonly operation: string;
  /** The number of its user's session, from 0. */
  readonly user: number;
  /** The name or the address that it gives with a password, if it is a registration or a login. */
  readonly identity: string | undefined;
  /** The origins of its values, by `useKey`. */
  readonly links: ReadonlyMap<string, Link>;
}

export const useKey = ({ name, value }: Omit<Use, 'isInPath'>): string => `${name}\n${value}`;

/** Finds out who sent each request of a recording, and which earlier replies its values came from. */
export function recordedSteps(exchanges: readonly Exchange[], credentials: Credentials): RecordedStep[] {
  const steps: RecordedStep[] = [];
  const origins = new Map<string, Required<Link>[]>();
  /** A reply that only repeats what a person has typed is not the origin of that value. */
  const typed = new Set<string>();
  const users = new Users();
  for (const exchange of exchanges) {
    const links = new Map<string, Link>();
    const fields = fieldsOf(exchange);
    const { user, identity } = users.of(exchange, fields);
    const link = (use: Use): Code | undefined => {
      const origin =
        originOf(use, origins.get(use.value) ?? [], credentials, user) ?? unrecordedOrigin(use, steps, credentials);
      if (origin !== undefined) links.set(useKey(use), origin);
      else if (!use.isInPath && !/^\d+$/.test(use.value)) typed.add(use.value);
      return origin && new Code('');
    };
    recordedCall(exchange, { credentials, link });
    const isParameter = (value: string, i: number): boolean =>
      !isRouteWord(value) &&
      (/^\d+$/.test(value) ||
        typed.has(value) ||
        credentials.split(value).length > 1 ||
        links.has(useKey({ name: exchange.segments[i - 1] ?? '', value })));
    const path = exchange.segments.map((segment, i) => (isParameter(segment, i) ? '/{}' : `/${segment}`)).join('');
    const step = { exchange, path, operation: credentials.split(operationOf(fields))[0]!, user, identity, links };
    steps.push(step);
    for (const found of replyValues(exchange.reply)) {
      const value = String(found.value);
      if (!typed.has(value)) getOrInsert(origins, value, () => []).push({ from: step, found });
    }
  }
  return steps;
}

function operationOf(fields: readonly [string, string][]): string {
  const { operationName, query = '', jsonrpc, method, action, intent } = Object.fromEntries(fields);
  return (
    operationName ??
    /^\s*(?:(?:query|mutation)[^{]*)?\{\s*(\w+)/.exec(query)?.[1] ??
    (jsonrpc && method) ??
    action ??
    intent ??
    ''
  );
}

/** A short value such as 1 occurs by chance, so the names must agree as well: `/tasks/1` is not the id of user 1. */
function originOf(
  { name, value, isInPath }: Use,
  all: readonly Required<Link>[],
  credentials: Credentials,
  user: number,
): Link | undefined {
  const wanted = names.wordsOf(names.nounOf(name)).at(-1);
  const isSecret = credentials.has(value);
  const score = ({ from, found: { key, owner, code } }: Required<Link>): number => {
    const isOwnId = names.isId(key) && key.length <= 4;
    const noun = isOwnId || !names.isId(key) ? owner || names.nounOf(from.operation || from.path) : names.nounOf(key);
    const agrees = names.wordsOf(noun).at(-1) === wanted || (key === name && name !== 'id');
    const isGenerated = value.length >= 6 && /\d|^[A-Z]+$/.test(value);
    const isReference =
      isInPath || isGenerated || names.isId(name) || /^(from|to|parent|owner|assignee|source|target)$/.test(name);
    const isHandle = names.isId(key) || /(slug|code|key|number|ref|reference|handle|address|^)$/i.test(key);
    const isVersion =
      (key === 'etag' && name === 'if-match') || (key === name && /^_?(rev|revision|version|cursor)$/.test(key));
    const isPlausible =
      isSecret ||
      isVersion ||
      (isHandle && (agrees || (isReference && (value.length >= 6 || (isOwnId && from.exchange.method === 'POST')))));
    // The expression is copied to the client, and a reply can have a token as a key.
    if (!isPlausible || credentials.split(code.source).some((part, i) => i % 2 === 1 && !isRouteWord(part))) return 0;
    if (isSecret) return 1 + Number(from.user === user && !names.isId(key));
    return (
      1 + 4 * Number(agrees) + 2 * Number(from.exchange.method !== 'GET' && owner === '' && from.identity === undefined)
    );
  };
  const scores = all.map(score);
  const best = scores.reduce((a, b) => Math.max(a, b), 0);
  return best > 0 ? all[scores.indexOf(best)] : undefined;
}

/** Browsers discard the bodies of replies when the page changes. An id then belongs to the last creation of its kind. */
function unrecordedOrigin(
  { name, value, isInPath }: Use,
  steps: readonly RecordedStep[],
  credentials: Credentials,
): Link | undefined {
  if (!(isInPath || names.isId(name)) || !(/^\d+$/.test(value) || credentials.has(value))) return undefined;
  const from = steps.findLast(
    ({ exchange, path }) =>
      exchange.method === 'POST' && exchange.reply.body === '' && names.nounOf(path) === names.nounOf(name),
  );
  return from && { from };
}

/** A session ends with a logout, or when another person registers or logs in. */
class Users {
  private current = 0;
  private identities: string[] = [];

  of(
    { method, url: { pathname } }: Exchange,
    fields: readonly [string, string][],
  ): Pick<RecordedStep, 'user' | 'identity'> {
    const hasPassword = fields.some(([name, value]) => (isEmbedded(value) || names.isPassword(name)) && value !== '');
    const given = fields.flatMap(([name, value]) =>
      names.isAccountName(name) || name === 'name' || isEmbedded(value) ? value : [],
    );
    const route = operationOf(fields) || pathname;
    const isFirst = this.identities.length === 0;
    // An administrator who adds a user with POST /users stays logged in.
    const isEntrance =
      method === 'POST' &&
      hasPassword &&
      (names.isLogin(route) || (isFirst ? given.length > 0 : names.isRegistration(route) && !names.isCreation(route)));
    if (isEntrance && !isFirst && !given.some((one) => this.identities.includes(one))) this.next();
    if (isEntrance) this.identities.push(...given);
    const result = {
      user: this.current,
      identity: isEntrance ? (given.find((one) => one.includes('@')) ?? given[0] ?? '') : undefined,
    };
    if (names.isLogout(method, pathname) && !isFirst) this.next();
    return result;
  }

  private next(): void {
    this.current++;
    this.identities = [];
  }
}

/** True for a GraphQL document with a password in its text. */
function isEmbedded(value: string): boolean {
  return /^\s*mutation\b[^]*\bpassword\s*:\s*"/.test(value);
}
