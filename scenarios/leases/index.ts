import type { Experiment } from '../../harness/experiment/experiment.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import * as lateWriters from './late-writers.js';
import * as stormy from './stormy.js';
import * as termsAndClocks from './terms-and-clocks.js';

export const scenarios: readonly (ScenarioDefinition | Experiment)[] = [
  lateWriters.happyPath,
  lateWriters.pausedHolder,
  lateWriters.delayedWrite,
  termsAndClocks.clockJump,
  lateWriters.withoutFencing,
  lateWriters.lateWriterMeetsReader,
  lateWriters.storageRestart,
  termsAndClocks.serviceRestart,
  termsAndClocks.delayedReply,
  termsAndClocks.driftingClocks,
  termsAndClocks.driftBeyondBounds,
  stormy.stormy,
  stormy.stormyClocks,
];
