import { parseDuration, type AnyProtocol, type Micros, type Plain } from '../../engine/index.js';
import { DURATION_UNITS } from '../../engine/time.js';
import { LocatedDocument } from '../schema/located-document.js';
import { nearest } from '../schema/nearest.js';
import { ScenarioFileError } from '../schema/yaml.js';

/** What the names on a line may mean. */
export interface Cast {
  readonly file: string;
  readonly nodes: readonly string[];
  readonly protocol: AnyProtocol;
}

interface Word {
  readonly text: string;
  readonly column: number;
}

/** A line that says what to do: read from left to right, one word after the other. */
export class ActionLine {
  private readonly words: readonly Word[];
  private at = 0;

  constructor(
    private readonly text: string,
    private readonly number: number,
    readonly cast: Cast,
  ) {
    this.words = [...text.matchAll(/\S+/g)].map((match) => ({ text: match[0], column: match.index + 1 }));
  }

  get isAtEnd(): boolean {
    return this.at === this.words.length;
  }

  /** The next word, which stays there; `''` at the end. */
  get next(): string {
    return this.words[this.at]?.text ?? '';
  }

  /** @param expected completes the message where the line ends too soon */
  word(expected: string): string {
    if (this.isAtEnd) throw this.problem(`${expected} was expected at the end of the line`);
    return this.words[this.at++]!.text;
  }

  /** Takes the next word, if it is this one. */
  takes(word: string): boolean {
    if (this.next !== word) return false;
    this.at++;
    return true;
  }

  /** One of these names. */
  name(what: string, known: readonly string[]): string {
    const name = this.word(`a ${what}`);
    if (!known.includes(name)) throw this.unknown(what, name, known);
    return name;
  }

  node(): string {
    return this.name('node', this.cast.nodes);
  }

  /** All nodes that are named here; at least one. */
  someNodes(): string[] {
    const nodes = [this.node()];
    while (!this.isAtEnd && this.next !== '|') nodes.push(this.node());
    return nodes;
  }

  duration(): Micros {
    const text = this.word('a time such as 100ms');
    const time = parseDuration(text);
    if (time !== undefined && time >= 0) return time;
    throw this.before(`a time such as 100ms was expected (units: ${DURATION_UNITS.join(', ')}), found ${text}`);
  }

  /** The rest of the line as YAML, where the braces around fields may be left out: `key: x, value: 1`. */
  rest(): Plain {
    if (this.isAtEnd) return undefined;
    const { column } = this.words[this.at]!;
    const rest = this.text.slice(column - 1);
    this.at = this.words.length;
    const isWhole = /^(?:[[{"']|[^:]*$)/.test(rest);
    const document = new LocatedDocument(isWhole ? rest : `{${rest}}`);
    const [error] = document.errors;
    if (error === undefined) return document.content as Plain;
    throw this.problem(error.message, column + error.column - (isWhole ? 1 : 2));
  }

  /** Nothing may follow. */
  end(): void {
    if (!this.isAtEnd) throw this.problem(`the end of the line was expected, found ${this.next}`);
  }

  /** What is wrong with the word that was taken last. */
  before(message: string): ScenarioFileError {
    return this.problem(message, this.words[this.at - 1]?.column ?? 1);
  }

  unknown(what: string, name: string, known: readonly string[]): ScenarioFileError {
    return this.before(`there is no ${what} ${name}; ${nearest(name, known)}`);
  }

  problem(message: string, column = this.words[this.at]?.column ?? this.text.length + 1): ScenarioFileError {
    return new ScenarioFileError(this.cast.file, [{ line: this.number, column, message }]);
  }
}
