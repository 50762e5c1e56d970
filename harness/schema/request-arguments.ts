import type { AnyProtocol, Plain } from '../../engine/index.js';
import { isPlainRecord } from '../../engine/operations/operation-value.js';
import { isVariable, ONE_OF } from '../../engine/operations/template.js';
import { usualArguments, ARGUMENT_VARIABLES } from '../../engine/clients/workload.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import { kindsOf, type ArgumentKind, type ArgumentKinds } from '../../engine/protocol/request-kinds.js';
import { unknownName } from '../fields/unknown-name.js';
import { excerpt, typeWord, type Path, type Problem } from '../fields/problems.js';
import { didYouMean } from '../nearest.js';

/** A request as written in a scenario. */
export interface Asked {
  readonly request: string;
  readonly args?: Plain | undefined;
}

/**
 * Validates an operation's arguments against the protocol's `requests` declaration, if it has one.
 *
 * @param kept the names under which the client has saved earlier results
 */
export function argumentProblems(
  { request, args }: Asked,
  path: Path,
  protocol: AnyProtocol,
  kept: readonly string[] = [],
): Problem[] {
  const kinds = kindsOf(protocol, request);
  const variables = { ...ARGUMENT_VARIABLES, ...nodeKindOf(protocol).createVariables?.() };
  const known = [...Object.keys(variables), ...kept.map((name) => `$${name}`)];
  const unknownVariables = args === undefined ? [] : variablesIn(args, [...path, 'args'], known);
  if (kinds === undefined || unknownVariables.length > 0) return unknownVariables;
  const at = args === undefined ? path : [...path, 'args'];
  const problems = wrongIn(args ?? usualArguments(request, kinds), at, kinds, request);
  // A request with the arguments `request` and `args` wraps another request, whose arguments are checked too.
  if (problems.length > 0 || typeof kinds === 'string' || !('request' in kinds && 'args?' in kinds)) return problems;
  return argumentProblems({ args: {}, ...(args as unknown as Asked) }, at, protocol, kept);
}

function choicesOf(value: Plain): readonly Plain[] | undefined {
  const values = isPlainRecord(value) ? value[ONE_OF] : undefined;
  return Array.isArray(values) ? values : undefined;
}

function wrongIn(args: Plain, path: Path, kinds: ArgumentKinds, request: string): Problem[] {
  const choices = choicesOf(args);
  if (choices !== undefined) return choices.flatMap((item, i) => wrongIn(item, [...path, ONE_OF, i], kinds, request));
  if (typeof kinds === 'string' || isOneOf(kinds) || isList(kinds)) return wrongKind(args, path, kinds);
  if (typeof args !== 'object' || args === null || Array.isArray(args))
    return [{ path, message: `expected a mapping, got ${excerpt(args)}` }];
  const taken = new Map(Object.entries(kinds).map(([name, kind]) => [name.replace('?', ''), kind]));
  const names = [...taken.keys()];
  const given = args as Readonly<Record<string, Plain>>;
  const unknown = Object.keys(given).flatMap((name) =>
    unknownName(name, [...path, name], { what: 'argument', owner: request, known: names }),
  );
  // Do not also report a misspelt argument as missing.
  const needed = unknown.length > 0 ? [] : Object.keys(kinds).filter((name) => !name.endsWith('?'));
  const missing = needed
    .filter((name) => given[name] === undefined)
    .map((name) => ({ path, message: `missing argument ${name} (${request} takes ${names.join(', ')})` }));
  const wrong = Object.entries(given).flatMap(([name, value]) =>
    taken.has(name) ? wrongKind(value, [...path, name], taken.get(name)!) : [],
  );
  return [...unknown, ...missing, ...wrong];
}

function wrongKind(value: Plain, path: Path, kind: ArgumentKind): Problem[] {
  const choices = choicesOf(value);
  if (choices !== undefined) return choices.flatMap((item, i) => wrongKind(item, [...path, ONE_OF, i], kind));
  if (isList(kind)) {
    if (!Array.isArray(value)) return wrongKind(value, path, 'array');
    return value.flatMap((item: Plain, i) =>
      Array.isArray(item)
        ? wrongKind(item[0] as Plain, [...path, i, 0], kind[0])
        : wrongKind(item, [...path, i], 'array'),
    );
  }
  if (kind === 'any' || isOfKind(value, kind)) return [];
  if (!isOneOf(kind)) return [{ path, message: `expected ${typeWord(kind)}, got ${excerpt(value)}` }];
  return [{ path, message: `expected one of ${kind.join(', ')}, got ${excerpt(value)}${didYouMean(value, kind)}` }];
}

function isOfKind(value: Plain, kind: Exclude<ArgumentKind, readonly [readonly string[]]>): boolean {
  const type =
    typeof value === 'string' && isVariable(value)
      ? (ARGUMENT_VARIABLES[value as keyof typeof ARGUMENT_VARIABLES] ?? null)
      : typeof value;
  // The type of a saved or previously seen value is known only at run time.
  if (type === null) return true;
  if (isOneOf(kind)) return kind.includes(value as string);
  if (kind === 'array') return Array.isArray(value);
  // YAML parses `key: 1` as a number, which stores accept as a key.
  return type === kind || (kind === 'string' && type === 'number');
}

function isOneOf(kind: ArgumentKinds): kind is readonly string[] {
  return Array.isArray(kind) && typeof kind[0] === 'string';
}

function isList(kind: ArgumentKinds): kind is readonly [readonly string[]] {
  return Array.isArray(kind) && Array.isArray(kind[0]);
}

/** Finds strings that start with `$` but are not known variables, and malformed choices. */
function variablesIn(value: Plain, path: Path, known: readonly string[]): Problem[] {
  if (typeof value === 'string' && isVariable(value)) {
    // A variable can select a field of a saved result: `$token.number`.
    const [whole = value] = value.split('.');
    const name = whole in ARGUMENT_VARIABLES && whole !== '$client' ? value : whole;
    return unknownName(name, path, { what: 'variable', owner: 'the workload', known });
  }
  if (typeof value !== 'object' || value === null) return [];
  // Any other field that begins with `$` may belong to the service, as `$set` does in MongoDB.
  const misspelled = Object.keys(value).find((name) => name !== ONE_OF && /^\$one[-_ ]?of$/i.test(name));
  if (misspelled !== undefined)
    return [{ path: [...path, misspelled], message: `unknown placeholder "${misspelled}"; did you mean "${ONE_OF}"?` }];
  const isValidChoice = (choicesOf(value)?.length ?? 0) > 0 && Object.keys(value).length === 1;
  if (ONE_OF in value && !isValidChoice)
    return [{ path, message: `expected only ${ONE_OF}, with a list of values, got ${excerpt(value)}` }];
  return Object.entries(value).flatMap(([key, item]: [string, Plain]) =>
    variablesIn(item, [...path, Array.isArray(value) ? Number(key) : key], known),
  );
}

/** Returns the path of the request at a position of an operation's `requestsOf`. */
export function requestPath(operation: Path, position: number): Path {
  return position === 0 ? operation : [...operation, 'then', position - 1];
}
