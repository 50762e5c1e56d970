import type { AnyProtocol } from '../../engine/index.js';

/** Recognizes a protocol among the exports of a user's file. */
export function isProtocol(value: unknown): value is AnyProtocol {
  const { name, onRequest, volatile } = (value ?? {}) as Partial<AnyProtocol>;
  return typeof name === 'string' && typeof onRequest === 'object' && typeof volatile === 'function';
}
