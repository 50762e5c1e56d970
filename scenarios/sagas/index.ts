import type { Experiment } from '../../harness/experiment/experiment.js';
import { sideBySide } from './experiments/side-by-side.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import * as compensation from './compensation.js';
import * as publishing from './publishing.js';
import * as stormy from './stormy.js';

export const scenarios: readonly (ScenarioDefinition | Experiment)[] = [
  compensation.happyPath,
  compensation.choreographed,
  compensation.soldOut,
  compensation.repeatedRefund,
  compensation.earlyCompensation,
  compensation.repeatedOrder,
  compensation.lostAnswer,
  compensation.reservedGoods,
  compensation.noIsolation,
  compensation.semanticLock,
  publishing.dualWrite,
  publishing.outbox,
  publishing.publishedTooEarly,
  publishing.replay,
  publishing.viewBehind,
  stormy.stormy,
  stormy.stormyChoreographed,
  stormy.recovery,
  sideBySide,
];
