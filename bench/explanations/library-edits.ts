import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { libraryScenario, newLibraryFiles } from '../../host/cli/templates/new-library.js';

/** Replaces the first occurrence of an expression in a library. */
export interface LibraryEdit {
  readonly file: string;
  readonly right: string;
  readonly wrong: string;
}

function inRaft(right: string, wrong: string): LibraryEdit {
  return { file: 'raft.ts', right, wrong };
}

/** Mistakes for the corrected Raft of `splitbrain new library`. Most omit a rule of the paper's Figure 2. */
export const TEMPLATE_EDITS: Readonly<Record<string, LibraryEdit>> = {
  'acknowledges-before-storing': inRaft('await this.persist(prevIndex)', 'this.persist(prevIndex)'),
  'accepts-old-terms': inRaft('message.term === this.term', 'message.term <= this.term'),
  'commits-alone': inRaft('this.majority - 1', '0'),
  'commits-old-terms': inRaft('this.termAt(stored) === this.term', 'stored > 0'),
  'compares-only-lengths': inRaft(
    'lastTerm > ownTerm || (lastTerm === ownTerm && lastIndex >= this.log.length)',
    'lastIndex >= this.log.length',
  ),
  'compares-only-terms': inRaft('lastTerm === ownTerm && lastIndex >= this.log.length', 'lastTerm === ownTerm'),
  'forgets-log': inRaft('this.log.splice(kept, Infinity, ...entries)', 'this.log.splice(kept, Infinity)'),
  'forgets-vote': inRaft('{ term, votedFor }', '{ term }'),
  'ignores-previous-term': inRaft('this.termAt(prevIndex) !== prevTerm', 'prevIndex > this.log.length'),
  'keeps-conflicts': inRaft('this.termAt(prevIndex + i + 1) !== entry.term', 'prevIndex + i >= this.log.length'),
  'replies-before-commit': inRaft('this.waiters.set(index, { resolve, reject })', 'resolve(null)'),
  'votes-for-any-log': inRaft('!isUpToDate', 'false'),
  'votes-twice': inRaft('(this.votedFor ?? from) !== from', 'false'),
  'wins-as-follower': inRaft("this.role !== 'candidate'", '!this.votes'),
};

/**
 * Writes the project of `splitbrain new library` without its bug, and returns the folder. It adds a `scenario.yaml`, as
 * every measured library has.
 */
export function correctedTemplate(folder: string): string {
  const { right, wrong } = TEMPLATE_EDITS['acknowledges-before-storing']!;
  mkdirSync(folder, { recursive: true });
  for (const [name, text] of Object.entries(newLibraryFiles('library')))
    writeFileSync(join(folder, name), text.replace(wrong, right));
  writeFileSync(join(folder, 'scenario.yaml'), libraryScenario('library', './adapter.ts'));
  return folder;
}
