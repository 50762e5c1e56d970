import type { PlantedBug } from '../../engine/index.js';
import type { PrimaryBackupBug } from './shape.js';

/** Each planted bug is a minimal change to one rule. Search the sources for its name to find the change. */
export const primaryBackupBugs: { readonly [Name in PrimaryBackupBug]: PlantedBug } = {
  'acknowledges-before-copies': {
    summary: 'The primary acknowledges a write before replicating it, even in synchronous or semi-synchronous mode.',
    property: 'Acknowledged Writes Survive',
    source:
      'Alsberg and Day 1976: the reply is sent after the first backup has the update; Redis Sentinel’s documentation',
    scenario: 'primary-backup/bug-early-answer',
  },
  'applies-out-of-order': {
    summary: 'A backup applies updates in arrival order instead of sequence order.',
    property: 'Same State',
    source: 'Alsberg and Day 1976: updates are applied in sequence order',
    scenario: 'primary-backup/bug-overtaken-copy',
  },
  'ignores-epochs': {
    summary: 'A backup accepts and acknowledges updates from a deposed primary.',
    property: 'Acknowledged Writes Survive',
    source: 'Budhiraja, Marzullo, Schneider, Toueg 1993, Pb1; Kleppmann 2016 on fencing tokens',
    scenario: 'primary-backup/bug-stale-primary',
  },
  'promotes-out-of-sync': {
    summary: 'A node with a majority of votes becomes primary even if it is not in the in-sync set.',
    property: 'Acknowledged Writes Survive',
    source: 'Lin et al., PacificA, 2008; Kafka’s unclean leader election',
    scenario: 'primary-backup/bug-lagging-backup',
  },
  'forgets-vote': {
    summary: 'A witness forgets its vote on restart and votes again in the same epoch.',
    property: 'One Primary Per Epoch',
    source: 'Raft paper, Figure 2: votedFor is persistent',
    scenario: 'primary-backup/bug-forgotten-vote',
  },
  'drops-before-recorded': {
    summary:
      'The primary stops waiting for an unresponsive backup before a majority has recorded the smaller in-sync set.',
    property: 'Acknowledged Writes Survive',
    source:
      'Lin et al., PacificA, 2008; see also Kafka’s KIP-497, where writes wait for the larger of two in-sync sets',
    scenario: 'primary-backup/bug-early-drop',
  },
  'joins-before-caught-up': {
    summary: 'A backup joins the in-sync set when the state transfer is sent instead of when it completes.',
    property: 'Acknowledged Writes Survive',
    source: 'Lin et al., PacificA, 2008: a new secondary joins after it has caught up',
    scenario: 'primary-backup/bug-early-join',
  },
  'reads-local': {
    summary: 'The primary serves reads locally without confirming that it is still the primary.',
    property: 'linearizable',
    source: 'Lin et al., PacificA, 2008: a primary needs a lease to serve reads locally',
    scenario: 'primary-backup/bug-stale-read',
  },
  'counts-rounds-of-earlier-lives': {
    summary:
      'The primary reuses heartbeat round numbers after a restart, so an acknowledgement from before the crash can ' +
      'confirm a new read.',
    property: 'linearizable',
    source: 'found by fuzzing: a reply must identify its request',
    scenario: 'primary-backup/bug-late-confirmation',
  },
};
