// Fair locks in the style of ZooKeeper's lock recipe (Hunt et al., 2010). For each request, a worker queues a ticket,
// accesses the key when that ticket is first, and removes it. A ticket lasts no longer than its worker's session.
import { clone, defineProtocol, ms, type Node, type NodeId, type RequestRef } from 'splitbrain';
import { bugs } from './bugs.js';

type Call =
  | { kind: 'read'; ref: RequestRef<LockQueue, 'read'>; key: string }
  | { kind: 'write'; ref: RequestRef<LockQueue, 'write'>; key: string; value: number };

interface Ticket {
  worker: NodeId;
  session: number;
  serial: number;
  key: string;
}
interface Job {
  call: Call;
  ticket: Ticket;
  phase: 'enqueuing' | 'waiting' | 'accessing' | 'releasing';
}
interface WorkerSession {
  id: number;
  isOpen: boolean;
  /** The newest ticket for each key, so that a late duplicate is not queued again. */
  lastSerials: Record<string, number>;
}

interface LockQueue {
  durable: {
    /** A worker's current session. The other fields belong to the server. */
    session: number;
    sessions: Map<NodeId, WorkerSession>;
    tickets: Ticket[];
    values: Record<string, number>;
  };
  volatile: { lastSerial: number; jobs: Map<string, Job>; backlog: Call[] };
  messages: {
    KeepAlive: { session: number };
    Expired: { session: number };
    Enqueue: { ticket: Ticket };
    Queued: { ticket: Ticket; isFirst: boolean };
    /** A null value reads the key. */
    Access: { ticket: Ticket; value: number | null };
    Accessed: { ticket: Ticket; value: number | null };
    Release: { ticket: Ticket };
    Released: { ticket: Ticket };
  };
  timers: { keepAlive: void; retry: string; expiry: NodeId };
  requests: {
    read: { args: { key: string }; result: number | null };
    write: { args: { key: string; value: number }; result: null };
  };
  bugs: keyof typeof bugs;
}
type Member = Node<LockQueue>;

const SERVER = 'server' as NodeId;
const RETRY = ms(100);
const KEEP_ALIVE = ms(100);
const SESSION_TIMEOUT = ms(500);
const BACKLOG_PER_KEY_MAX = 8;

function isSameTicket(a: Ticket, b: Ticket | undefined): boolean {
  return a.worker === b?.worker && a.session === b.session && a.serial === b.serial;
}

function holdsLock(server: Member, ticket: Ticket): boolean {
  const first = server.durable.tickets.find(({ key }) => key === ticket.key);
  return isSameTicket(ticket, first);
}

function removeTickets(server: Member, isRemoved: (ticket: Ticket) => boolean): void {
  const { durable } = server;
  const waiting = clone(durable.tickets.filter((ticket) => !holdsLock(server, ticket)));
  durable.tickets = clone(durable.tickets.filter((ticket) => !isRemoved(ticket)));
  for (const ticket of waiting) {
    if (holdsLock(server, ticket)) server.send(ticket.worker, { type: 'Queued', ticket, isFirst: true });
  }
}

function closeSession(server: Member, worker: NodeId): void {
  const session = server.durable.sessions.get(worker);
  if (!session?.isOpen) return;
  session.isOpen = false;
  server.mark('closed-session', worker);
  if (!server.bug('lock-outlives-session')) removeTickets(server, (ticket) => ticket.worker === worker);
}

/** Opens or extends a session. If it has expired, notifies the worker and returns null. */
function renewSession(server: Member, worker: NodeId, id: number): WorkerSession | null {
  const { sessions } = server.durable;
  if (id > (sessions.get(worker)?.id ?? 0)) {
    closeSession(server, worker);
    sessions.set(worker, { id, isOpen: true, lastSerials: {} });
  }
  const session = sessions.get(worker);
  if (session?.id !== id || !session.isOpen) {
    server.send(worker, { type: 'Expired', session: id });
    return null;
  }
  server.setTimer('expiry', SESSION_TIMEOUT, worker, worker);
  return session;
}

function newTicket(worker: Member, key: string): Ticket {
  worker.volatile.lastSerial += 1;
  return { worker: worker.id, session: worker.durable.session, serial: worker.volatile.lastSerial, key };
}

function jobOf(worker: Member, ticket: Ticket): Job | undefined {
  const job = worker.volatile.jobs.get(ticket.key);
  return isSameTicket(ticket, job?.ticket) ? job : undefined;
}

function sendPhase(worker: Member, { call, ticket, phase }: Job): void {
  const value = call.kind === 'write' ? call.value : null;
  if (phase === 'accessing') worker.send(SERVER, { type: 'Access', ticket, value });
  else worker.send(SERVER, { type: phase === 'releasing' ? 'Release' : 'Enqueue', ticket });
  worker.setTimer('retry', RETRY, call.key, call.key);
}

function serve(node: Member, call: Call): void {
  if (node.id === SERVER) return node.redirect(call.ref, node.random.pick('worker', node.peers));
  const { jobs, backlog } = node.volatile;
  if (jobs.has(call.key)) {
    const hasRoom = backlog.filter(({ key }) => key === call.key).length < BACKLOG_PER_KEY_MAX;
    if (hasRoom) backlog.push(call);
    else node.fail(call.ref, 'too many waiters');
    return;
  }
  const job: Job = { call, ticket: newTicket(node, call.key), phase: 'enqueuing' };
  jobs.set(call.key, job);
  sendPhase(node, job);
}

function endJob(worker: Member, key: string): void {
  worker.volatile.jobs.delete(key);
  worker.cancelTimer('retry', key);
  for (const call of worker.volatile.backlog.splice(0)) serve(worker, call);
}

const lacksLock = ({ phase }: Job) => phase === 'enqueuing' || phase === 'waiting';

export const lockQueue = defineProtocol<LockQueue>({
  name: 'lock-queue',
  durable: () => ({ session: 0, sessions: new Map(), tickets: [], values: {} }),
  volatile: () => ({ lastSerial: 0, jobs: new Map(), backlog: [] }),
  onStart(node) {
    if (node.id === SERVER) {
      for (const worker of node.durable.sessions.keys()) node.setTimer('expiry', SESSION_TIMEOUT, worker, worker);
      return;
    }
    node.durable.session += 1;
    node.setTimer('keepAlive', KEEP_ALIVE);
  },
  onTimer: {
    expiry: closeSession,
    keepAlive(node) {
      node.send(SERVER, { type: 'KeepAlive', session: node.durable.session });
      node.setTimer('keepAlive', KEEP_ALIVE);
    },
    retry(node, key) {
      const job = node.volatile.jobs.get(key)!;
      if (job.phase === 'releasing' && node.bug('abandons-release')) return endJob(node, key);
      if (job.phase === 'enqueuing' && node.bug('retries-with-new-ticket')) job.ticket = newTicket(node, key);
      sendPhase(node, job);
    },
  },
  onRequest: {
    read: (node, { ref, args }) => serve(node, { kind: 'read', ref, ...args }),
    write: (node, { ref, args }) => serve(node, { kind: 'write', ref, ...args }),
  },
  onMessage: {
    KeepAlive(node, { session }, from) {
      renewSession(node, from, session);
    },
    Expired(node, { session }) {
      if (session !== node.durable.session) return;
      if (!node.bug('keeps-expired-session')) node.durable.session += 1;
      const interrupted = [...node.volatile.jobs.values()];
      for (const job of interrupted) {
        // An access may have taken effect, so its request gets no answer.
        if (lacksLock(job)) node.fail(job.call.ref, 'session expired');
        endJob(node, job.call.key);
      }
    },
    Enqueue(node, { ticket }, from) {
      const session = renewSession(node, from, ticket.session);
      if (session === null) return;
      if (ticket.serial > (session.lastSerials[ticket.key] ?? 0)) {
        session.lastSerials[ticket.key] = ticket.serial;
        node.durable.tickets.push(clone(ticket));
      }
      node.send(from, { type: 'Queued', ticket, isFirst: holdsLock(node, ticket) });
    },
    Queued(node, { ticket, isFirst }) {
      const job = jobOf(node, ticket);
      if (job === undefined || !lacksLock(job)) return;
      job.phase = isFirst ? 'accessing' : 'waiting';
      if (isFirst) sendPhase(node, job);
    },
    Access(node, { ticket, value }, from) {
      if (renewSession(node, from, ticket.session) === null || !holdsLock(node, ticket)) return;
      const { values } = node.durable;
      if (value !== null) values[ticket.key] = value;
      node.send(from, { type: 'Accessed', ticket, value: values[ticket.key] ?? null });
    },
    Accessed(node, { ticket, value }) {
      const job = jobOf(node, ticket);
      if (job?.phase !== 'accessing') return;
      if (job.call.kind === 'read') node.reply(job.call.ref, value);
      else node.reply(job.call.ref, null);
      job.phase = 'releasing';
      sendPhase(node, job);
    },
    Release(node, { ticket }, from) {
      if (renewSession(node, from, ticket.session) === null) return;
      removeTickets(node, (queued) => isSameTicket(queued, ticket));
      node.send(from, { type: 'Released', ticket });
    },
    Released(node, { ticket }) {
      if (jobOf(node, ticket) !== undefined) endJob(node, ticket.key);
    },
  },
  bugs,
});
