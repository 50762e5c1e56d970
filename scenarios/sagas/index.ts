import type { Experiment } from '../../harness/experiment/experiment.js';
import { sideBySide } from './experiments/side-by-side.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import {
  choreographed,
  earlyCompensation,
  happyPath,
  lostAnswer,
  noIsolation,
  repeatedOrder,
  repeatedRefund,
  reservedGoods,
  semanticLock,
  soldOut,
} from './compensation.js';
import { dualWrite, outbox, publishedTooEarly, replay, viewBehind } from './publishing.js';
import { recovery, stormy, stormyChoreographed } from './stormy.js';

export const scenarios: readonly (ScenarioDefinition | Experiment)[] = [
  happyPath,
  choreographed,
  soldOut,
  repeatedRefund,
  earlyCompensation,
  repeatedOrder,
  lostAnswer,
  reservedGoods,
  noIsolation,
  semanticLock,
  dualWrite,
  outbox,
  publishedTooEarly,
  replay,
  viewBehind,
  stormy,
  stormyChoreographed,
  recovery,
  sideBySide,
];
