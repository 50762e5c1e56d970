// A store whose regions of keys are served by datanodes and kept in shared storage. The meta server moves the regions
// of a silent datanode to another one, and the storage fences the former owner by its epoch. Datanodes cache nothing.
import { defineProtocol, ms, type Node, type NodeId, type RequestRef } from 'splitbrain';
import { bugs } from './bugs.js';

interface Route {
  owner: NodeId;
  epoch: number;
  isOpen: boolean;
}
interface Assignment {
  region: number;
  epoch: number;
}
interface Operation {
  ref: RequestRef<Regions>;
  key: string;
  /** Null for a read. */
  value: number | null;
}

interface Regions {
  durable: {
    boot: number;
    /** The meta server's route for each region, and the latest boot that each datanode has reported. */
    routes: Route[];
    boots: Record<string, number>;
    /** The storage's data, its highest epoch for each region, and the operations that it has executed. */
    values: Record<string, number>;
    fences: Map<number, number>;
    executed: Set<RequestRef<Regions>>;
  };
  volatile: {
    suspects: Set<NodeId>;
    /** The epoch of each region that this datanode has opened. */
    opened: Map<number, number>;
  };
  messages: {
    Heartbeat: { boot: number };
    Open: Assignment;
    Opened: Assignment;
    Execute: Operation & Assignment;
    Executed: { ref: RequestRef<Regions>; result: number | null };
    Fenced: Assignment;
  };
  timers: { heartbeat: undefined; silence: NodeId };
  requests: {
    read: { args: { key: string }; result: number | null };
    write: { args: { key: string; value: number }; result: null };
  };
  bugs: keyof typeof bugs;
}

const META = 'meta' as NodeId;
const STORAGE = 'storage' as NodeId;
const REGION_COUNT = 2;
const HEARTBEAT = ms(100);
const SILENCE_MAX = ms(400);

function watch(node: Node<Regions>, datanode: NodeId): void {
  node.volatile.suspects.delete(datanode);
  node.setTimer('silence', SILENCE_MAX, datanode, datanode);
}

function startMeta(node: Node<Regions>): void {
  const { durable } = node;
  const datanodes = node.peers.filter((peer) => peer !== STORAGE);
  if (durable.routes.length === 0) {
    durable.routes = datanodes.slice(0, REGION_COUNT).map((owner) => ({ owner, epoch: 1, isOpen: false }));
  }
  if (node.bug('watches-after-first-heartbeat')) return;
  for (const datanode of datanodes) watch(node, datanode);
}

function assign(route: Route, owner: NodeId): void {
  route.owner = owner;
  route.epoch += 1;
  route.isOpen = false;
}

function serve(node: Node<Regions>, operation: Operation): void {
  const { ref, key } = operation;
  const region = key.charCodeAt(key.length - 1) % REGION_COUNT;
  if (node.id === META) return node.redirect(ref, node.durable.routes[region]!.owner);
  const epoch = node.volatile.opened.get(region);
  if (epoch === undefined) node.redirect(ref, META);
  else node.send(STORAGE, { type: 'Execute', ...operation, region, epoch });
}

export const regions = defineProtocol<Regions>({
  name: 'regions',
  durable: () => ({ boot: 0, routes: [], boots: {}, values: {}, fences: new Map(), executed: new Set() }),
  volatile: () => ({ suspects: new Set(), opened: new Map() }),
  onStart(node) {
    node.durable.boot += 1;
    if (node.id === META) startMeta(node);
    else if (node.id !== STORAGE) node.setTimer('heartbeat', 0);
  },
  onRequest: {
    read: (node, { ref, args }) => serve(node, { ref, key: args.key, value: null }),
    write: (node, { ref, args }) => serve(node, { ref, ...args }),
  },
  onTimer: {
    heartbeat(node) {
      node.send(META, { type: 'Heartbeat', boot: node.durable.boot });
      node.setTimer('heartbeat', HEARTBEAT);
    },
    silence(node, datanode) {
      node.volatile.suspects.add(datanode);
    },
  },
  onMessage: {
    Heartbeat(node, { boot }, from) {
      const { boots, routes } = node.durable;
      const hasRestarted = boot > (boots[from] ?? 0);
      if (hasRestarted) boots[from] = boot;
      watch(node, from);
      for (const [region, route] of routes.entries()) {
        const wasDropped = hasRestarted && route.owner === from && !node.bug('misses-quick-restart');
        if (wasDropped || node.volatile.suspects.has(route.owner)) assign(route, from);
        if (route.owner === from && !route.isOpen) node.send(from, { type: 'Open', region, epoch: route.epoch });
      }
    },
    Open(node, { region, epoch }, from) {
      const { opened } = node.volatile;
      opened.set(region, Math.max(epoch, opened.get(region) ?? 0));
      node.send(from, { type: 'Opened', region, epoch });
    },
    Opened(node, { region, epoch }) {
      const route = node.durable.routes[region];
      if (route?.epoch === epoch) route.isOpen = true;
    },
    Execute(node, { ref, key, value, region, epoch }, from) {
      const { executed, fences, values } = node.durable;
      if (executed.has(ref)) return;
      if (epoch < (fences.get(region) ?? 0)) return node.send(from, { type: 'Fenced', region, epoch });
      fences.set(region, epoch);
      executed.add(ref);
      if (value !== null) values[key] = value;
      node.send(from, { type: 'Executed', ref, result: value === null ? (values[key] ?? null) : null });
    },
    Executed: (node, { ref, result }) => node.reply(ref, result),
    Fenced({ volatile }, { region, epoch }) {
      if (volatile.opened.get(region) === epoch) volatile.opened.delete(region);
    },
  },
  bugs,
});
