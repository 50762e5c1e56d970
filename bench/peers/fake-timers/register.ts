// The register of ../splitbrain/abd.ts, with its clients and faults. The nodes are the endpoints 0 to 2.
import assert from 'node:assert';
import { Network } from './network.js';

const NODES = [0, 1, 2];
const TIMEOUT_MS = 200;

interface Tagged {
  /** A counter times four, plus the index of the writer. */
  tag: number;
  value: number | null;
}

type Disk = Tagged & { operations: number };

type Message =
  | { type: 'Request'; id: number; written: number | null }
  | { type: 'Reply'; id: number; result: number | null }
  | { type: 'Query' | 'Stored'; id: number }
  | ({ type: 'State' | 'Store'; id: number } & Tagged);

interface Operation {
  readonly client: number;
  readonly requestId: number;
  /** The value to write, or null for a read. */
  readonly written: number | null;
  isStoring: boolean;
  result: number | null;
}

function adopt(disk: Tagged, { tag, value }: Tagged): void {
  if (tag <= disk.tag) return;
  disk.tag = tag;
  disk.value = value;
}

function startNode(network: Network<Message>, self: number, disk: Disk): void {
  const open = new Map<number, Operation>();
  const peers = NODES.filter((node) => node !== self);

  function broadcast(message: Message): void {
    for (const peer of peers) network.send(self, peer, message);
  }

  function handle(message: Message, from: number): void {
    const { id } = message;
    switch (message.type) {
      case 'Request': {
        const operation = { client: from, requestId: id, written: message.written, isStoring: false, result: null };
        open.set(++disk.operations, operation);
        return broadcast({ type: 'Query', id: disk.operations });
      }
      case 'Query':
        return network.send(self, from, { type: 'State', id, tag: disk.tag, value: disk.value });
      case 'State': {
        const operation = open.get(id);
        if (operation === undefined || operation.isStoring) return;
        adopt(disk, message);
        if (operation.written === null) operation.result = disk.value;
        else adopt(disk, { tag: (disk.tag | 3) + 1 + self, value: operation.written });
        operation.isStoring = true;
        return broadcast({ type: 'Store', id, tag: disk.tag, value: disk.value });
      }
      case 'Store':
        adopt(disk, message);
        return network.send(self, from, { type: 'Stored', id });
      case 'Stored': {
        const operation = open.get(id);
        if (operation === undefined) return;
        open.delete(id);
        return network.send(self, operation.client, {
          type: 'Reply',
          id: operation.requestId,
          result: operation.result,
        });
      }
      case 'Reply':
        assert.fail(`node ${self} received a reply`);
    }
  }

  network.receivers.set(self, (message, from) => {
    const tagBefore = disk.tag;
    handle(message, from);
    if (disk.tag < tagBefore) assert.fail(`the tag of node ${self} has decreased`);
  });
}

function startClient(network: Network<Message>, self: number, thinkMs: number): void {
  /** The id of the request that is open or comes next. */
  let id = 1;
  let timeout: NodeJS.Timeout | undefined;

  function think(): void {
    const pauseMs = Math.round(-thinkMs * Math.log(1 - network.random()));
    // Fake timers turn a delay of 0 into 1 ms.
    if (pauseMs === 0) request();
    else setTimeout(request, pauseMs);
  }

  function request(): void {
    const written = network.random() < 0.5 ? null : self * 1_000_000 + id;
    network.send(self, Math.floor(network.random() * NODES.length), { type: 'Request', id, written });
    timeout = setTimeout(finish, TIMEOUT_MS);
  }

  function finish(): void {
    id++;
    think();
  }

  network.receivers.set(self, (reply) => {
    if (reply.id !== id) return;
    clearTimeout(timeout);
    finish();
  });
  think();
}

/** Starts the nodes and the clients, and schedules a crash of node 1 and a partition of node 2. */
export function startRegister(seed: number, clients: number, thinkMs: number): Network<Message> {
  const network = new Network<Message>(seed);
  const disks = NODES.map((): Disk => ({ tag: 0, value: null, operations: 0 }));
  for (const [node, disk] of disks.entries()) startNode(network, node, disk);
  for (let client = 0; client < clients; client++) startClient(network, NODES.length + client, thinkMs);

  setTimeout(() => network.receivers.delete(1), 2_000);
  setTimeout(() => startNode(network, 1, disks[1]!), 3_000);
  setTimeout(() => (network.isPartitioned = (from, to) => Math.max(from, to) === 2), 5_000);
  setTimeout(() => (network.isPartitioned = () => false), 7_000);
  return network;
}
