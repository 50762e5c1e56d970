import type { Machine } from '../../../engine/programs/operating-system.js';
import type { FileTree } from './file-tree.js';
import { SECTOR_BYTES, type FileChange, type RegularFile } from './regular-file.js';
import type { Host } from '../host.js';

// The outcomes are those that Pillai et al. describe in "All File Systems Are Not Created Equal: On the Complexity of
// Crafting Crash-Consistent Applications" (OSDI 2014). As in ext4's default mode, directory changes reach the disk in
// order, and an append leaves a prefix of its data, never garbage. Each file's data is written independently of
// directories and of other files: after write("new") and rename("new", "state") without a sync, "state" can be empty.
// Unlike ext4, and as POSIX allows, syncing a file does not sync its directory entry, unless `fileSystem` is ext4.

/** The probabilities that none, and that all, of a log's unsynced changes are lost. */
const NONE_LOST = 0.25;
const ALL_LOST = 0.25;
/** The number of undone directory changes that are reported one by one. */
const REPORTED_MAX = 8;

/** Discards a random part of the changes that have not been synced, or all of them, and reports what was lost. */
export function loseUnsynced(
  tree: FileTree,
  { name, machine, cluster }: Host,
  tornProbability: number,
  lostByDefault: ReadonlySet<string>,
  losesAll: boolean,
): void {
  const now = cluster.now();
  const report = (text: string): void => machine.note(`power failure: ${text}`);
  const lostOf = <Change>(changes: Change[], draw: () => number): Change[] =>
    losesAll ? changes : lostSuffix(changes, draw);
  const undone = lostOf(tree.journal.takeUnsynced(now), () => machine.draw('fs.lost-entries'));
  for (const change of undone.toReversed()) tree.undo(change);
  for (const { description } of undone.slice(0, REPORTED_MAX))
    report(`${description} was undone, because its directory was not synced`);
  if (undone.length > REPORTED_MAX) report(`${undone.length - REPORTED_MAX} later directory changes were undone`);
  if (tree.journal.mark - undone.length < tree.ext4Mark)
    report('POSIX allows that, but ext4 keeps the name of a synced file; to assume so, set fileSystem: ext4');

  for (const [file, path] of tree.writtenFiles()) {
    const drawn = lostOf(file.unsynced.takeUnsynced(now), () =>
      lostByDefault.has(path) ? 1 - machine.draw('fs.kept-writes') : machine.draw('fs.lost-writes'),
    );
    const lost = cluster.denied?.tornWrites === true ? fromWholeContent(drawn) : drawn;
    if (lost.length === 0) continue;
    const { size } = file;
    // A truncation frees the file's blocks, so no later write can survive without it.
    const truncation = lost.findIndex(({ kind }) => kind === 'truncate');
    const writes = truncation < 0 ? lost : lost.slice(0, truncation);
    for (const change of lost.slice(writes.length).reverse()) file.undo(change);
    const mayTear = !losesAll && writes.length > 0 && machine.draw('fs.torn') >= 1 - tornProbability;
    const written = mayTear ? Buffer.from(file.content()) : null;
    for (const change of writes.toReversed()) file.undo(change);
    const isTorn = written !== null && tear(file, writes, written, machine);
    report(`${path} ${describeLoss(lost, size - file.size, file.size)}${isTorn ? ' (a torn write)' : ''}`);
    if (isTorn || lost[0]!.isFilling === true)
      cluster.reportHazard?.(name, { kind: 'torn-file', path, bytes: file.size });
  }
}

/** Spares the first of the lost changes, if the file would be incomplete without them. */
function fromWholeContent(lost: readonly FileChange[]): FileChange[] {
  const first = lost.findIndex(({ isFilling }) => isFilling !== true);
  return first < 0 ? [] : lost.slice(first);
}

function lostSuffix<Change>(changes: Change[], draw: () => number): Change[] {
  if (changes.length === 0) return changes;
  const fraction = (draw() - NONE_LOST) / (1 - NONE_LOST - ALL_LOST);
  if (fraction < 0) return [];
  return changes.slice(-1 - Math.floor(fraction * changes.length));
}

/**
 * Restores parts of lost writes: any of the sectors that they overwrote, and a prefix of the first append.
 *
 * @param written the content with all of the writes
 * @returns true if any part was restored
 */
function tear(file: RegularFile, writes: readonly FileChange[], written: Buffer, machine: Machine): boolean {
  const { size } = file;
  const sectors = new Set<number>();
  for (const { start, end } of writes) {
    if (start >= size) continue;
    for (let at = start - (start % SECTOR_BYTES); at < Math.min(end, size); at += SECTOR_BYTES) sectors.add(at);
  }
  const restored = [...sectors].filter(() => machine.draw('fs.torn-sector') >= 0.5);
  for (const at of restored) written.copy(file.content(), at, at, at + SECTOR_BYTES);

  const appendedBytes = (writes.find(({ end }) => end > size)?.end ?? size) - size;
  if (appendedBytes < 2) return restored.length > 0;
  file.store(size + 1 + Math.floor(machine.draw('fs.torn-length') * (appendedBytes - 1)));
  written.copy(file.content(), size, size);
  return true;
}

function describeLoss(lost: readonly FileChange[], lostBytes: number, size: number): string {
  const bytes = (count: number): string => (count === 1 ? '1 byte' : `${count} bytes`);
  if (lost.every(({ kind, oldBytes }) => kind === 'write' && oldBytes.length === 0))
    return size === 0 ? `lost its ${bytes(lostBytes)} and is empty` : `lost its last ${bytes(lostBytes)}`;
  return `lost ${lost.length === 1 ? 'its last change' : `its last ${lost.length} changes`} and has ${bytes(size)}`;
}
