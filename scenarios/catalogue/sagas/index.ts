import type { Experiment } from '../../experiments/experiment.js';
import { sideBySide } from '../../experiments/sagas/side-by-side.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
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
