import type * as Bash from 'unbash';
import { evaluate } from './arithmetic.js';
import { expandBraces } from './braces.js';
import { ExpansionError, requireAscii, Unsupported, unsupportedSyntax } from './command-error.js';
import type { ShellFiles } from './shell-files.js';
import type { Dialect } from './dialect.js';
import { joined, patternOf, splitFields, type Piece } from './fields.js';
import { matches, matchingPaths, patternSource } from './patterns.js';
import { DEFAULT_IFS, type Scope } from './scope.js';
import { locating, parseWord } from './syntax.js';
import { withDefault } from './with-default.js';

/** The variables that bash sets by itself, and whose values only a real process has. */
const RESERVED =
  /^(_|BASH\w*|EPOCH\w+|E?UID|FUNCNAME|LINENO|(HOST|MACH|OS)TYPE|OPTIND|PIPESTATUS|PPID|S?RANDOM|SECONDS|SHLVL)$/;
const RESERVED_IN_DASH = /^(OPTIND|PPID)$/;
/** The variables that change the rules of bash. */
const BASH_SETTING = /^(BASH_COMPAT|GLOBIGNORE|GLOBSORT|POSIXLY_CORRECT)$/;
const ESCAPE_OR_TEXT = /\\([^])|[^\\]+|\\/g;
/** The escapes of `$'…'` that stand for a character of ASCII. */
const ASCII_ESCAPES = /^(\\[abeEfnrtv\\'"?]|\\(0[1-7]|1[0-7])[0-7]|\\x[1-7][\da-f]|[^\\])*$/;

export interface ExpanderHost {
  readonly dialect: Dialect;
  readonly files: ShellFiles;
  /** Runs the commands in `$(…)`, and returns their output. */
  substitute(script: Bash.Script): string;
  noteUnset(name: string): void;
}

type Kind = Piece['kind'];

/** Expands words (POSIX, Shell Command Language, section 2.6). */
export class Expander {
  constructor(
    private readonly scope: Scope,
    private readonly host: ExpanderHost,
  ) {}

  /** Expands a word into any number of arguments. */
  fields(word: Bash.Word): string[] {
    const { scope, host } = this;
    const hasBraces = host.dialect.forms.has('BraceExpansion');
    const hasPatterns = !scope.options.has('noglob');
    return (hasBraces ? expandBraces(word) : [word])
      .flatMap((one) => splitFields(this.pieces(one), scope.get('IFS') ?? DEFAULT_IFS))
      .flatMap((field) => {
        const paths = hasPatterns ? matchingPaths(patternOf(field), host.files) : [];
        return paths.length > 0 ? paths : joined(field);
      });
  }

  /** Expands a word where it is not split, as in an assignment. */
  text(word: Bash.Word): string {
    return joined(this.pieces(word));
  }

  /** Returns the new value of the variable. */
  assigned({ name, value, append, index, text }: Bash.Assignment): string {
    const isKnown = index === undefined && (append !== true || this.host.dialect.forms.has('+='));
    if (!isKnown || value.type !== 'Word' || /:~(\/|$)/.test(text)) throw unsupportedSyntax(text);
    if (this.isReserved(name, BASH_SETTING)) throw new Unsupported(`setting ${name}`);
    const added = this.text(value);
    return append === true ? (this.scope.get(name) ?? '') + added : added;
  }

  pattern(word: Bash.Word): string {
    return patternOf(this.pieces(word));
  }

  document({ operator, delimiter, body }: Bash.HereDoc): string {
    if (operator === '<<-' && this.host.dialect.isDash === true && body.text.includes('\\\n'))
      throw new Unsupported('a continued line after <<-');
    const literal = ({ text, pos }: Bash.HereDocBody | Bash.LiteralPart): Piece[] => {
      const continued = delimiter?.quoted ? text : text.replace(/\\[^]/g, (pair) => (pair === '\\\n' ? '' : pair));
      const lines =
        operator === '<<' ? continued : continued.replace(pos === body.pos ? /(^|\n)\t+/g : /(\n)\t+/g, '$1');
      return [{ text: delimiter?.quoted ? lines : lines.replace(/\\([$`\\])/g, '$1'), kind: 'quoted' }];
    };
    const expand = (part: Bash.WordPart): Piece[] => {
      if (part.type === 'Literal') return literal(part);
      if (operator === '<<-' && part.text.includes('\n\t') && part.type !== 'CommandExpansion')
        throw unsupportedSyntax(part.text);
      // The parser takes the single quotes in `${A:-'b'}` for quoting, but here they are text, as within double quotes.
      const isReparsed = part.type === 'ParameterExpansion' && part.operation?.type === 'Default';
      return isReparsed ? this.pieces(parseWord(`"${part.text}"`, part)) : this.piecesOfPart(part, 'quoted');
    };
    return joined(body.parts?.flatMap((part) => locating(part, () => expand(part))) ?? literal(body));
  }

  /** @param kind the kind of the word's own text, which is not `literal` in the operand of `${A:-b}` */
  private pieces(word: Bash.Word, kind: Kind = 'literal'): Piece[] {
    const hasTilde = kind !== 'quoted' && /^(\w+=)?~([/:a-z+-]|$)/.test(word.text);
    if (hasTilde) throw unsupportedSyntax('~');
    return word.parts?.flatMap((part) => this.piecesOfPart(part, kind)) ?? piecesOfText(word, kind);
  }

  private piecesOfPart(part: Bash.WordPart, kind: Kind): Piece[] {
    if (!this.host.dialect.forms.has(part.type)) throw unsupportedSyntax(part.text);
    const enclosed = (open: string, parts: readonly Bash.WordPart[], close: string): Piece[] => [
      { text: open, kind },
      ...parts.flatMap((one) => this.piecesOfPart(one, kind)),
      { text: close, kind },
    ];
    if (part.type === 'Glob' && part.parts) return enclosed('[', part.parts, ']');
    if (part.type === 'BraceExpansion' && part.parts) return enclosed('{', part.parts, '}');
    if (part.type === 'Literal') return piecesOfText(part, kind);
    if (part.type === 'Glob' || part.type === 'BraceExpansion')
      return piecesOfText({ ...part, value: part.text }, kind);
    if (part.type === 'AnsiCQuoted' && !ASCII_ESCAPES.test(part.text)) throw unsupportedSyntax(part.text);
    if (part.type === 'SingleQuoted' || part.type === 'AnsiCQuoted') return [{ text: part.value, kind: 'quoted' }];
    if (part.type === 'DoubleQuoted') return this.doubleQuoted(part);
    return this.expansion(part, kind === 'quoted' ? kind : 'expanded');
  }

  private doubleQuoted({ parts }: Bash.DoubleQuotedPart): Piece[] {
    const pieces = parts.flatMap((part) => this.piecesOfPart(part, 'quoted'));
    // Without arguments, `"$@"` is no field at all, whereas `""` is an empty one.
    const hasArguments = parts.some(({ text }) => text === '$@' || text === '${@}');
    // Next to `$@`, bash splits an operand at an escaped space, although it is quoted.
    const escaped = parts.find(({ type, text }) => type === 'ParameterExpansion' && text.includes('\\'));
    if (hasArguments && escaped !== undefined) throw unsupportedSyntax(escaped.text);
    if (hasArguments && this.scope.args.length === 0) return pieces.filter(({ text }) => text !== '');
    return [{ text: '', kind: 'quoted' }, ...pieces];
  }

  private expansion(part: Bash.WordPart, kind: Kind): Piece[] {
    if (part.type === 'SimpleExpansion') return this.parameter(part.text.slice(1), kind);
    if (part.type === 'ParameterExpansion') return this.braced(part, kind);
    if (part.type === 'CommandExpansion' && part.script) return [{ text: this.host.substitute(part.script), kind }];
    if (part.type !== 'ArithmeticExpansion' || !part.expression) throw unsupportedSyntax(part.text);
    const operand = (text: string): string =>
      /^[a-z_]\w*$/i.test(text) ? this.required(text) || '0' : this.text(parseWord(`"${text}"`, part));
    return [{ text: String(evaluate(part.expression, operand)), kind }];
  }

  private parameter(name: string, kind: Kind): Piece[] {
    // `$!` is always empty, as in a password, but without quotes it also changes how bash splits the word.
    if (name === '!' && kind !== 'quoted') throw unsupportedSyntax('$!');
    if (name !== '@' && name !== '*') return [{ text: this.required(name), kind }];
    const { args } = this.scope;
    const separators = this.scope.get('IFS') ?? DEFAULT_IFS;
    if (name === '*' && kind === 'quoted') return [{ text: args.join(separators.slice(0, 1)), kind }];
    if (kind !== 'quoted' && !separators.startsWith(' ') && args.length > 1)
      throw new Unsupported(`$${name} without quotes after a change of IFS`);
    return args.flatMap((text, index): Piece[] =>
      [{ text: ' ', kind: 'boundary' } as const, { text, kind }].slice(index === 0 ? 1 : 0),
    );
  }

  private braced({ parameter, index, prefix, operation, text }: Bash.ParameterExpansionPart, kind: Kind): Piece[] {
    const name = index === undefined ? parameter : `${parameter}[${index.text}]`;
    if (prefix === undefined && operation === undefined) return this.parameter(name, kind);
    if (prefix === '#' && operation === undefined)
      return [{ text: String(requireAscii(this.required(name), text).length), kind }];
    if (prefix !== undefined || !this.host.dialect.forms.has(operation!.operator)) throw unsupportedSyntax(text);
    if (operation!.type === 'Default') return this.withDefault(name, operation!, kind);
    const result = this.edited(this.required(name), operation!);
    if (result === undefined) throw unsupportedSyntax(text);
    return [{ text: result, kind }];
  }

  private withDefault(name: string, { operator, operand }: Bash.ParameterDefaultOperation, kind: Kind): Piece[] {
    const value = this.valueOf(name);
    const choice = withDefault(operator, value);
    if (choice === 'value') return [{ text: value ?? '', kind }];
    if (choice === 'missing') throw notSet(name);
    const pieces = this.pieces(operand, kind);
    if (!operator.endsWith('=')) return pieces;
    this.scope.assign(name, joined(pieces));
    return [{ text: joined(pieces), kind }];
  }

  /** Returns undefined for an operation that is not supported. */
  private edited(value: string, operation: Bash.ParameterOperation): string | undefined {
    if (operation.type === 'Remove') return removed(value, this.pattern(operation.operand), operation.operator);
    if (operation.type === 'CaseModification' && !operation.operand?.text) {
      requireAscii(value, operation.operator);
      return operation.operator === '^^' ? value.toUpperCase() : value.toLowerCase();
    }
    if (operation.type !== 'Replace') return undefined;
    const pattern = this.pattern(operation.pattern);
    const replacement = this.pieces(operation.replacement);
    // Since bash 5.2, `&` stands for the match, and a backslash escapes it.
    if (replacement.some(({ text, kind }) => kind !== 'quoted' && /[&\\]/.test(text))) return undefined;
    if (pattern === '') return value;
    const expression = new RegExp(patternSource(pattern, value), operation.operator === '//' ? 'g' : '');
    return value.replace(expression, (match) => (match === '' && value !== '' ? '' : joined(replacement)));
  }

  private required(name: string): string {
    const value = this.valueOf(name);
    if (value === undefined && this.scope.options.has('nounset')) throw notSet(name);
    return value ?? '';
  }

  private valueOf(name: string): string | undefined {
    const value = this.scope.get(name);
    if (value !== undefined) return value;
    if (this.isReserved(name, RESERVED) || !/^(\w+|!)$/.test(name)) throw new Unsupported(`the variable $${name}`);
    this.host.noteUnset(name);
    return undefined;
  }

  private isReserved(name: string, inBash: RegExp): boolean {
    const { isDash, allowsReservedNames = false } = this.host.dialect;
    return !allowsReservedNames && (isDash === true ? RESERVED_IN_DASH : inBash).test(name);
  }
}

function notSet(name: string): ExpansionError {
  return new ExpansionError(`the variable ${name} is not set`, "add it to the scenario's env", 1);
}

function piecesOfText({ text, value }: { text: string; value: string }, kind: Kind): Piece[] {
  if (kind === 'quoted') return [{ text: value, kind }];
  const tokens = [...text.matchAll(ESCAPE_OR_TEXT)].filter(([, escaped]) => escaped !== '\n');
  return tokens.map(([plain, escaped]) => (escaped ? { text: escaped, kind: 'quoted' } : { text: plain, kind }));
}

/** Removes a prefix for `#`, or a suffix for `%`. The doubled operator removes the longest match. */
function removed(value: string, pattern: string, operator: string): string {
  for (let step = 0; step <= value.length; step++) {
    const length = operator.length === 1 ? step : value.length - step;
    const cut = operator.startsWith('#') ? length : value.length - length;
    const [head, tail] = [value.slice(0, cut), value.slice(cut)];
    const [match, rest] = operator.startsWith('#') ? [head, tail] : [tail, head];
    if (matches(pattern, match)) return rest;
  }
  return value;
}
