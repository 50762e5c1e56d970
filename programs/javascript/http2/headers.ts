import type * as Http2 from 'node:http2';
import type { Field } from '../../system/http2/hpack.js';
import { realModule } from '../built-ins/built-in-module.js';
import { invalidValue, nodeError } from '../globals/node-error.js';
import { http2Error, optionalObject } from './errors.js';

// Conversions between the header objects of programs and the fields on the wire.

export type HeaderObject = Record<string | symbol, unknown>;

export const REQUEST_PSEUDO_HEADERS = [':method', ':authority', ':scheme', ':path', ':protocol'];
export const TOKEN = /^[\w!#$%&'*+.^`|~-]+$/;

/** The headers that cannot be repeated, apart from the pseudo-headers. */
const SINGLE_VALUED = new Set(
  [
    'access-control-allow-credentials access-control-max-age access-control-request-method age authorization',
    'content-encoding content-language content-length content-location content-md5 content-range content-type date dnt',
    'etag expires from host if-match if-modified-since if-none-match if-range if-unmodified-since last-modified location',
    'max-forwards proxy-authorization range referer retry-after tk upgrade-insecure-requests user-agent',
    'x-content-type-options',
  ].flatMap((line) => line.split(' ')),
);
const CONNECTION_HEADERS = ['connection', 'upgrade', 'transfer-encoding', 'keep-alive', 'proxy-connection'];
/** nghttp2 never indexes a shorter cookie, because it could be guessed. */
const SAFE_COOKIE_LENGTH = 20;

let sensitiveSymbol: symbol | undefined;
const sensitiveKey = (): symbol => (sensitiveSymbol ??= realModule<typeof Http2>('http2').sensitiveHeaders);
const isSingleValued = (name: string): boolean => name.startsWith(':') || SINGLE_VALUED.has(name);
const emptyHeaders = (): HeaderObject => Object.create(null) as HeaderObject;

/** True for the headers of HTTP/1 that HTTP/2 forbids (RFC 9113, section 8.2.2). */
export function isConnectionHeader(name: string, value: string): boolean {
  return CONNECTION_HEADERS.includes(name) || (name === 'te' && value !== 'trailers');
}

/** Copies the `headers` argument of a method. It can also be a list of alternating names and values. */
export function copyHeaders(given: unknown): HeaderObject {
  if (!Array.isArray(given)) return Object.assign(emptyHeaders(), optionalObject(given as object, 'headers'));
  const headers = emptyHeaders();
  if (sensitiveKey() in given) headers[sensitiveKey()] = Reflect.get(given, sensitiveKey());
  for (let index = 0; index < given.length; index += 2) {
    const [name, value] = [String(given[index]), given[index + 1] as unknown];
    headers[name] = name in headers ? [headers[name], value].flat() : value;
  }
  return headers;
}

/**
 * Checks the headers that a program sends, and lists them with the pseudo-headers first.
 * @param pseudoHeaders the pseudo-headers that this kind of message may have
 */
export function toFields(headers: HeaderObject, pseudoHeaders: readonly string[]): Field[] {
  const listed = headers[sensitiveKey()] ?? [];
  if (!Array.isArray(listed)) throw invalidValue('headers[http2.neverIndex]', 'is invalid', listed);
  const sensitive = ['authorization', ...listed.map((name) => String(name).toLowerCase())];
  const [pseudo, regular]: [Field[], Field[]] = [[], []];
  const seen = new Set<string>();
  for (const [key, given] of Object.entries(headers)) {
    const name = key.toLowerCase();
    const values = given === undefined ? [] : (Array.isArray(given) ? given : [given]).map(String);
    if (name === '' || values.length === 0) continue;
    if (isSingleValued(name) && (values.length > 1 || seen.has(name))) throw http2Error('HEADER_SINGLE_VALUE', name);
    seen.add(name);
    const isPseudo = name.startsWith(':');
    if (isPseudo && !pseudoHeaders.includes(name)) throw http2Error('INVALID_PSEUDOHEADER', name);
    if (name.includes(' ')) throw invalidName(name);
    if (name === 'http2-settings' || isConnectionHeader(name, values.join()))
      throw http2Error('INVALID_CONNECTION_HEADERS', name);
    for (const value of values) {
      const isSensitive = sensitive.includes(name) || (name === 'cookie' && value.length < SAFE_COOKIE_LENGTH);
      (isPseudo ? pseudo : regular).push([name, value, isSensitive]);
    }
  }
  return [...pseudo, ...regular];
}

export function invalidName(name: string): Error {
  return nodeError(TypeError, 'ERR_INVALID_HTTP_TOKEN', `Header name must be a valid HTTP token ["${name}"]`);
}

/** Returns the arguments of an event such as `response`: the headers as an object, the flags, and the raw headers. */
export function headerArguments(fields: readonly Field[], flags: number): [HeaderObject, number, string[]] {
  const headers = emptyHeaders();
  for (const [name, value] of fields) {
    const earlier = headers[name] as string | undefined;
    if (name === 'set-cookie') ((headers[name] ??= []) as string[]).push(value);
    else if (earlier === undefined) headers[name] = name === ':status' ? Number(value) : value;
    else if (!isSingleValued(name)) headers[name] = `${earlier}${name === 'cookie' ? ';' : ','} ${value}`;
  }
  headers[sensitiveKey()] = fields.filter(([, , isSensitive]) => isSensitive).map(([name]) => name);
  return [headers, flags, fields.flatMap(([name, value]) => [name, value])];
}
