import type { ProcessId } from '../../engine/history.js';
import type { Operation } from '../history/operation.js';
import { describe, type AnyModel } from '../models/model.js';
import { ValueMap } from '../value-map.js';
import { canonical } from '../values.js';

/**
 * The operations of a history, numbered in invocation order and grouped by client and key. Each subclass handles one
 * data type, and records which updates each read is known to have seen.
 */
export abstract class ClientHistory {
  readonly size: number;
  /** For each operation, its client's number and its position in that client's session. */
  readonly session: Int32Array;
  readonly position: Int32Array;
  readonly key: Int32Array;
  /** For each operation, 1 if it is an update and 0 if it is a read. */
  readonly writes: Uint8Array;
  /** The operations of each client, in session order. */
  readonly sessions: readonly (readonly number[])[];
  readonly keys: readonly string[];
  /**
   * The updates that each read definitely saw. Only the last such update from each client is stored. The entries for
   * read i run from `sources[firstSource[i]]` up to, but excluding, `sources[firstSource[i + 1]]`.
   */
  abstract readonly firstSource: Int32Array;
  abstract readonly sources: Int32Array;
  /** The number of budget steps needed for one pass over all operations and their results. */
  abstract readonly weight: number;
  private readonly writersByKey: readonly (readonly (readonly number[])[])[];

  constructor(
    readonly model: AnyModel,
    readonly operations: readonly Operation[],
    /**
     * The updates excluded from the check: failed updates, and indeterminate updates that no read observed. They are
     * kept to explain a read of an unexpected value.
     */
    readonly leftOut: readonly Operation[],
    isUpdate: (operation: Operation, i: number) => boolean,
  ) {
    const n = (this.size = operations.length);
    this.session = new Int32Array(n);
    this.position = new Int32Array(n);
    this.key = new Int32Array(n);
    this.writes = new Uint8Array(n);
    const sessions = new Map<ProcessId, number>();
    const bySession: number[][] = [];
    const keys = new ValueMap<number>();
    const names: string[] = [];
    for (const [i, operation] of operations.entries()) {
      let s = sessions.get(operation.process);
      if (s === undefined) {
        s = sessions.size;
        sessions.set(operation.process, s);
        bySession.push([]);
      }
      this.session[i] = s;
      this.position[i] = (bySession[s] as number[]).push(i) - 1;
      let k = keys.get(operation.key);
      if (k === undefined) keys.set(operation.key, (k = names.push(keyName(operation)) - 1));
      this.key[i] = k;
      if (isUpdate(operation, i)) this.writes[i] = 1;
    }
    this.sessions = bySession;
    this.keys = names;
    this.writersByKey = this.byKey();
  }

  private byKey(): number[][][] {
    const lists: number[][][] = this.keys.map(() => []);
    for (const ops of this.sessions) {
      for (const i of ops) {
        if (this.writes[i] === 0) continue;
        const list = lists[this.key[i] as number] as number[][];
        const last = list.at(-1);
        if (last !== undefined && this.session[last[0] as number] === this.session[i]) last.push(i);
        else list.push([i]);
      }
    }
    return lists;
  }

  /** Returns the updates of a key as one list per writing client, each in session order. */
  writersOf(key: number): readonly (readonly number[])[] {
    return this.writersByKey[key] ?? [];
  }

  /** Returns the sub-history with only the given operations, or the history itself if it cannot be divided. */
  abstract part(keep: readonly number[]): ClientHistory;

  text(i: number): string {
    return describe(this.model, this.operations[i] as Operation);
  }

  client(i: number): string {
    return `p${(this.operations[i] as Operation).process}`;
  }
}

export function keyName(operation: Operation): string {
  return operation.key === undefined ? '' : canonical(operation.key);
}

/**
 * Returns the last operation in `list` (one client's operations in session order) whose position is below `end`, or -1
 * if there is none.
 */
export function lastBelow(history: ClientHistory, list: readonly number[], end: number): number {
  let low = 0;
  let high = list.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((history.position[list[middle] as number] as number) < end) low = middle + 1;
    else high = middle;
  }
  return low === 0 ? -1 : (list[low - 1] as number);
}
