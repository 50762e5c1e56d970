import type { Experiment } from '../../experiments/experiment.js';
import { leaderCrash } from '../../experiments/compare/leader-crash.js';
import { messages } from '../../experiments/compare/messages.js';
import { spectrum } from '../../experiments/compare/spectrum.js';

export const scenarios: readonly Experiment[] = [leaderCrash, messages, spectrum];
