import type { Machine } from '../../../engine/programs/operating-system.js';
import { drawAmount } from '../draw-amount.js';
import { PAGE_BYTES } from './regular-file.js';

// Linux copies a write into its cache one page at a time, and checks for space and for SIGKILL before each page. The
// lengths below are the bytes that an incomplete write has stored. Their default choice is 0.

const KILLED_WITHIN_WRITE = 0.5;
const SHORT_WRITE = 0.9;
const FREE_INODE = 0.5;

export function drawLengthBeforeKill(machine: Machine, start: number, length: number): number {
  if (!crossesPage(start, length)) return 0;
  const fraction = drawAmount(machine, 'fs.partial-write', KILLED_WITHIN_WRITE);
  return fraction === null ? 0 : lengthToBoundary(start, length, fraction);
}

/**
 * On a real disk, a log of 30-byte records grows until its last page is full, and then one record is cut. A short run
 * rarely gets there, so an append within a page can be cut at any byte. That excludes a write that begins a page, and
 * aligned records whose size divides that of a page, because no boundary ever falls within them.
 */
export function drawLengthOnFullDisk(machine: Machine, start: number, length: number): number {
  const isAligned = start % PAGE_BYTES === 0 || (PAGE_BYTES % length === 0 && start % length === 0);
  if (isAligned && !crossesPage(start, length)) {
    machine.reportNotChecked(
      'short writes',
      `an aligned write within a page of ${PAGE_BYTES} bytes fails as a whole; use larger data`,
    );
    return 0;
  }
  const fraction = drawAmount(machine, 'fs.short-write', SHORT_WRITE);
  if (fraction === null) return 0;
  return crossesPage(start, length) ? lengthToBoundary(start, length, fraction) : Math.floor(fraction * length);
}

/** An empty file needs an inode but no block, so a full disk can often still create one. By default it cannot. */
export function drawsFreeInode(machine: Machine): boolean {
  return machine.draw('fs.free-inode') >= 1 - FREE_INODE;
}

function crossesPage(start: number, length: number): boolean {
  return (start % PAGE_BYTES) + length > PAGE_BYTES;
}

/** @param fraction selects one of the boundaries of pages within the write */
function lengthToBoundary(start: number, length: number, fraction: number): number {
  const firstPage = PAGE_BYTES - (start % PAGE_BYTES);
  const boundaries = Math.ceil((length - firstPage) / PAGE_BYTES);
  return firstPage + Math.min(Math.floor(fraction * boundaries), boundaries - 1) * PAGE_BYTES;
}
