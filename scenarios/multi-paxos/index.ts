import { multiPaxos } from '../../protocols/multi-paxos/protocol.js';
import { scenariosOf } from '../shared/scenarios-of.js';
import * as disks from './disks.js';
import * as leadersAndSlots from './leaders-and-slots.js';
import * as promisesAndVotes from './promises-and-votes.js';
import * as reconfiguration from './reconfiguration.js';
import * as stormy from './stormy.js';

/** Ordered from introductory to advanced. */
export const scenarios = scenariosOf(multiPaxos, [
  leadersAndSlots.happyPath,
  leadersAndSlots.leaderCrash,
  leadersAndSlots.gap,
  leadersAndSlots.noPrimaryOrder,
  leadersAndSlots.laggingLearner,
  ...promisesAndVotes.scenarios,
  leadersAndSlots.minority,
  ...reconfiguration.scenarios,
  disks.unsyncedDisk,
  disks.unsyncedDiskCareless,
  ...stormy.scenarios,
  ...promisesAndVotes.bugScenarios,
  leadersAndSlots.bugOmittedSnapshot,
  ...reconfiguration.bugScenarios,
  leadersAndSlots.bugStaleRead,
]);
