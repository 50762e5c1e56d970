import type { Plain } from '../../engine/index.js';

/** A syntax error in a TLA+ value, with its offset and a description of the expected token. */
export class TlaSyntaxError extends Error {
  constructor(
    readonly at: number,
    readonly expected: string,
  ) {
    super(expected);
  }
}

const TOKEN = /\s*("(?:[^"\\]|\\.)*"|-\d+|\w[\w!]*|<<|>>|\|->|:>|@@|\.\.|\/\\|[{}[\](),=])/y;
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', f: '\f' };
const INTERVAL_MAX = 100_000;

/**
 * Parses values as TLC prints them: `{n1, n2}` is a set, `<<1, 2>>` a list, `[term |-> 1]` a record, and `(n1 :> 1 @@
 * n2 :> 0)` a map. A model value becomes its name.
 */
export class TlaReader {
  private at = 0;

  constructor(private readonly text: string) {}

  /**
   * Parses a state: a conjunction of `/\ name = value`, or a single `name = value`. Other output may follow on later
   * lines.
   */
  state(): Record<string, Plain> {
    const variables: [string, Plain][] = [];
    this.takes('/\\');
    do {
      const name = this.take('a variable name');
      this.needs('=');
      variables.push([name, this.value()]);
    } while (this.takes('/\\'));
    // Stopping in the middle of a line, or before another variable, would silently drop part of the state.
    if (/^[^\n]*\S|\/\\/.test(this.text.slice(this.at))) throw new TlaSyntaxError(this.at, 'the end of the value');
    return Object.fromEntries(variables);
  }

  value(): Plain {
    const token = this.take('a value');
    if (token.startsWith('"'))
      return token.slice(1, -1).replaceAll(/\\(.)/g, (_, letter: string) => ESCAPES[letter] ?? letter);
    if (token === '{') return new Set(this.items('}', () => this.value())) as unknown as Plain;
    if (token === '<<') return this.items('>>', () => this.value());
    if (token === '[') return Object.fromEntries(this.items(']', () => this.pair('|->'))) as Plain;
    if (token === '(') {
      const first = this.value();
      if (this.takes(')')) return first;
      this.needs(':>');
      const pairs: [Plain, Plain][] = [[first, this.value()]];
      while (this.takes('@@')) pairs.push(this.pair(':>'));
      this.needs(')');
      return new Map(pairs) as unknown as Plain;
    }
    if (/^-?\d+$/.test(token)) return this.takes('..') ? this.interval(Number(token)) : Number(token);
    if (/^\w/.test(token)) return token === 'TRUE' || (token !== 'FALSE' && token);
    throw new TlaSyntaxError(this.at, 'a value');
  }

  private interval(from: number): Plain {
    const to = Number(this.take('a number'));
    if (!(to - from < INTERVAL_MAX))
      throw new TlaSyntaxError(this.at, `an interval of at most ${INTERVAL_MAX} numbers`);
    return new Set(Array.from({ length: Math.max(0, to - from + 1) }, (_, i) => from + i)) as unknown as Plain;
  }

  private pair(arrow: string): [string, Plain] {
    const key = this.value();
    this.needs(arrow);
    return [key as string, this.value()];
  }

  private items<T>(end: string, read: () => T): T[] {
    const items: T[] = [];
    while (!this.takes(end)) {
      if (items.length > 0) this.needs(',');
      items.push(read());
    }
    return items;
  }

  private next(): string {
    TOKEN.lastIndex = this.at;
    return TOKEN.exec(this.text)?.[1] ?? '';
  }

  private take(expected: string): string {
    const token = this.next();
    if (token === '') throw new TlaSyntaxError(this.at, expected);
    this.at = TOKEN.lastIndex;
    return token;
  }

  private takes(token: string): boolean {
    if (this.next() !== token) return false;
    this.at = TOKEN.lastIndex;
    return true;
  }

  private needs(token: string): void {
    if (!this.takes(token)) throw new TlaSyntaxError(this.at, token);
  }
}
