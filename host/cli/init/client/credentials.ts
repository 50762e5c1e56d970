import { unescape } from 'node:querystring';
import { withEntities } from '../../../../analysis/report/entities.js';
import { getOrInsert } from '../../../../base/maps.js';
import { PASSWORD, uuid, variable, type Text } from './code.js';
import { cookiesIn, cookiesSetBy, fieldsOf, leavesOf, type Exchange } from './har.js';
import { isAboutAccess, isAccountName, isCredential, isPassword, isProtocolValue } from './names.js';
import { basicAccount, fromBase64, isRouteSegment, pinsIn, urlWords } from './request-strings.js';
import { sessionRequests, type SessionRequest, type ValueKind } from './session-requests.js';
import {
  HEXADECIMAL,
  isConstant,
  isDigits,
  isEmailAddress,
  isPlainWord,
  looksLikePassword,
  looksRandom,
  madeUpLike,
  mayBePhrase,
  mayBeSecretSegment,
  mayBeToken,
  TELEPHONE,
  UUID,
} from './value-shapes.js';

/** The headers that a browser, a proxy or a tracing library adds. */
export const AUTOMATIC_HEADER =
  /^(:|sec-|accept-|proxy-|x-forwarded-|x-b3-|x-datadog-|cf-|if-none-|if-modified-)|^(host|connection|content-length|content-encoding|transfer-encoding|user-agent|referer|origin|cookie|cache-control|pragma|priority|dnt|te|upgrade-insecure-requests|traceparent|tracestate|baggage|sentry-trace|x-request-id)$/;
/** The value of any other header counts as a credential. */
const HARMLESS_HEADER =
  /^(accept|content-type|prefer|range|if-match|x-requested-with|x-http-method-override|x-inertia|next-action|hx-[\w-]+)$|(version|locale|lang|language|timezone|(tenant|org|organization|workspace)(-id)?)$/;
/** `name=value`, `name: "value"` and `<name>value` within a string, as in a URL, GraphQL or XML. */
const ASSIGNMENT =
  /(?<![\w-])(?=([\w-]+)(?:\\?["']?\s*[:=]\s*(?:"((?:[^"\\]|\\.)+)"|'([^']+)')|=([^\s&;"'#]+)|>([^<]+)<|: (?:Bearer |Basic )?([^\s$]*\d(?:\S*[^\s),}\]])?)))/g;
/** Captures the user and the password of `postgres://ann:secret@db`. */
const URL_ACCOUNT = /:\/\/([^\s/:@]*)(?::([^\s/@]+))?@/g;
/** Captures the password in `curl -u ann:secret`. */
const COMMAND_PASSWORD = /\s(?:-u|--user)[ =]["']?[^\s:]+:([^\s"']+)/g;
const EMBEDDED_KEY = /-----BEGIN [A-Z ]*PRIVATE KEY[^]*|(?<=\bBearer )\S{8,}/g;
const AUTHORIZATION_SCHEME = /^(Bearer|Basic|Token|JWT|ApiKey) +/i;
/** These fields are secret on a route such as `/oauth/callback`, and ordinary elsewhere. */
const ACCESS_FIELDS = ['code', 'state', 'key', 'ticket', 'answer'];
const SWITCHES = ['true', 'false', 'on', 'off', 'null', '0', '1'];
/** A `key` such as `site.theme_color` is no secret. */
const SETTING_NAME = /^[a-z_.]+$/;
const SECRET_VARIABLE = /KEY|TOKEN|SECRET|ADMIN/;
/** Replies also have labels and messages under a credential's name, as in `{ "password": "Password" }`. */
const NO_LABEL = /^(?![A-Z]?[a-z]{1,11}$)\S{6,}$/;
const API_PREFIX = /^(api|v\d+)$/;
const LOWER_CASE_WORD = /^[a-z-]+$/;
/** Matches the end of `/api-keys/confirmation`. */
const ONE_WORD = /^[a-z]{1,14}$/;
/** A digit or two capitals, as in `abc123` and `XKQZWP`. */
const NO_WORD = /\d|[A-Z]{2}/;
/** A segment that a token may follow, such as `invitations` or `webhooks`. */
const TOKEN_ROUTE = /^(key|token|invit|share|(web)?hook|session)/;
/** A segment of a link in an email, such as `reset-password`. */
const LINK_ROUTE = /reset|verif|confirm|magic|token|key|invit|share|secret/;
const HEXADECIMAL_BYTES = /^([\da-f]{2})+$/i;
/** A JSON Web Token, or any word that is long enough to be random. */
const WORD = /eyJ[\w-]+\.[\w-]+\.[\w-]*|[\w+-]{12,}={0,2}/g;
/** A shorter credential is replaced within other text only where it is a whole word. */
const DISTINCT_CHARS_MIN = 8;
/** A shorter one is replaced only where it is the whole value. */
const EMBEDDED_CHARS_MIN = 3;
/** A word that may be in Base64 or hexadecimal. */
const ENCODED = /[\w+/-]{8,}={0,2}/g;
/** Outside of session requests, a header of at most this length is copied. */
const SHORT_HEADER_CHARS = 5;

/** Replaces each digit of a PIN that is sent digit by digit. */
export const PIN_DIGIT = '7';

/** The credentials in a recording, and the made-up values that replace them. Those depend only on their order and shape. */
export class Credentials {
  readonly sessionRequests: ReadonlyMap<Exchange, SessionRequest>;
  /** The keys of these maps are in lower case, because applications change the case of addresses and names. */
  private readonly known = new Map<string, { readonly spelling: string; readonly kind: ValueKind }>();
  private readonly substitutes = new Map<string, Text>();
  /** The words of routes and the names of fields, which a password such as `admin` or `password` must not change. */
  private readonly vocabulary = new Set<string>();
  private readonly counts = { users: 0, values: 0 };

  /** @param variables the scenario's variables, to which the client can refer instead */
  constructor(
    exchanges: readonly Exchange[],
    private readonly variables: ReadonlyMap<string, string>,
  ) {
    this.sessionRequests = sessionRequests(exchanges);
    for (const [exchange, request] of this.sessionRequests) this.collectSession(exchange, request);
    for (const exchange of exchanges) this.collect(exchange);
    const routeWords = new Set(exchanges.flatMap(({ segments }) => segments));
    for (const { reply } of this.sessionRequests.keys()) this.collectPhrases(reply.body, routeWords);
    this.known.delete('');
  }

  has(text: string): boolean {
    return this.known.has(text.toLowerCase()) || looksRandom(text);
  }

  kindOf(text: string): ValueKind | undefined {
    return this.known.get(text.toLowerCase())?.kind;
  }

  isInSegment(segment: string): boolean {
    return !this.vocabulary.has(segment) && this.split(segment).length > 1;
  }

  /** True if a key or a piece of code has a credential, and does not merely share a word with one, as `isAdmin` may. */
  isInName(name: string): boolean {
    // The account is often a guess, so any other word of a session request may be the real one.
    const isTyped = this.kindOf(name) === 'account' || this.kindOf(name) === 'word';
    if (isTyped) return !this.vocabulary.has(name);
    const isMereWord = (part: string): boolean => /^[a-z_]+$/i.test(part) && !looksRandom(part);
    return this.split(name).some((part, i) => i % 2 === 1 && !isMereWord(part));
  }

  substitute(text: string): Text {
    const [name] = [...this.variables].find(([key, value]) => value === text && SECRET_VARIABLE.test(key)) ?? [];
    if (name !== undefined && this.kindOf(text) !== 'word') return variable(name);
    return getOrInsert(this.substitutes, text.toLowerCase(), () => {
      const number = ++this.counts.values;
      if (UUID.test(text)) return uuid(number);
      return HEXADECIMAL.test(text) && text.length <= 64
        ? String(number).padStart(text.length, '7')
        : `made-up-${String(number).padStart(8, '0')}`;
    });
  }

  /** Splits a string into plain text, at the even indexes, and credentials. */
  split(text: string): string[] {
    const lower = text.toLowerCase();
    if (this.known.has(lower)) return ['', text, ''];
    const found = (text.match(WORD) ?? []).filter(looksRandom);
    for (const [key, { spelling }] of this.known)
      if (key.length >= EMBEDDED_CHARS_MIN && lower.includes(key)) found.push(spelling);
    found.push(...(text.match(ENCODED) ?? []).filter((word) => this.isEncodedIn(word)));
    const patterns = found
      .sort((a, b) => b.length - a.length)
      .map((one) => {
        // A pattern has a limited size, and the start of a long value identifies it.
        const start = one.slice(0, 200).replace(/[^\w]/g, '\\$&');
        const isDistinct = looksLikePassword(one) || (one.length >= DISTINCT_CHARS_MIN && this.kindOf(one) !== 'word');
        return isDistinct
          ? `${start}[^]{${Math.max(0, one.length - 200)}}`
          : `(?:(?<!\\w)|(?<=%[\\da-f]{2}))${start}(?!\\w)`;
      });
    return found.length === 0 ? [text] : text.split(new RegExp(`(${patterns.join('|')})`, 'i'));
  }

  /** True if a word is the Base64 or hexadecimal form of text that contains a credential. */
  private isEncodedIn(word: string): boolean {
    const decoded = fromBase64(word)?.text ?? (HEXADECIMAL_BYTES.test(word) ? Buffer.from(word, 'hex').toString() : '');
    return decoded !== '' && this.split(decoded).length > 1;
  }

  private collectSession(exchange: Exchange, { values }: SessionRequest): void {
    for (const [value, kind] of values) this.add(value, this.madeUp(value, kind), kind);
    for (const [, value] of fieldsOf(exchange)) if (fromBase64(value) !== undefined) this.add(value);
    const words = urlWords(exchange).filter((word) => !isConstant(word));
    for (const word of words) this.addText(word);
    for (const pin of pinsIn(exchange).values()) this.add(pin, PIN_DIGIT.repeat(pin.length));
    this.collectVocabulary(exchange, words);
    for (const [name, value] of Object.entries(exchange.headers)) {
      const isOwn = !AUTOMATIC_HEADER.test(name) && !HARMLESS_HEADER.test(name);
      if (isOwn && value.length <= SHORT_HEADER_CHARS && !isConstant(value)) this.add(value, undefined, 'word');
    }
    // The token in the reply can have any name.
    const ownHeaders = Object.entries(exchange.reply.headers).filter(([name]) => name.startsWith('x-'));
    for (const [, value] of [...leavesOf(exchange.reply.body), ...ownHeaders])
      if (mayBeToken(value) && !this.known.has(value.toLowerCase()))
        this.add(value, isEmailAddress(value) ? this.madeUp(value, 'other') : undefined);
  }

  /** @param typed the words of the URL that may be values */
  private collectVocabulary(exchange: Exchange, typed: readonly string[]): void {
    const isPersonal = (word: string): boolean =>
      this.kindOf(word) === 'account' || this.kindOf(word) === 'password' || typed.includes(word);
    for (const word of exchange.segments) if (isRouteSegment(word) && !isPersonal(word)) this.vocabulary.add(word);
    for (const [name] of fieldsOf(exchange))
      if ((isPlainWord(name) && !isPersonal(name)) || isAccountName(name)) this.vocabulary.add(name);
  }

  /** The reply to a session request can have a secret in plain words. Those of routes, such as `orders`, are none. */
  private collectPhrases(body: unknown, routeWords: ReadonlySet<string>): void {
    for (const [name, value] of leavesOf(body)) {
      if (!mayBePhrase(value) || isProtocolValue(name, value) || routeWords.has(value) || this.has(value)) continue;
      this.addText(value);
      this.vocabulary.add(value);
    }
  }

  private addText(value: string): void {
    if (this.kindOf(value) !== undefined) return;
    const kind = isPlainWord(value) ? 'word' : 'other';
    this.add(value, this.madeUp(value, kind), kind);
  }

  private madeUp(value: string, kind: ValueKind): Text | undefined {
    const isPin = isDigits(value) && value.length >= 4 && value.length <= 6 && kind === 'password';
    if (kind === 'password' && !isPin) return PASSWORD;
    const earlier = this.substitutes.get(value.toLowerCase());
    if (earlier !== undefined) return earlier;
    if (isEmailAddress(value)) return `person${++this.counts.users}@example.com`;
    return kind === 'account' && !TELEPHONE.test(value)
      ? `person${++this.counts.users}`
      : madeUpLike(value, ++this.counts.values);
  }

  private collect(exchange: Exchange): void {
    const { url, headers, reply } = exchange;
    for (const [name, value] of fieldsOf(exchange)) {
      this.inspect(name, value);
      if (ACCESS_FIELDS.includes(name) && isAboutAccess(url.pathname)) this.add(value);
    }
    this.inspect('', url.href);
    this.collectPath(exchange.segments);
    for (const [name, value] of Object.entries(headers)) this.collectHeader(name, value);
    for (const [, value] of [...cookiesIn(headers['cookie']), ...cookiesSetBy(exchange)])
      if (value.length >= DISTINCT_CHARS_MIN) this.add(value);
    for (const [name, value] of [...leavesOf(reply.body), ...Object.entries(reply.headers)])
      if ((isCredential(name) || isPassword(name)) && NO_LABEL.test(value)) this.add(value);
  }

  private collectPath(segments: readonly string[]): void {
    // In /api/v1/admin/users, `admin` is part of the route.
    const first = segments.find((one) => !API_PREFIX.test(one)) ?? '';
    this.vocabulary.add(LOWER_CASE_WORD.test(first) ? first : '');
    for (const [i, segment] of segments.entries()) {
      const isSecret = mayBeSecretSegment(segment) || isAnnouncedSecret(segments, i);
      if (isSecret && !segment.startsWith('oauth')) this.add(segment);
    }
  }

  private collectHeader(name: string, value: string): void {
    const isOrdinary = AUTOMATIC_HEADER.test(name) || (HARMLESS_HEADER.test(name) && !isCredential(name));
    if (isOrdinary) this.inspect('', value);
    else if (isCredential(name) || value.length > SHORT_HEADER_CHARS) this.add(value.replace(AUTHORIZATION_SCHEME, ''));
    // The header `x-api-key` probably has the value of the variable `API_KEY`.
    const configured = (name.startsWith('x-') ? name.slice('x-'.length) : name).replaceAll('-', '_').toUpperCase();
    if (isCredential(name) && this.variables.has(configured)) this.add(value, variable(configured));
    const [user, password] = basicAccount(value);
    if (user + password !== '') this.inspect('password', password || user);
  }

  private inspect(field: string, text: string): void {
    const named = [...text.matchAll(ASSIGNMENT)].map(([, name, ...values]) => [name!, values.find(Boolean)!] as const);
    for (const [name, value] of [[field, text] as const, ...named]) {
      if (SWITCHES.includes(value)) continue;
      const isSecretKey = name === 'key' && value.length >= DISTINCT_CHARS_MIN && !SETTING_NAME.test(value);
      if (isPassword(name)) this.add(value, PASSWORD, 'password');
      else if (isCredential(name) || isSecretKey) this.add(value);
    }
    for (const [, user, password] of text.matchAll(URL_ACCOUNT)) this.add(password ?? user!);
    for (const [, password] of text.matchAll(COMMAND_PASSWORD)) this.add(password!);
    for (const [key] of text.matchAll(EMBEDDED_KEY)) this.add(key);
  }

  private add(value: string, substitute?: Text, kind: ValueKind = 'other'): void {
    for (const spelling of spellingsOf(value)) {
      const key = spelling.toLowerCase();
      const earlier = this.known.get(key)?.kind ?? 'word';
      // A value that is a secret anywhere is never a mere word.
      const isSecret = earlier === 'word' || kind === 'password' || (earlier === 'other' && kind === 'account');
      if (isSecret) this.known.set(key, { spelling, kind });
      if (substitute !== undefined) this.substitutes.set(key, substitute);
    }
  }
}

/** True for `abc123` in `/invitations/abc123`, and for the long word in `/reset/open-sesame-now`. */
function isAnnouncedSecret(segments: readonly string[], index: number): boolean {
  const [before, segment] = [segments[index - 1] ?? '', segments[index]!];
  const isAnnounced = isCredential(before) || isPassword(before) || isAboutAccess(before) || TOKEN_ROUTE.test(before);
  // After /auth, a long word is a route such as forgot-password. After /reset, it is the token.
  const isLong = segment.length >= 12 && !ONE_WORD.test(segment);
  const isLinkEnd = index === segments.length - 1 && isLong && LINK_ROUTE.test(before);
  return isAnnounced && (isLinkEnd || (segment.length >= 6 && NO_WORD.test(segment)));
}

/** Returns a value as it appears in a URL, a form, JSON, HTML and Base64. */
function spellingsOf(value: string): Set<string> {
  const bytes = Buffer.from(value);
  const inUrl = encodeURIComponent(bytes.toString());
  const inJson = JSON.stringify(value).slice(1, -1);
  return new Set([
    value,
    unescape(value),
    inUrl,
    encodeURIComponent(inUrl),
    new URLSearchParams({ v: value }).toString().slice(2),
    inJson,
    inJson.replace(/[^ -~]/g, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`),
    withEntities(value),
    ...(value.length >= EMBEDDED_CHARS_MIN ? [bytes.toString('base64'), bytes.toString('base64url')] : []),
  ]);
}
