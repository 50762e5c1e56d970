import type { Experiment } from '../../harness/experiment/experiment.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import { bugForgottenPromise, bugLateAccept, lossyDisks, wipedDisk } from './acceptors.js';
import { intro } from './intro.js';
import {
  bugDuplicatedPromise,
  bugLastPromise,
  bugOwnValue,
  bugReusedBallot,
  distinguishedProposer,
  duellingProposers,
  happyPath,
  noMajority,
  randomBackOff,
} from './proposers.js';
import { stormy, stormyOptions } from './stormy.js';

/** Ordered from basic to advanced. `intro` is last, because tools take the first scenario as a typical workload. */
export const scenarios: readonly (ScenarioDefinition | Experiment)[] = [
  happyPath,
  duellingProposers,
  randomBackOff,
  distinguishedProposer,
  noMajority,
  lossyDisks,
  wipedDisk,
  stormy,
  stormyOptions,
  bugLastPromise,
  bugForgottenPromise,
  bugOwnValue,
  bugLateAccept,
  bugDuplicatedPromise,
  bugReusedBallot,
  intro,
];
