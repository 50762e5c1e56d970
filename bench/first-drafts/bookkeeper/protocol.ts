// BookKeeper (Junqueira, Kelly and Reed, "Durability with BookKeeper", 2013) as the write-ahead log of a key-value
// store. The metadata node stands for ZooKeeper: it stores the list of ledgers, and names one writer as the owner. A
// new owner fences, recovers and closes the last ledger, replays the log, and then writes a ledger of its own.
import {
  clone,
  defineProtocol,
  invariant,
  ms,
  type Invariant,
  type Node,
  type NodeId,
  type RequestRef,
} from 'splitbrain';
import { COVERAGE, META, type BookKeeper, type Command, type Session, type StoredLedger } from './shape.js';
import {
  add,
  apply,
  confirm,
  currentLedger,
  drive,
  ledgerId,
  nextEntry,
  replaceSlowBookie,
  takeOver,
} from './writer.js';

const TICK = ms(50);
const OWNER_TIMEOUT = ms(200);

function storedLedger(node: Node<BookKeeper>, ledger: number): StoredLedger {
  const { stored } = node.durable;
  if (!stored.has(ledger)) stored.set(ledger, { fenced: false, lastAddConfirmed: -1, entries: new Map() });
  return stored.get(ledger)!;
}

/** Returns the writer's session if it is working on this ledger, and the bookie is in the ledger's ensemble. */
function sessionFor(node: Node<BookKeeper>, ledger: number, bookie: NodeId): Session | null {
  const { session } = node.volatile;
  if (session === null || ledgerId(session) !== ledger) return null;
  return currentLedger(session).ensemble.includes(bookie) ? session : null;
}

function submit(node: Node<BookKeeper>, ref: RequestRef<BookKeeper>, command: Command): void {
  const { session, owner } = node.volatile;
  if (session?.phase === 'writing') add(node, session, command, ref);
  else if (owner === null || owner === node.id) node.fail(ref, 'no open ledger');
  else node.redirect(ref, owner);
}

const noTruncation: Invariant<BookKeeper> = invariant({
  name: 'No Truncation',
  says: 'A closed ledger includes every entry that its writer has confirmed.',
  memory: () => ({ confirmed: new Map<number, number>(), closed: new Map<number, number>() }),
  afterStep({ confirmed, closed }, node) {
    if (!node.up) return null;
    const { session } = node.volatile;
    if (session?.phase === 'writing' && session.lastAddConfirmed >= 0) {
      confirmed.set(session.metadata.ledgers.length - 1, session.lastAddConfirmed);
    }
    for (const [ledger, { lastEntry }] of node.synced.metadata.ledgers.entries()) {
      if (lastEntry !== null) closed.set(ledger, lastEntry);
    }
    for (const [ledger, lastEntry] of closed) {
      const entry = confirmed.get(ledger) ?? -1;
      if (entry > lastEntry) return `ledger ${ledger} is closed at entry ${lastEntry}, but ${entry} was confirmed`;
    }
    return null;
  },
});

export const bookkeeper = defineProtocol<BookKeeper>({
  name: 'bookkeeper',
  durable: () => ({ metadata: { version: 0, author: null, ledgers: [] }, stored: new Map(), sessions: 0 }),
  volatile: () => ({ owner: null, ownerHeardAt: 0, session: null }),
  role(node) {
    if (node.id === META) return { name: 'metadata' };
    if (node.id.startsWith('b')) return { name: 'bookie' };
    const { session } = node.volatile;
    if (session === null) return { name: 'standby' };
    return { name: session.phase === 'writing' ? 'writer' : 'recovering' };
  },
  onStart(node) {
    if (node.bug('forgets-fence')) for (const stored of node.durable.stored.values()) stored.fenced = false;
    if (node.id.startsWith('w')) node.setTimer('tick', TICK);
  },
  onTimer: {
    tick(node) {
      node.setTimer('tick', TICK);
      node.send(META, { type: 'Heartbeat' });
      const { session } = node.volatile;
      if (session === null) return;
      drive(node, session);
      replaceSlowBookie(node, session);
    },
  },
  onRequest: {
    read: (node, { ref, args }) => submit(node, ref, { key: args.key, value: null }),
    write: (node, { ref, args }) => submit(node, ref, { key: args.key, value: args.value }),
  },
  onMessage: {
    Heartbeat(node, _, from) {
      const { volatile } = node;
      if (volatile.owner === null || node.monotonic() - volatile.ownerHeardAt > OWNER_TIMEOUT) volatile.owner = from;
      if (volatile.owner === from) volatile.ownerHeardAt = node.monotonic();
      node.send(from, { type: 'Owner', owner: volatile.owner, metadata: node.durable.metadata });
    },
    Owner(node, { owner, metadata }) {
      node.volatile.owner = owner;
      if (owner !== node.id) node.volatile.session = null;
      else if (node.volatile.session === null) takeOver(node, clone(metadata));
    },
    Update(node, { metadata }, from) {
      const { durable } = node;
      if (metadata.version === durable.metadata.version + 1) durable.metadata = clone(metadata);
      // A retransmission of the latest update succeeds again.
      const ok = durable.metadata.version === metadata.version && durable.metadata.author === metadata.author;
      node.send(from, { type: 'Updated', version: metadata.version, author: metadata.author, ok });
    },
    Updated(node, { version, author, ok }) {
      const { session } = node.volatile;
      if (session?.metadata.version !== version || session.metadata.author !== author || !session.updating) return;
      if (ok) {
        session.updating = false;
        drive(node, session);
        confirm(node, session);
      } else {
        node.volatile.session = null;
      }
    },
    Add(node, { ledger, entry, command, lastAddConfirmed, recovery }, from) {
      const stored = storedLedger(node, ledger);
      const ok = recovery || !stored.fenced;
      if (ok) {
        stored.entries.set(entry, clone(command));
        stored.lastAddConfirmed = Math.max(stored.lastAddConfirmed, lastAddConfirmed);
      }
      node.send(from, { type: 'Added', ledger, entry, ok });
    },
    Added(node, { ledger, entry, ok }, from) {
      const session = sessionFor(node, ledger, from);
      if (session === null) return;
      if (ok) {
        session.pending.find((pending) => pending.entry === entry)?.acks.add(from);
        confirm(node, session);
      } else if (session.phase === 'writing') {
        node.volatile.session = null;
      }
    },
    Fence(node, { ledger }, from) {
      const stored = storedLedger(node, ledger);
      stored.fenced = true;
      node.send(from, { type: 'Fenced', ledger, lastAddConfirmed: stored.lastAddConfirmed });
    },
    Fenced(node, { ledger, lastAddConfirmed }, from) {
      const session = sessionFor(node, ledger, from);
      if (session?.phase !== 'fencing' || session.updating) return;
      session.lastAddConfirmed = Math.max(session.lastAddConfirmed, lastAddConfirmed);
      session.answered.add(from);
      if (session.answered.size < COVERAGE) return;
      session.phase = 'reading';
      session.answered.clear();
      drive(node, session);
    },
    RecoveryRead(node, { ledger, entry }, from) {
      const stored = storedLedger(node, ledger);
      if (!node.bug('recovery-read-does-not-fence')) stored.fenced = true;
      node.send(from, { type: 'RecoveryEntry', ledger, entry, command: stored.entries.get(entry) ?? null });
    },
    RecoveryEntry(node, { ledger, entry, command }, from) {
      const session = sessionFor(node, ledger, from);
      if (session?.phase !== 'reading' || entry !== nextEntry(session)) return;
      if (command !== null) {
        add(node, session, clone(command), null);
        session.answered.clear();
        return drive(node, session);
      }
      session.answered.add(from);
      if (session.answered.size < COVERAGE) return;
      session.phase = 'closing';
      confirm(node, session);
    },
    Read(node, { ledger, entry }, from) {
      const entries = node.durable.stored.get(ledger)?.entries;
      const commands: Command[] = [];
      let command = entries?.get(entry);
      while (command !== undefined) {
        commands.push(command);
        command = entries?.get(entry + commands.length);
      }
      if (commands.length > 0) node.send(from, { type: 'Entries', ledger, entry, commands });
    },
    Entries(node, { ledger, entry, commands }) {
      const { session } = node.volatile;
      if (session?.phase !== 'replaying' || session.updating) return;
      const { replayed, metadata } = session;
      if (replayed.ledger !== ledger || replayed.entry !== entry) return;
      const lastEntry = metadata.ledgers[ledger]?.lastEntry ?? -1;
      for (const command of commands.slice(0, lastEntry + 1 - entry)) {
        apply(session, command);
        replayed.entry += 1;
      }
      drive(node, session);
    },
  },
  invariants: [noTruncation],
  bugs: {
    'update-matched-by-writer': {
      summary:
        'A metadata update is identified by its version and writer, so a new session takes the success of an ' +
        "earlier session's different update for its own. " +
        'Origin: first version, found by fuzzing.',
      property: 'No Truncation',
    },
    'recovery-read-does-not-fence': {
      summary:
        'Only the read of the last confirmed entry fences a bookie, so another bookie can deny having an entry ' +
        'and then accept it. ' +
        'Origin: published, https://github.com/apache/bookkeeper/issues/2614.',
      property: 'No Truncation',
    },
    'counts-replaced-bookie': {
      summary:
        'After an ensemble change, pending adds keep the acknowledgements of the replaced bookie. ' +
        'Origin: planted.',
      property: 'No Truncation',
    },
    'forgets-fence': {
      summary: 'A bookie keeps its fences only in memory. ' + 'Origin: planted.',
      property: 'No Truncation',
    },
  },
});
