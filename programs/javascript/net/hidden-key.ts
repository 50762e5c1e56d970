import realProcess from 'node:process';
import { UsageError } from '../../../base/errors.js';

/** The keys that have been found so far. Each name that is used here belongs to only one of Node's symbols. */
const keys = new Map<string, symbol>();

/** Returns the key of a property that Node hides behind a symbol, such as `kBuffer`. */
export function hiddenKey(owner: object, name: string): symbol {
  let key = keys.get(name);
  if (key === undefined) {
    key = Object.getOwnPropertySymbols(owner).find(({ description }) => description === name);
    if (key === undefined) {
      const message = `sockets cannot be simulated on Node ${realProcess.version}, whose sockets lack ${name}`;
      throw new UsageError('node-version', message, 'use Node 26');
    }
    keys.set(name, key);
  }
  return key;
}

/** Reads a property that Node hides behind a symbol. */
export function hiddenValue<T>(owner: object, name: string): T {
  return Reflect.get(owner, hiddenKey(owner, name)) as T;
}
