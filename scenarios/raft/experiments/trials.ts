import type { ExperimentContext } from '../../../harness/experiment/experiment.js';
import { Bench } from '../../../harness/experiment/measure.js';
import { type ElectionOutcome, electionTrial, type ElectionTrial } from './election-trial.js';
import { raft } from '../../../protocols/raft/protocol.js';

/** Runs election trials, accumulates their totals and reports progress. */
export class Trials extends Bench {
  /** @param planned the number of trials in the whole experiment */
  constructor(
    protected override readonly context: ExperimentContext,
    private readonly planned: number,
  ) {
    super(context);
  }

  get seed(): string {
    return this.context.seed;
  }

  add(trial: ElectionTrial): ElectionOutcome {
    const outcome = electionTrial(trial, this.protocolFor(raft) as typeof raft);
    this.count(outcome);
    if (this.runs % 64 === 0) this.context.progress(this.runs / this.planned);
    return outcome;
  }
}
