// Throughout this folder, binary data is held in strings with one character per byte (Latin-1). Such strings can be
// keys of a Map, and `<` orders them as memcmp does.

import type { Limit } from '../../../javascript/process/limits.js';

/** Converts text to its UTF-8 bytes. */
export const toBytes = (text: string): string => Buffer.from(text).toString('latin1');
/** Decodes UTF-8 bytes. */
export const toText = (bytes: string): string => Buffer.from(bytes, 'latin1').toString();

/** The sending side of a connection. */
export interface Link {
  write(bytes: string): void;
  close(): void;
}

/** The receiving side of a connection. */
export interface Receiver {
  receive(bytes: string): void;
  closed(): void;
}

/** The append-only file. A record is a snapshot or a batch of effects, in the format of the replication stream. */
export interface Persistence {
  /** The reason why the last write failed, until a later attempt succeeds. */
  readonly writeError: string | null;
  /** Passes each stored record to `replay`, which throws if the record is damaged. */
  load(replay: (record: string[]) => void): void;
  /** Buffers an encoded record. */
  append(record: string): void;
  /** Writes the buffered records, and calls `done` as soon as replies may be sent. */
  flush(done: () => void): void;
  /** Writes and syncs everything at once, as Redis does before it shuts down. */
  sync(): void;
  /** Replaces all records, durably. */
  rewrite(snapshot: string[]): void;
  /** Ends the process because of a disk error. */
  exit(message: string): never;
}

/** The dump file, which holds one FULLRESYNC record. */
export interface SnapshotStorage {
  /** Returns undefined if there is no file. A damaged file ends the process. */
  load(): string[] | undefined;
  /** Replaces the file, durably, and returns false after a disk error. */
  save(snapshot: string[]): boolean;
  /** Like `save`, but calls `done` later. It returns a function that abandons the attempt. */
  saveInBackground(snapshot: string[], done: (isSaved: boolean) => void): () => void;
}

/** Everything that the server needs from its surroundings. */
export interface Environment {
  readonly file?: Persistence | undefined;
  readonly dump: SnapshotStorage;
  /** If false, a feature of a later version gets the error reply of Redis 7.0. */
  readonly refusesNewerFeatures: boolean;
  wallMs(): number;
  uptimeMs(): number;
  /** Returns a number in [0, 1). */
  random(): number;
  /** Starts a timer, and returns a function that cancels it. `purpose` names the timer in traces. */
  after(delayMs: number, purpose: string, callback: () => void): () => void;
  connect(host: string, port: number, receiver: Receiver): Link;
  log(line: string): void;
  /** Ends the process with status 0. */
  exit(): void;
  /** Lists a difference from Redis as not checked in the run's result. */
  noteLimit(limit: Extract<Limit, `Redis ${string}`>): void;
  /** Like `noteLimit`, for a difference whose description varies. */
  reportNotChecked(check: string, reason: string): void;
  /** Returns the error to throw when a client uses a feature of Redis that this server lacks. */
  refuse(what: string, advice: string): Error;
}
