import { posix } from 'node:path';
import type { CrashScope, DiskDamage } from '../../../engine/programs/operating-system.js';
import type { Device, Host } from '../host.js';
import { FileTracer } from './file-tracer.js';
import { FileTree } from './file-tree.js';
import type { BaseImage } from './inodes.js';
import { loseUnsynced } from './power-failure.js';
import { SECTOR_BYTES } from './regular-file.js';

/** The default of `disk.torn`. It is not 0 as for handlers, because no real file system writes atomically. */
const TORN_PROBABILITY = 0.5;

/** A host's disk. It outlives processes; open files belong to a process and are in `Descriptors`. */
export class FileSystem implements Device {
  /** The paths of files whose default choice in a power failure is to lose all unsynced writes, instead of none. */
  readonly lostByDefault = new Set<string>();
  tree: FileTree | null = null;
  private readonly tracer = new FileTracer();

  constructor(private readonly host: Host) {}

  /** Returns the host's files. A new or wiped disk starts with the base image. */
  mount(base: BaseImage): FileTree {
    return (this.tree ??= new FileTree(base, (text) => this.host.machine.print(text)));
  }

  flush(): void {
    const { traceEffects } = this.host.cluster;
    if (traceEffects === undefined) return;
    const changed = this.tracer.changes(this.tree);
    if (changed.length > 0) traceEffects({ files: changed });
  }

  crashed(scope: CrashScope): void {
    const { machine, cluster } = this.host;
    if (this.tree === null || scope === 'process' || cluster.disk?.loseUnsynced === false) return;
    if (this.host.fileSystem === 'ext4') this.tree.journal.commit(this.tree.ext4Mark);
    loseUnsynced(this.tree, machine, cluster.now(), cluster.disk?.torn ?? TORN_PROBABILITY, this.lostByDefault);
    this.flush();
  }

  wiped(): void {
    this.tree = null;
  }

  damage(how: DiskDamage, only: string | undefined): string | null {
    const { machine } = this.host;
    const sizeMin = how === 'misdirected' ? SECTOR_BYTES + 1 : 1;
    const files = [...(this.tree?.writtenFiles() ?? [])].filter(
      ([file, path]) =>
        file.storedBytes >= sizeMin && (only === undefined || path === only || path.endsWith(`/${only}`)),
    );
    if (files.length === 0) return null;
    const [file, path] = files[Math.floor(machine.draw('fs.damaged-file') * files.length)]!;
    this.tracer.forget(path);
    const content = file.content();
    const bit = Math.floor(machine.draw('fs.damaged-bit') * 8 * content.length);
    const offset = Math.floor(bit / 8);
    const sector = Math.floor(offset / SECTOR_BYTES);
    if (how === 'corrupt') content[offset]! ^= 1 << (bit % 8);
    else if (how === 'unreadable') file.badSector = sector;
    else {
      const neighbour = (sector === 0 ? 1 : sector - 1) * SECTOR_BYTES;
      content.copyWithin(sector * SECTOR_BYTES, neighbour, neighbour + SECTOR_BYTES);
    }
    // The result is part of the digest, and a file in the project has a path that differs between machines.
    return `${posix.basename(path)}, ${how === 'corrupt' ? `byte ${offset}` : `sector ${sector}`}`;
  }
}
