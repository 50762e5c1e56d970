import type { HistoryEvent, Value } from '../../../engine/index.js';
import type { TransactionKind } from '../../../checkers/index.js';
import { chance } from '../random-history.js';

type Step = [f: 'append' | 'w' | 'r', key: string, value: Value];
type Outcome = 'ok' | 'fail' | 'info' | undefined;

interface Client {
  readonly process: number;
  readonly steps: Step[];
  readonly outcome: Outcome;
  /** Half of the indeterminate transactions commit. */
  readonly happens: boolean;
  readonly called: number;
  returned: number;
}

/**
 * The state that transactions read from: the latest state, one older snapshot, a causally closed part of the past, a
 * different old state for each step, or the current value in a store without isolation.
 */
type Store = 'serial' | 'snapshots' | 'forks' | 'loose' | 'steps';

/** The transaction shapes that produce anomalies. Each history mostly uses one of them. */
type Theme = 'any' | 'updates' | 'skew' | 'forks' | 'chains';

/**
 * Generates a small, nearly correct history: 2 to 6 transactions by up to 3 processes on up to 3 keys. The commit order
 * may or may not follow real time. Reads come from a simulated store, and some may then be corrupted.
 */
export function nearlyIsolated(seed: number, kind: TransactionKind): HistoryEvent[] {
  return new Clients(seed, kind).run();
}

class Clients {
  private readonly random: () => number;
  private readonly events: HistoryEvent[] = [];
  private readonly clients: Client[] = [];
  private readonly keys: string[];
  private readonly theme: Theme;
  private readonly keepsSessions: boolean;
  /**
   * The most recently invoked transaction usually returns first, which leaves some transactions running for a long
   * time.
   */
  private readonly nests: boolean;
  private written = 0;

  constructor(
    seed: number,
    private readonly kind: TransactionKind,
  ) {
    this.random = chance(seed);
    this.theme = this.oneOf<Theme>(['any', 'updates', 'skew', 'forks', 'chains']);
    this.keepsSessions = this.random() < 0.5;
    this.nests = this.random() < 0.4;
    this.keys = ['x', 'y', 'z'].slice(0, this.oneOf([1, 2, 2, 2, 3]));
  }

  private below(n: number): number {
    return Math.floor(this.random() * n);
  }

  private oneOf<T>(all: readonly T[]): T {
    return all[this.below(all.length)] as T;
  }

  run(): HistoryEvent[] {
    const ends = this.schedule();
    this.read();
    for (let damages = this.oneOf([0, 0, 0, 1, 1, 2]); damages > 0; damages--) this.damage();
    // The read results are only known at this point.
    for (const [client, at] of ends) this.events[at] = { ...this.events[at]!, value: client.steps };
    return this.events;
  }

  /** Interleaves invocations and returns randomly, and returns the position of each completion. */
  private schedule(): [Client, number][] {
    const ends: [Client, number][] = [];
    const processes = this.oneOf([1, 2, 3, 3, 3]);
    const free = Array.from({ length: processes }, (_, p) => p);
    const running: Client[] = [];
    const all = this.oneOf([2, 3, 4, 4, 5, 5, 6, 6]);
    let next = processes;
    const event = (type: HistoryEvent['type'], { process, steps }: Client): number => {
      const index = this.events.length;
      const value = steps.map(([f, key, what]): Step => [f, key, f === 'r' ? null : what]);
      return this.events.push({ index, time: index, type, process, f: 'txn', value }) - 1;
    };
    while (this.clients.length < all || running.length > 0) {
      if (this.clients.length < all && free.length > 0 && (running.length === 0 || this.random() < 0.5)) {
        const outcome = this.oneOf<Outcome>(['ok', 'ok', 'ok', 'ok', 'ok', 'ok', 'ok', 'ok', 'info', 'fail']);
        const process = free.splice(this.below(free.length), 1)[0]!;
        const client = {
          process,
          steps: this.steps(),
          outcome,
          happens: outcome === 'ok' || this.random() < 0.5,
          called: this.events.length,
          returned: 0,
        };
        this.clients.push(client);
        running.push(client);
        event('invoke', client);
        continue;
      }
      const latest = this.nests && this.random() < 0.8;
      const client = running.splice(latest ? -1 : this.below(running.length), 1)[0]!;
      client.returned = this.events.length;
      const silent = client.outcome === 'info' && this.random() < 0.5;
      const at = silent ? -1 : event(client.outcome as HistoryEvent['type'], client);
      if (client.outcome === 'ok') ends.push([client, at]);
      free.push(client.outcome === 'info' ? next++ : client.process);
    }
    return ends;
  }

  private steps(): Step[] {
    const write = (key: string): Step => [this.kind === 'rw-register' ? 'w' : 'append', key, ++this.written];
    const read = (key: string): Step => ['r', key, null];
    const [one, two = one, ...others] = this.random() < 0.5 ? this.keys : [...this.keys].reverse();
    const key = one as string;
    switch (this.random() < 0.2 ? 'any' : this.theme) {
      case 'updates':
        return [read(key), write(key), ...(this.random() < 0.3 ? [read(key)] : [])];
      case 'skew':
        return [read(key), read(two!), write(this.random() < 0.8 ? key : two!), ...others.map(read)];
      case 'forks':
        if (this.clients.length < 2) return [write(this.keys[this.clients.length % this.keys.length]!)];
        return this.random() < 0.2 ? [write(key)] : [read(key), read(two!), ...others.map(read)];
      case 'chains':
        return this.random() < 0.3 ? [write(key)] : [read(key), this.random() < 0.6 ? write(two!) : read(two!)];
      default:
        return Array.from({ length: 1 + this.below(4) }, () =>
          (this.random() < 0.5 ? write : read)(this.oneOf(this.keys)),
        );
    }
  }

  /** Fills in the reads as a store would. */
  private read(): void {
    const store = this.oneOf<Store>(['serial', 'snapshots', 'snapshots', 'forks', 'forks', 'loose', 'steps']);
    if (store === 'steps') return this.readSteps();
    const disorder = this.oneOf([0, 0, 3, 20]);
    const commits = this.clients.filter(({ outcome, happens }) => outcome !== 'fail' && happens);
    const when = new Map(commits.map((client) => [client, this.moment(client) + (this.random() - 0.5) * disorder]));
    commits.sort((a, b) => when.get(a)! - when.get(b)!);
    const pasts = new Map<Client, ReadonlySet<Client>>();
    for (const [place, client] of commits.entries()) {
      const older = (): number => Math.max(0, place - this.below(4));
      const snapshot = store === 'serial' ? place : older();
      const past = store === 'forks' ? this.fork(client, commits.slice(0, place), pasts) : commits.slice(0, snapshot);
      pasts.set(client, new Set(past));
      for (const [i, step] of client.steps.entries()) {
        if (step[0] !== 'r') continue;
        const seen = store === 'loose' ? commits.slice(0, older()) : past;
        // A list also contains every append before the last visible one.
        const last = seen.findLast(({ steps }) => steps.some(([f, key]) => f !== 'r' && key === step[1]));
        const steps = commits.slice(0, last === undefined ? 0 : commits.indexOf(last) + 1).flatMap((one) => one.steps);
        step[2] = this.versionOf(step[1], [...steps, ...client.steps.slice(0, i)]);
      }
    }
  }

  private moment({ called, returned }: Client): number {
    return called + this.random() * (returned - called);
  }

  /** Executes each step atomically at some point during its transaction, so that each key is linearizable. */
  private readSteps(): void {
    const moments = this.clients.flatMap((client) => {
      const { steps, happens } = client;
      const times = steps.map(() => this.moment(client)).sort((a, b) => a - b);
      return happens ? steps.map((step, i) => ({ step, time: times[i]! })) : [];
    });
    const steps = moments.sort((a, b) => a.time - b.time).map(({ step }) => step);
    for (const [i, step] of steps.entries()) if (step[0] === 'r') step[2] = this.versionOf(step[1], steps.slice(0, i));
  }

  /**
   * Chooses a causally closed set of earlier transactions. It usually includes the session's earlier transactions and
   * the writers of the versions being overwritten.
   */
  private fork(
    client: Client,
    before: readonly Client[],
    pasts: ReadonlyMap<Client, ReadonlySet<Client>>,
  ): readonly Client[] {
    const writes = new Set(client.steps.flatMap(([f, key]) => (f === 'r' ? [] : [key])));
    const careful = this.random() < 0.8;
    const chosen = before.filter((one) => {
      const overwritten = one.steps.some(([f, key]) => f !== 'r' && writes.has(key));
      if ((careful && overwritten) || (this.keepsSessions && one.process === client.process)) return true;
      return this.random() < 0.4;
    });
    return before.filter((one) => chosen.some((other) => other === one || pasts.get(other)?.has(one) === true));
  }

  private versionOf(key: string, steps: readonly Step[]): Value {
    const values = steps.flatMap(([f, of, value]) => (f !== 'r' && of === key ? [value] : []));
    return this.kind === 'rw-register' ? (values.at(-1) ?? null) : values;
  }

  /** Corrupts one read, usually with a value that another transaction wrote. */
  private damage(): void {
    const reads = this.clients.flatMap(({ steps }) => steps.filter(([f]) => f === 'r'));
    if (reads.length === 0) return;
    const read = this.oneOf(reads);
    const writes = this.clients.flatMap(({ steps }) => steps.filter(([f, key]) => f !== 'r' && key === read[1]));
    const value = this.random() < 0.25 || writes.length === 0 ? this.oneOf([null, 99]) : this.oneOf(writes)[2];
    if (this.kind === 'rw-register') read[2] = value;
    else read[2] = this.otherList((read[2] ?? []) as readonly Value[], value);
  }

  private otherList(list: readonly Value[], value: Value): Value {
    const at = this.below(list.length + 1);
    const ways = [
      list.slice(0, -1),
      list.slice(0, at),
      [...list, value],
      [...list.slice(0, at), value, ...list.slice(at)],
    ];
    return this.oneOf([...ways, list.slice(1), [...list].reverse()]).filter((one) => one !== null);
  }
}
