import type { SystemCall } from '../../../engine/programs/system-calls.js';
import { outputOf } from '../globals/standard-streams.js';
import { noteIgnoredOptions } from '../process/ignored-options.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { CharacterDevice, Directory, Symlink, type Inode } from '../../system/fs/inodes.js';
import { PathCalls } from './path-calls.js';
import { PAGE_BYTES, RegularFile, type ByteRange } from '../../system/fs/regular-file.js';
import { Errno } from '../../system/fs/system-error.js';
import { trackAccess } from './file-races.js';
import { stdioOf } from '../children/stdio.js';
import { FS_CONSTANTS } from '../../system/linux-constants.js';

const MEGABYTE = 1024 * 1024;
/** Files are held in memory, so each host's files are limited to this total. */
const DISK_BYTES_MAX = 256 * MEGABYTE;
const DESCRIPTORS_MAX = 65_536;
const { O_RDONLY, O_WRONLY, O_RDWR, R_OK, W_OK } = FS_CONSTANTS;
const ACCESS_MODE = O_WRONLY | O_RDWR;
const ACCESS_OF_MODE = { [O_RDONLY]: R_OK, [O_WRONLY]: W_OK };

export interface OpenFile {
  readonly inode: Inode;
  /** The path by which the file was opened. */
  readonly path?: string;
  readonly flags: number;
  position: number;
}

/** The threads of a process share this table. */
function descriptorTable(): (OpenFile | undefined)[] {
  return [
    { inode: new CharacterDevice('null'), flags: O_RDONLY, position: 0 },
    { inode: new CharacterDevice('stdout'), flags: O_WRONLY, position: 0 },
    { inode: new CharacterDevice('stderr'), flags: O_WRONLY, position: 0 },
  ];
}

/** The open files of one process, and the system calls on them. They fail with an `Errno`. */
export class Descriptors {
  readonly paths: PathCalls;
  private readonly table: (OpenFile | undefined)[];

  constructor(readonly process: SimulatedProcess) {
    this.paths = new PathCalls(process);
    this.table = process.main.local(descriptorTable);
  }

  open(path: string, flags: number, mode: number): number {
    const fd = this.lowestFree();
    noteIgnoredOptions(this.process, 'open', { O_DIRECT: (flags & FS_CONSTANTS.O_DIRECT) !== 0 });
    const { inode, isNew } = this.paths.open(path, flags, mode);
    if (inode instanceof Directory) {
      if (flags & (ACCESS_MODE | FS_CONSTANTS.O_CREAT | FS_CONSTANTS.O_TRUNC)) throw new Errno('EISDIR');
    } else if (flags & FS_CONSTANTS.O_DIRECTORY) throw new Errno('ENOTDIR');
    if (inode instanceof Symlink) throw new Errno('ELOOP');
    if (!isNew) inode.requireAccess(ACCESS_OF_MODE[flags & ACCESS_MODE] ?? R_OK | W_OK);
    if (inode instanceof RegularFile && flags & FS_CONSTANTS.O_TRUNC && !isNew) this.resize(inode, 0);
    else if (inode instanceof RegularFile && flags & ACCESS_MODE && inode.usage === null && inode.size > 0)
      this.process.host.machine.print(`note: ${path} starts with the content of the real file in the project\n`);
    this.table[fd] = { inode, path, flags, position: 0 };
    return fd;
  }

  /** Returns another descriptor for the same open file. */
  duplicate(fd: number): number {
    const other = this.lowestFree();
    this.table[other] = this.get(fd);
    return other;
  }

  isOpen(open: OpenFile): boolean {
    return this.table.includes(open);
  }

  allows(fd: number, access: 'read' | 'write'): boolean {
    return (this.get(fd).flags & ACCESS_MODE) !== (access === 'read' ? O_WRONLY : O_RDONLY);
  }

  /** Announces a call on an inode; see `SimulatedProcess.beginCall`. */
  beginCall(call: SystemCall, inode: Inode): boolean {
    return this.process.beginCall(call, inode.entry?.name ?? 'of an unnamed file', inode.entry?.name ?? '');
  }

  close(fd: number): void {
    this.get(fd);
    this.table[fd] = undefined;
  }

  get(fd: number): OpenFile {
    const open = this.table[fd];
    if (open === undefined) throw new Errno('EBADF');
    return open;
  }

  pathOf(fd: number): string | undefined {
    return this.table[fd]?.path;
  }

  /** True for standard output and the other devices, whose operations take no time. */
  isDevice(fd: number): boolean {
    return this.table[fd]?.inode instanceof CharacterDevice;
  }

  /** True if the file was opened with `O_SYNC` or `O_DSYNC`. */
  syncsWrites(fd: number): boolean {
    return ((this.table[fd]?.flags ?? 0) & (FS_CONSTANTS.O_SYNC | FS_CONSTANTS.O_DSYNC)) !== 0;
  }

  /** Returns the range of the write that has just been made. `O_SYNC` covers only that range. */
  lastWrite(fd: number, length: number): ByteRange | undefined {
    const { inode } = this.get(fd);
    return inode instanceof RegularFile
      ? { start: inode.lastWriteStart, end: inode.lastWriteStart + length }
      : undefined;
  }

  /**
   * Returns a view of at most `length` bytes, which is valid until the next write.
   * @param position null to use and advance the descriptor's position
   */
  read(fd: number, length: number, position: number | null, target?: Uint8Array): Uint8Array {
    const open = this.get(fd);
    const { inode } = open;
    if ((open.flags & ACCESS_MODE) === O_WRONLY) throw new Errno('EBADF');
    if (inode instanceof CharacterDevice)
      return (fd === 0 && this.process.local(stdioOf)[0]?.read(length)) || this.readDevice(inode, length);
    if (!(inode instanceof RegularFile)) throw new Errno('EISDIR');
    trackAccess(this.process, inode, 'read');
    const bytes = inode.read(position ?? open.position, length, target);
    if (position === null) open.position += bytes.length;
    return bytes;
  }

  write(fd: number, bytes: Uint8Array, position: number | null): void {
    this.writeTo(this.get(fd), bytes, position);
  }

  /** The file may be one that the process has inherited from its parent. */
  writeTo(open: OpenFile, bytes: Uint8Array, position: number | null): void {
    const { process } = this;
    const { inode, flags } = open;
    if ((flags & ACCESS_MODE) === O_RDONLY) throw new Errno('EBADF');
    if (bytes.length === 0 || process.end !== null) return;
    if (inode instanceof CharacterDevice && (inode.name === 'stdout' || inode.name === 'stderr'))
      outputOf(process.main.end === null ? process.main : process, inode.name === 'stdout' ? 1 : 2).write(bytes);
    if (!(inode instanceof RegularFile)) return;
    trackAccess(process, inode, flags & FS_CONSTANTS.O_APPEND ? 'append' : 'write');
    // On Linux, a file in append mode ignores the position.
    const start = flags & FS_CONSTANTS.O_APPEND ? inode.size : (position ?? open.position);
    this.requireSpace(inode, start + bytes.length);
    const length = this.beginCall('write', inode) ? bytes.length : this.lengthBeforeKill(start, bytes.length);
    if (length === 0) return;
    this.writeCache(inode, start, bytes.subarray(0, length));
    if (position === null) open.position = start + length;
  }

  /** Changes a file in the page cache, as a system call or a store to a mapping does. */
  writeCache(file: RegularFile, start: number, bytes: Uint8Array): void {
    this.prepareChange(file, start + bytes.length);
    file.write(start, bytes, this.process.host.cluster.now());
  }

  /** Reserves space for the start of a file, without changing its size. */
  allocate(file: RegularFile, end: number): void {
    this.requireSpace(file, end);
    file.allocatedBytes = Math.max(file.allocatedBytes, end);
  }

  truncate(fd: number, size: number): void {
    const { inode, flags } = this.get(fd);
    if (!(inode instanceof RegularFile) || (flags & ACCESS_MODE) === O_RDONLY) throw new Errno('EINVAL');
    this.resize(inode, size);
  }

  /** Begins a sync, and returns the function that ends it. Changes between the two are not covered. */
  beginSync(fd: number, range?: ByteRange): () => void {
    const { inode } = this.get(fd);
    if (!(inode instanceof RegularFile || inode instanceof Directory)) return () => {};
    const log = inode instanceof RegularFile ? inode.unsynced : this.paths.tree.journal;
    const mark = inode instanceof RegularFile ? log.mark : inode.journalMark;
    const { linkMark } = inode;
    return () => {
      const { machine, cluster } = this.process.host;
      const lying = cluster.disk?.lyingSync ?? 0;
      const isLie = lying > 0 && machine.draw('fs.lying-sync') >= 1 - lying;
      if (!this.beginCall('fsync', inode) || isLie) return;
      if (range !== undefined && inode instanceof RegularFile && cluster.rules.rangeSyncs)
        inode.commitRange(mark, range);
      else log.commit(mark);
      this.paths.tree.ext4Mark = Math.max(this.paths.tree.ext4Mark, linkMark);
    };
  }

  private lowestFree(): number {
    const free = this.table.indexOf(undefined);
    const fd = free < 0 ? this.table.length : free;
    if (fd >= DESCRIPTORS_MAX) throw new Errno('EMFILE');
    return fd;
  }

  private requireSpace({ storedBytes, allocatedBytes }: RegularFile, end: number): void {
    if (end > Math.max(storedBytes, allocatedBytes) && this.process.host.machine.isDiskFull())
      throw new Errno('ENOSPC');
  }

  /**
   * Draws the number of bytes that a write has stored when its process is killed. Linux copies one page at a time, and
   * checks for SIGKILL between pages. The default choice is 0.
   */
  private lengthBeforeKill(start: number, length: number): number {
    const { machine } = this.process.host;
    const firstPage = PAGE_BYTES - (start % PAGE_BYTES);
    const boundaries = Math.ceil((length - firstPage) / PAGE_BYTES);
    const position = boundaries > 0 ? 2 * machine.draw('fs.partial-write') - 1 : -1;
    if (position < 0) return 0;
    const written = firstPage + Math.floor(position * boundaries) * PAGE_BYTES;
    machine.print(`the write stops after ${written} of ${length} bytes\n`);
    return written;
  }

  private resize(file: RegularFile, size: number): void {
    if (!this.beginCall('truncate', file)) return;
    trackAccess(this.process, file, 'write');
    this.prepareChange(file, 0);
    file.truncate(size, this.process.host.cluster.now());
  }

  /** @param end the offset up to which the file must be held in memory */
  private prepareChange(file: RegularFile, end: number): void {
    const { usage, watches } = this.paths.tree;
    file.chargeTo(usage);
    if (Math.max(end, usage.bytes + end - file.storedBytes) > DISK_BYTES_MAX) {
      const what = `more than ${DISK_BYTES_MAX / MEGABYTE} MB of files`;
      throw this.process.refuse(what, 'simulated files are held in memory: write less');
    }
    file.touch(this.process.wallMs());
    watches.changed(file);
  }

  private readDevice({ name }: CharacterDevice, length: number): Uint8Array {
    if (name !== 'zero' && name !== 'random' && name !== 'urandom') return new Uint8Array(0);
    if (length > DISK_BYTES_MAX) throw this.process.refuse(`all of /dev/${name}`, 'read a fixed number of bytes');
    const bytes = new Uint8Array(length);
    return name === 'zero' ? bytes : bytes.map(() => this.process.random() * 256);
  }
}
