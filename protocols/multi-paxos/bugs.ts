import type { PlantedBug } from '../../engine/index.js';
import type { MultiPaxosBug } from './shape.js';

/**
 * The planted bugs. Each is a minimal change that breaks one rule. Search this folder for a bug's name to find the
 * change.
 */
export const multiPaxosBugs: { readonly [Name in MultiPaxosBug]: PlantedBug } = {
  'accepts-unsafe-quorums': {
    summary: 'Nodes accept phase 1 and phase 2 quorum sizes that are too small to intersect.',
    property: 'Agreement',
    source:
      'Howard, Malkhi, Spiegelman, Flexible Paxos, 2016: every phase 1 quorum must intersect every phase 2 quorum',
    scenario: 'multi-paxos/bug-unsafe-quorums',
  },
  'adopts-last-promise': {
    summary:
      'For each slot, a new leader adopts the vote that it received last instead of the vote with the highest ballot.',
    property: 'Agreement',
    source: 'Paxos Made Simple, section 2.2, P2c',
    scenario: 'multi-paxos/bug-last-promise',
  },
  'forgets-promise': {
    summary:
      'Promises are kept only in memory, so a restarted acceptor votes in a ballot that it had promised to reject.',
    property: 'Agreement',
    source: 'Paxos Made Simple, section 2.5: an acceptor records its response before it sends it',
    scenario: 'multi-paxos/bug-forgotten-promise',
  },
  'ignores-promised-votes': {
    summary: 'A new leader fills slots from its own votes and ignores the votes reported in promises.',
    property: 'Agreement',
    source: 'Paxos Made Simple, section 3: the proposals of a new leader',
    scenario: 'multi-paxos/bug-ignored-votes',
  },
  'learns-any-vote': {
    summary:
      'When the leader announces that slots are chosen, a learner treats its own votes as the chosen commands, regardless of their ' +
      'ballot.',
    property: 'Agreement',
    source:
      'analogous to the Raft paper, Figure 2, AppendEntries RPC, receiver rule 5: a commit index applies only to verified entries',
    scenario: 'multi-paxos/bug-own-vote',
  },
  'learns-unpromised': {
    summary:
      'A node learns chosen commands from the leader of a higher ballot without promising that ballot, and later promises a lower one.',
    property: 'Agreement',
    source:
      'Paxos Made Simple, section 2.2: an acceptor ignores requests numbered below a ballot that it has responded to',
    scenario: 'multi-paxos/bug-old-promise',
  },
  'counts-votes-not-voters': {
    summary: 'The leader counts votes instead of voters, so a duplicated vote counts twice.',
    property: 'Agreement',
    source:
      'Paxos Made Simple, section 2.1: a value must be accepted by a majority of acceptors; similar to akka-raft issue 45',
    scenario: 'multi-paxos/bug-duplicated-vote',
  },
  'omits-snapshot': {
    summary:
      'An acceptor reports its votes to a new leader but omits its snapshot, so compacted slots appear to be free.',
    property: 'Agreement',
    source: 'Chandra, Griesemer, Redstone, Paxos Made Live, 2007, section 5.5: snapshots and catch-up',
    scenario: 'multi-paxos/bug-omitted-snapshot',
  },
  'omits-configuration': {
    summary:
      'Snapshots omit the configuration, so a node that starts from a snapshot falls back to the initial configuration.',
    property: 'Slot Configuration',
    source: 'Paxos Made Simple, section 3: the configuration is part of the state',
    scenario: 'multi-paxos/lagging-reconfiguration',
  },
  'reconfigures-at-once': {
    summary: 'A new configuration takes effect at the next slot, where the old configuration may already be voting.',
    property: 'Slot Configuration',
    source: 'Paxos Made Simple, section 3: the state after slot i determines the configuration of slot i + α',
    scenario: 'multi-paxos/grow',
  },
  'leaves-window': {
    summary:
      'The leader proposes more than α slots beyond the last executed slot, using the last configuration that it knows.',
    property: 'Slot Configuration',
    source: 'Paxos Made Simple, section 3: a leader may get at most α commands ahead',
    scenario: 'multi-paxos/bug-window',
  },
  'skips-new-promises': {
    summary: 'A leader proposes to a new configuration while holding only promises from the old configuration.',
    property: 'Agreement',
    source: 'Paxos Made Simple, section 2.2, P2c, applied to the acceptors of the slot',
    scenario: 'multi-paxos/bug-unpromised',
  },
  'reads-local': {
    summary: 'The leader serves reads from its local state without confirming that it is still the leader.',
    property: 'linearizable',
    source: 'Paxos Made Live, 2007, section 5.2: without master leases, reads must go through the log',
    scenario: 'multi-paxos/bug-stale-read',
  },
};
