import { isIP } from 'node:net';
import { promisify } from 'node:util';
import { realModule } from '../built-ins/built-in-module.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import {
  addressOf,
  answer,
  checkedString,
  invalidValue,
  lookup,
  nameOf,
  queryError,
  type QueryCallback,
} from './lookup.js';
import { systemError } from './system-errors.js';

/** The record types that have a method such as `resolveMx`. A host has an A record, and no other. */
const RECORD_TYPES = ['A', 'Aaaa', 'Any', 'Caa', 'Cname', 'Mx', 'Naptr', 'Ns', 'Ptr', 'Soa', 'Srv', 'Tlsa', 'Txt'];
const METHOD_SUFFIXES: Readonly<Record<string, string>> = { A: '4', Aaaa: '6' };
const TTL_S = 60;
/** The name server that `getServers` reports. It is the address of no host. */
const SERVER = '198.18.255.254';

/** A function whose last argument is a callback. */
type Query = (...args: unknown[]) => void;

/** Creates `node:dns`. Every name server knows the names of the cluster's hosts, and no others. */
export function dnsModule(process: SimulatedProcess): { readonly promises: object } {
  let order = 'verbatim';
  const shared = {
    getDefaultResultOrder: (): string => order,
    setDefaultResultOrder: (value: string): void => void (order = value),
    ...serverSettings(),
  };
  const queries = resolverQueries(process);
  const promised = Object.fromEntries(Object.entries(queries).map(([name, query]) => [name, promising(query)]));
  const lookups = {
    lookup: withPromise((name, ...rest) => lookup(process, name, ...rest), ['address', 'family']),
    lookupService: withPromise((...args) => lookupService(process, ...args), ['hostname', 'service']),
  };
  const promises = {
    ...constantsOf('dns/promises'),
    ...shared,
    ...promised,
    lookup: promisify(lookups.lookup),
    lookupService: promisify(lookups.lookupService),
    Resolver: resolverClass(promised),
  };
  return {
    ...constantsOf('dns'),
    ...shared,
    ...queries,
    ...lookups,
    ...{ Resolver: resolverClass(queries), promises },
  };
}

/** Returns a real module's error codes and flags. */
function constantsOf(name: string): object {
  const real = realModule<Record<string, unknown>>(name);
  return Object.fromEntries(Object.keys(real).flatMap((key) => (/^[A-Z\d_]+$/.test(key) ? [[key, real[key]]] : [])));
}

function serverSettings(): { getServers(): string[]; setServers(servers: readonly string[]): void } {
  let current = [SERVER];
  return { getServers: () => [...current], setServers: (servers) => void (current = [...servers]) };
}

function resolverClass(queries: object): unknown {
  class Resolver {
    readonly #settings = serverSettings();

    getServers(): string[] {
      return this.#settings.getServers();
    }

    setServers(servers: readonly string[]): void {
      this.#settings.setServers(servers);
    }

    /** Queries never wait for a server, so there is nothing to cancel and no address to send from. */
    cancel(): void {}

    setLocalAddress(): void {}
  }
  Object.assign(Resolver.prototype, queries);
  return Resolver;
}

function resolverQueries(process: SimulatedProcess): Record<string, Query> {
  const queries: Record<string, Query> = {
    resolve(name, ...rest) {
      const wanted = typeof rest[0] === 'function' ? 'A' : checkedString(rest[0], 'rrtype');
      const type = RECORD_TYPES.find((one) => one.toUpperCase() === wanted);
      if (type === undefined) throw invalidValue('rrtype', wanted);
      resolve(process, type, name, [rest.at(-1)]);
    },
    reverse(given, callback) {
      const address = checkedString(given, 'name');
      if (isIP(address) === 0) throw systemError('EINVAL', 'getHostByAddr', address);
      const name = nameOf(process.host, address);
      answer(process, callback, name === undefined ? queryError('ENOTFOUND', 'getHostByAddr', address) : [[name]]);
    },
  };
  for (const type of RECORD_TYPES)
    queries[`resolve${METHOD_SUFFIXES[type] ?? type}`] = (name, ...rest) => resolve(process, type, name, rest);
  return queries;
}

/** @param rest the callback, after any options */
function resolve(process: SimulatedProcess, type: string, given: unknown, rest: readonly unknown[]): void {
  const name = checkedString(given, 'name');
  const callback = rest.at(-1);
  const address = addressOf(process.host, name, type === 'Aaaa' ? 6 : 4);
  if (address === undefined || !['A', 'Aaaa', 'Any'].includes(type)) {
    const code = addressOf(process.host, name, 4) === undefined ? 'ENOTFOUND' : 'ENODATA';
    return answer(process, callback, queryError(code, `query${type}`, name));
  }
  const hasTtl = (rest[0] as { readonly ttl?: boolean } | undefined)?.ttl === true;
  const record = type === 'Any' ? { address, ttl: TTL_S, type: 'A' } : hasTtl ? { address, ttl: TTL_S } : address;
  answer(process, callback, [[record]]);
}

function lookupService(process: SimulatedProcess, ...[given, port, callback]: unknown[]): void {
  const address = checkedString(given, 'address');
  if (isIP(address) === 0) throw invalidValue('address', address);
  const name = nameOf(process.host, address);
  answer(process, callback, name ? [name, String(port)] : queryError('ENOTFOUND', 'getnameinfo', address));
}

/**
 * Returns the promise form of a query. As in Node, an invalid argument throws instead of rejecting.
 * @param keys the fields of the result, if the callback receives two values
 */
function promising(query: Query, keys?: readonly [string, string]): (...args: unknown[]) => Promise<unknown> {
  return (...args) => {
    let done!: QueryCallback;
    const promise = new Promise((fulfil, reject) => {
      done = (error, first, second) => {
        if (error !== null) reject(error);
        else fulfil(keys === undefined || second === undefined ? first : { [keys[0]]: first, [keys[1]]: second });
      };
    });
    query(...args.filter((arg, index) => index === 0 || arg !== undefined), done);
    return promise;
  };
}

function withPromise(query: Query, keys: readonly [string, string]): Query {
  return Object.assign(query, { [promisify.custom]: promising(query, keys) });
}
