import type { DeepReadonly, PicturedNode } from '../../engine/index.js';
import type { KeyValueCommand, KeyValueData } from './key-value.js';
import { showValue } from './values.js';

/**
 * A textbook-style picture of one node's state: a few facts, and rows of cells such as a log. The visualizer draws the
 * figures of all nodes side by side.
 */
export interface Figure {
  /** Short facts about the node, keyed by the names that the protocol's paper uses. Null values are not shown. */
  readonly facts: Readonly<Record<string, string | number | null>>;
  readonly rows?: readonly FigureRow[];
  /** Sentences that explain what the node is waiting for and why. Omit the final full stop. */
  readonly waits?: readonly string[];
}

export interface FigureRow {
  /** A label shown before the cells, for nodes with several rows. */
  readonly name?: string;
  /**
   * The number of the first cell, such as a log index; later cells are numbered consecutively. Numbered rows with the
   * same name are treated as replicas of one log and are aligned across nodes. Omit this for unnumbered cells.
   */
  readonly first?: number;
  /** The cells of the row. Null marks a gap, such as a missing log entry. */
  readonly cells: readonly (FigureCell | null)[];
}

export interface FigureCell {
  readonly text: string;
  /**
   * A label shown in small print, such as an entry's term or a vote's ballot. Cells of the same group have the same
   * colour.
   */
  readonly group?: string | number;
  /** Replaces the group in the Stage's small print, if captions call the cell by another name, such as a zxid. */
  readonly name?: string;
  /** True for something irreversible (committed, chosen or acknowledged), which is drawn with a solid border. */
  readonly isFinal?: boolean;
}

export type { PicturedNode };

export type FigureOf<P> = (node: PicturedNode<P>) => Figure;

/** Formats a command for a cell: `x=2`, `x:1→2` or `x+=3`. */
export function commandText(command: KeyValueCommand | { readonly op: 'noop' | 'reconfigure' | string }): string {
  if (!('key' in command)) return command.op;
  switch (command.op) {
    case 'read':
      return command.label ?? `read ${command.key}`;
    case 'write':
      return `${command.key}=${showValue(command.value)}`;
    case 'cas':
      return `${command.key}:${showValue(command.from)}→${showValue(command.to)}`;
    case 'append':
      return `${command.key}+=${command.value}`;
  }
}

/** Returns one cell for each key of a replicated store. */
export function dataCells(data: DeepReadonly<KeyValueData>): readonly FigureCell[] {
  return [...data].map(([key, value]) => ({
    text: `${key}=${Array.isArray(value) ? value.map(showValue).join(' ') : showValue(value)}`,
    isFinal: true,
  }));
}
