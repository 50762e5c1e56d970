/** An EDN scalar. Integers are numbers up to 2^53 and bigints above that. */
export type EdnAtom =
  | null
  | boolean
  | number
  | bigint
  | string
  | { readonly kind: 'keyword' | 'symbol' | 'character' | 'ratio'; readonly name: string };

const DELIMITERS = new Uint8Array(128);
for (const char of '"()[]{};@^`~\\') DELIMITERS[char.charCodeAt(0)] = 1;
const RATIO = /^[+-]?(?:0|[1-9]\d*)\/[1-9]\d*$/;
/** Clojure prints hexadecimal addresses for opaque objects, as in `#object[java.net.Socket 0x7d3e "…"]`. */
const HEXADECIMAL = /^[+-]?0[xX][0-9a-fA-F]+N?$/;
const INTEGER = /^[+-]?(?:0|[1-9]\d*)N?$/;
const DECIMAL = /^[+-]?(?:0|[1-9]\d*)(?:\.\d*)?(?:[eE][+-]?\d+)?M?$/;
/** Matches the name of a symbol, a namespace or a tag. */
export const NAME = /^(?:[\p{L}.*+!\-_?$%&=<>|/'][\p{L}\p{N}.*+!\-_?$%&=<>|/:#']*)$/u;
const KEYWORD = /^:[\p{L}\p{N}.*+!\-_?$%&=<>|/'][\p{L}\p{N}.*+!\-_?$%&=<>|/:#']*$/u;
const NAMED_CHARACTERS: Readonly<Record<string, string>> = {
  newline: '\n',
  return: '\r',
  space: ' ',
  tab: '\t',
  formfeed: '\f',
  backspace: '\b',
};
const ESCAPES: Readonly<Record<string, string>> = { t: '\t', r: '\r', n: '\n', b: '\b', f: '\f', '\\': '\\', '"': '"' };

/** Parses scalar tokens other than strings. */
export class Atoms {
  /** A history repeats a few keywords many times, so they are cached. */
  private readonly keywords = new Map<string, EdnAtom>();

  /** Returns undefined if the token is not valid EDN. */
  of(token: string): EdnAtom | undefined {
    const small = smallInteger(token);
    if (small !== -1) return small;
    const known = this.keywords.get(token);
    if (known !== undefined) return known;
    const atom = atomOf(token);
    if (atom !== undefined && token.startsWith(':') && this.keywords.size < KEYWORDS_KEPT)
      this.keywords.set(token, atom);
    return atom;
  }
}

const KEYWORDS_KEPT = 1_000;

/** Fast path for small non-negative integers, the most common token. Returns -1 for anything else. */
function smallInteger(token: string): number {
  if (token.length > 15 || (token.length > 1 && token.startsWith('0'))) return -1;
  let number = 0;
  for (let i = 0; i < token.length; i++) {
    const digit = token.charCodeAt(i) - 48;
    if (!(digit >= 0 && digit <= 9)) return -1;
    number = number * 10 + digit;
  }
  return token === '' ? -1 : number;
}

function atomOf(token: string): EdnAtom | undefined {
  if (token === 'nil') return null;
  if (token === 'true' || token === 'false') return token === 'true';
  if (INTEGER.test(token) || HEXADECIMAL.test(token)) return integer(token);
  if (DECIMAL.test(token)) return Number(token.replace('M', ''));
  if (KEYWORD.test(token)) return { kind: 'keyword', name: token.slice(1) };
  if (NAME.test(token) && !/^[+-]?\d/.test(token)) return { kind: 'symbol', name: token };
  return RATIO.test(token) ? { kind: 'ratio', name: token } : undefined;
}

function integer(token: string): number | bigint {
  const digits = token.endsWith('N') ? token.slice(0, -1) : token;
  const size = /^[+-]/.test(digits) ? digits.slice(1) : digits;
  const number = digits.startsWith('-') ? -Number(size) : Number(size);
  if (Number.isSafeInteger(number)) return number === 0 ? 0 : number;
  return digits.startsWith('-') ? -BigInt(size) : BigInt(size);
}

/**
 * Decodes an escape sequence in a string literal. Returns undefined if the sequence is invalid.
 *
 * @param text the characters after the backslash. At most five are examined, as in `u00e4`.
 */
export function escapeIn(text: string): { readonly value: string; readonly length: number } | undefined {
  const simple = ESCAPES[text[0] ?? ''];
  if (simple !== undefined) return { value: simple, length: 2 };
  const hex = /^u([0-9a-fA-F]{4})/.exec(text)?.[1];
  return hex === undefined ? undefined : { value: String.fromCharCode(parseInt(hex, 16)), length: 6 };
}

/**
 * Decodes a character literal.
 *
 * @param name the text after the backslash, such as `a`, `newline` or `u00e4`.
 */
export function characterNamed(name: string): string {
  const named = Object.hasOwn(NAMED_CHARACTERS, name) ? NAMED_CHARACTERS[name] : undefined;
  const hex = /^u([0-9a-fA-F]{4})$/.exec(name)?.[1];
  return named ?? (hex === undefined ? name : String.fromCharCode(parseInt(hex, 16)));
}

/**
 * True for a byte order mark and for whitespace as Clojure defines it, which includes commas. False for NaN, which
 * `charCodeAt` returns at the end of the input.
 */
export function isSpace(code: number): boolean {
  return code === 32 || code === 44 || (code >= 9 && code <= 13) || code === 0xfeff || code === 0xa0 || code === 0x2028;
}

export function isDelimiter(code: number): boolean {
  return isSpace(code) || DELIMITERS[code] === 1;
}
