import { formatPlain } from '../../../engine/content/format-plain.js';
import { plainEquals } from '../../../engine/content/plain.js';
import { NOTHING_APPLIED } from '../../../engine/nodes/replica-positions.js';
import type { AppliedCommand } from '../../../engine/programs/applied-commands.js';
import { countBefore } from '../../system/count-before.js';
import type { Device, Host } from '../../system/host.js';
import { AcknowledgedWrites } from './acknowledged-writes.js';
import type { UnseenPart } from './unseen-parts.js';

/** A command, and the node that was the first to apply it. */
interface Entry extends AppliedCommand {
  readonly node: string;
  /** The lowest index from which a node has come directly to this one, and that node. */
  widestStep: { readonly from: number; readonly node: string };
}

/** Returns the log that a host shares with the other members of its group. */
export function replicatedLogOf(host: Host): ReplicatedLog {
  return host.resolve(host.machine.members()[0]!)!.device(ReplicatedLog);
}

/**
 * The commands that any member of a group has applied, and the first violation of each rule. Indexes may have gaps,
 * because libraries keep entries of their own, but all members must have the same gaps.
 */
export class ReplicatedLog implements Device {
  readonly writes = new AcknowledgedWrites();
  /** By index, the classes and functions that the copy of a command lacks, from the first node that had any. */
  readonly unseenParts = new Map<number, readonly UnseenPart[]>();
  disagreement: string | undefined;
  disorder: string | undefined;
  /** True once two commands at one index, or two successive indexes of one node, have been compared. */
  hasComparedCommands = false;
  hasComparedIndexes = false;
  /** The entries in order of their indexes. */
  private readonly entries: Entry[] = [];

  /** It is a device only so that it lasts as long as the run. */
  release(): void {
    this.entries.length = 0;
  }

  /** @param previous the index that the node had reached, or undefined if it has restarted and may resume anywhere */
  apply(node: string, { index, command }: AppliedCommand, previous: number | undefined): void {
    const { entries } = this;
    const position = countBefore(entries, (entry) => entry.index < index);
    const step = { from: previous ?? Infinity, node };
    let entry = entries[position];
    if (entry?.index === index) {
      this.hasComparedCommands = true;
      if (!plainEquals(entry.command, command))
        this.disagreement ??= `at index ${index}, ${entry.node} applied ${formatPlain(entry.command)}, but ${node} applied ${formatPlain(command)}`;
      if (step.from < entry.widestStep.from) entry.widestStep = step;
    } else {
      entry = { index, command, node, widestStep: step };
      entries.splice(position, 0, entry);
      this.writes.applied(node, entry);
    }
    if (previous !== undefined && previous >= 0) this.hasComparedIndexes = true;
    if (previous !== undefined && index <= previous)
      this.disorder ??= `${node} applied index ${index} after it had reached index ${previous}`;
    this.checkSkip(entries[position - 1], entry);
    this.checkSkip(entry, entries[position + 1]);
  }

  /** A snapshot may end at one of the library's own entries, which the other members never report. */
  lastCommandUpTo(index: number): number {
    return this.entries[countBefore(this.entries, (entry) => entry.index <= index) - 1]?.index ?? NOTHING_APPLIED;
  }

  private checkSkip(entry: Entry | undefined, next: Entry | undefined): void {
    if (entry === undefined || next === undefined || next.widestStep.from >= entry.index) return;
    this.disagreement ??=
      `at index ${entry.index}, ${entry.node} applied ${formatPlain(entry.command)}, but ${next.widestStep.node} ` +
      `applied nothing, reported no snapshot, and continued with index ${next.index}`;
  }
}
