import { defineProtocol, type Micros } from '../../engine/index.js';

interface Stamped {
  readonly value: number | string | null;
  readonly at: Micros;
  readonly by: string;
}

export interface ControlStore {
  volatile: { data: Map<string, Stamped> };
  messages: { Told: { key: string; stamped: Stamped } };
  requests: {
    read: { args: { key: string }; result: number | string | null };
    write: { args: { key: string; value: number | string | null }; result: null };
  };
}

/**
 * The experimental control: a store that is always available and not linearizable. Each node answers requests from its
 * local state, and broadcasts each write once after applying it. If this store passes the consistency check, the check
 * is too weak.
 */
export const controlStore = defineProtocol<ControlStore>({
  name: 'control',
  source: 'docs/guides/cap.md',
  summary: 'Each node answers from its local state and notifies the others afterwards.',
  volatile: () => ({ data: new Map() }),
  onRequest: {
    read: (node, { ref, args }) => node.reply(ref, node.volatile.data.get(args.key)?.value ?? null),
    write(node, { ref, args }) {
      const stamped = { value: args.value, at: node.wall(), by: node.id };
      node.volatile.data.set(args.key, stamped);
      node.broadcast({ type: 'Told', key: args.key, stamped });
      node.reply(ref, null);
    },
  },
  onMessage: {
    Told(node, { key, stamped }) {
      const known = node.volatile.data.get(key);
      const later = known === undefined || stamped.at > known.at || (stamped.at === known.at && stamped.by > known.by);
      if (later) node.volatile.data.set(key, { ...stamped });
    },
  },
});
