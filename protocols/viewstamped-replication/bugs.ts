import type { PlantedBug } from '../../engine/index.js';
import type { ViewstampedReplicationBug } from './shape.js';

const REVISITED = 'Liskov, Cowling, Viewstamped Replication Revisited, MIT-CSAIL-TR-2012-021, 2012';

/**
 * The planted bugs. Each is a minimal change that breaks one rule. Search this folder for a bug's name to find the
 * change.
 */
export const viewstampedReplicationBugs: { readonly [Name in ViewstampedReplicationBug]: PlantedBug } = {
  'picks-log-by-op-number': {
    summary: 'A new primary picks the longest reported log instead of the log from the latest view.',
    property: 'Committed Operations Survive',
    source: `${REVISITED}, section 4.2, step 3`,
    scenario: 'viewstamped-replication/bug-longest-log',
  },
  'counts-messages-not-senders': {
    summary: 'The primary counts PREPAREOK messages instead of their senders, so a duplicated one counts twice.',
    property: 'Committed Operations Survive',
    source: `${REVISITED}, section 4.1, step 5: the messages must come from f different backups; similar to akka-raft issue 45`,
    scenario: 'viewstamped-replication/bug-duplicated-prepare-ok',
  },
  'recovers-without-primary': {
    summary: 'A recovering replica accepts the state of any primary, even when other replicas report a later view.',
    property: 'State Machine Safety',
    source: `${REVISITED}, section 4.3, step 3: one response must come from the primary of the latest reported view`,
    scenario: 'viewstamped-replication/bug-old-primary',
  },
  'ignores-nonce': {
    summary: 'A recovering replica ignores the nonce and accepts responses to an earlier recovery.',
    property: 'Committed Operations Survive',
    source: `${REVISITED}, section 4.3: every response must contain the nonce of the request`,
    scenario: 'viewstamped-replication/bug-old-response',
  },
  'answers-recovery-in-view-change': {
    summary: 'A replica responds to RECOVERY during a view change, reporting the last view in which it was normal.',
    property: 'Committed Operations Survive',
    source: `${REVISITED}, section 4.3, step 2: a replica responds only when its status is normal`,
    scenario: 'viewstamped-replication/bug-answers-in-view-change',
  },
  'forgets-client-table': {
    summary: 'A new primary does not rebuild the client-table from its log, so a retried request is executed twice.',
    property: 'Executed Once',
    source: `${REVISITED}, section 4.2, steps 4 and 5: replicas update their client-tables`,
    scenario: 'viewstamped-replication/bug-done-twice',
  },
  'reads-local': {
    summary: 'The primary serves reads from its local state without holding a lease.',
    property: 'linearizable',
    source: `${REVISITED}, section 6.3.1`,
    scenario: 'viewstamped-replication/bug-stale-read',
  },
  'forgets-lease': {
    summary:
      'A recovered replica joins view changes immediately, although a lease that it granted before the crash may still be valid.',
    property: 'linearizable',
    source: `${REVISITED}, section 6.3.1, for a replica that loses its memory in a crash`,
    scenario: 'viewstamped-replication/bug-forgotten-lease',
  },
  'serves-after-reconfiguration': {
    summary:
      'A primary keeps accepting requests after a reconfiguration request, which must be the last one in its epoch.',
    property: 'State Machine Safety',
    source: `${REVISITED}, section 7.1: the primary stops accepting other client requests`,
    scenario: 'viewstamped-replication/bug-late-request',
  },
  'forgets-next-epoch': {
    summary:
      'A recovered replica enters the next epoch without recovering there, although it may have taken part in that epoch before the crash.',
    property: 'Committed Operations Survive',
    source: `${REVISITED}, sections 4.3 and 7 combined; found in this implementation`,
    scenario: 'viewstamped-replication/bug-forgotten-epoch',
  },
};
