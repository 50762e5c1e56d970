import { sample } from 'openapi-sampler';
import type { Account } from './accounts.js';
import {
  Code,
  distinct,
  encoded,
  formOf,
  isObject,
  joined,
  PASSWORD,
  queryOf,
  UPLOAD,
  uuid,
  type Call,
} from './code.js';
import { isAccountName, isCredential, isEmail, isId, isKey, isPassword, wordsOf } from './names.js';
import { listIn, objectIn, type Endpoint, type Schema } from './openapi.js';

/** The choices that make a request out of an endpoint. */
export interface Filling {
  /** Makes names and addresses distinct. */
  readonly suffix: number | Code;
  /** The user whose name and password the request gives. */
  readonly account?: Account | undefined;
  /** Decides whether to send an optional field. */
  includes(name: string): boolean;
  /** True to send the document's example of the whole body. */
  readonly usesExample?: boolean;
  /**
   * Returns a value of an earlier reply.
   * @param collection the path before the parameter, if the field is in the path
   */
  link(name: string, collection?: string): Code | undefined;
}

const CAPACITY = /(seats|stock|capacity|quantity|qty|uses|slots|spots|tickets|available|remaining)$/i;
const DEPTH_MAX = 4;
/** After this many values, nested objects and lists stay empty. A type with 40 fields of its own type would need 40⁴. */
const VALUES_MAX = 300;

type FlatSchema = Schema & { properties: Schema; required: ReadonlySet<unknown> };

const flattened = new WeakMap<Schema, FlatSchema>();

/** Merges `allOf`, and the first alternative that is not null. Each part counts once, because parts can form cycles. */
function flat(value: unknown): FlatSchema {
  const root = objectIn(value);
  if (flattened.has(root)) return flattened.get(root)!;
  const seen = new Set<Schema>();
  const partsOf = (part: Schema, depth: number): Schema[] => {
    if (seen.has(part)) return [];
    seen.add(part);
    const { allOf, oneOf, anyOf, ...own } = part;
    const alternative = listIn(oneOf ?? anyOf).filter((one) => objectIn(one)['type'] !== 'null');
    const inner = depth < DEPTH_MAX ? [...listIn(allOf), ...alternative.slice(0, 1)] : [];
    return [...inner.flatMap((one) => partsOf(objectIn(one), depth + 1)), own];
  };
  const parts = partsOf(root, 0);
  const merged = (all: readonly unknown[]): Schema =>
    Object.fromEntries(all.flatMap((one) => Object.entries(objectIn(one))));
  const schema = merged(parts);
  flattened.set(root, {
    ...schema,
    type: [schema['type']].flat().find((type) => type !== 'null'),
    properties: merged(parts.map((one) => one['properties'])),
    required: new Set(parts.flatMap((one) => listIn(one['required']))),
  });
  return flattened.get(root)!;
}

/** Lists the fields of the body, and those of the objects directly in it. */
export function fieldNames({ body }: Endpoint): string[] {
  const names = new Set(Object.keys(objectIn(body?.example)));
  for (const [name, field] of Object.entries(flat(body?.schema).properties)) {
    names.add(name);
    if (names.size < VALUES_MAX) for (const inner of Object.keys(flat(field).properties)) names.add(inner);
  }
  return [...names];
}

export function sampleCall({ method, path, parameters, body }: Endpoint, filling: Filling): Call {
  const fieldsIn = (wanted: string): [string, unknown][] =>
    parameters
      .filter(
        ({ place, name }) =>
          place === wanted && !(place === 'header' && (isCredential(name) || /^(accept|content-type)$/i.test(name))),
      )
      .map(({ name, schema }) => [name, [valueOf(name, schema, filling)].flat()[0]]);
  const pieces = path.split(/(\{[^}]*\})/);
  const target = pieces.map((piece, i) => {
    if (i % 2 === 0) return piece;
    const name = piece.slice(1, -1);
    const schema = parameters.find((one) => one.place === 'path' && one.name === name)?.schema ?? {};
    const linked = 'enum' in schema ? undefined : filling.link(name, pieces.slice(0, i).join(''));
    return encoded(linked ?? valueOf(name, schema, { ...filling, suffix: 1 }));
  });
  const call = {
    method,
    target: [...target, ...queryOf(fieldsIn('query'))],
    headers: Object.fromEntries(fieldsIn('header')),
  };
  if (body === undefined) return call;
  const example = body.example ?? body.schema['example'];
  const isForm = /form-(data|urlencoded)/.test(body.type);
  const schema = {
    ...((isForm || body.type.includes('json')) && !flat(body.schema)['type'] && { type: 'object' }),
    ...body.schema,
  };
  const value = valueOf('', filling.usesExample && example !== undefined ? schemaOf(example) : schema, filling);
  if (isForm) return { ...call, body: formOf(Object.entries(objectIn(value)), body.type.startsWith('multipart')) };
  const isUsual = body.type === 'application/json' || body.type.includes('*');
  return { ...call, body: value, headers: { ...call.headers, ...(!isUsual && { 'content-type': body.type }) } };
}

/** Describes an example, so that its ids and credentials are replaced like those of any other body. */
function schemaOf(example: unknown, depth = 0, budget = { values: VALUES_MAX }): Schema {
  if (depth > DEPTH_MAX || (--budget.values < 0 && depth > 1)) return {};
  if (Array.isArray(example))
    return { type: 'array', maxItems: example.length, items: schemaOf(example[0], depth + 1, budget) };
  if (!isObject(example)) return example === null ? { const: null } : { type: typeof example, example };
  const properties = Object.entries(example).map(([name, one]) => [name, schemaOf(one, depth + 1, budget)] as const);
  return { type: 'object', properties: Object.fromEntries(properties), required: Object.keys(example) };
}

function valueOf(name: string, given: unknown, filling: Filling, depth = 0, budget = { values: VALUES_MAX }): unknown {
  const schema = flat(given);
  const { type, properties, required, items } = schema;
  const isCutOff = --budget.values < 0 || depth >= DEPTH_MAX;
  if (type === 'array' || items !== undefined) {
    const length = isCutOff || schema['maxItems'] === 0 ? 0 : Math.min(Number(schema['minItems']) || 1, 10);
    return Array.from({ length }, () => valueOf(name, items, filling, depth + 1, budget));
  }
  if (type !== 'object' && Object.keys(properties).length === 0) return scalarOf(name, schema, filling);
  const fields = Object.entries(isCutOff ? {} : properties).flatMap(([key, field]) => {
    const qualified = key === 'id' && name !== '' ? `${name}Id` : key;
    const isWanted = (): boolean =>
      depth < 3 && filling.includes(key) && (!isId(key) || filling.link(qualified) !== undefined);
    if (objectIn(field)['readOnly'] === true || !(required.has(key) || isWanted())) return [];
    return [[key, valueOf(qualified, field, filling, depth + 1, budget)] as const];
  });
  return Object.fromEntries(fields);
}

function scalarOf(name: string, schema: Schema, filling: Filling): unknown {
  const { format, type = 'string' } = schema;
  if (type === 'file' || format === 'binary') return UPLOAD;
  const value = sampled({ ...schema, type });
  if ('enum' in schema || 'const' in schema || type === 'boolean') return value;
  const { account, suffix } = filling;
  if (isPassword(name) || format === 'password') return account?.password ?? PASSWORD;
  if (account && isAccountName(name)) return /name|handle/i.test(name) && !isEmail(name) ? account.name : account.email;
  const linked = filling.link(name);
  if (linked !== undefined) return linked;
  // One is the smallest amount that has an effect, and a stock of one shows most races.
  if (typeof value === 'number' && CAPACITY.test(name))
    return Math.min(value || 1, Math.max(1, Number(schema['minimum']) || 1));
  if (typeof value !== 'string') return value === 0 && schema['maximum'] !== 0 ? 1 : value;
  if (isCredential(name)) return 'made-up';
  if (format === 'uuid') return uuid(suffix);
  const end = suffix instanceof Code ? suffix : String(suffix);
  if (format === 'email' || isEmail(name)) return distinct('user@example.com', end);
  if (format === 'date' || format === 'date-time')
    return value.replace(/^\d{4}/, /end|until|expir|due|^to/i.test(name) ? '2041' : '2040');
  const isInvented = value !== '' && 'string'.repeat(value.length).startsWith(value);
  const word = wordsOf(name).at(-1) ?? 'text';
  if (isInvented && /callback|redirect/i.test(name)) return '/';
  if (isInvented && word === 'role') return 'member';
  if (format === 'uri' || format === 'url' || (isInvented && /^(ur[il]|link|target|homepage|website)$/.test(word)))
    return joined('https://example.com/', end);
  const text = isInvented
    ? word.padEnd(schema['minLength'] ? Math.min(Number(schema['minLength']), value.length) : 0, 'x')
    : value;
  const pattern = typeof schema['pattern'] === 'string' ? schema['pattern'] : '0-9]+';
  const hasRoom = !(text.length + 4 > Number(schema['maxLength'])) && /(0-9|\\[dw]).*[+*]/.test(pattern);
  return hasRoom && (isInvented || isKey(name)) ? distinct(text, end) : value;
}

function sampled(schema: Schema): unknown {
  try {
    const { example, default: usual, minLength } = schema;
    const bounded = {
      ...schema,
      example: example ?? undefined,
      default: usual ?? undefined,
      minLength: Math.min(Number(minLength) || 0, 1000),
    };
    const value = sample(bounded as object, { quiet: true, enablePatterns: true, maxSampleDepth: 1 });
    return typeof value === 'object' ? null : value;
  } catch {
    // The schema is invalid. The application's reply will say what it expects.
    return 'string';
  }
}
