import { UsageError } from '../../../../base/errors.js';
import { readText, shown } from '../../../input/files/files.js';
import { boundedInterpolation } from '../sample-env.js';

/** A line without an assignment, or a name with a value in single quotes, in double quotes or in none. */
const ENTRY =
  /[ \t]*(?:#.*|(?:export[ \t]+)?([\w.[\]-]+)[ \t]*(?:[=:][ \t]*(?:'((?:\\[^]|[^'\\])*)'.*|"((?:\\[^]|[^"\\])*)".*|(?!['"\s])(.*)|()))?)?(?:\n|$)/y;
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', '\\': '\\', '"': '"', $: '$$' };

/**
 * Reads a file by "Env_file format" in the Compose Specification. Unlike in dotenv's format, a comment needs a space
 * before it, `$A` is a reference, and single quotes prevent references.
 *
 * @param variables the project's variables, which references prefer to those of the file
 * @throws UsageError if the file cannot be read, or has a malformed line
 */
export function readComposeEnv(file: string, variables: ReadonlyMap<string, string> = new Map()): Map<string, string> {
  const text = readText(shown(file))
    .replace(/^\ufeff/, '')
    .replaceAll('\r\n', '\n');
  const values = new Map<string, string>();
  const known = new Map(variables);
  const expand = boundedInterpolation(file, known);
  for (ENTRY.lastIndex = 0; ENTRY.lastIndex < text.length;) {
    const start = ENTRY.lastIndex;
    const [, name, single, double, bare, empty] = ENTRY.exec(text) ?? malformed(file, text.slice(0, start));
    if (name === undefined) continue;
    const template =
      double?.replaceAll(/\\([nrt\\"$])/g, (_, letter: string) => ESCAPES[letter]!) ?? withoutComment(bare);
    // A name without a value passes on the variable of that name.
    const literal = single?.replaceAll("\\'", "'") ?? empty ?? variables.get(name);
    const value = template === undefined ? literal : expand(template, () => '');
    if (value === undefined) continue;
    values.set(name, value);
    if (!variables.has(name)) known.set(name, value);
  }
  return values;
}

function withoutComment(value: string | undefined): string | undefined {
  return value?.split(' #')[0]!.trimEnd();
}

/** The message does not quote the line, which may hold a secret. */
function malformed(file: string, textBefore: string): never {
  const position = `${shown(file)}:${textBefore.split('\n').length}`;
  throw new UsageError('file', `${position}: expected NAME=value`, 'close its quote, or start a comment with #');
}
