import { clone } from '../../engine/index.js';

// The store of the labs' starter code, for the model answers.

type Value = number | readonly number[] | null;
export type Result = Value | boolean;
type Args = { key: string; value?: number; from?: number | null; to?: number };
export type Command = { name: 'read' | 'write' | 'append' | 'cas'; args: Args };
export type Requests = Record<Command['name'], { args: Args; result: Result }>;
/** The version counts the updates (every command except a read) that have been executed. */
export type Store = { version: number; data: Record<string, Value> };

export function execute(store: Store, { name, args }: Command): Result {
  const old = store.data[args.key] ?? null;
  if (name === 'read') return clone(old);
  store.version += 1;
  if (name === 'cas') {
    if (old === args.from) store.data[args.key] = args.to!;
    return old === args.from;
  }
  store.data[args.key] = name === 'write' ? args.value! : [...(Array.isArray(old) ? old : []), args.value!];
  return null;
}
