import { FileProblem } from '../files/files.js';
import type { Terminal } from '../../report/text/terminal.js';

/**
 * A campaign's output folder. If the disk is full or the folder has become read-only, the campaign continues: each kind
 * of error is logged once, and later writes are still attempted.
 */
export class CampaignFolder {
  private readonly told = new Set<string>();

  constructor(
    readonly path: string,
    private readonly terminal: Pick<Terminal, 'err'>,
  ) {}

  /** @returns the reason why the write failed, or undefined if it succeeded */
  attempt(write: () => void): string | undefined {
    try {
      write();
      return undefined;
    } catch (error) {
      if (!(error instanceof FileProblem)) throw error;
      const { reason } = error;
      if (!this.told.has(reason)) {
        this.terminal.err(`splitbrain: cannot write to ${this.path}: ${reason}`);
        this.terminal.err('  the campaign continues; its report will show how to reproduce each failure');
      }
      this.told.add(reason);
      return reason;
    }
  }

  get isComplete(): boolean {
    return this.told.size === 0;
  }
}
