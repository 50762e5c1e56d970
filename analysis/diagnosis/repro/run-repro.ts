import type { ChoicesOptions } from '../../../engine/index.js';
import { runScenario, type RunOptions, type Scenario, type ScenarioRun } from '../../../harness/index.js';
import { addedBy } from '../../../harness/check/added.js';
import { withPlan } from '../../../harness/run/plan.js';
import { comparedModes, DETERMINISM } from './determinism.js';
import { judgeRepro } from './judge-repro.js';
import type { Repro } from './repro.js';
import { waiverOf } from './waived-liveness.js';
import { optionsToShow } from '../../../harness/check/scenario-run.js';
import { stuckRuleOf } from '../../../harness/warnings/defects.js';

/** Returns the scenario that a repro runs, with the repro's explicit plan applied if it has one. */
export function scenarioOf(scenario: Scenario, repro: Pick<Repro, 'plan'>): Scenario {
  return repro.plan === undefined ? scenario : withPlan(scenario, repro.plan);
}

/** Returns the run options that a repro specifies. */
export function optionsOf(repro: Repro): RunOptions & { readonly choices: ChoicesOptions } {
  const { seed, bug, online, overrides = {}, others } = repro;
  return {
    seed,
    ...(bug === undefined ? {} : { bug }),
    // A repro only tests whether one particular failure still occurs. It contains so few operations that a check may
    // have no data to examine once the bug is fixed, and this must not count as a failure.
    requireChecks: false,
    ...optionsToShow(repro.property),
    ...addedBy(repro),
    ...(online === undefined ? {} : { online }),
    choices: { overrides: new Map(Object.entries(overrides)), ...(others === undefined ? {} : { missing: others }) },
  };
}

/**
 * Runs a repro and checks the result. A shrunk repro of one property need not satisfy the liveness properties for which
 * its plan is too small. A repro of a `determinism` violation is run in both execution modes. If the repro is `fuzzed`
 * and its lack of service has an excuse, the result is the run of the milder plan.
 */
export function runRepro(scenario: Scenario, repro: Repro, options: Partial<RunOptions> = {}): ScenarioRun {
  const execute = (planned: Repro): ScenarioRun => executeRepro(scenario, planned, options);
  return judgeRepro(scenario, repro, execute(repro), execute, options);
}

/** Like `runRepro`, but without the runs of milder plans, which the caller's hooks would observe too. */
export function executeRepro(scenario: Scenario, repro: Repro, options: Partial<RunOptions> = {}): ScenarioRun {
  const own = optionsOf(repro);
  // A caller that wants no evidence only asks whether the repro still fails.
  const { warnings = options.evidence !== false } = options;
  const all = {
    ...(repro.fuzzed && own.sought === undefined && stuckRuleOf(scenario)),
    ...own,
    ...waiverOf(repro),
    warnings,
    continuesBriefly: !warnings,
    ...options,
    choices: { ...own.choices, ...options.choices },
  };
  const planned = scenarioOf(scenario, repro);
  if (repro.property !== DETERMINISM) return runScenario(planned, all);
  const { executionMode = 'direct', trace = 'events' } = options;
  const run = runScenario(planned, { ...all, executionMode, trace });
  const other = executionMode === 'direct' ? 'recorded' : 'direct';
  return comparedModes(run, runScenario(planned, { ...all, executionMode: other, trace: 'events' }));
}
