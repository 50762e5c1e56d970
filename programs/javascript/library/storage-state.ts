import type { Plain } from '../../../engine/protocol/shape.js';

/** A record of the journal: the name of a method, and its arguments. */
export type Change =
  | readonly [method: 'set', key: string, value?: Plain]
  | readonly [method: 'append', ...records: Plain[]]
  | readonly [method: 'truncate', length: number];

/** The values and the log of `splitbrain.storage`. Copies share the values and records, so programs must not get hold of them. */
export class StorageState {
  constructor(
    readonly values = new Map<string, Plain>(),
    readonly log: Plain[] = [],
  ) {}

  apply(change: Change): void {
    if (change[0] === 'set') this.values.set(change[1], change[2]);
    else if (change[0] === 'append') this.log.push(...change.slice(1));
    else this.log.splice(change[1]);
  }

  copy(): StorageState {
    return new StorageState(new Map(this.values), [...this.log]);
  }
}
