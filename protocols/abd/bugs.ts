import type { PlantedBug } from '../../engine/index.js';
import type { AbdBug } from './shape.js';

/** Each planted bug is a minimal change to one rule. Search the sources for its name to find the change. */
export const abdBugs: { readonly [Name in AbdBug]: PlantedBug } = {
  'reads-without-write-back': {
    summary: 'A read returns the value with the highest tag without first writing it back to a majority.',
    property: 'linearizable',
    source:
      'Attiya, Bar-Noy, Dolev 1995: the write-back phase, without which the register is only regular (Lamport 1986)',
    scenario: 'abd/bug-new-old-inversion',
  },
  'writes-without-query': {
    summary:
      'With several writers, a write skips the query phase and derives its tag from the local replica, as a single ' +
      'writer would.',
    property: 'linearizable',
    source: 'Lynch and Shvartsman 1997: a multi-writer write begins with a query phase',
    scenario: 'abd/bug-forgotten-query',
  },
  'compares-numbers-only': {
    summary:
      'Tags are compared by sequence number only, so on a tie each replica keeps the value that it received first.',
    property: 'Completed Writes At A Majority',
    source: 'Lynch and Shvartsman 1997: ties are broken by writer ID',
    scenario: 'abd/bug-tied-tags',
  },
  'counts-replies-not-repliers': {
    summary:
      'A node counts replies instead of distinct senders, so a duplicated reply counts twice towards a majority.',
    property: 'Completed Writes At A Majority',
    source: 'Attiya, Bar-Noy, Dolev 1995: acknowledgements from a majority of processors; see also akka-raft issue 45',
    scenario: 'abd/bug-duplicated-reply',
  },
  'counts-replies-of-earlier-lives': {
    summary:
      'Operation numbers are reused after a restart, so a late reply to an old operation is counted for a new ' +
      'operation.',
    property: 'linearizable',
    source: 'Attiya, Bar-Noy, Dolev 1995: matching each reply to its request',
    scenario: 'abd/bug-late-reply',
  },
  'forgets-registers': {
    summary: 'Replicas keep their registers only in memory and lose them on restart.',
    property: 'linearizable',
    source: 'Attiya, Bar-Noy, Dolev 1995 assumes crash-stop processors; crash recovery requires stable storage',
    scenario: 'abd/bug-forgotten-register',
  },
  'reuses-tags': {
    summary: 'Two concurrent writes on one node get the same tag, because both increment the same highest tag.',
    property: 'One Value Per Tag',
    source:
      'Lynch and Shvartsman 1997 assumes one operation per process at a time; a server with many clients has several',
    scenario: 'abd/bug-reused-tag',
  },
};
