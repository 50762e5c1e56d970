import {
  isAlias,
  isMap,
  isNode,
  isScalar,
  isSeq,
  LineCounter,
  parseDocument,
  visit,
  type Document,
  type Pair,
  type YAMLMap,
} from 'yaml';
import { nearestName } from '../../checkers/values.js';
import { excerpt, type Problem } from './problems.js';

/** A place in a text, lines and columns from 1. */
export interface Place {
  readonly line: number;
  readonly column: number;
}

const ALIASES_MAX = 1_000;
const NESTING_MAX = 200;
/** Far beyond what a person writes or a campaign saves; the parser takes minutes for a tenfold of it. */
const CHARACTERS_MAX = 10_000_000;
const ERRORS_MAX = 5;

export interface Located extends Place {
  readonly message: string;
}

/**
 * YAML, or JSON as a part of it, that remembers where everything stands. YAML 1.2, with the merge keys (`<<`) of 1.1; what begins
 * with `%YAML 1.1` is read by its rules.
 */
export class LocatedDocument {
  private readonly lines = new LineCounter();
  private readonly document: Document.Parsed;
  /** What the text says; undefined where `errors` says why there is nothing. */
  readonly content: unknown;
  readonly errors: readonly Located[];
  /** What was read all the same, and may be why something else is wrong. */
  readonly warnings: readonly Located[];

  constructor(text: string) {
    const refused = tooLong(text) ?? nestedTooDeeply(text);
    // A carriage return alone ends a line of YAML too.
    const lines = text.replace(/\r(?!\n)/g, '\n');
    // A text that was refused would only exhaust the parser's stack.
    this.document = parseDocument(refused === null ? lines : '', {
      lineCounter: this.lines,
      prettyErrors: false,
      uniqueKeys: true,
      merge: true,
      logLevel: 'error',
    });
    this.warnings = doubtsAbout(this.document).map(({ offset, message }) => ({ ...this.placeAt(offset), message }));
    if (refused !== null) {
      this.errors = [refused];
    } else if (this.document.errors.length > 0) {
      const pasted = pastedIn(lines).map(({ offset, message }) => ({ ...this.placeAt(offset), message }));
      // One cause, and not all that the parser makes of it.
      this.errors =
        pasted.length > 0
          ? pasted
          : this.document.errors.slice(0, ERRORS_MAX).map((error) => {
              return {
                ...this.placeAt(error.pos[0]),
                message: wording(error.code, error.message, text.slice(error.pos[0])),
              };
            });
    } else {
      const dangling = danglingIn(this.document).slice(0, ERRORS_MAX);
      const { content, problem } =
        dangling.length > 0 ? { content: undefined, problem: null } : contentOf(this.document);
      this.content = content;
      this.errors =
        problem === null
          ? dangling.map(({ node, message }) => ({ ...this.placeAt(offsetOf(node)), message }))
          : [{ line: 1, column: 1, message: problem }];
    }
  }

  /** A problem with its place, told with the path of what is wrong. */
  located({ path, message }: Problem): Located {
    const place = /^unknown (key|argument|option) /.test(message) ? this.placeOfKey(path) : this.place(path);
    return { ...place, message: path.length === 0 ? message : `${path.join('.')}: ${message}` };
  }

  /** Where a path leads, or the nearest place on the way there that exists. */
  place(path: readonly (string | number)[]): Place {
    const { node, pair } = this.follow(path);
    // A value that is not there stands at its key.
    const empty = pair !== undefined && (!isNode(node) || node.range?.[0] === node.range?.[1]);
    return this.placeAt(offsetOf(empty ? pair.key : node));
  }

  /** Where a key stands, whatever its value. */
  placeOfKey(path: readonly (string | number)[]): Place {
    const { node, pair } = this.follow(path);
    return this.placeAt(offsetOf(pair?.key ?? node));
  }

  /** The last node on this path that exists, with the pair that it is the value of. */
  private follow(path: readonly (string | number)[]): { readonly node: unknown; readonly pair?: Pair } {
    let found: { readonly node: unknown; readonly pair?: Pair } = { node: this.document.contents };
    for (const part of path) {
      const node = resolved(found.node, this.document);
      const pair = isMap(node) ? pairOf(node, String(part), this.document) : undefined;
      const item: unknown = isSeq(node) ? node.get(part, true) : undefined;
      if (pair !== undefined) found = { node: pair.value, pair };
      else if (item !== undefined) found = { node: item };
      else break;
    }
    return found;
  }

  /** Where this value stands for the first time; null when it is nowhere. */
  placeOfValue(value: string): Place | null {
    let found: number | null = null;
    visit(this.document, {
      Scalar(key, node) {
        if (key === 'key' || !isScalar(node) || node.value !== value) return undefined;
        found = offsetOf(node);
        return visit.BREAK;
      },
    });
    return found === null ? null : this.placeAt(found);
  }

  private placeAt(offset: number): Place {
    const { line, col } = this.lines.linePos(offset);
    return { line: Math.max(1, line), column: Math.max(1, col) };
  }
}

function resolved(node: unknown, document: Document.Parsed): unknown {
  return isAlias(node) ? node.resolve(document) : node;
}

/** A mapping's own pair with this key, or the first of what it merges. */
function pairOf(map: YAMLMap, key: string, document: Document.Parsed): Pair | undefined {
  const own = map.items.find((item) => String(item.key) === key);
  if (own !== undefined) return own;
  for (const { value } of map.items.filter(merges)) {
    const source = resolved(value, document);
    for (const one of isSeq(source) ? source.items : [source]) {
      const merged = resolved(one, document);
      const pair = isMap(merged) ? pairOf(merged, key, document) : undefined;
      if (pair !== undefined) return pair;
    }
  }
  return undefined;
}

/** The parser turns `<<` into a symbol where it means a merge. */
function merges({ key }: Pair): boolean {
  return isScalar(key) && typeof key.value === 'symbol';
}

/** Aliases of nothing, and merges of what is no mapping. */
function danglingIn(document: Document.Parsed): { readonly node: unknown; readonly message: string }[] {
  const found: { readonly node: unknown; readonly message: string }[] = [];
  const anchors = new Map<string, unknown>();
  const follow = (node: unknown): unknown => (isAlias(node) ? anchors.get(node.source) : node);
  visit(document, {
    Node(_, node) {
      if (!isAlias(node)) {
        if (node.anchor !== undefined) anchors.set(node.anchor, node);
      } else if (!anchors.has(node.source)) {
        const like = nearestName(node.source, [...anchors.keys()]);
        const meant = like === undefined ? '' : `; did you mean *${like}?`;
        found.push({ node, message: `*${node.source} stands for nothing: no &${node.source} comes before it${meant}` });
      }
    },
    Pair(_, pair, path) {
      if (!merges(pair)) return;
      const source = follow(pair.value);
      const merged = isSeq(source) ? source.items.map(follow) : [source];
      const mappings = merged.every((one) => one === undefined || isMap(one));
      if (!mappings) found.push({ node: pair.key, message: '<< merges mappings, such as <<: *name' });
      else if (merged.some((one) => path.includes(one as never)))
        found.push({ node: pair.key, message: '<< merges a mapping into itself' });
    },
  });
  return found;
}

const PASTED = [
  { pattern: /^[ \t]*\/\//m, message: 'a comment begins with # here, and not with //' },
  { pattern: /^[ \t]*```/m, message: 'a fence of Markdown stands here (leave the line out)' },
  {
    pattern: /(?<=^[ \t]*(?:- )*[\w.-]+:)[\u00a0\u2000-\u200b\u202f\u3000]/m,
    message: 'a no-break space stands here (YAML wants plain ones)',
  },
] as const;

/** What came along when a text was copied from a page, and is why it is no YAML. */
function pastedIn(text: string): { readonly offset: number; readonly message: string }[] {
  return PASTED.flatMap(({ pattern, message }) => {
    const offset = text.search(pattern);
    return offset < 0 ? [] : [{ offset, message }];
  });
}

/** Valid YAML that was surely meant otherwise. */
function doubtsAbout(document: Document.Parsed): { readonly offset: number; readonly message: string }[] {
  const found = document.warnings.map(({ pos: [offset], message }) => ({
    offset,
    message: `${message.replace('Unresolved tag: ', 'unknown tag ')} (leave it out)`,
  }));
  visit(document, {
    Pair(_, { key, value }) {
      if (!isScalar(key) || key.type !== 'PLAIN' || typeof key.value !== 'string') return;
      const offset = offsetOf(key);
      if (/^[\p{Z}\uFEFF]/u.test(key.value)) {
        found.push({ offset, message: 'a no-break space stands here (YAML wants plain ones)' });
      } else if (value === null && key.value.includes(':')) {
        found.push({ offset, message: `a space is missing after the colon of ${excerpt(key.value)}` });
      }
    },
  });
  return found;
}

function contentOf(document: Document.Parsed): { content: unknown; problem: string | null } {
  try {
    return { content: document.toJS({ maxAliasCount: ALIASES_MAX }) as unknown, problem: null };
  } catch (error) {
    const aliases = (error as Error).message.includes('alias');
    const problem = aliases
      ? `aliases that stand for too much (at most ${ALIASES_MAX} uses are followed)`
      : firstLine((error as Error).message);
    return { content: undefined, problem };
  }
}

function tooLong({ length }: string): Located | null {
  if (length <= CHARACTERS_MAX) return null;
  return { line: 1, column: 1, message: `the file has ${length} characters (at most ${CHARACTERS_MAX} were expected)` };
}

/** Where brackets nest deeper than anything that is meant to be read. */
function nestedTooDeeply(text: string): Located | null {
  let depth = 0;
  let line = 1;
  let lineStart = 0;
  for (let i = 0; i < text.length; i++) {
    const character = text[i];
    if (character === '\n') {
      line++;
      lineStart = i + 1;
    } else if (character === '[' || character === '{') {
      if (++depth > NESTING_MAX)
        return { line, column: i - lineStart + 1, message: `brackets nest deeper than ${NESTING_MAX}` };
    } else if (character === ']' || character === '}') {
      depth--;
    }
    // Lines that go deeper and deeper into the page nest as well: "- - - - -".
    if (i - lineStart === 0 && /^(?:[ \t]*[-?:] ){200}/.test(text.slice(i, i + 2_000))) {
      return { line, column: 1, message: `lists nest deeper than ${NESTING_MAX}` };
    }
  }
  return null;
}

function wording(code: string, message: string, rest: string): string {
  const key = /^[^:\n]{1,60}/.exec(rest)?.[0].trim();
  switch (code) {
    case 'DUPLICATE_KEY':
      return `the key ${JSON.stringify(key ?? '')} is there twice`;
    case 'TAB_AS_INDENT':
      return 'a tab indents this line (YAML wants spaces)';
    case 'MULTIPLE_DOCS':
      return 'a second document begins here (one was expected)';
    default:
      return firstLine(message);
  }
}

function firstLine(message: string): string {
  return message.split('\n')[0]!;
}

function offsetOf(node: unknown): number {
  return isNode(node) ? (node.range?.[0] ?? 0) : 0;
}
