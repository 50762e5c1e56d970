const HANDLERS = ['onStart', 'onMessage', 'onTimer', 'onRequest', 'onAnyRequest', 'onResult', 'onDisk', 'onConnection'];

/** True unless a copy of a protocol, such as `{ ...raft, invariants: [] }`, has replaced a handler of its original. */
export function hasSameHandlers(copy: object, original: object): boolean {
  return HANDLERS.every((name) => Reflect.get(copy, name) === Reflect.get(original, name));
}
