import { NONE, type Move, type Part } from '../transition-system.js';
import type { Renaming } from './deep-copy.js';
import { hashOf, type Hash } from './encoding.js';
import type { Step } from './step.js';

/** The behaviour of the parts of one kind, such as node states or messages. */
export interface PartKind<T> {
  /** Unique within a model. */
  readonly name: string;
  /** Values with the same encoding are one part, and the first of them represents the others. */
  encode(value: T): string;
  moves?(value: T, part: Part): readonly Move<Step>[];
  receiver?(value: T): number;
  deliveries?(value: T, part: Part, receiver: Part): readonly Move<Step>[];
  /** Needed only by values that contain part numbers, functions or class instances. */
  rename?(value: T, renaming: Renaming): T;
  export?(value: T): unknown;
  import?(contents: unknown): T;
}

interface Entry {
  readonly table: PartTable<unknown>;
  readonly value: unknown;
  readonly hash: Hash;
  images: Map<Renaming, Part> | null;
}

/** Numbers the parts of states. Numbers depend on the order of discovery, but hashes depend only on contents. */
export class Parts {
  readonly entries: Entry[] = [];
  private readonly tables = new Map<string, PartTable<unknown>>();

  define<T>(kind: PartKind<T>): PartTable<T> {
    const table = new PartTable(this, kind);
    this.tables.set(kind.name, table);
    return table;
  }

  moves(part: Part): readonly Move<Step>[] {
    const { table, value } = this.entries[part]!;
    return table.kind.moves?.(value, part) ?? [];
  }

  receiverOf(part: Part): number {
    const { table, value } = this.entries[part]!;
    return table.kind.receiver?.(value) ?? NONE;
  }

  deliveries(part: Part, receiver: Part): readonly Move<Step>[] {
    const { table, value } = this.entries[part]!;
    return table.kind.deliveries?.(value, part, receiver) ?? [];
  }

  hash(part: Part): Hash {
    return this.entries[part]!.hash;
  }

  rename(part: Part, renaming: Renaming): Part {
    const { table, value } = this.entries[part]!;
    const images = (this.entries[part]!.images ??= new Map<Renaming, Part>());
    let image = images.get(renaming);
    if (image === undefined)
      images.set(renaming, (image = table.intern(table.kind.rename?.(value, renaming) ?? renaming(value))));
    return image;
  }

  export(part: Part): unknown {
    const { table, value } = this.entries[part]!;
    return [table.kind.name, table.kind.export?.(value) ?? value];
  }

  import(contents: unknown): Part {
    const [name, value] = contents as [string, unknown];
    const table = this.tables.get(name)!;
    return table.intern(table.kind.import === undefined ? value : table.kind.import(value));
  }
}

/** The parts of one kind. */
export class PartTable<T> {
  private readonly ids = new Map<string, Part>();
  /** The part that was read last. */
  private latest: Part = NONE;

  constructor(
    private readonly parts: Parts,
    readonly kind: PartKind<T>,
  ) {}

  intern(value: T): Part {
    // Many steps leave their node as it is, and recognizing the object is much faster than encoding it.
    if (this.latest !== NONE && value === this.parts.entries[this.latest]!.value) return this.latest;
    const key = this.kind.encode(value);
    let id = this.ids.get(key);
    if (id === undefined) {
      id = this.parts.entries.push({ table: this, value, hash: hashOf(this.kind.name, key), images: null }) - 1;
      this.ids.set(key, id);
    }
    return id;
  }

  has(id: Part): boolean {
    return this.parts.entries[id]!.table === this;
  }

  get(id: Part): T {
    this.latest = id;
    return this.parts.entries[id]!.value as T;
  }

  /** Returns the values in the order of their discovery. */
  all(): T[] {
    return Array.from(this.ids.values(), (id) => this.get(id));
  }
}
