// Chain replication (van Renesse and Schneider, 2004) with a master, read leases and servers that rejoin.
import { clone, defineProtocol, ms, type Node, type NodeId, type RequestRef } from 'splitbrain';

interface Config {
  epoch: number;
  chain: NodeId[];
  /** The server that is copying the log in order to become the next tail. */
  joiner: NodeId | null;
}
interface Entry {
  key: string;
  value: number;
  ref: RequestRef<Chain, 'write'>;
}

interface Chain {
  durable: {
    config: Config;
    log: Entry[];
    /** True once the tail has stopped serving, so that the joiner can replace it. */
    handedOver: boolean;
    boots: number;
  };
  volatile: {
    heard: Map<NodeId, number>;
    leaseUntil: number;
    /** The log length that the successor has acknowledged in this epoch. */
    acked: number;
  };
  messages: {
    Heartbeat: { sentAt: number; boot: number };

    /** As the answer to a heartbeat, this message also grants a lease that starts at `sentAt`. */
    Configure: { config: Config; sentAt: number | null; boot?: number };
    Forward: { epoch: number; first: number; entries: Entry[] };
    Ack: { epoch: number; length: number };
    CaughtUp: { epoch: number };
  };
  timers: { tick: void };
  requests: {
    read: { args: { key: string }; result: number | null };
    write: { args: { key: string; value: number }; result: null };
  };
  bugs: 'lease-from-earlier-boot' | 'caught-up-ignores-epoch';
}

export const MASTER = 'master' as NodeId;
const TICK = ms(40);
const LEASE = ms(150);
const FAILED_AFTER = ms(200);

const servers = (node: Node<Chain>) => node.members.filter((id) => id !== MASTER);

function successor(node: Node<Chain>): NodeId | null {
  const { chain, joiner } = node.durable.config;
  const position = chain.indexOf(node.id);
  if (position < 0) return null;
  return chain[position + 1] ?? joiner;
}

function isTail(node: Node<Chain>): boolean {
  return node.durable.config.chain.at(-1) === node.id && !node.durable.handedOver;
}

function forward(node: Node<Chain>, first: number): void {
  const next = successor(node);
  if (next === null) return;
  const { config, log } = node.durable;
  node.send(next, { type: 'Forward', epoch: config.epoch, first, entries: log.slice(first) });
}

function reconfigure(node: Node<Chain>, chain: NodeId[], joiner: NodeId | null): void {
  node.durable.config = { epoch: node.durable.config.epoch + 1, chain, joiner };
  node.mark('reconfigured', clone(node.durable.config));
  node.broadcast({ type: 'Configure', config: node.durable.config, sentAt: null });
}

function masterTick(node: Node<Chain>): void {
  const { chain, joiner } = node.durable.config;
  const alive = (id: NodeId) => node.monotonic() - node.volatile.heard.get(id)! < FAILED_AFTER;
  const living = chain.filter(alive);
  if (living.length === 0) return;
  if (living.length < chain.length || (joiner !== null && !alive(joiner))) {
    reconfigure(node, living, null);
  } else if (joiner === null) {
    const spare = servers(node).find((id) => !chain.includes(id) && alive(id));
    if (spare !== undefined) reconfigure(node, [...chain], spare);
  }
}

export const chain = defineProtocol<Chain>({
  name: 'chain',
  durable: () => ({ config: { epoch: 0, chain: [], joiner: null }, log: [], handedOver: false, boots: 0 }),
  volatile: () => ({ heard: new Map(), leaseUntil: 0, acked: 0 }),
  role(node) {
    const { chain, joiner, epoch } = node.durable.config;
    if (node.id === MASTER) return { name: 'master', term: epoch };
    if (chain[0] === node.id) return { name: 'head', term: epoch };
    if (chain.at(-1) === node.id) return { name: 'tail', term: epoch };
    if (chain.includes(node.id)) return { name: 'middle', term: epoch };
    return { name: joiner === node.id ? 'joiner' : 'spare', term: epoch };
  },
  onStart(node) {
    node.durable.boots += 1;
    if (node.durable.config.epoch === 0) node.durable.config = { epoch: 1, chain: servers(node), joiner: null };
    if (node.id === MASTER) for (const id of servers(node)) node.volatile.heard.set(id, node.monotonic());
    node.setTimer('tick', TICK);
  },
  onTimer: {
    tick(node) {
      node.setTimer('tick', TICK);
      if (node.id === MASTER) return masterTick(node);
      node.send(MASTER, { type: 'Heartbeat', sentAt: node.monotonic(), boot: node.durable.boots });
      forward(node, node.volatile.acked);
    },
  },
  onRequest: {
    write(node, { ref, args }) {
      const { config, log } = node.durable;
      if (config.chain[0] !== node.id) return node.redirect(ref, config.chain[0] ?? null);
      log.push({ key: args.key, value: args.value, ref });
      if (isTail(node)) node.reply(ref, null);
      forward(node, log.length - 1);
    },
    read(node, { ref, args }) {
      const tail = node.durable.config.chain.at(-1)!;
      if (tail !== node.id) return node.redirect(ref, tail);
      if (!isTail(node) || node.monotonic() >= node.volatile.leaseUntil) return node.fail(ref, 'no lease');
      node.reply(ref, node.durable.log.findLast((entry) => entry.key === args.key)?.value ?? null);
    },
  },
  onMessage: {
    Heartbeat(node, { sentAt, boot }, from) {
      node.volatile.heard.set(from, node.monotonic());
      node.send(from, { type: 'Configure', config: node.durable.config, sentAt, boot });
    },
    Configure(node, { config, sentAt, boot }) {
      if (config.epoch < node.durable.config.epoch) return;
      if (config.epoch > node.durable.config.epoch) {
        node.durable.config = clone(config);
        node.durable.handedOver = false;
        node.volatile.acked = 0;
        if (config.joiner === node.id) node.durable.log = [];
        forward(node, 0);
      }
      // The monotonic clock may restart at zero, so a reading from an earlier boot can be far in the future.
      const isOfThisBoot = boot === node.durable.boots || node.bug('lease-from-earlier-boot');
      if (sentAt !== null && isOfThisBoot) {
        node.volatile.leaseUntil = Math.max(node.volatile.leaseUntil, sentAt + LEASE);
      }
    },
    Forward(node, { epoch, first, entries }, from) {
      const { config, log } = node.durable;
      if (epoch !== config.epoch) return;
      const before = log.length;
      if (first <= before) {
        for (const entry of entries.slice(before - first)) {
          log.push(clone(entry));
          if (isTail(node)) node.reply(entry.ref, null);
        }
      }
      if (log.length > before) forward(node, before);
      node.send(from, { type: 'Ack', epoch, length: log.length });
    },
    Ack(node, { epoch, length }, from) {
      const { config, log } = node.durable;
      if (epoch !== config.epoch) return;
      node.volatile.acked = Math.max(node.volatile.acked, length);
      if (from === config.joiner && length === log.length) {
        node.durable.handedOver = true;
        node.send(MASTER, { type: 'CaughtUp', epoch });
      }
    },
    CaughtUp(node, { epoch }) {
      const { config } = node.durable;
      if (config.joiner === null) return;
      if (epoch !== config.epoch && !node.bug('caught-up-ignores-epoch')) return;
      reconfigure(node, [...config.chain, config.joiner], null);
    },
  },
  bugs: {
    'lease-from-earlier-boot': {
      summary:
        'A rebooted tail accepts a lease that its earlier boot asked for, although its clock has restarted. ' +
        'Origin: first version.',
      property: 'linearizable',
    },
    'caught-up-ignores-epoch': {
      summary:
        'The master accepts a CaughtUp of an earlier epoch, and promotes a joiner that lacks the log. ' +
        'Origin: planted.',
      property: 'linearizable',
    },
  },
});
