import { transactions } from '../../protocols/transactions/protocol.js';
import { scenariosOf } from '../shared/scenarios-of.js';
import * as bank from './bank.js';
import * as isolationLevels from './isolation-levels.js';
import * as locksAndChecks from './locks-and-checks.js';
import * as stormy from './stormy.js';

export const scenarios = scenariosOf(transactions, [
  locksAndChecks.twoPhaseLocking,
  locksAndChecks.deadlocks,
  ...isolationLevels.scenarios,
  locksAndChecks.optimistic,
  bank.bank,
  bank.bankReadCommitted,
  locksAndChecks.crash,
  ...stormy.scenarios,
]);
