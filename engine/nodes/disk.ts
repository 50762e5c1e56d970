import { getOrInsert } from '../../base/maps.js';
import { DEFAULT_CHOICE, toInteger } from '../random/choices.js';
import type { Distribution } from '../random/distribution.js';
import type { Immutable } from './memento.js';
import { plainEquals } from '../content/plain.js';
import type { StorageFault } from '../protocol/fault-model.js';
import type { Damage } from '../protocol/node.js';
import type { Plain } from '../protocol/shape.js';
import { applied, blank, droppedLocations, flip, isThere, type DamagedLocation, type Durable } from './disk-damage.js';

/** Disk behaviour. Without this configuration, disks are perfect and every write is synced immediately. */
export interface DiskConfig {
  /**
   * The duration of a sync in microseconds. Only one sync runs at a time, and it covers all writes made before it
   * began. Default 0.
   */
  readonly syncLatency?: Distribution;
  /** Allows a crash to lose unsynced writes. Default true. */
  readonly loseUnsynced?: boolean;
  /**
   * The probability that the first write lost in a crash is torn, so that only some of its fields and appended elements
   * survive. Default 0.
   */
  readonly torn?: number;
  /**
   * The probability that a crash treats each field of `durable` as a separate file. Each field then keeps its own prefix
   * of its unsynced writes, so a later write can survive without an earlier one to another field. Default 0.
   */
  readonly reorder?: number;
  /**
   * The probability that a sync reports success without syncing, so that the next crash may lose its writes. Default 0.
   */
  readonly lyingSync?: number;
  /**
   * Holds messages and replies until the durable changes made before them are synced. Default true; false simulates a
   * common bug.
   */
  readonly syncBeforeSend?: boolean;
}

/** The fate of all of a node's unsynced writes, if the crash states one. It overrides the scope and the seed. */
export type UnsyncedWrites = 'lost' | 'kept';

/** The ways in which a crash can treat unsynced writes. */
export type CrashEffect = Exclude<StorageFault, 'slowSyncs' | 'failedSyncs'>;

/** Draws a random number in [0, 1) for one node's disk. `label` names the decision being made. */
export type Draw = (label: string, defaultDraw: number) => number;

/**
 * One node's disk: the persisted state (the image) and the writes that are not yet persisted. Durable states are
 * immutable, so each write is stored as the complete state after that write.
 */
export class Disk {
  static readonly immutable: Immutable = { image: 'itself', writes: 'items', spoiled: 'items' };
  /** True if a crash lost writes that the disk had reported as synced. */
  lostSynced = false;
  /** True if a crash has torn or reordered writes, and no write has reached the disk since. */
  isTorn = false;
  /** The number of writes after the last one of which the latest crash kept anything. */
  lostSuffix = 0;
  /** The effects that crashes have had a chance to have on unsynced writes. */
  readonly crashEffects = new Set<CrashEffect>();
  private writes: Durable[] = [];
  /**
   * True while a sync is running. This is separate from `covered`, because the protocol can request a sync when there
   * are no pending writes.
   */
  private active = false;
  /** The number of `writes` covered by the running sync. */
  private covered = 0;
  /** The number of `writes`, at the start of the list, that the disk falsely reported as synced. */
  private lied = 0;
  /** The number of `writes`, at the start of the list, that a failed sync covered. The next sync skips them. */
  private failed = 0;
  full = false;
  /** The room that programs have made since the disk became full. */
  freedBytes = 0;
  /** Damaged locations. Each stays damaged until it is overwritten. */
  private spoiled: DamagedLocation[] = [];

  constructor(private image: Durable) {}

  get syncing(): boolean {
    return this.active;
  }

  /** The persisted content, including any damage. */
  get content(): Durable {
    return this.withDamage(this.image);
  }

  /** The content that a start would find. It includes the unsynced writes of a killed process. */
  get cached(): Durable {
    return this.withDamage(this.writes.at(-1) ?? this.image);
  }

  private withDamage(state: Durable): Durable {
    return this.spoiled.reduce((damaged, one) => applied(one, damaged), state);
  }

  /** True if a power failure could lose a write. */
  get hasPendingWrites(): boolean {
    return this.writes.length > 0;
  }

  /** True if the next start will find damaged data. */
  get isDamaged(): boolean {
    return this.spoiled.some((one) => isThere(one, this.image));
  }

  /** The last state that the disk reported as synced, truthfully or not. */
  get synced(): Durable {
    return this.lied > 0 ? this.writes[this.lied - 1]! : this.image;
  }

  /** The number of writes not yet reported as synced. */
  get unsynced(): number {
    return this.writes.length - this.lied;
  }

  /** True if there are unsynced writes that the running sync, if any, does not cover. */
  get dirty(): boolean {
    return this.writes.length > Math.max(this.covered, this.lied);
  }

  /** True if the running sync has something to write. */
  get isWriting(): boolean {
    return this.covered > Math.max(this.lied, this.failed);
  }

  write(state: Durable): void {
    this.writes.push(state);
  }

  /** @param later the number of the most recent writes that the sync leaves out */
  beginSync(later = 0): void {
    this.active = true;
    this.covered = Math.max(0, this.writes.length - later);
  }

  endSync(lies: boolean): void {
    this.active = false;
    if (lies) {
      this.lied = this.covered;
    } else {
      const skipped = Math.min(this.failed, this.covered);
      if (skipped > 0) this.drop(this.writes[skipped - 1]!);
      for (let i = skipped; i < this.covered; i++) this.persist(this.writes[i]!);
      this.failed -= skipped;
      this.writes = this.covered === this.writes.length ? [] : this.writes.slice(this.covered);
      this.lied = 0;
    }
    this.covered = 0;
  }

  /**
   * Ends the running sync without writing. Until another sync succeeds, a crash treats its writes as any unsynced ones,
   * so a node that halts at once finds nothing unusual.
   */
  failSync(): void {
    this.active = false;
    this.failed = this.covered;
    this.covered = 0;
  }

  /** Counts a state as persisted, although its changes have not been written. */
  private drop(written: Durable): void {
    const locations = droppedLocations(this.image, written);
    this.persist(written);
    this.spoiled.push(...locations);
  }

  /** The number of locations that a failed sync has dropped since the last start, and that no later write has repaired. */
  get dropped(): number {
    return this.spoiled.filter(({ isDropped }) => isDropped).length;
  }

  /** Ends the running sync of a killed process. Its writes stay in the page cache, where a later crash can lose them. */
  abandonSync(): void {
    this.active = false;
    this.covered = 0;
    this.failed = 0;
    this.lostSuffix = 0;
  }

  /**
   * Simulates a crash: only the image and a random prefix of the unsynced writes survive, or with `reorder` a prefix for
   * each field.
   * @param unsynced replaces the random choices, so that no write is torn or reordered
   * @returns the number of writes that were lost, entirely or in part
   */
  crash(config: DiskConfig, draw: Draw, unsynced?: UnsyncedWrites): number {
    const pending = this.writes;
    const { lied } = this;
    this.abandonSync();
    this.writes = [];
    this.lied = 0;
    if (pending.length === 0) return 0;
    const fate = unsynced ?? (config.loseUnsynced === false ? 'kept' : undefined);
    if (fate !== 'kept') this.crashEffects.add('lostWrites');
    if (fate === undefined && happens('disk.reorder', config.reorder, draw))
      return this.crashEachField(pending, lied, config, draw);
    const survivors =
      fate === undefined
        ? toInteger(draw('disk.survivors', DEFAULT_CHOICE.last), 0, pending.length)
        : { lost: 0, kept: pending.length }[fate];
    if (survivors < lied) this.lostSynced = true;
    for (let i = 0; i < survivors; i++) this.persist(pending[i]!);
    const lost = pending[survivors];
    const keptPart = lost !== undefined && fate === undefined && this.maybeTear(lost, config, draw);
    this.lostSuffix = pending.length - survivors - Number(keptPart);
    return pending.length - survivors;
  }

  /**
   * Keeps a random prefix of each field's changes. For example, if one step fills `data` and the next empties `log`, the
   * disk can keep the old `data` and the empty `log`.
   */
  private crashEachField(pending: readonly Durable[], lied: number, config: DiskConfig, draw: Draw): number {
    this.crashEffects.add('reorderedWrites');
    const lost = new Set<number>();
    let lastKept = -1;
    let isTorn = false;
    for (const [field, changes] of changesByField(this.image, pending)) {
      const survivors = toInteger(draw(`disk.survivors-of ${field}`, DEFAULT_CHOICE.last), 0, changes.length);
      for (const write of changes.slice(0, survivors)) {
        this.persist(withField(this.image, field, pending[write]!));
        lastKept = Math.max(lastKept, write);
      }
      const firstLost = changes[survivors];
      if (firstLost === undefined) continue;
      for (const write of changes.slice(survivors)) lost.add(write);
      if (firstLost < lied) this.lostSynced = true;
      if (this.maybeTear(withField(this.image, field, pending[firstLost]!), config, draw)) {
        lastKept = Math.max(lastKept, firstLost);
        isTorn = true;
      }
    }
    this.lostSuffix = pending.length - 1 - lastKept;
    this.isTorn ||= isTorn || [...lost].some((write) => write <= lastKept);
    return lost.size;
  }

  /** Tears a lost write with the probability `config.torn`, and returns true if some of that write reaches the disk. */
  private maybeTear(lost: Durable, config: DiskConfig, draw: Draw): boolean {
    if (!happens('disk.torn', config.torn, draw)) return false;
    this.crashEffects.add('tornWrites');
    const before = this.image;
    this.persist(this.tear(before, lost, draw));
    this.isTorn = true;
    return !plainEquals(this.image, before);
  }

  /**
   * Returns the disk content and the damage that a node finds when it restarts. Damage is reported on every start until
   * the location has been overwritten and synced, because a repair can itself be lost in a crash.
   */
  recover(): { readonly durable: Durable; readonly damage: readonly Damage[] } {
    const latest = this.writes.at(-1) ?? this.image;
    const found = this.spoiled.filter((one) => isThere(one, this.image) || isThere(one, latest));
    const reported = found.filter((one) => one.noticed && isThere(one, latest));
    this.image = this.content;
    this.writes = this.writes.map((write) => this.withDamage(write));
    // An old value that a failed sync has left is now simply the disk's content.
    this.spoiled = found
      .filter(({ isDropped, noticed }) => !isDropped || noticed)
      .map(({ damage, after, noticed }) => ({ damage, before: after, after, noticed }));
    return { durable: this.writes.at(-1) ?? this.image, damage: reported.map((one) => one.damage) };
  }

  wipe(fresh: Durable): void {
    this.image = fresh;
    this.writes = [];
    this.lied = 0;
    this.isTorn = false;
    this.spoiled = [];
  }

  /** Persists a write. */
  private persist(image: Durable): void {
    this.image = image;
    this.isTorn = false;
    if (this.spoiled.length > 0) this.spoiled = this.spoiled.filter((one) => isThere(one, image));
  }

  /**
   * Damages one location on the disk. The node cannot detect the damage before its next start, and never detects it if
   * the location is overwritten first.
   * @param only the field to damage; by default a random field
   * @returns the path of the damaged location, or null if there was nothing to damage
   */
  spoil(kind: 'corrupt' | 'misdirected' | 'unreadable', noticed: boolean, draw: Draw, only?: string): string | null {
    const unit = this.pickUnit(draw, kind === 'misdirected' ? 2 : 1, only);
    if (unit === null) return null;
    const { field, index } = unit;
    const items = this.image[field] as readonly Plain[];
    const before = index === undefined ? this.image[field] : items[index];
    let after: Plain;
    if (kind === 'misdirected') after = items[(index! + 1) % items.length];
    else after = kind === 'unreadable' ? blank(before) : flip(before, draw('disk.bit', DEFAULT_CHOICE.middle));
    const damage = index === undefined ? { field, kind } : { field, index, kind };
    // An unreadable location is detected even without a checksum.
    this.spoiled.push({ damage, before, after, noticed: noticed || kind === 'unreadable' });
    return index === undefined ? field : `${field}[${index}]`;
  }

  private pickUnit(draw: Draw, itemsMin: number, only?: string): { field: string; index?: number } | null {
    const fields = Object.keys(this.image).filter((field) => {
      if (only !== undefined && field !== only) return false;
      const value = this.image[field];
      return itemsMin === 1
        ? !Array.isArray(value) || value.length > 0
        : Array.isArray(value) && value.length >= itemsMin;
    });
    if (fields.length === 0) return null;
    const field = fields[toInteger(draw('disk.field', 0), 0, fields.length - 1)]!;
    const value = this.image[field];
    return Array.isArray(value) ? { field, index: toInteger(draw('disk.element', 0), 0, value.length - 1) } : { field };
  }

  /**
   * Simulates a torn write. Each changed field is independently written or not. If elements were appended to an array,
   * only a prefix of them is written, followed by one half-written element.
   */
  private tear(before: Durable, after: Durable, draw: Draw): Durable {
    const torn: Record<string, Plain> = { ...before };
    for (const field of Object.keys(after)) {
      const old = before[field];
      const now = after[field];
      if (plainEquals(old, now)) continue;
      if (Array.isArray(old) && Array.isArray(now) && isAppend(old, now)) {
        const there = toInteger(draw('disk.torn-elements', 0), 0, now.length - old.length);
        const items = now.slice(0, old.length + there);
        if (items.length < now.length) {
          const half = blank(now[items.length] as Plain);
          this.spoiled.push({
            damage: { field, index: items.length, kind: 'torn' },
            before: half,
            after: half,
            noticed: true,
          });
          items.push(half);
        }
        torn[field] = items;
      } else if (draw('disk.torn-field', 0) >= 0.5) {
        torn[field] = now;
      }
    }
    return torn;
  }
}

/** Draws nothing if the probability is not configured, so that a run without it keeps its choices. */
function happens(label: string, probability: number | undefined, draw: Draw): boolean {
  return probability !== undefined && draw(label, DEFAULT_CHOICE.last) < probability;
}

/** Returns, for each field that the writes change, the indexes of the writes that change it. */
function changesByField(image: Durable, writes: readonly Durable[]): Map<string, number[]> {
  const changes = new Map<string, number[]>();
  for (const [index, after] of writes.entries()) {
    const before = writes[index - 1] ?? image;
    for (const field of Object.keys({ ...before, ...after }))
      if (!plainEquals(before[field], after[field])) getOrInsert(changes, field, () => []).push(index);
  }
  return changes;
}

/** Returns the image with one field as the write left it. The write may have deleted the field. */
function withField(image: Durable, field: string, write: Durable): Durable {
  if (Object.hasOwn(write, field)) return { ...image, [field]: write[field] };
  return Object.fromEntries(Object.entries(image).filter(([name]) => name !== field));
}

function isAppend(old: readonly Plain[], now: readonly Plain[]): boolean {
  return now.length > old.length && old.every((item, i) => item === now[i] || plainEquals(item, now[i]));
}
