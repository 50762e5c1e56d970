// Compares the engine's own drafts with immer's. Drafts are used in recorded mode, and in every mode for the durable
// state of a node with a simulated disk. Most campaigns give their nodes such disks.
import { compareWithAlternative } from './libraries/harness.js';

await compareWithAlternative({
  module: 'engine/drafts/draft.ts',
  alternative: 'bench/libraries/immer-drafts.ts',
  workloads: (['campaign', 'recorded'] as const).flatMap((mode) =>
    ['raft', 'paxos', 'zab', 'two-phase-commit'].map((protocol) => ({ scenario: `${protocol}/stormy`, mode })),
  ),
});
