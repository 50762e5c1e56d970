import { getOrInsert } from '../../checkers/maps.js';
import { plainEquals, toJson } from '../../engine/content/plain.js';
import type { Observation } from '../../engine/control/aftermath.js';
import { SteeredRun } from '../../engine/control/steered-run.js';
import type { SimulationConfig } from '../../engine/index.js';
import type { Scenario } from '../../harness/index.js';
import { FINDING_KINDS } from '../../harness/self/finding-kinds.js';
import { settleTime } from '../../harness/self/check-run.js';
import { firstRequestTime, startingAt, type Experiment } from '../../harness/self/experiment.js';
import { judgeOutcome, type OutcomeVerdict } from '../../harness/self/judge-outcome.js';
import { runSerially, undisturbed, type SerialRunner } from '../../harness/self/serial-runs.js';
import { spaced } from './profile.js';
import type { Subject } from './subjects.js';

export interface Screening {
  /** The experiments that need a fresh start, with the most promising first. */
  readonly suspects: readonly Experiment[];
  /** The verdicts of the others. */
  readonly passed: readonly OutcomeVerdict[];
}

/**
 * Makes a subject's experiments and their serial orders in one start, and restores the stored data between them. The
 * memory of the programs is not restored, so this only selects the experiments that are worth a start of their own.
 */
export function screen(
  scenario: Scenario,
  config: SimulationConfig,
  { prefix, experiments, laterFrom = Infinity }: Subject,
): Screening {
  const check = scenario.selfCheck!;
  const settle = settleTime(check, false);
  const verdicts = SteeredRun.open(undisturbed(config, config.seed), (run) => {
    run.advanceTo(firstRequestTime(scenario));
    const before = runSerially(run, spaced(prefix));
    if (typeof before === 'string') return [];
    const restore = run.state.save();
    const serial = new Map<string, Observation | string>();
    const runner: SerialRunner = (plan, variant) =>
      getOrInsert(serial, JSON.stringify([toJson(plan as never), variant]), () =>
        restore() ? runSerially(run, plan) : 'not restored',
      );
    const circumstances = {
      faultsFrom: Infinity,
      restarted: [],
      settle,
      runner,
      isThorough: false,
      isCompared: () => true,
    };
    const found: OutcomeVerdict[] = [];
    for (const experiment of experiments) {
      if (!restore()) return [];
      const { script, faults } = startingAt(experiment, run.now);
      for (const operation of script) run.schedule(operation);
      for (const fault of faults) run.inject(fault);
      const replies = run.awaitReplies(Math.max(...script.map(({ at }) => at)));
      run.advanceTo(run.now + settle);
      if (run.failure !== null) break;
      const state = run.state.read();
      const hasWritten = !plainEquals(state.tables as never, before.state.tables as never);
      const verdict = judgeOutcome({ replies, state }, check, circumstances);
      // A counter in memory makes a field unstable here, and a rate limit stops all later writes.
      if (verdict.unstable.length > 0 || !hasWritten) return [];
      found.push(verdict);
      if (verdict.finding?.kind === FINDING_KINDS[0]) break;
    }
    return found;
  });
  const rankOf = (verdict: OutcomeVerdict | undefined): number =>
    verdict?.finding === undefined ? FINDING_KINDS.length : FINDING_KINDS.indexOf(verdict.finding.kind);
  const hasPassed = (verdict: OutcomeVerdict | undefined): boolean =>
    verdict !== undefined && verdict.finding === undefined && verdict.isConclusive === true;
  const suspects = [...experiments.keys()]
    .filter((i) => !hasPassed(verdicts[i]))
    .sort((a, b) => rankOf(verdicts[a]) - rankOf(verdicts[b]));
  // Corrupted state shows without the later requests, and removing them afterwards would take new serial runs.
  const trimmed = (one: Experiment): Experiment => ({ ...one, script: one.script.filter(({ at }) => at < laterFrom) });
  return {
    suspects: suspects.map((i) => (rankOf(verdicts[i]) === 0 ? trimmed(experiments[i]!) : experiments[i]!)),
    passed: verdicts.filter(hasPassed),
  };
}
