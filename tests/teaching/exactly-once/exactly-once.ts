import { defineProtocol, type Node, type Request } from '../../../engine/index.js';
import { execute, type Command, type Requests, type Result, type Store } from '../store.js';

interface Server {
  durable: { store: Store; sessions: Record<string, { sequence: number; result: Result }> };
  requests: Requests;
}

function handle(node: Node<Server>, { ref, name, args, session }: Request<Server, Command['name']>): void {
  const { store, sessions } = node.durable;
  const { client, sequence } = session!;
  const last = sessions[client] ?? { sequence: 0, result: null };
  if (sequence < last.sequence) return;
  if (sequence === last.sequence) return node.reply(ref, last.result);
  const result = execute(store, { name, args });
  sessions[client] = { sequence, result };
  node.reply(ref, result);
}

/** The model answer to lab 1. */
export const protocol = defineProtocol<Server>({
  name: 'server',
  durable: () => ({ store: { version: 0, data: {} }, sessions: {} }),
  onRequest: { read: handle, write: handle, append: handle, cas: handle },
});
