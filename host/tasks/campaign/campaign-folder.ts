import { FileProblem } from '../../input/files/files.js';

/**
 * A campaign's output folder. If the disk is full or the folder has become read-only, the campaign continues: each kind
 * of error is logged once, and later writes are still attempted.
 */
export class CampaignFolder {
  private readonly reasons = new Set<string>();

  constructor(
    readonly path: string,
    readonly log: (text: string) => void,
  ) {}

  /** @returns the reason why the write failed, or undefined if it succeeded */
  attempt(write: () => void): string | undefined {
    try {
      write();
      return undefined;
    } catch (error) {
      if (!(error instanceof FileProblem)) throw error;
      const { reason } = error;
      if (!this.reasons.has(reason)) {
        this.log(`splitbrain: cannot write to ${this.path}: ${reason}`);
        this.log('  the campaign continues; its report will show how to reproduce each failure');
      }
      this.reasons.add(reason);
      return reason;
    }
  }

  /** The distinct reasons why writes have failed. */
  get writeErrors(): readonly string[] {
    return [...this.reasons];
  }
}
