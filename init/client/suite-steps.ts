import { getOrInsert } from '../../collections/maps.js';
import type { Credentials } from './credentials.js';
import { cookiesIn, cookiesSetBy, fieldsOf, jsonIn, leavesOf, type Exchange } from './har.js';
import * as names from './names.js';
import { recordedCall, type Use } from './recorded-call.js';
import { isCreation, isLogout, isWrite, routeOf } from './recorded-setup.js';
import * as recorded from './recorded-steps.js';
import { replyValues, type ReplyValue } from './reply-values.js';
import { basicAccount, isRouteSegment } from './request-strings.js';
import { valuesOf, type SessionRequest } from './session-requests.js';
import { isDigits, isEmailAddress, looksRandom } from './value-shapes.js';

/** A user of the recorded tests. */
export interface Person {
  /** A value such as `admin`, or an empty string if no request, reply or token shows one. */
  role: string;
  id?: string | undefined;
}

interface Origin {
  readonly from: SuiteStep;
  readonly found: ReplyValue;
}

/** A value of an earlier reply, or an object that no recorded request has created, although a reply may list it. */
export type ObjectSource =
  | ({ readonly kind: 'reply' } & Origin)
  | { readonly kind: 'fixture'; readonly noun: string; readonly field: string; readonly listed: Origin | undefined };

/** The thing that a value of a request refers to. A person's field is `email`, `name`, `id` or `refresh`. */
type Source = ObjectSource | { readonly kind: 'person'; readonly person: Person; readonly field: string };

export interface SuiteStep extends recorded.RecordedStep {
  /** The user whose credentials it has. */
  readonly actor: Person | undefined;
  /** True if no reply has issued those credentials, as when a test signs a token itself. */
  readonly hasOwnToken: boolean;
  /** The user that it registers or logs in. */
  readonly entrant: Person | undefined;
  /** The sources of its values, by `useKey`. */
  readonly sources: ReadonlyMap<string, Source>;
}

/** Tests reset their database, so an id such as 1 recurs. Only its latest occurrences can be its origin. */
const ORIGINS_MAX = 40;
/** The fields whose values can be words in a path, as in `/tags/news`. */
const NAME_FIELD = /^(slug|(user)?name|handle|key)$/i;
const ROLE_FIELD = /^(user_?)?roles?$/i;
const ADMIN_FLAG = /"(is_?)?admin":true/i;
const ID_CLAIM = /^(sub|_?id|uid|user_?id)$/i;
/** The last word of a name that refers to a user, as in `assigneeId` and `/members/7`. */
const PERSON_WORD = /^(user|member|owner|author|assignee|recipient|receiver|friend|follower|profile)$/;
/** A route such as `/reset-password` takes an account and a password, but creates no user. */
const RECOVERY_ROUTE = /reset|change|password/i;
/** The word before a token, as in `Bearer abc`. */
const SCHEME = /^\w+ +/;

/**
 * Finds out who sent each request of a test suite, and what its values refer to. Tests switch between users at will, so
 * a user is recognized by the token or the cookie, and not by the order of the logins.
 */
export function suiteSteps(exchanges: readonly Exchange[], credentials: Credentials): SuiteStep[] {
  const replies = exchanges.map(({ reply }) => replyValues(reply));
  const handles = replies.flat().filter(({ key }) => NAME_FIELD.test(key) || (key !== '' && recorded.isHandle(key)));
  const reader = new SuiteReader(credentials, new Map(handles.map(({ value, key }) => [String(value), key])));
  return exchanges.map((exchange, i) => reader.read(exchange, replies[i]!));
}

class SuiteReader {
  /** The replies that have each value, with the latest first. */
  private readonly origins = new Map<string, Origin[]>();
  /** The user of each token and cookie that a reply has issued, or undefined for an anonymous visitor. */
  private readonly holders = new Map<string, Person | undefined>();
  /** The latest user with each name or address, in lower case. */
  private readonly accounts = new Map<string, Person>();
  /** The users that tests have stored directly, by token or id. */
  private readonly fixtures = new Map<string, Person>();
  /** The last source of each field such as `api_key`. */
  private readonly issuedKeys = new Map<string, Source>();

  /** @param handles the field, such as `slug`, under which any reply has each identifying value */
  constructor(
    private readonly credentials: Credentials,
    private readonly handles: ReadonlyMap<string, string>,
  ) {}

  read(exchange: Exchange, replied: readonly ReplyValue[]): SuiteStep {
    const { credentials } = this;
    const all: Use[] = [];
    recordedCall(exchange, { credentials, link: (use) => void all.push(use) });
    const uses = all.filter((use) => !use.isInPath || this.isParameter(use));
    const path = recorded.pathPattern(exchange, credentials, (use) => this.isParameter(use));
    const operation = recorded.operationName(exchange, credentials);
    const request = credentials.sessionRequests.get(exchange);
    const session = exchange.method === 'POST' ? asEntrance(request, operation || path) : undefined;
    const sources = new Map<string, Source>();
    const step: SuiteStep = {
      exchange,
      path,
      operation,
      user: 0,
      identity: session && valuesOf(session, 'account')[0],
      session: session ?? request,
      links: new Map(),
      ...this.actorOf(exchange),
      entrant: session && this.enter(exchange, session, replied),
      sources,
    };
    for (const use of uses) {
      // The `id` in PUT /orders names an order, whereas the one in POST /orders is new.
      const isBareId = use.name.trim() === 'id';
      if (isBareId && isCreation(step)) continue;
      const named = isBareId ? { ...use, name: `${names.nounOf(operation || path)}Id` } : use;
      const source = this.personalSource(named, step) ?? this.keySource(named, this.objectSource(named, step));
      if (source !== undefined) sources.set(recorded.useKey(use), source);
    }
    this.remember(step, replied, uses);
    return step;
  }

  /** A word in a path is a value only if it follows a plural, and names an object in some reply. */
  private isParameter({ name, value }: Use): boolean {
    if (isDigits(value) || this.credentials.isInSegment(value)) return true;
    const field = this.handles.get(value);
    if (field === undefined) return false;
    return !isRouteSegment(value) || (names.singular(name) !== name && !names.isId(field) && field !== 'code');
  }

  private actorOf({ headers }: Exchange): Pick<SuiteStep, 'actor' | 'hasOwnToken'> {
    const [user] = basicAccount(headers['authorization']);
    if (user !== '') return { actor: this.personCalled(user), hasOwnToken: false };
    const tokens = [
      ...Object.entries(headers).filter(([name]) => names.isSessionHeader(name) && name !== 'cookie'),
      ...cookiesIn(headers['cookie']),
    ].flatMap(([name, value]) => (names.isCsrf(name) || value === '' ? [] : value.replace(SCHEME, '')));
    const holder = tokens.map((token) => this.holders.get(token)).find(Boolean);
    const own = tokens.find((token) => !this.holders.has(token));
    if (holder !== undefined || own === undefined) return { actor: holder, hasOwnToken: false };
    const claims = jsonIn(Buffer.from(own.split('.')[1] ?? '', 'base64url').toString());
    const id = leavesOf(claims).find(([name]) => ID_CLAIM.test(name))?.[1];
    const actor = getOrInsert(this.fixtures, id ?? own, (): Person => ({ role: '', id }));
    actor.role = roleIn(claims) ?? actor.role;
    return { actor, hasOwnToken: true };
  }

  private personCalled(account: string): Person {
    return getOrInsert(this.accounts, account.toLowerCase(), () => ({ role: '' }));
  }

  private enter(exchange: Exchange, request: SessionRequest, replied: readonly ReplyValue[]): Person {
    const accounts = valuesOf(request, 'account');
    const person: Person = request.isLogin ? this.personCalled(accounts[0]!) : { role: '' };
    for (const account of accounts) this.accounts.set(account.toLowerCase(), person);
    person.role = roleIn(exchange.reply.body) ?? roleIn(Object.fromEntries(fieldsOf(exchange))) ?? person.role;
    person.id ??= replied.find(({ key }) => ID_CLAIM.test(key))?.value.toString();
    // Some applications keep the visitor's cookie after the login.
    if (request.isLogin) for (const [, value] of cookiesIn(exchange.headers['cookie'])) this.holders.set(value, person);
    return person;
  }

  /** Recognizes the name, the address, the id and the refresh token of a user. */
  private personalSource({ name, value, isInPath }: Use, { actor, entrant }: SuiteStep): Source | undefined {
    const of = (person: Person | undefined, field: string): Source | undefined =>
      person && { kind: 'person', person, field };
    if (entrant !== undefined || names.isPassword(name)) return undefined;
    if (isEmailAddress(value)) return of(this.personCalled(value), 'email');
    if (names.isCredential(name) && name.toLowerCase().includes('refresh'))
      return of(this.holders.get(value) ?? actor ?? { role: '' }, 'refresh');
    const isPersonal = PERSON_WORD.test(names.wordsOf(names.nounOf(name)).at(-1) ?? '');
    if (isPersonal && value === actor?.id) return of(actor, 'id');
    const isUserName = names.wordsOf(name).join('') === 'username' || this.handles.get(value) === 'username';
    if (isUserName) return of(this.personCalled(value), 'name');
    const mayBeName = isInPath || isPersonal || names.isAccountName(name) || name === '' || name === 'to';
    return mayBeName ? of(this.accounts.get(value.toLowerCase()), 'name') : undefined;
  }

  private objectSource(use: Use, step: SuiteStep): Source | undefined {
    const { name, value, isInPath } = use;
    const isOwnField = ({ from, found }: Origin): boolean =>
      !isInPath && found.key === name && routeOf(from) === routeOf(step);
    const kind = this.credentials.kindOf(value) ?? 'other';
    if (kind !== 'other' && !isInPath && !names.isId(name)) return undefined;
    // The `code` in POST /coupons is new, even if an earlier test has used it.
    const candidates = (this.origins.get(value) ?? []).filter((one) => names.isId(name) || !isOwnField(one));
    const origin = recorded.originOf(use, candidates, this.credentials, 0);
    const isCertain =
      origin !== undefined &&
      isWrite(origin.from) &&
      (value.length >= recorded.DISTINCT_ID_CHARS_MIN || recorded.namesAgree(use, origin));
    if (isCertain && origin.from.entrant !== undefined && origin.found.value.toString() === origin.from.entrant.id)
      return { kind: 'person', person: origin.from.entrant, field: 'id' };
    // The session provides the token of a login or a refresh.
    const isSessionToken = isCertain && (origin.from.entrant || names.isOtherSessionRoute(origin.from.path));
    if (isSessionToken && names.isSessionHeader(name)) return undefined;
    if (isCertain || !this.isReference(use)) return origin && { kind: 'reply', ...origin };
    return this.fixtureSource(use, origin);
  }

  /** An API key that a test has stored directly is replaced with the last one that a reply has issued. */
  private keySource({ name }: Use, source: Source | undefined): Source | undefined {
    if (!names.isCredential(name) || names.wordsOf(name).at(-1) !== 'key') return source;
    if (source?.kind === 'reply') this.issuedKeys.set(name, source);
    return this.issuedKeys.get(name) ?? source;
  }

  private isReference({ name, value, isInPath }: Use): boolean {
    const isShapedLikeId = isDigits(value) || looksRandom(value) || this.handles.has(value);
    if (isInPath) return isShapedLikeId;
    if (names.isId(name)) return isShapedLikeId;
    // A field such as `category` can hold an id too.
    return looksRandom(value) && names.isId(this.handles.get(value) ?? '');
  }

  private fixtureSource({ name, value }: Use, listed: Origin | undefined): Source {
    const noun = names.nounOf(name);
    if (PERSON_WORD.test(names.wordsOf(noun).at(-1) ?? '')) {
      const person = getOrInsert(this.fixtures, value, (): Person => ({ role: '', id: value }));
      return { kind: 'person', person, field: 'id' };
    }
    const handle = this.handles.get(value) ?? 'id';
    return { kind: 'fixture', noun, field: isDigits(value) || names.isId(handle) ? 'id' : handle, listed };
  }

  private remember(step: SuiteStep, replied: readonly ReplyValue[], uses: readonly Use[]): void {
    const { exchange, entrant, actor, sources } = step;
    const tokens = replied.map(({ value }) => String(value)).filter((value) => this.credentials.has(value));
    for (const token of [...tokens, ...cookiesSetBy(exchange).map(([, value]) => value)])
      this.holders.set(token, entrant ?? actor);
    if (exchange.method === 'DELETE' || isLogout(step)) return;
    // The reply to POST /orders/7/pay repeats the id 7, but is not its origin.
    const references = uses.filter((use) => sources.has(recorded.useKey(use)));
    const isRepeated = (found: ReplyValue): boolean =>
      references.some((use) => {
        if (use.value !== String(found.value)) return false;
        return use.value.length >= recorded.DISTINCT_ID_CHARS_MIN || recorded.namesAgree(use, { from: step, found });
      });
    // The outermost value of a reply goes first.
    for (const found of replied.filter((one) => !isRepeated(one)).reverse()) {
      const origins = getOrInsert(this.origins, String(found.value), () => []);
      if (origins.unshift({ from: step, found }) > ORIGINS_MAX) origins.pop();
    }
  }
}

/** Returns the request if it registers an account or logs one in. */
function asEntrance(request: SessionRequest | undefined, route: string): SessionRequest | undefined {
  if (request === undefined || valuesOf(request, 'account').length === 0) return undefined;
  const { isLogin, opensSession, precedesLogin } = request;
  if (isLogin || (names.isLoginRoute(route) && opensSession)) return { ...request, isLogin: true };
  if (RECOVERY_ROUTE.test(route) || route.includes('{}')) return undefined;
  const signs = [
    valuesOf(request, 'password').length > 0,
    names.isRegistration(route) || names.isOtherSessionRoute(route),
    opensSession || precedesLogin,
  ];
  return signs.filter(Boolean).length >= 2 ? request : undefined;
}

function roleIn(document: unknown): string | undefined {
  const role = leavesOf(document).find(([name]) => ROLE_FIELD.test(name))?.[1];
  return role ?? (ADMIN_FLAG.test(JSON.stringify(document) ?? '') ? 'admin' : undefined);
}
