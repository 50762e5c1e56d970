import { unescape } from 'node:querystring';
import { getOrInsert } from '../../../../checkers/maps.js';
import { PASSWORD, uuid, variable, type Text } from './code.js';
import { cookiesIn, fieldsOf, leavesOf, type Exchange } from './har.js';
import { isAboutAccess, isAccountName, isCredential, isPassword } from './names.js';

export const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i;
/** The headers that a browser, a proxy or a tracing library adds. */
export const AUTOMATIC_HEADER =
  /^(:|sec-|accept-|proxy-|x-forwarded-|x-b3-|x-datadog-|cf-|if-none-|if-modified-)|^(host|connection|content-length|content-encoding|transfer-encoding|user-agent|referer|origin|cookie|cache-control|pragma|priority|dnt|te|upgrade-insecure-requests|traceparent|tracestate|baggage|sentry-trace|x-request-id)$/;
/** The value of any other header counts as a credential. */
const HARMLESS_HEADER =
  /^(accept|content-type|prefer|range|if-match|x-requested-with|x-http-method-override|x-inertia|next-action|hx-[\w-]+)$|(version|locale|lang|language|timezone|(tenant|org|organization|workspace)(-id)?)$/;
/** `name=value`, `name: "value"` and `<name>value` within a string, as in a URL, GraphQL or XML. */
const ASSIGNMENT =
  /(?<![\w-])(?=([\w-]+)(?:\\?["']?\s*[:=]\s*(?:"((?:[^"\\]|\\.)+)"|'([^']+)')|=([^\s&;"'#]+)|>([^<]+)<|: (?:Bearer |Basic )?([^\s$]*\d\S*)))/g;
const WORD = /eyJ[\w-]+\.[\w-]+\.[\w-]*|[\w+-]{12,}={0,2}/g;
/** A shorter credential is replaced within other text only where it is a whole word. */
const DISTINCT_CHARS_MIN = 8;

/** True for a string that a machine has generated. In names such as `getUserById`, the kind of character seldom changes. */
export function looksRandom(text: string): boolean {
  if (
    UUID.test(text) ||
    /^eyJ.*\.|^(?=.*[a-f])[\da-f]{16,}$|^([sr]k|gh[opsu]|xox.|glpat|whsec)[-_].{8}|^AKIA/.test(text)
  )
    return true;
  if (!/^[\w+=-]{12,}$/.test(text) || /^\d{4}-\d\d-\d\d/.test(text)) return false;
  const changes = text.match(/\d(?=[A-Za-z])|[A-Za-z](?=\d)|[a-z](?=[A-Z](?![a-z]))|[A-Z](?=[A-Z][a-z])/g)?.length ?? 0;
  return changes >= 3 || /[a-z\d]{24}|[A-Z\d]{24}/.test(text);
}

/** The credentials in a recording, and the made-up values that replace them. Those depend only on their order. */
export class Credentials {
  private readonly substitutes = new Map<string, Text>();
  private readonly known = new Set<string>();
  private users = 0;

  /** @param variables the scenario's variables, to which the client can refer instead */
  constructor(
    exchanges: readonly Exchange[],
    private readonly variables: ReadonlyMap<string, string>,
  ) {
    for (const exchange of exchanges) this.collect(exchange);
    this.known.delete('');
  }

  has(text: string): boolean {
    return this.known.has(text) || looksRandom(text);
  }

  substitute(text: string): Text {
    const [name] =
      [...this.variables].find(([key, value]) => value === text && /KEY|TOKEN|SECRET|ADMIN/.test(key)) ?? [];
    if (name !== undefined) return variable(name);
    return getOrInsert(this.substitutes, text, () => {
      const number = this.substitutes.size + 1;
      if (UUID.test(text)) return uuid(number);
      return /^[\da-f]{1,64}$/.test(text)
        ? String(number).padStart(text.length, '7')
        : `made-up-${String(number).padStart(8, '0')}`;
    });
  }

  /** Splits a string into plain text, at the even indexes, and credentials. */
  split(text: string): string[] {
    if (this.known.has(text)) return ['', text, ''];
    const found = [...this.known, ...(text.match(WORD) ?? []).filter(looksRandom)].filter((one) => text.includes(one));
    const patterns = found
      .sort((a, b) => b.length - a.length)
      .map((one) => {
        // A pattern has a limited size, and the start of a long value identifies it.
        const start = one.slice(0, 200).replace(/[^\w]/g, '\\$&');
        return one.length < DISTINCT_CHARS_MIN
          ? `(?<!\\w)${start}(?!\\w)`
          : `${start}[^]{${Math.max(0, one.length - 200)}}`;
      });
    return found.length === 0 ? [text] : text.split(new RegExp(`(${patterns.join('|')})`));
  }

  private collect(exchange: Exchange): void {
    const { url, segments, headers, reply } = exchange;
    const fields = fieldsOf(exchange);
    const isEntrance = fields.some(([name]) => isPassword(name));
    for (const [name, value] of fields) {
      this.inspect(name, value);
      if (/^(code|state|key|ticket|answer)$/.test(name) && isAboutAccess(url.pathname)) this.add(value);
      if (isEntrance && isAccountName(name) && value.includes('@') && !this.substitutes.has(value))
        this.add(value, `person${++this.users}@example.com`);
    }
    this.inspect('', url.href);
    for (const [i, segment] of segments.entries()) {
      const before = segments[i - 1] ?? '';
      const isAnnounced =
        isCredential(before) ||
        isPassword(before) ||
        isAboutAccess(before) ||
        /^(key|token|invit|share|(web)?hook|session)/.test(before);
      // After /auth, a long word is a route such as forgot-password. After /reset, it is the token.
      const isLinkEnd =
        i === segments.length - 1 &&
        segment.length >= 12 &&
        /reset|verif|confirm|magic|token|key|invit|share|secret/.test(before);
      if (isAnnounced && (isLinkEnd || (segment.length >= 6 && /\d|[A-Z]{2}/.test(segment))) && !/^oauth/.test(segment))
        this.add(segment);
    }
    for (const [name, value] of Object.entries(headers)) {
      if (AUTOMATIC_HEADER.test(name) || (HARMLESS_HEADER.test(name) && !isCredential(name))) this.inspect('', value);
      else if (isCredential(name) || value.length > 5)
        this.add(value.replace(/^(Bearer|Basic|Token|JWT|ApiKey) +/i, ''));
      const configured = name.replace(/^x-/, '').replaceAll('-', '_').toUpperCase();
      if (isCredential(name) && this.variables.has(configured)) this.add(value, variable(configured));
      if (/^Basic /i.test(value))
        this.inspect(
          'password',
          Buffer.from(value.slice(6), 'base64')
            .toString()
            .replace(/^[^:]*:/, ''),
        );
    }
    const set = (reply.headers['set-cookie'] ?? '').replace(/;.*/g, '');
    for (const [, value] of cookiesIn(`${headers['cookie']}\n${set}`))
      if (value.length >= DISTINCT_CHARS_MIN) this.add(value);
    // Replies also have labels and messages under such names, as in { "password": "Password" }.
    for (const [name, value] of [...leavesOf(reply.body), ...Object.entries(reply.headers)])
      if ((isCredential(name) || isPassword(name)) && /^(?![A-Z]?[a-z]{1,11}$)\S{6,}$/.test(value)) this.add(value);
  }

  private inspect(field: string, text: string): void {
    const named = [...text.matchAll(ASSIGNMENT)].map(([, name, ...values]) => [name!, values.find(Boolean)!] as const);
    for (const [name, value] of [[field, text] as const, ...named]) {
      if (/^(true|false|on|off|null|[01])$/.test(value)) continue;
      if (isPassword(name)) this.add(value, PASSWORD);
      else if (
        isCredential(name) ||
        (name === 'key' && value.length >= DISTINCT_CHARS_MIN && !/^[a-z_.]+$/.test(value))
      )
        this.add(value);
    }
    for (const [, user, password] of text.matchAll(/:\/\/([^\s/:@]*)(?::([^\s/@]+))?@/g)) this.add(password ?? user!);
    for (const [key] of text.matchAll(/-----BEGIN [A-Z ]*PRIVATE KEY[^]*|(?<=\bBearer )\S{8,}/g)) this.add(key);
  }

  private add(value: string, substitute?: Text): void {
    const bytes = Buffer.from(value);
    const spellings = value.includes('@')
      ? [value.toLowerCase(), value.toUpperCase(), value.replace(/^./, (first) => first.toUpperCase())]
      : [];
    for (const form of [
      value,
      ...spellings,
      unescape(value),
      encodeURIComponent(bytes.toString()),
      bytes.toString('base64'),
    ]) {
      this.known.add(form);
      if (substitute !== undefined) this.substitutes.set(form, substitute);
    }
  }
}
