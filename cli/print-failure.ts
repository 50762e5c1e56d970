import { widthOf } from '../report/text/layout.js';
import { runScreen, withoutCauses } from '../report/text/run-screen.js';
import { taskOptions, type CommandContext } from './context.js';

/**
 * Replays a repro and prints the run. If the repro has been minimized, the causes of the failure are left out here,
 * because `briefExplanation` reports them.
 */
export async function printRepro(
  file: string,
  isMinimized: boolean,
  { terminal, pool }: CommandContext,
): Promise<void> {
  const { run } = await pool.submit({ kind: 'replay', file, colour: terminal.colour, columns: widthOf(terminal, 4) });
  terminal.out(`${runScreen(isMinimized ? withoutCauses(run) : run, terminal)}\n`);
}

/**
 * Formats the explanation that `fuzz` and `shrink` print below a minimized run. Returns an empty string if there is no
 * explanation.
 */
export async function briefExplanation(file: string, workers: number, context: CommandContext): Promise<string> {
  const { explainBriefly } = await import('../runner/tasks/campaign/explain.js');
  const { explanationLines } = await import('../report/text/explain-screen.js');
  const explanation = await explainBriefly(file, taskOptions(context, workers));
  return explanation === null ? '' : `${explanationLines(explanation, context.terminal).join('\n')}\n`;
}
