import type { PlantedBug } from '../../engine/index.js';
import type { PaxosBug } from './shape.js';

/**
 * The planted bugs. Each is a minimal change that breaks one rule. Search this folder for a bug's name to find the
 * change.
 */
export const paxosBugs: { readonly [Name in PaxosBug]: PlantedBug } = {
  'adopts-last-promise': {
    summary:
      'The proposer adopts the value from the last promise it received instead of the value with the highest ballot.',
    property: 'Agreement',
    source: 'Paxos Made Simple, section 2.2, P2c and Phase 2 (a)',
    scenario: 'paxos/bug-last-promise',
  },
  'forgets-promise': {
    summary:
      'Promises are kept only in memory, so a restarted acceptor votes in a ballot that it had promised to reject.',
    property: 'Agreement',
    source: 'Paxos Made Simple, section 2.5: an acceptor records its response before it sends it',
    scenario: 'paxos/bug-forgotten-promise',
  },
  'keeps-own-value': {
    summary: 'The proposer proposes its own value and ignores the votes reported in promises.',
    property: 'Agreement',
    source: 'Paxos Made Simple, section 2.2, P2b',
    scenario: 'paxos/bug-own-value',
  },
  'accepts-below-promise': {
    summary: 'An acceptor votes without checking its promise.',
    property: 'Ballot Monotonicity',
    source: 'Paxos Made Simple, section 2.2, P1a',
    scenario: 'paxos/bug-late-accept',
  },
  'counts-promises-not-promisers': {
    summary:
      'The proposer counts promises instead of the acceptors that promised, so a duplicated promise counts twice.',
    property: 'Agreement',
    source:
      'Paxos Made Simple, section 2.2, Phase 2 (a): promises must come from a majority of acceptors; similar to akka-raft issue 45',
    scenario: 'paxos/bug-duplicated-promise',
  },
  'reuses-ballot': {
    summary: 'The last ballot number is kept only in memory, so a restarted proposer reuses it for a different value.',
    property: 'Agreement',
    source: 'Paxos Made Simple, section 2.5: each proposer remembers the highest-numbered proposal it has tried',
    scenario: 'paxos/bug-reused-ballot',
  },
};
