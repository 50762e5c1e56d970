import { reportOf } from '../../node/jobs/run-job.js';
import { widthOf } from '../../report/text/layout.js';
import { runScreen } from '../../report/text/run-screen.js';
import { terminalOf } from '../../node/terminal.js';
import type { Terminal } from '../../report/text/terminal.js';
import { runRepro, type Repro } from '../../search/index.js';
import type { Scenario } from '../../scenarios/index.js';

/** What stands below a failure. */
export interface Advice {
  readonly reproduce: string;
  readonly look: string;
  /** The file of a page that shows the run. */
  readonly page?: string;
}

/** The run of a repro as the command shows it, with more lines below. */
export function failureText(
  scenario: Scenario,
  repro: Repro,
  { reproduce, look, page }: Advice,
  more: (terminal: Terminal) => readonly string[] = () => [],
): string {
  const level = page === undefined ? 'events' : 'states';
  const run = runRepro(scenario, repro, { trace: level, speed: level === 'states' ? 'recorded' : 'direct' });
  return printed((terminal) => {
    const outputs = { colour: false, columns: widthOf(terminal, 4), ...(page === undefined ? {} : { htmlFile: page }) };
    return [runScreen(reportOf(run, {}, level, outputs, { reproduce, look }), terminal), ...more(terminal)];
  });
}

/** A usual terminal: test runners do not tell how wide theirs is. */
const COLUMNS = '100';

/** What the command would print, without colours. */
function printed(lines: (terminal: Terminal) => readonly string[]): string {
  let text = '';
  const terminal = terminalOf({
    stdout: { write: (piece) => void (text += piece) },
    stderr: { write: () => {} },
    env: { NO_COLOR: '1', COLUMNS: process.env['COLUMNS'] ?? COLUMNS },
  });
  terminal.out(lines(terminal).join('\n'));
  return text.trimEnd();
}
