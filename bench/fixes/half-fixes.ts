import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { PACKAGE_URL } from '../../base/node/package-root.js';

/** An edit of a benchmark protocol that guards against one way to its planted bug, and leaves another. */
export interface HalfFix {
  readonly draft: string;
  readonly bug: string;
  readonly file: string;
  /** The code to replace, which occurs once in the file. */
  readonly before: string;
  readonly after: string;
}

const DRAFTS_FOLDER = fileURLToPath(new URL('bench/first-drafts', PACKAGE_URL));

/**
 * Each edit lets some shrunk failures pass, while a campaign still finds the bug. Its true fix is to turn the bug off.
 * The edits have influenced the variations of `replay`, so write new ones to measure a further change.
 */
export const HALF_FIXES: readonly HalfFix[] = [
  // A replica respects a lease whose holder it knows, but not the one that it may have granted before a restart.
  {
    draft: 'snapshot-paxos',
    bug: 'promise-during-lease',
    file: 'protocol.ts',
    before: "!node.bug('promise-during-lease')",
    after: 'granted.to !== null',
  },
  // The table of a flush is synced before it is published, but not that of a merge.
  {
    draft: 'table-store',
    bug: 'publishes-unsynced-table',
    file: 'tables.ts',
    before: "node.bug('publishes-unsynced-table')",
    after: 'sequence === node.durable.manifest.sequence',
  },
  // A restarted server waits for its leases only while it has no files, as in the shortest failure.
  {
    draft: 'cache-leases',
    bug: 'writes-during-recovery',
    file: 'protocol.ts',
    before: "!node.bug('writes-during-recovery')",
    after: 'node.durable.files.size === 0',
  },
  // A new leader refuses reads while it has applied no write at all, but serves them from an outdated commit index.
  {
    draft: 'lease-raft',
    bug: 'reads-before-first-commit',
    file: 'protocol.ts',
    before: "!node.bug('reads-before-first-commit')",
    after: 'Object.keys(data).length === 0',
  },
  // A follower keeps its log if its watermark is 0, and still truncates to any other.
  {
    draft: 'isr',
    bug: 'truncates-to-watermark',
    file: 'protocol.ts',
    before: "node.bug('truncates-to-watermark')",
    after: 'node.volatile.watermark > 0',
  },
  // A failed compare-and-set skips the accept phase only if the proposer has accepted the value itself.
  {
    draft: 'caspaxos',
    bug: 'failed-cas-skips-accept',
    file: 'protocol.ts',
    before: "node.bug('failed-cas-skips-accept')",
    after: 'registerOf(node, key).accepted === round.currentBallot',
  },
];

/** Returns the text of the edited file. */
export function halfFixedSource({ draft, file, before, after }: HalfFix): string {
  const parts = readFileSync(join(DRAFTS_FOLDER, draft, file), 'utf8').split(before);
  if (parts.length !== 2) throw new Error(`${draft}/${file} must contain ${before} exactly once`);
  return parts.join(after);
}

/** Writes a copy of the protocol with the edit into `scratch`, and returns the path of its scenario. */
export function writeHalfFix(halfFix: HalfFix, scratch: string): string {
  const { draft, bug, file } = halfFix;
  const copy = resolve(scratch, `${draft}.${bug}.edited`);
  // A protocol may import files beside its own folder.
  cpSync(DRAFTS_FOLDER, copy, { recursive: true });
  writeFileSync(join(copy, draft, file), halfFixedSource(halfFix));
  return join(copy, draft, 'scenario.ts');
}
