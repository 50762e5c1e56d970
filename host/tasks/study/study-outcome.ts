import { configurationText } from '../../../analysis/report/html/configuration-text.js';
import type { ServiceWarning, StudyFailure } from '../../../analysis/report/json/study-report.js';
import type { RunVerdict } from '../../../harness/index.js';
import { evidenceOf, merge, NO_EVIDENCE, type Evidence } from '../../../harness/verdict/evidence.js';
import { describeGap, gapFinding, VIOLATION } from '../../../harness/verdict/finding.js';
import { CHOSEN_RUNS, outcomeOf } from '../../../harness/verdict/outcome.js';
import { groupsOf, someOf, type Measured } from './measured.js';
import { commandOfRun, type Study } from './plan.js';

interface StudyEnd {
  readonly experiments: readonly { readonly rows: readonly { readonly holds: boolean }[] }[];
  readonly failures: readonly StudyFailure[];
}

interface StudyOutcome {
  readonly verdict: RunVerdict;
  /** One warning for each reason why some configurations are undecided. */
  readonly undecided: readonly ServiceWarning[];
}

/** Each configuration is a test of its own, so a fault that takes effect in one says nothing about the others. */
export function studyOutcome(
  study: Study,
  measured: readonly Measured[],
  { experiments, failures }: StudyEnd,
  isInterrupted: boolean,
): StudyOutcome {
  const open = groupsOf(study, measured, 'scenario').flatMap(({ configuration, group }) => {
    const evidence = group.map(evidenceOfMeasured).reduce(merge, NO_EVIDENCE);
    const { gap } = outcomeOf(evidence, CHOSEN_RUNS);
    const run = group.find(({ isOpen }) => isOpen) ?? group[0];
    return gap === undefined ? [] : { gap, run: run!, name: configurationText(configuration) };
  });
  const evidence = evidenceOf(
    measured.some(({ isUnexpected }) => isUnexpected) && VIOLATION,
    failures.some(({ cause }) => cause === 'runaway') && VIOLATION,
    experiments.some(({ rows }) => rows.some(({ holds }) => !holds)) && VIOLATION,
    failures.length > 0 && gapFinding('undecided-runs'),
    isInterrupted && gapFinding('interrupted'),
    ...open.map(({ gap }) => gap),
  );
  const undecided = Array.from(
    Map.groupBy(open, ({ gap }) => describeGap(gap)),
    ([reason, alike]): ServiceWarning => {
      const configurations = alike.map(({ name }) => name);
      const { configuration, seed } = alike[0]!.run;
      const message = `${someOf(configurations)}: ${reason}. This command says more:`;
      return { kind: 'undecided', message, configurations, reproduce: commandOfRun(study, configuration, seed) };
    },
  );
  return { verdict: outcomeOf(evidence, CHOSEN_RUNS).verdict, undecided };
}

function evidenceOfMeasured({ isOpen, obligations = [], hasQuestion }: Measured): Evidence {
  const found = evidenceOf(hasQuestion === true && gapFinding('question'));
  return { ...found, runs: 1, undecidedRuns: isOpen === true ? 1 : 0, checks: obligations };
}
