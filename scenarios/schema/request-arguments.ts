import type { AnyProtocol, Plain } from '../../engine/index.js';
import { usualArguments, ARGUMENT_VARIABLES } from '../../engine/clients/workload.js';
import { kindsOf, type ArgumentKind, type ArgumentKinds } from '../../engine/protocol/request-kinds.js';
import { nearestName } from '../../checkers/values.js';
import { unknownName } from './known-names.js';
import { excerpt, typeWord, type Problem } from './problems.js';

type Path = readonly (string | number)[];

/** A request as a scenario writes it. */
export interface Asked {
  readonly request: string;
  readonly args?: Plain | undefined;
}

/**
 * What is wrong with the arguments of an operation, as far as its protocol says what its requests take.
 *
 * @param kept the names under which its client has kept results
 */
export function argumentProblems(
  { request, args }: Asked,
  path: Path,
  protocol: AnyProtocol,
  kept: readonly string[] = [],
): Problem[] {
  const kinds = kindsOf(protocol, request);
  const known = [...Object.keys(ARGUMENT_VARIABLES), ...kept.map((name) => `$${name}`)];
  const strange = args === undefined ? [] : variablesIn(args, [...path, 'args'], known);
  if (kinds === undefined || strange.length > 0) return strange;
  const at = args === undefined ? path : [...path, 'args'];
  return wrongIn(args ?? usualArguments(request, kinds), at, kinds, request);
}

function wrongIn(args: Plain, path: Path, kinds: ArgumentKinds, request: string): Problem[] {
  if (typeof kinds === 'string' || isOneOf(kinds) || isList(kinds)) return wrongKind(args, path, kinds);
  if (typeof args !== 'object' || args === null || Array.isArray(args))
    return [{ path, message: `a mapping was expected, found ${excerpt(args)}` }];
  const taken = new Map(Object.entries(kinds).map(([name, kind]) => [name.replace('?', ''), kind]));
  const names = [...taken.keys()];
  const given = args as Readonly<Record<string, Plain>>;
  const unknown = Object.keys(given).flatMap((name) =>
    unknownName(name, [...path, name], { what: 'argument', owner: request, known: names }),
  );
  // What was misspelt is not missing as well.
  const needed = unknown.length > 0 ? [] : Object.keys(kinds).filter((name) => !name.endsWith('?'));
  const missing = needed
    .filter((name) => given[name] === undefined)
    .map((name) => ({ path, message: `${name} is missing (${request} takes ${names.join(', ')})` }));
  const wrong = Object.entries(given).flatMap(([name, value]) =>
    taken.has(name) ? wrongKind(value, [...path, name], taken.get(name)!) : [],
  );
  return [...unknown, ...missing, ...wrong];
}

function wrongKind(value: Plain, path: Path, kind: ArgumentKind): Problem[] {
  if (isList(kind)) {
    if (!Array.isArray(value)) return wrongKind(value, path, 'array');
    return value.flatMap((item: Plain, i) =>
      Array.isArray(item)
        ? wrongKind(item[0] as Plain, [...path, i, 0], kind[0])
        : wrongKind(item, [...path, i], 'array'),
    );
  }
  if (kind === 'any' || isOfKind(value, kind)) return [];
  if (!isOneOf(kind)) return [{ path, message: `${typeWord(kind)} was expected, found ${excerpt(value)}` }];
  const like = typeof value === 'string' ? nearestName(value, kind) : undefined;
  const meant = like === undefined ? '' : `; did you mean ${like}?`;
  return [{ path, message: `one of ${kind.join(', ')} was expected, found ${excerpt(value)}${meant}` }];
}

function isOfKind(value: Plain, kind: Exclude<ArgumentKind, readonly [readonly string[]]>): boolean {
  const type =
    typeof value === 'string' && value.startsWith('$')
      ? (ARGUMENT_VARIABLES[value as keyof typeof ARGUMENT_VARIABLES] ?? null)
      : typeof value;
  // What a client has seen or kept is known when it asks.
  if (type === null) return true;
  if (isOneOf(kind)) return kind.includes(value as string);
  if (kind === 'array') return Array.isArray(value);
  // YAML reads `key: 1` as a number, and a store takes it for a name.
  return type === kind || (kind === 'string' && type === 'number');
}

function isOneOf(kind: ArgumentKinds): kind is readonly string[] {
  return Array.isArray(kind) && typeof kind[0] === 'string';
}

function isList(kind: ArgumentKinds): kind is readonly [readonly string[]] {
  return Array.isArray(kind) && Array.isArray(kind[0]);
}

/** Texts that begin with `$` and are nothing that is filled in. */
function variablesIn(value: Plain, path: Path, known: readonly string[]): Problem[] {
  if (typeof value === 'string' && value.startsWith('$')) {
    // A field of a result that was kept: `$token.number`.
    const [whole = value] = value.split('.');
    const name = whole in ARGUMENT_VARIABLES ? value : whole;
    return unknownName(name, path, { what: 'variable', owner: 'a workload', known });
  }
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, item]: [string, Plain]) =>
    variablesIn(item, [...path, Array.isArray(value) ? Number(key) : key], known),
  );
}
