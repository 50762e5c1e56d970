import { leases } from '../../protocols/leases/protocol.js';
import { scenariosOf } from '../shared/scenarios-of.js';
import * as lateWriters from './late-writers.js';
import * as stormy from './stormy.js';
import * as termsAndClocks from './terms-and-clocks.js';

export const scenarios = scenariosOf(leases, [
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
]);
