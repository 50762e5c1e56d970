// An ABD register on three nodes, so the coordinator of an operation and one peer are a majority.
import { defineProtocol, type Node, type RequestRef } from 'splitbrain';

interface Tagged {
  /** A counter times four, plus the index of the writer. */
  tag: number;
  value: number | null;
}

interface Operation {
  readonly ref: RequestRef<Abd>;
  /** The value to write, or null for a read. */
  readonly written: number | null;
  isStoring: boolean;
  result: number | null;
}

interface Abd {
  durable: Tagged & { operations: number };
  volatile: { open: Map<number, Operation> };
  messages: {
    Query: { id: number };
    State: { id: number } & Tagged;
    Store: { id: number } & Tagged;
    Stored: { id: number };
  };
  requests: {
    read: { args: object; result: number | null };
    write: { args: { value: number }; result: null };
  };
}

function adopt(disk: Tagged, { tag, value }: Tagged): void {
  if (tag <= disk.tag) return;
  disk.tag = tag;
  disk.value = value;
}

function begin(node: Node<Abd>, ref: RequestRef<Abd>, written: number | null): void {
  const id = ++node.durable.operations;
  node.volatile.open.set(id, { ref, written, isStoring: false, result: null });
  node.broadcast({ type: 'Query', id });
}

export const abd = defineProtocol<Abd>({
  name: 'abd',
  durable: () => ({ tag: 0, value: null, operations: 0 }),
  volatile: () => ({ open: new Map() }),
  onRequest: {
    read: (node, { ref }) => begin(node, ref, null),
    write: (node, { ref, args }) => begin(node, ref, args.value),
  },
  onMessage: {
    Query(node, { id }, from) {
      node.send(from, { type: 'State', id, tag: node.durable.tag, value: node.durable.value });
    },
    State(node, message) {
      const { durable } = node;
      const operation = node.volatile.open.get(message.id);
      if (operation === undefined || operation.isStoring) return;
      adopt(durable, message);
      if (operation.written === null) operation.result = durable.value;
      else adopt(durable, { tag: (durable.tag | 3) + 1 + node.members.indexOf(node.id), value: operation.written });
      operation.isStoring = true;
      node.broadcast({ type: 'Store', id: message.id, tag: durable.tag, value: durable.value });
    },
    Store(node, message, from) {
      adopt(node.durable, message);
      node.send(from, { type: 'Stored', id: message.id });
    },
    Stored(node, { id }) {
      const operation = node.volatile.open.get(id);
      if (operation === undefined) return;
      node.reply(operation.ref, operation.result);
      node.volatile.open.delete(id);
    },
  },
  invariants: [
    {
      name: 'Rising Tags',
      says: 'The tag of a node never decreases.',
      memory: () => new Map<string, number>(),
      afterStep(seen: Map<string, number>, node) {
        if (node.durable.tag < (seen.get(node.id) ?? 0)) return `the tag of ${node.id} has decreased`;
        seen.set(node.id, node.durable.tag);
        return undefined;
      },
    },
  ],
});
