import { replayRecords } from '../../../../../programs/web/services/redis/append-only-file.js';
import { allCommands } from '../../../../../programs/web/services/redis/commands/all-commands.js';
import type { CommandTable } from '../../../../../programs/web/services/redis/command.js';
import type { Settings } from '../../../../../programs/web/services/redis/config.js';
import type { Environment, Receiver } from '../../../../../programs/web/services/redis/environment.js';
import { encode, fail } from '../../../../../programs/web/services/redis/reply.js';
import { RedisServer, type Command } from '../../../../../programs/web/services/redis/server.js';

/** A parsed reply: its type byte and its text, or its type byte and its elements. */
export type Parsed = string | [type: string, ...elements: Parsed[]];

/** Collects the bytes that a server sends, and parses complete replies. */
export class Inbox {
  readonly replies: Parsed[] = [];
  isClosed = false;
  private buffer = '';

  feed(bytes: string): void {
    this.buffer += bytes;
    for (let next = parse(this.buffer, 0); next !== undefined; next = parse(this.buffer, 0)) {
      this.replies.push(next[0]);
      this.buffer = this.buffer.slice(next[1]);
    }
  }
}

function parse(bytes: string, offset: number): [reply: Parsed, end: number] | undefined {
  const lineEnd = bytes.indexOf('\r\n', offset);
  if (lineEnd < 0) return undefined;
  const [type, line] = [bytes[offset]!, bytes.slice(offset, lineEnd)];
  const size = Number(line.slice(1));
  let end = lineEnd + 2;
  if (!'$=*%~>'.includes(type) || size < 0) return [size < 0 && type === '$' ? 'nil' : line, end];
  if ('$='.includes(type))
    return bytes.length < end + size + 2 ? undefined : [type + bytes.slice(end, end + size), end + size + 2];
  const reply: Parsed = [type];
  for (let missing = type === '%' ? 2 * size : size; missing > 0; missing--) {
    const next = parse(bytes, end);
    if (next === undefined) return undefined;
    reply.push(next[0]);
    end = next[1];
  }
  return [reply, end];
}

export interface LocalConnection {
  readonly inbox: Inbox;
  write(bytes: string): void;
  /** Sends a command, given as words or as an inline command, and returns the replies that have arrived. */
  send(command: string | string[]): Parsed[];
  close(): void;
}

/** The server core outside a simulation, with a clock that only `advance` moves. */
export class LocalServer {
  readonly server: RedisServer;
  readonly records: string[];
  /** The wall times of the snapshots. */
  readonly savedAtMs: number[] = [];
  readonly notChecked = new Set<string>();
  nowMs: number;
  private readonly timers = new Set<{ atMs: number; callback: () => void }>();
  /** Bytes in flight from the primary, and to it. */
  private readonly inFlight: (() => void)[] = [];

  constructor(
    options: Partial<Settings> & {
      nowMs?: number;
      records?: string[];
      primary?: LocalServer;
      commands?: CommandTable<Command>;
      refusesNewerFeatures?: boolean;
    } = {},
  ) {
    const startMs = (this.nowMs = options.nowMs ?? 1_700_000_000_000);
    const records = (this.records = options.records ?? []);
    let seed = 1;
    const env: Environment = {
      file: {
        writeError: null,
        load: (replay) => replayRecords(records.join(''), replay),
        append: (one) => records.push(one),
        flush: (done) => done(),
        sync() {},
        rewrite() {},
        exit: (message) => fail(message),
      },
      dump: {
        load: () => undefined,
        save: () => this.savedAtMs.push(this.nowMs) > 0,
        saveInBackground: (snapshot, done) => env.after(1, 'a sync', () => done(env.dump.save(snapshot))),
      },
      refusesNewerFeatures: options.refusesNewerFeatures ?? true,
      wallMs: () => this.nowMs,
      uptimeMs: () => this.nowMs - startMs,
      random: () => (seed = (seed * 48_271) % 0x7fff_ffff) / 0x7fff_ffff,
      after: (delayMs, _purpose, callback) => {
        const timer = { atMs: this.nowMs + delayMs, callback };
        this.timers.add(timer);
        return () => this.timers.delete(timer);
      },
      connect: (_host, _port, receiver) => {
        const linkTo = (peer: () => Receiver) => ({
          write: (bytes: string) => this.inFlight.push(() => peer().receive(bytes)),
          close: () => this.inFlight.push(() => peer().closed()),
        });
        const accepted = options.primary!.server.accept(
          linkTo(() => receiver),
          'replica:1',
        );
        return linkTo(() => accepted);
      },
      log() {},
      exit() {},
      noteLimit: (limit) => this.notChecked.add(limit),
      reportNotChecked: (check) => this.notChecked.add(check),
      refuse: (what) => new Error(`refused: ${what}`),
    };
    const replicaOf = options.primary && { host: 'primary', port: 6379 };
    this.server = new RedisServer(env, { port: 6379, replicaOf, ...options }, options.commands ?? allCommands());
  }

  connect(): LocalConnection {
    const inbox = new Inbox();
    const link = { write: (bytes: string) => inbox.feed(bytes), close: () => (inbox.isClosed = true) };
    const { receive, closed } = this.server.accept(link, 'client:1');
    const send = (command: string | string[]): Parsed[] => {
      receive(typeof command === 'string' ? `${command}\r\n` : encode(command));
      return inbox.replies.splice(0);
    };
    return { inbox, write: receive, send, close: closed };
  }

  /** Delivers everything between this replica and its primary. */
  catchUp(): void {
    while (this.inFlight.length > 0) this.inFlight.shift()!();
  }

  advance(durationMs: number): void {
    const endMs = this.nowMs + durationMs;
    for (;;) {
      const [timer] = [...this.timers].sort((a, b) => a.atMs - b.atMs);
      if (timer === undefined || timer.atMs > endMs) break;
      this.timers.delete(timer);
      this.nowMs = timer.atMs;
      timer.callback();
    }
    this.nowMs = endMs;
  }

  /** Returns the data of the databases that have any. */
  contents(): unknown[] {
    const databases = [...this.server.databases.values()].filter(({ values }) => values.size > 0);
    return databases
      .sort((a, b) => a.index - b.index)
      .map(({ index, values, deadlines }) => [index, values, deadlines]);
  }
}
