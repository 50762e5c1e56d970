import { isUtf8 } from 'node:buffer';
import { unescape } from 'node:querystring';
import { Validator, type SchemaObject } from '@cfworker/json-schema';
// @ts-expect-error The package has no types.
import harSchemas from 'har-schema';
import { UsageError } from '../../../../base/errors.js';
import { readText } from '../../../input/files/files.js';
import { isLocal } from '../draft.js';
import { UPLOAD, type Fields } from './code.js';
import { isId, isPassword, isSessionOperation } from './names.js';
import { listIn, objectIn } from './openapi.js';
import type { HttpReply } from './reply-values.js';

export type RecordedBody =
  | { readonly kind: 'json' | 'text'; readonly value: unknown }
  | { readonly kind: 'form' | 'multipart'; readonly value: Fields };

/** A recorded request with its reply. */
export interface Exchange {
  readonly method: string;
  readonly url: URL;
  /** The decoded segments of the path, without their parameters. */
  readonly segments: readonly string[];
  readonly headers: Readonly<Record<string, string>>;
  readonly body: RecordedBody | undefined;
  readonly reply: HttpReply;
  /** The time of the request since 1970, or NaN if it is unknown. */
  readonly sentMs: number;
}

export interface Recording {
  /** The successful requests to the application, without those for static files. */
  readonly exchanges: readonly Exchange[];
  readonly all: readonly Exchange[];
  readonly notes: readonly string[];
}

interface Header {
  readonly name: string;
  readonly value: string;
}

interface Content {
  readonly mimeType?: string | undefined;
  readonly text?: string | undefined;
  readonly encoding?: string | undefined;
  /** The fields of a form, if `text` is missing. */
  readonly params?: unknown;
}

/** The fields of a HAR entry that are used. */
export interface RecordedEntry {
  readonly startedDateTime: string;
  readonly request: {
    method: string;
    url: string;
    headers: Header[];
    postData?: Content | undefined;
    cookies?: unknown;
  };
  readonly response: { status: number; headers?: Header[]; content?: Content };
}

/** The fields that are read. Browsers depart from the format in others, such as the timings. */
const FIELDS: Readonly<Record<string, readonly string[]>> = {
  har: ['log'],
  log: ['entries'],
  entry: ['request', 'response'],
  request: ['method', 'url', 'headers', 'postData'],
  response: ['status', 'headers', 'content'],
  header: ['name', 'value'],
  postData: ['mimeType', 'text'],
  content: ['mimeType', 'text', 'encoding'],
};
const GRAPHQL_START = /^\s*(query|mutation|[{#])/;
/** Captures `buy` in `mutation Order($id: ID) { buy(id: $id) }`. */
const GRAPHQL_DOCUMENT = /^\s*(?:(?:query|mutation)\b[^{]*)?\{\s*(\w+)/;
const GRAPHQL_STRING_OR_COMMENT = /("{3}[^]*?"{3}|"(?:[^"\\]|\\.)*")|#.*/g;
/** A parameter of a segment, as in `/files;jsessionid=7`. */
const PATH_PARAMETER = /;([\w.-]+)=([^;/]*)/g;
const OPTIONAL_FIELDS = ['response', 'headers', 'content', 'mimeType'];
const TEXT_TYPE = /^$|text|xml|json|graphql/;
/** Percent-encoded bytes, such as `%C3%B6`. */
const ESCAPES = /(%[\da-f]{2})+/gi;
/** A field whose members are secret whatever they are called, as in `{ secrets: { stripe: '…' } }`. */
const SECRET_COLLECTION = /secrets?$|^tokens$|api_?keys$/i;
const COOKIE = /([^=;\s]+)=([^;\n]*)/g;
/** The end of a `Set-Cookie` line, such as `; Path=/; HttpOnly`. */
const COOKIE_ATTRIBUTES = /;.*/g;
/** The routes of WebSocket libraries and development tools, such as `/__webpack_hmr/`. */
const TOOL_PATH = /\/(socket\.io|sockjs-node|cdn-cgi|__\w+)\//;
const STATIC_PATH = /\.([cm]?[jt]sx?|css|map|ico|png|jpe?g|gif|svg|webp|avif|woff2?|ttf|wasm|webmanifest)$/i;
const STATIC_TYPE = /^(image|font|audio|video)\/|css|javascript|event-stream/;

/** @throws UsageError if the file is no HAR file, or has no request to an application. It never quotes the file. */
export async function readRecording(file: string): Promise<Recording> {
  const entries = validatedEntries(file).filter(({ request: { url } }) => /^https?:/i.test(url) && URL.canParse(url));
  entries.sort((a, b) => Date.parse(a.startedDateTime) - Date.parse(b.startedDateTime) || 0);
  const all = await Promise.all(entries.map(exchangeOf));
  const useful = all.filter(isUseful);
  const [host, ...others] = hostsIn(useful);
  if (host === undefined)
    throw new UsageError(
      'file',
      `${file} has no successful request, other than for static files, among its ${entries.length} HTTP requests`,
      'record again, with the Network panel open and "Preserve log" on',
    );
  const notes = others.length > 0 ? [`The requests to ${host} are used, and not those to ${others.join(', ')}.`] : [];
  return { all, exchanges: useful.filter(({ url }) => url.host === host), notes };
}

/** Converts the successful requests that `--record` has saved. `all` has the same order. */
export async function recordingOf(entries: readonly RecordedEntry[]): Promise<Recording> {
  const exchanges = await Promise.all(entries.map(exchangeOf));
  // An empty string would stand for a body that a browser has discarded.
  const all = exchanges.map((one) => (one.reply.body === '' ? { ...one, reply: { ...one.reply, body: null } } : one));
  return { all, exchanges: all.filter(isUseful), notes: [] };
}

function isUseful({ method, url: { pathname }, reply: { status, headers } }: Exchange): boolean {
  if (status < 200 || status >= 400 || TOOL_PATH.test(pathname)) return false;
  if (method !== 'GET') return ['POST', 'PUT', 'PATCH', 'DELETE'].includes(method);
  return !STATIC_PATH.test(pathname) && !STATIC_TYPE.test(headers['content-type'] ?? '');
}

/** Returns the application's host first: it belongs to the site of the first page, and has the most kinds of writes. */
function hostsIn(exchanges: readonly Exchange[]): string[] {
  const site = ({ url: { hostname } }: Exchange): string =>
    isLocal(hostname) ? '' : hostname.split('.').slice(-2).join('.');
  const page = exchanges.find(({ reply }) => reply.headers['content-type']?.includes('html'));
  const scores = new Map<string, number>();
  for (const one of new Map(
    exchanges.map((each) => [each.method + each.url.host + each.url.pathname, each]),
  ).values()) {
    const weight = (one.method === 'GET' ? 1 : 100) * (site(one) === '' || (page && site(one) === site(page)) ? 20 : 1);
    scores.set(one.url.host, (scores.get(one.url.host) ?? 0) + weight);
  }
  return [...scores].sort((a, b) => b[1] - a[1]).map(([host]) => host);
}

function validatedEntries(file: string): RecordedEntry[] {
  const invalid = (problem: string): UsageError =>
    new UsageError('file', `${file} is not a HAR file: ${problem}`, "export it again from the browser's Network panel");
  const text = readText(file).replace(/^\ufeff/, '');
  let data: unknown;
  try {
    data = JSON.parse(text, function (this: unknown, key, value: unknown) {
      return value === null && key !== '' && !Array.isArray(this) ? undefined : value;
    });
  } catch (error) {
    const position = /at position (\d+)/.exec((error as Error).message)?.[1];
    throw invalid(
      `its JSON is invalid or incomplete${position ? ` at line ${text.slice(0, Number(position)).split('\n').length}` : ''}`,
    );
  }
  const [root, ...parts] = Object.entries(FIELDS).map(([name, fields]): SchemaObject => {
    const {
      required = [],
      properties,
      ...schema
    } = structuredClone((harSchemas as Record<string, SchemaObject>)[name]!);
    // Browsers leave characters such as | unescaped, so a URL need not have the format `uri`.
    for (const field of fields) delete (properties![field] as SchemaObject).format;
    return {
      ...schema,
      // The validator lacks draft 6, in which the schemas are written. Draft 7 only adds keywords.
      $schema: 'http://json-schema.org/draft-07/schema#',
      required: required.filter((field) => fields.includes(field) && !OPTIONAL_FIELDS.includes(field)),
      properties: Object.fromEntries(fields.map((field) => [field, properties![field]!])),
    };
  });
  const validator = new Validator(root!);
  for (const part of parts) validator.addSchema(part);
  const error = validator.validate(data).errors.at(-1);
  if (error !== undefined) throw invalid(`at ${error.instanceLocation.slice(2) || 'the top'}: ${error.error}`);
  return (data as { log: { entries: RecordedEntry[] } }).log.entries;
}

async function exchangeOf({
  startedDateTime = '',
  request,
  response,
}: Pick<RecordedEntry, 'request'> & Partial<RecordedEntry>): Promise<Exchange> {
  const { text = '', encoding, mimeType = '' } = response?.content ?? {};
  const content = STATIC_TYPE.test(mimeType)
    ? ''
    : encoding === 'base64'
      ? Buffer.from(text, 'base64').toString()
      : text;
  const [url, headers, method] = [new URL(request.url), headersOf(request.headers), request.method.toUpperCase()];
  const cookies = listIn(request.cookies)
    .map(objectIn)
    .map(({ name, value }) => `${String(name)}=${String(value)}`);
  headers['cookie'] ??= cookies.join('; ');
  if (request.postData?.mimeType) headers['content-type'] ??= request.postData.mimeType;
  return {
    sentMs: Date.parse(startedDateTime),
    method,
    url,
    segments: rawSegments(url).map(({ text }) => unescape(text)),
    headers,
    body: method !== 'GET' ? await bodyOf(request.postData ?? {}, headers['content-type'] ?? '') : undefined,
    reply: {
      status: response?.status ?? 0,
      headers: { 'content-type': mimeType, ...headersOf(response?.headers) },
      body: jsonIn(content) ?? content,
    },
  };
}

/** Returns each segment of a path as it is written, and its decoded parameters. */
export function rawSegments({ pathname }: URL): { text: string; parameters: Fields }[] {
  const [, ...segments] = pathname.split('/');
  return segments.map((segment) => ({
    text: segment.replace(PATH_PARAMETER, ''),
    parameters: [...segment.matchAll(PATH_PARAMETER)].map(([, name, value]) => [name!, unescape(value!)]),
  }));
}

/** Returns the GraphQL document in a body or in the field `query`, without its comments. */
export function graphqlIn(text: string, field = ''): string | undefined {
  if (!['', 'query'].includes(field) || !GRAPHQL_START.test(text)) return undefined;
  const document = text.replace(GRAPHQL_STRING_OR_COMMENT, '$1');
  return GRAPHQL_DOCUMENT.test(document) ? document : undefined;
}

function headersOf(list: readonly Header[] = []): Record<string, string> {
  const headers = new Map<string, string>();
  for (const { name, value } of list) {
    const key = name.toLowerCase();
    headers.set(key, key.endsWith('cookie') && headers.has(key) ? `${headers.get(key)}\n${value}` : value);
  }
  return Object.fromEntries(headers);
}

async function bodyOf({ text = '', params }: Content, type: string): Promise<RecordedBody | undefined> {
  const json = jsonIn(text);
  if (json !== undefined) return { kind: 'json', value: json };
  const listed = (decode: (value: string) => string): Fields =>
    listIn(params)
      .map(objectIn)
      .map(({ name, value = '', fileName }) => [
        decode(String(name)),
        fileName || value === '(binary)' ? UPLOAD : decode(String(value)),
      ]);
  if (type.toLowerCase().includes('urlencoded'))
    return {
      kind: 'form',
      value: text === '' ? listed(unescape) : [...new URLSearchParams(text.replace(ESCAPES, asUtf8))],
    };
  if (type.toLowerCase().startsWith('multipart')) {
    const form = await Promise.resolve()
      .then(() => new Response(text, { headers: { 'content-type': type } }).formData())
      .catch(() => undefined);
    const fields =
      form && [...form].map(([name, value]) => [name, typeof value === 'string' ? value : UPLOAD] as const);
    // Chromium does not record a body that has a file.
    return { kind: 'multipart', value: [fields, listed(String)].find((one) => one?.length) ?? [['file', UPLOAD]] };
  }
  return text === '' ? undefined : { kind: 'text', value: TEXT_TYPE.test(type) ? text : UPLOAD };
}

/** The form of a page that declares no encoding is sent in Windows-1252. */
function asUtf8(escaped: string): string {
  const bytes = Buffer.from(escaped.replaceAll('%', ''), 'hex');
  return isUtf8(bytes) ? escaped : encodeURIComponent(new TextDecoder('windows-1252').decode(bytes));
}

/** Parses an object or a list, unless it is nested too deeply for the recursive functions that read it. */
export function jsonIn(text: string): object | undefined {
  const isShallow = (value: unknown, levels: number): boolean =>
    typeof value !== 'object' ||
    value === null ||
    (levels > 0 && Object.values(value).every((one) => isShallow(one, levels - 1)));
  try {
    const value = /^\s*[[{]/.test(text) ? (JSON.parse(text) as object) : undefined;
    return isShallow(value, 100) ? value : undefined;
  } catch {
    return undefined;
  }
}

/** Lists the strings and numbers of a body, each with the name of its field. */
export function leavesOf(value: unknown, field = ''): [name: string, value: string][] {
  const nested = typeof value === 'string' ? jsonIn(value) : undefined;
  if (nested !== undefined) return leavesOf(nested, field);
  if (typeof value === 'string' || typeof value === 'number') return [[field, String(value)]];
  if (Array.isArray(value)) return value.flatMap((item) => leavesOf(item, field));
  const fields = objectIn(value);
  // As in { name: 'password', value: '…' }.
  const label = [fields['name'], fields['key']].find((one) => typeof one === 'string');
  const nameOf = (name: string): string => {
    if (name === 'value') return label ?? field;
    const inheritsName = isPassword(field) || (SECRET_COLLECTION.test(field) && !isId(name));
    return inheritsName ? field : name;
  };
  return Object.entries(fields).flatMap(([name, item]) => leavesOf(item, nameOf(name)));
}

/** Lists the values in the path's parameters, the query and the body, each with the name of its field. */
export function fieldsOf({ url, body }: Exchange): [name: string, value: string][] {
  const fields: Fields = body?.kind === 'form' || body?.kind === 'multipart' ? body.value : [['', body?.value]];
  const inPath = rawSegments(url).flatMap(({ parameters }) => parameters);
  return [...inPath, ...url.searchParams, ...fields].flatMap(([name, value]) => leavesOf(value, name));
}

/** Returns the name of a GraphQL or RPC operation, or an empty string. */
export function operationOf(fields: readonly (readonly [string, string])[]): string {
  const { operationName, query = '', jsonrpc, method, methodName, action, intent } = Object.fromEntries(fields);
  return (
    operationName ??
    GRAPHQL_DOCUMENT.exec(graphqlIn(query) ?? '')?.[1] ??
    (jsonrpc && method) ??
    methodName ??
    action ??
    intent ??
    fields.find(([, value]) => isSessionOperation(value))?.[1] ??
    ''
  );
}

export function cookiesIn(header = ''): [name: string, value: string][] {
  return [...header.matchAll(COOKIE)].map(([, name, value]) => [name!, unescape(value!)]);
}

export function cookiesSetBy({ reply }: Exchange): [name: string, value: string][] {
  return cookiesIn(reply.headers['set-cookie']?.replace(COOKIE_ATTRIBUTES, ''));
}
