import type { Experiment } from '../../harness/experiment/experiment.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import {
  delayedWrite,
  happyPath,
  lateWriterMeetsReader,
  pausedHolder,
  storageRestart,
  withoutFencing,
} from './late-writers.js';
import { stormy, stormyClocks } from './stormy.js';
import { clockJump, delayedReply, driftBeyondBounds, driftingClocks, serviceRestart } from './terms-and-clocks.js';

export const scenarios: readonly (ScenarioDefinition | Experiment)[] = [
  happyPath,
  pausedHolder,
  delayedWrite,
  clockJump,
  withoutFencing,
  lateWriterMeetsReader,
  storageRestart,
  serviceRestart,
  delayedReply,
  driftingClocks,
  driftBeyondBounds,
  stormy,
  stormyClocks,
];
