import { getOrInsert } from '../../../../base/maps.js';
import type { Plain } from '../../../../engine/index.js';

/** A statement that a database has run, or a command of Redis, whose key counts as a table. */
export interface TableAccess {
  /** The id of its delivery. */
  readonly event: number;
  /** The id of its reply, which comes later if it waits for a lock or for its commit. */
  readonly done?: number;
  readonly command: string;
  readonly tables: readonly string[];
  readonly connection: Plain;
  /** Identifies the client's operation for which it was sent or, without one, the connection. */
  readonly actor: string;
  /** The name of that client, or of the node that sent the statement. */
  readonly name: string;
}

/** A write, and the same actor's last read of that table. */
interface CheckedWrite {
  readonly read: TableAccess;
  readonly write: TableAccess;
}

export type Race = readonly [first: CheckedWrite, second: CheckedWrite];

const WRITE = /^(INSERT|UPDATE|DELETE|MERGE)$/;
const BOUNDARY = /^(BEGIN|COMMIT|ROLLBACK)$/;
const KEY_READ = /GET|EXISTS|ISMEMBER|CARD|LEN/;

export function writtenTable({ command, tables }: TableAccess): string | undefined {
  return WRITE.test(command) ? tables[0] : undefined;
}

/**
 * Finds the first check-then-act race on each table: two actors read the table and then write it, and neither read
 * could see the other's write. For example, two servers find no row for a lock, and each inserts one.
 */
export function racesAmong(accesses: readonly TableAccess[]): Race[] {
  const races = racesOfActors(accesses);
  if (races.length > 0) return races;
  // One step may continue two requests, whose statements then seem to belong to the same operation.
  return racesOfActors(
    accesses.map((one) => ({ ...one, actor: JSON.stringify([one.actor, one.connection]), name: 'another session' })),
  );
}

/**
 * Finds the first race on each key of Redis, such as GET, GET, SET, SET. Requests share one connection and often one
 * packet, so only the order of the commands can show that there were two of them.
 */
export function racesOnKeys(commands: readonly TableAccess[]): Race[] {
  return [...Map.groupBy(commands, ({ tables }) => tables[0]).values()].flatMap((same) => {
    const isPair = (i: number, isRead: boolean): boolean =>
      same[i]!.command === same[i + 1]!.command && KEY_READ.test(same[i]!.command) === isRead;
    const start = same.slice(3).findIndex((_, i) => isPair(i, true) && isPair(i + 2, false));
    const checked = (i: number): CheckedWrite => ({
      read: same[i]!,
      write: { ...same[i + 2]!, name: 'another request' },
    });
    return start < 0 ? [] : [[checked(start), checked(start + 1)] as const];
  });
}

function racesOfActors(accesses: readonly TableAccess[]): Race[] {
  const races = new Map<string, Race>();
  const reads = new Map<string, Map<string, TableAccess>>();
  const writes = new Map<string, (CheckedWrite & { readonly visibleFrom: number })[]>();
  const ends = transactionEnds(accesses);
  for (const access of accesses) {
    const own = getOrInsert(reads, access.actor, () => new Map<string, TableAccess>());
    const table = writtenTable(access);
    if (table === undefined) {
      for (const name of access.tables) own.set(name, access);
      continue;
    }
    const [read, end = access] = [own.get(table), ends.get(access)];
    own.delete(table);
    if (read === undefined || races.has(table)) continue;
    const earlier = getOrInsert(writes, table, () => []);
    const unseen = earlier.findLast(
      ({ write, visibleFrom }) => write.actor !== access.actor && visibleFrom > read.event,
    );
    if (unseen !== undefined) races.set(table, [unseen, { read, write: access }]);
    if (end.command !== 'ROLLBACK') earlier.push({ read, write: access, visibleFrom: end.done ?? end.event });
  }
  return [...races.values()];
}

/** Maps each statement inside a transaction to its COMMIT or ROLLBACK. */
function transactionEnds(accesses: readonly TableAccess[]): Map<TableAccess, TableAccess> {
  const ends = new Map<TableAccess, TableAccess>();
  const next = new Map<Plain, TableAccess>();
  for (const access of accesses.toReversed()) {
    const boundary = next.get(access.connection);
    if (BOUNDARY.test(access.command)) next.set(access.connection, access);
    else if (boundary !== undefined && boundary.command !== 'BEGIN') ends.set(access, boundary);
  }
  return ends;
}
