// A login service with rotating tokens. Servers cache the live sessions, and poll the database for revocations. The
// database holds its answers until every subscriber has confirmed the earlier revocations, and drops a silent
// subscriber, whose cache is out of use by then. Deviations: the id of a device names its session, sessions never
// expire, and a password stands for its hash.
import { clone, defineProtocol, ms, type Node, type NodeId, type RequestRef } from 'splitbrain';
import { bugs } from './bugs.js';
import type { Answer, Job, LoginSessions, Session, Token, Write } from './shape.js';

type Self = Node<LoginSessions>;

const DATABASE = 'db' as NodeId;
const FIRST_PASSWORD = 'red';
const HASHING = ms(15);
const POLL_PERIOD = ms(50);
const SUBSCRIPTION = ms(300);
/** The server's clock may be 20% slow, and the database's 20% fast. */
const VALIDITY = 0.6 * SUBSCRIPTION;

function newId({ id, durable, volatile }: Self): string {
  volatile.ids += 1;
  return `${id}.${durable.boots}.${volatile.ids}`;
}

function begin(node: Self, job: Job): string {
  const call = newId(node);
  node.volatile.jobs[call] = job;
  return call;
}

/** Ends a call. Returns its job, or undefined if the call has ended before. */
function finish({ volatile }: Self, call: string): Job | undefined {
  const job = clone(volatile.jobs[call]);
  delete volatile.jobs[call];
  return job;
}

function find(node: Self, job: Exclude<Job, { kind: 'write' }>): void {
  const session = job.kind === 'login' ? job.session : job.token.session;
  node.send(DATABASE, { type: 'Find', call: begin(node, job), user: job.user, session });
}

function submit(node: Self, ref: RequestRef<LoginSessions>, write: Write): void {
  node.send(DATABASE, { type: 'Write', call: begin(node, { ref, kind: 'write' }), write });
}

function poll(node: Self): void {
  const { epoch, revision } = node.volatile;
  node.send(DATABASE, { type: 'Poll', boot: node.durable.boots, sentAt: node.monotonic(), epoch, revision });
}

function mayRefresh(node: Self, token: Token, session: Session): boolean {
  const isFromBeforeStart = session.issuedAt <= (node.volatile.startedAt ?? 0);
  return token.serial === session.serial || (isFromBeforeStart && node.bug('restart-allows-reuse'));
}

function issue({ durable }: Self, user: string, token: Token): Token {
  durable.sessions[token.session] = { user, serial: token.serial, issuedAt: durable.writes.size };
  return token;
}

function revoke({ durable }: Self, session: number): void {
  if (durable.sessions[session] === undefined) return;
  delete durable.sessions[session];
  durable.revoked.push(session);
}

function execute(node: Self, write: Write): Token | boolean {
  const { passwords, sessions } = node.durable;
  switch (write.kind) {
    case 'create': {
      const isCurrent = write.password === (passwords[write.user] ?? FIRST_PASSWORD);
      if (!isCurrent && !node.bug('login-outlives-reset')) return false;
      return issue(node, write.user, { session: write.session, serial: 0 });
    }
    case 'rotate': {
      const { session, serial } = write.token;
      const stored = sessions[session];
      const isAllowed = stored === undefined ? node.bug('refresh-revives-session') : stored.serial === serial;
      return isAllowed && issue(node, write.user, { session, serial: serial + 1 });
    }
    case 'end':
      revoke(node, write.session);
      return true;
    case 'reset':
      passwords[write.user] = write.password;
      for (const [session, { user }] of Object.entries(sessions)) {
        if (user === write.user) revoke(node, Number(session));
      }
      return true;
  }
}

function release(node: Self): void {
  const { held } = node.volatile;
  const confirmed = Math.min(...Object.values(node.durable.subscribers).map(({ revision }) => revision));
  while (held.length > 0 && held[0]!.answer.revision <= confirmed) {
    const { to, answer } = clone(held[0]!);
    held.shift();
    node.send(to, answer);
  }
}

function hold(node: Self, to: NodeId, answer: Answer): void {
  node.volatile.held.push({ to, answer });
  release(node);
}

export const loginSessions = defineProtocol<LoginSessions>({
  name: 'login-sessions',
  durable: () => ({
    boots: 0,
    passwords: {},
    sessions: {},
    revoked: [],
    writes: new Set(),
    epochs: 0,
    subscribers: {},
  }),
  volatile: () => ({
    held: [],
    ids: 0,
    jobs: {},
    cache: new Set(),
    epoch: 0,
    revision: 0,
    validUntil: 0,
    startedAt: null,
  }),
  onStart(node) {
    node.durable.boots += 1;
    if (node.id !== DATABASE) return node.setTimer('poll', node.random.integer('first poll', 1, POLL_PERIOD));
    for (const server of Object.keys(node.durable.subscribers)) {
      node.setTimer('drop', SUBSCRIPTION, server as NodeId, server);
    }
  },
  onRequest: {
    login(node, { ref, args: { key, password, device } }) {
      find(node, { ref, kind: 'login', user: key, password, session: device });
    },
    validate(node, { ref, args: { key, token } }) {
      const { cache, epoch, validUntil } = node.volatile;
      const isSubscribed = epoch > 0 && node.monotonic() < validUntil;
      if (isSubscribed && cache.has(token.session)) node.reply(ref, true);
      else find(node, { ref, kind: 'validate', user: key, token: clone(token) });
    },
    refresh(node, { ref, args: { key, token } }) {
      find(node, { ref, kind: 'refresh', user: key, token: clone(token) });
    },
    logout(node, { ref, args: { token } }) {
      submit(node, ref, { kind: 'end', session: token.session });
    },
    resetPassword(node, { ref, args: { key, password } }) {
      node.setTimer('hashed', HASHING, { ref, write: { kind: 'reset', user: key, password } }, newId(node));
    },
  },
  onTimer: {
    poll(node) {
      poll(node);
      node.setTimer('poll', POLL_PERIOD);
    },
    drop(node, server) {
      delete node.durable.subscribers[server];
      release(node);
    },
    hashed(node, { ref, write }) {
      submit(node, ref, clone(write));
    },
  },
  onMessage: {
    Find(node, { call, user, session }, from) {
      const { passwords, sessions, revoked } = node.durable;
      const found = { password: passwords[user] ?? FIRST_PASSWORD, session: clone(sessions[session] ?? null) };
      hold(node, from, { type: 'Found', call, revision: revoked.length, ...found });
    },
    Found(node, { call, revision, password, session }) {
      const job = finish(node, call);
      if (job === undefined || job.kind === 'write') return;
      const { ref, user } = job;
      if (job.kind === 'login') {
        if (job.password !== password) return node.reply(ref, false);
        const write: Write = { kind: 'create', user, password, session: job.session };
        return node.setTimer('hashed', HASHING, { ref, write }, call);
      }
      if (session === null) return node.reply(ref, false);
      if (job.kind === 'validate') {
        // A revocation may have overtaken an older answer.
        if (revision >= node.volatile.revision) node.volatile.cache.add(job.token.session);
        return node.reply(ref, true);
      }
      if (!mayRefresh(node, job.token, session)) return node.reply(ref, false);
      submit(node, ref, { kind: 'rotate', user, token: { session: job.token.session, serial: session.serial } });
    },
    Write(node, { call, write }, from) {
      const { writes, revoked } = node.durable;
      if (writes.has(call)) return;
      writes.add(call);
      const result = execute(node, write);
      hold(node, from, { type: 'Written', call, revision: revoked.length, result });
    },
    Written(node, { call, result }) {
      const job = finish(node, call);
      if (job !== undefined) node.reply(job.ref, clone(result));
    },
    Poll(node, { boot, sentAt, epoch, revision }, from) {
      const { durable } = node;
      const { subscribers, revoked, writes } = durable;
      if (subscribers[from] === undefined) {
        durable.epochs += 1;
        subscribers[from] = { epoch: durable.epochs, revision: revoked.length };
      }
      const subscriber = subscribers[from];
      if (epoch === subscriber.epoch && revision > subscriber.revision) subscriber.revision = revision;
      node.setTimer('drop', SUBSCRIPTION, from, from);
      const news = { revision: revoked.length, sessions: revoked.slice(subscriber.revision), writes: writes.size };
      node.send(from, { type: 'Revoked', boot, sentAt, epoch: subscriber.epoch, ...news });
      release(node);
    },
    Revoked(node, { boot, sentAt, epoch, revision, sessions, writes }) {
      const { volatile } = node;
      if (boot !== node.durable.boots || epoch < volatile.epoch) return;
      const isNewEpoch = epoch > volatile.epoch;
      const keepsCache = volatile.epoch > 0 && node.bug('rejoins-with-old-cache');
      if (isNewEpoch && !keepsCache) volatile.cache.clear();
      for (const session of sessions) volatile.cache.delete(session);
      volatile.validUntil = isNewEpoch ? sentAt + VALIDITY : Math.max(volatile.validUntil, sentAt + VALIDITY);
      volatile.epoch = epoch;
      volatile.startedAt ??= writes;
      if (revision <= volatile.revision) return;
      volatile.revision = revision;
      poll(node);
    },
  },
  role: ({ id }) => ({ name: id === DATABASE ? 'database' : 'server' }),
  bugs,
});
