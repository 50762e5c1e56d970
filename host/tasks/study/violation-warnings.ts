import { counted } from '../../../checkers/values.js';
import { configurationText } from '../../../analysis/report/html/configuration-text.js';
import type { ServiceWarning } from '../../../analysis/report/json/study-report.js';
import { someOf, type Measured } from './measured.js';
import { commandOfRun, type Study } from './plan.js';

/** Returns one warning for each violated property, with the command that repeats the first such run. */
export function violationWarnings(study: Study, measured: readonly Measured[]): ServiceWarning[] {
  const nameOf = ({ configuration }: Measured): string => configurationText(study.configurations[configuration]!);
  const { skipsSteady, outageAfter } = study.measuring;
  const caveat =
    skipsSteady && outageAfter !== undefined ? ', but `run` has no `outageAfter`, and may skip other periods' : '';
  const violating = measured.filter(({ violated }) => violated !== undefined);
  return Array.from(
    Map.groupBy(violating, ({ violated }) => violated),
    ([property, runs]) => {
      const first = runs[0]!;
      const configurations = [...new Set(runs.map(nameOf))];
      const found = `${someOf(configurations)}: ${counted(runs.length, 'run')} violated ${property}`;
      return {
        kind: 'violation',
        message: `${found}. This command repeats seed ${first.seed} of ${nameOf(first)}${caveat}:`,
        configurations,
        ...(runs.some(({ isUnexpected }) => isUnexpected) && { isUnexpected: true as const }),
        reproduce: commandOfRun(study, first.configuration, first.seed),
      };
    },
  );
}
