import type { Experiment } from '../../harness/experiment/experiment.js';
import { leaderCrash } from './experiments/leader-crash.js';
import { messages } from './experiments/messages.js';
import { spectrum } from './experiments/spectrum.js';

export const scenarios: readonly Experiment[] = [leaderCrash, messages, spectrum];
