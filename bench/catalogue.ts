import { checkerSuite } from './suites/checker-suite.js';
import { transactionsSuite } from './suites/transactions-suite.js';
import { engineSuite } from './suites/engine-suite.js';
import { kernelSuite } from './suites/kernel-suite.js';
import { protocolsSuite } from './suites/protocols-suite.js';
import { raftSuite } from './suites/raft-suite.js';
import type { BenchSuite } from './suites.js';

/** The suites that `npm run bench -- suites` runs. Register new suites here. */
export const SUITES: readonly BenchSuite[] = [
  kernelSuite,
  engineSuite,
  raftSuite,
  protocolsSuite,
  checkerSuite,
  transactionsSuite,
];
