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

/** Merges `allOf`, and the first alternative that is not null. */
function flat(value: unknown, depth = 0): Schema & { properties: Schema; required: unknown[] } {
  const { allOf, oneOf, anyOf, ...own } = objectIn(value);
  const alternative = listIn(oneOf ?? anyOf)
    .filter((one) => objectIn(one)['type'] !== 'null')
    .slice(0, 1);
  const parts = [
    ...(depth < DEPTH_MAX ? [...listIn(allOf), ...alternative] : []).map((one) => flat(one, depth + 1)),
    own,
  ];
  const merged = (all: readonly unknown[]): Schema =>
    Object.fromEntries(all.flatMap((one) => Object.entries(objectIn(one))));
  const schema = merged(parts);
  return {
    ...schema,
    type: [schema['type']].flat().find((type) => type !== 'null'),
    properties: merged(parts.map((one) => one['properties'])),
    required: parts.flatMap((one) => listIn(one['required'])),
  };
}

/** Lists the fields of the body, and those of the objects directly in it. */
export function fieldNames({ body }: Endpoint): string[] {
  const declared = Object.entries(flat(body?.schema).properties);
  return [
    ...declared.flatMap(([name, one]) => [name, ...Object.keys(flat(one).properties)]),
    ...Object.keys(objectIn(body?.example)),
  ];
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
function schemaOf(example: unknown, depth = 0): Schema {
  if (depth > DEPTH_MAX) return {};
  if (Array.isArray(example))
    return { type: 'array', maxItems: example.length, items: schemaOf(example[0], depth + 1) };
  if (!isObject(example)) return example === null ? { const: null } : { type: typeof example, example };
  const properties = Object.fromEntries(Object.entries(example).map(([name, one]) => [name, schemaOf(one, depth + 1)]));
  return { type: 'object', properties, required: Object.keys(example) };
}

function valueOf(name: string, given: unknown, filling: Filling, depth = 0): unknown {
  const schema = flat(given);
  const { type, properties, required, items } = schema;
  if (type === 'array' || items !== undefined) {
    const length = depth >= DEPTH_MAX || schema['maxItems'] === 0 ? 0 : Math.min(Number(schema['minItems']) || 1, 10);
    return Array.from({ length }, () => valueOf(name, items, filling, depth + 1));
  }
  if (type !== 'object' && Object.keys(properties).length === 0) return scalarOf(name, schema, filling);
  const fields = Object.entries(depth < DEPTH_MAX ? properties : {}).flatMap(([key, field]) => {
    const qualified = key === 'id' && name !== '' ? `${name}Id` : key;
    const isWanted = (): boolean =>
      depth < 3 && filling.includes(key) && (!isId(key) || filling.link(qualified) !== undefined);
    if (objectIn(field)['readOnly'] === true || !(required.includes(key) || isWanted())) return [];
    return [[key, valueOf(qualified, field, filling, depth + 1)] as const];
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
