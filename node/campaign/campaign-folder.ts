import { FileProblem } from '../files/files.js';
import type { Terminal } from '../../report/text/terminal.js';

/**
 * The folder that a campaign writes to. If the disk is full, or the folder has become read-only, the campaign goes on: the reason is told
 * once, and later files are tried again.
 */
export class CampaignFolder {
  private readonly told = new Set<string>();

  constructor(
    readonly path: string,
    private readonly terminal: Pick<Terminal, 'err'>,
  ) {}

  /** @returns why it could not be written; undefined if it was */
  attempt(write: () => void): string | undefined {
    try {
      write();
      return undefined;
    } catch (error) {
      if (!(error instanceof FileProblem)) throw error;
      const { reason } = error;
      if (!this.told.has(reason)) {
        this.terminal.err(`splitbrain: cannot write to ${this.path}: ${reason}`);
        this.terminal.err('  the campaign goes on, and its report tells how to get each failure again');
      }
      this.told.add(reason);
      return reason;
    }
  }

  get isComplete(): boolean {
    return this.told.size === 0;
  }
}
