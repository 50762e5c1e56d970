import { rewriteCreateDatabase } from './create-database.js';
import {
  CLOCK_ELEMENTS,
  isClockValue,
  outlineOf,
  refusalOfStatement,
  refusalOfValue,
  type Refusal,
} from './refusals.js';
import { splitStatements, tokensOf, type Token } from './tokens.js';
import { isVirtualSetting, normalized, type SettingEffect } from './virtual-settings.js';

export interface Statement {
  /** The statement as the program wrote it. */
  readonly text: string;
  /** The statement as the real server must see it. */
  readonly rewritten: string;
  /** The offset of `text` in the whole string. */
  readonly start: number;
  /** The first word, in lower case. */
  readonly command: string;
  readonly effect: SettingEffect | undefined;
  readonly refusal: Refusal | undefined;
  /** True if the statement has a string constant such as `'now'`, whose type only the server knows. */
  readonly hasClockValue: boolean;
  readonly createsDatabase: boolean;
}

export interface RewrittenSql {
  readonly sql: string;
  readonly statements: readonly Statement[];
}

type Language = 'sql' | 'block' | 'function';

type Edit = Pick<Token, 'start' | 'end'> & { readonly text: string };

const CACHED_MAX = 2_000;
const CACHED_LENGTH_MAX = 100_000;
/** Function bodies can contain `EXECUTE`, which can create functions. */
const DEPTH_MAX = 8;

const TIME_KEYWORD = /^(current_(timestamp|time|date)|localtime(stamp)?)$/;
const TIME_TYPE = /^(timestamp(tz)?|time(tz)?|date|(ts|tstz|date)(multi)?range)$/;
const HAS_BODY = /^(do |create (or replace )?(function|procedure) )/;
/** The words of PL/pgSQL after which a statement begins. */
const BLOCK_WORD = /^(begin|then|else|loop)$/;
/** The statements whose strings are never times. */
const HAS_LABELS = /(^| )((create|alter) type .* (as enum|add value|rename value)|comment on) /;
const QUERY = /^\s*(select|insert\s+into|update|delete\s+from|with)\s/i;
const SPACES: Readonly<Record<string, string>> = { '\\n': '\n', '\\r': '\r', '\\t': '\t' };

const cache = new Map<string, RewrittenSql>();

/** Replaces the parts of SQL that would read the real clock or start a real timer, and describes its statements. */
export function rewrite(sql: string): RewrittenSql {
  let result = cache.get(sql);
  if (result !== undefined) return result;
  result = rewriteAt(0, sql);
  if (cache.size === CACHED_MAX) cache.clear();
  if (sql.length <= CACHED_LENGTH_MAX) cache.set(sql, result);
  return result;
}

/**
 * @param depth 0 for SQL from a client, and more for the body of a function
 * @param language `function` in a PL/pgSQL function, whose statements each session parses only once, and `block` in `DO`
 */
function rewriteAt(depth: number, sql: string, language: Language = 'sql'): RewrittenSql {
  const statements = splitStatements(tokensOf(sql)).map((tokens) =>
    new StatementRewriter(sql, tokens, depth, language).result(),
  );
  const edits = statements.map(({ start, text, rewritten }) => ({ start, end: start + text.length, text: rewritten }));
  return { sql: edited(sql, { start: 0, end: sql.length }, edits), statements };
}

function edited(sql: string, { start, end }: Omit<Edit, 'text'>, edits: readonly Edit[]): string {
  let [result, offset] = ['', start];
  for (const edit of edits.toSorted((a, b) => a.start - b.start)) {
    if (edit.start < offset) continue;
    result += sql.slice(offset, edit.start) + edit.text;
    offset = edit.end;
  }
  return result + sql.slice(offset, end);
}

class StatementRewriter {
  private readonly edits: Edit[] = [];
  private readonly outline: string;
  private refusal: Refusal | undefined;
  private hasClockValue = false;
  private effect: SettingEffect | undefined;

  constructor(
    private readonly sql: string,
    private readonly tokens: readonly Token[],
    private readonly depth: number,
    private readonly language: Language,
  ) {
    this.outline = outlineOf(tokens);
  }

  result(): Statement {
    const { sql, tokens, outline } = this;
    this.refusal = refusalOfStatement(outline);
    this.effect = transactionEffect(outline, tokens.at(-1)!.value);
    const hasBody = HAS_BODY.test(outline);
    let isDynamic = false;
    tokens.forEach(({ kind, value }, i) => {
      if (kind === 'string') {
        const isBody = hasBody && (this.word(i - 1) === 'as' || this.word(0) === 'do');
        const isAssigned = this.depth > 0 && this.word(i - 2) + this.word(i - 1) === ':=';
        if (isBody || isDynamic || (isAssigned && QUERY.test(value) && /\bexecute\b/i.test(sql)))
          this.rewriteBody(i, isBody);
        else this.rewriteValue(i);
      } else if (kind !== 'word') return;
      else if (TIME_KEYWORD.test(value)) this.rewriteKeyword(i);
      else if (value === 'set' || value === 'reset' || value === 'show') this.rewriteSetting(i);
      else if (this.depth > 0 && (value === 'execute' || value === 'using')) isDynamic = value === 'execute';
      else if (this.depth > 0 && BLOCK_WORD.test(value))
        this.refuse(refusalOfStatement(outlineOf(tokens.slice(i + 1, i + 20))));
    });
    const span = { start: tokens[0]!.start, end: tokens.at(-1)!.end };
    const createsDatabase = this.depth === 0 && outline.startsWith('create database ');
    return {
      text: sql.slice(span.start, span.end),
      rewritten: createsDatabase ? rewriteCreateDatabase(sql, tokens) : edited(sql, span, this.edits),
      createsDatabase,
      start: span.start,
      command: tokens.find(({ kind }) => kind === 'word')?.value ?? '',
      effect: this.effect,
      refusal: this.refusal,
      hasClockValue: this.hasClockValue,
    };
  }

  /** Returns the token at an index if it is a word or a symbol, and otherwise an empty string. */
  private word(index: number): string {
    const token = this.tokens[index];
    return token?.kind === 'word' || token?.kind === 'symbol' ? token.value : '';
  }

  /** Keeps the first refusal, but prefers one that also holds during init. */
  private refuse(refusal: Refusal | undefined): void {
    if (refusal !== undefined && (this.refusal === undefined || this.refusal.isTimeout === true))
      this.refusal = refusal;
  }

  private replace(first: number, last: number, text: string): void {
    this.edits.push({ start: this.tokens[first]!.start, end: this.tokens[last]!.end, text });
  }

  /** The function has the keyword's name, so a column that has no alias keeps its name too. */
  private rewriteKeyword(i: number): void {
    if (this.word(i - 1) === '.' || this.word(i - 1) === 'as' || this.isVariable(i)) return;
    // Without the space, `"column"CURRENT_DATE` would become one name.
    const space = this.sql[this.tokens[i]!.start - 1] === '"' ? ' ' : '';
    this.replace(i, i, `${space}"${this.word(i)}"${this.word(i + 1) === '(' ? '' : '()'}`);
  }

  /** PL/pgSQL can declare a variable with a keyword's name, and select into it. In an expression, the name is still the keyword. */
  private isVariable(i: number): boolean {
    if (this.depth === 0 || !/\bdeclare\b/i.test(this.sql)) return false;
    let first = i;
    while (this.word(first - 1) === ',') first -= 2;
    return i === 0 || /^(declare|into|strict)$/.test(this.word(first - 1));
  }

  private rewriteBody(i: number, isBody: boolean): void {
    if (this.depth === DEPTH_MAX) return;
    const { start, end, value: content } = this.tokens[i]!;
    const value = /e/i.test(this.sql[start]!)
      ? content.replace(/\\[^]/g, (escape) => SPACES[escape] ?? escape)
      : content;
    const isCached = this.word(0) === 'create' && this.tokens.some((token) => token.value === 'plpgsql');
    const { sql, statements } = rewriteAt(
      this.depth + 1,
      value,
      isCached ? 'function' : isBody && this.word(0) === 'do' ? 'block' : 'sql',
    );
    for (const { refusal } of statements) this.refuse(refusal);
    if (sql === value) return;
    const written = this.sql.slice(start, end);
    const tag = /^\$[^$]*\$/.exec(written)?.[0];
    const quoted = `${written.slice(0, written.indexOf("'"))}'${sql.replace(/\\[^]|'/g, requote(written))}'`;
    this.replace(i, i, tag === undefined ? quoted : tag + sql + tag);
  }

  private rewriteValue(i: number): void {
    const { value } = this.tokens[i]!;
    if (!isClockValue(value) || HAS_LABELS.test(this.outline)) return;
    // pg_dump writes an old form of a default as `('now'::text)::date`.
    const cast = outlineOf(this.tokens.slice(i + 1, i + 8));
    const [, viaText, type] = /^(: : text (?:\) )?)?(?:: :|as) (\w+)/.exec(cast) ?? [];
    const isCast = type !== undefined && TIME_TYPE.test(type);
    const isTyped = TIME_TYPE.test(this.word(i - 1)) || (this.word(i - 1) === 'zone' && this.word(i - 3) !== 'at');
    // Text is converted each time. A constant is evaluated once, when its statement is parsed.
    const isCall =
      viaText !== undefined || (this.depth > 0 && this.language !== 'function' && this.word(i - 1) !== 'default');
    if (isCast && isCall && /^now(\(\))?$/i.test(value)) this.replace(i, i, ' now()');
    else if ((isCast || isTyped) && this.depth === 0 && viaText === undefined && !/day|tomorrow/i.test(value)) {
      // The inspector takes this form for a time even where it cannot ask the server.
      this.replace(i, i, `'${value.replace(CLOCK_ELEMENTS, 'now()')}'`);
      this.hasClockValue = true;
    } else if (isCast || isTyped) this.refuse(refusalOfValue(value));
    // The server cannot be asked about the body of a function. There, `now` is most likely a time.
    else if (type === undefined && this.depth > 0 && /now/i.test(value)) this.refuse(refusalOfValue(value));
    else if (type === undefined) this.hasClockValue = true;
  }

  /** Handles `SET`, `RESET` and `SHOW`, as statements and as clauses of `ALTER ROLE` and `ALTER DATABASE`. */
  private rewriteSetting(i: number): void {
    const { tokens, outline, depth } = this;
    const verb = this.word(i);
    const isLocal = this.word(i + 1) === 'local';
    const at = isLocal || this.word(i + 1) === 'session' ? i + 2 : i + 1;
    const name = tokens[at]?.value.toLowerCase() ?? '';
    if (!isVirtualSetting(name)) return;
    const isStatement = i === 0 || (depth > 0 && BLOCK_WORD.test(this.word(i - 1)));
    const isDefault = /^alter (role|user|database) /.test(outline);
    const isClause = !isStatement && /^\w+ (or replace )?(function|procedure|routine) /.test(outline);
    if (isClause) this.replace(at, at, `splitbrain.${name}`);
    // The timer of a statement has started before its functions run, so their statement_timeout has no effect.
    if (!isDefault && verb !== 'show' && isClause && name !== 'statement_timeout') this.refuseSetting(name);
    if (!isStatement && !isDefault) return;
    const given = tokens.slice(at + 2).map(({ value }) => value);
    const isReset = verb === 'reset' || (given.length === 1 && this.word(at + 2) === 'default');
    const value = isReset ? null : normalized(name, given.join(''));
    if (isStatement && depth > 0 && verb !== 'show') {
      if (value !== undefined) return this.callSetConfig(i, name, value, isLocal);
      // `EXECUTE` computes the value.
      this.refuseSetting(name);
      return this.replace(at, at, `splitbrain.${name}`);
    }
    if (verb === 'show' || value === null) {
      this.replace(at, at, `splitbrain.${name}`);
      if (isStatement && isReset) this.effect = { kind: 'set', name, value: null, isLocal };
      return;
    }
    // The real server reports an invalid value. `FROM CURRENT` copies the real setting, which never changes.
    if (value === undefined) return;
    this.replace(at, tokens.length - 1, `splitbrain.${name} = '${value}'`);
    if (isStatement) this.effect = { kind: 'set', name, value, isLocal };
  }

  /** Only the server knows whether a statement in a function runs, and our `set_config` reports when it does. */
  private callSetConfig(first: number, name: string, value: string | null, isLocal: boolean): void {
    const call = `pg_catalog.set_config('${name}', ${value === null ? 'null' : `'${value}'`}, ${isLocal})`;
    // Unlike `PERFORM`, a condition leaves the variable `FOUND` alone.
    this.replace(
      first,
      this.tokens.length - 1,
      this.language === 'sql' ? `select ${call}` : `if ${call} is null then end if`,
    );
  }

  private refuseSetting(name: string): void {
    const advice = `call set_config('${name}', …, true) instead`;
    this.refusal ??= { what: `SET ${name} in a function`, advice, isTimeout: true };
  }
}

/** Returns the function that doubles the quotes of a string's content, except those that a backslash escapes. */
function requote(written: string): (match: string) => string {
  return (match) => (match.length === 2 && written[0] !== "'" ? match : match.replace("'", "''"));
}

function transactionEffect(outline: string, last: string): SettingEffect | undefined {
  if (/^(reset|discard) all$/.test(outline)) return { kind: 'reset all' };
  if (/^rollback (work |transaction )?to /.test(outline)) return { kind: 'rollback to', savepoint: last };
  if (/^(rollback|abort)\b/.test(outline)) return { kind: 'rollback' };
  if (/^(commit|end)\b/.test(outline)) return { kind: 'commit' };
  const kind = /^(savepoint|release) /.exec(outline)?.[1] as 'savepoint' | 'release' | undefined;
  return kind && { kind, savepoint: last };
}
