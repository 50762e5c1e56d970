import { caching } from '../../protocols/caching/protocol.js';
import { scenariosOf } from '../shared/scenarios-of.js';
import { queueing } from './experiments/queueing.js';
import { sideBySide } from './experiments/side-by-side.js';
import { stampede } from './experiments/stampede.js';
import * as composed from './composed.js';
import * as entryLifetime from './entry-lifetime.js';
import * as failures from './failures.js';
import * as strategies from './strategies.js';
import * as races from './races.js';
import * as slowStore from './slow-store.js';

export const scenarios = scenariosOf(caching, [
  ...strategies.scenarios,
  ...entryLifetime.scenarios,
  slowStore.slowStore,
  slowStore.slowStoreThrough,
  slowStore.overloadedStore,
  ...races.scenarios,
  ...failures.scenarios,
  ...composed.scenarios,
  sideBySide,
  stampede,
  queueing,
]);
