/**
 * A transaction ID: the epoch of the primary that broadcast the transaction, and a counter within that epoch ([zab]
 * section III: z = ⟨e, c⟩).
 */
export interface Zxid {
  readonly epoch: number;
  readonly counter: number;
}

/** The zxid that precedes all transactions. */
export const ZERO: Zxid = { epoch: 0, counter: 0 };

/** Returns a negative number if `a` precedes `b`, 0 if they are equal, and a positive number otherwise. */
export function compareZxids(a: Zxid, b: Zxid): number {
  return a.epoch - b.epoch || a.counter - b.counter;
}

export function showZxid({ epoch, counter }: Zxid): string {
  return `${epoch}.${counter}`;
}

/** Copies a zxid. Durable and volatile state must not share objects. */
export function copyZxid({ epoch, counter }: Zxid): Zxid {
  return { epoch, counter };
}
