import { availableParallelism } from 'node:os';
import { dirname } from 'node:path';
import { Option, type Command } from 'commander';
import type { Repro } from '../../../analysis/diagnosis/index.js';
import { UsageError } from '../../../base/errors.js';
import { fileLines } from '../../../analysis/report/reproduce.js';
import { isScript } from '../../input/files/files.js';
import { checkOutputs } from '../../output/check-outputs.js';
import { writeOutput } from '../../output/write-output.js';
import { secretMask } from '../../workers/secret-settings.js';
import type { KeyStory } from '../../../analysis/report/text/explain-screen.js';
import { copyLines, label } from '../../../analysis/report/text/layout.js';
import type { Terminal } from '../../../analysis/report/text/terminal.js';
import { mermaidOf } from '../../../analysis/diagnosis/explain/mermaid.js';
import { relativePath } from '../../../base/node/native-paths.js';
import { taskOptions, type CommandContext } from '../context.js';
import { EXIT, type ExitCode } from '../exit.js';
import { latestFailure } from '../latest-failure.js';
import { workersOption } from '../options.js';
import { jsonOutput } from '../json-output.js';

interface ExplainFlags {
  readonly workers: number;
  readonly full?: boolean;
  readonly html?: string;
  readonly mermaid?: boolean;
  readonly json?: boolean;
}

export function addExplain(program: Command, context: CommandContext, done: (code: ExitCode) => void): void {
  program
    .command('explain')
    .summary('explain why a run fails')
    .description(
      'Traces a failure back to its key steps, each with its file and line. Also shows which faults and operations are needed to reproduce it, the event that made it likely, and where a planted bug took effect. ' +
        'For a stall, it first says what repeats, what blocks, and since when. ' +
        'If the repro has not been minimized, it is shrunk first and saved with -small added to its name, and the output also lists which subsets of its faults are enough to cause the failure.',
    )
    .argument('[repro]', 'a repro file or a script (default: the latest failure)')
    .option('-w, --workers <n>', 'number of worker threads', workersOption, availableParallelism())
    .option('--full', 'also print the full causal chain, and give each search a larger budget')
    .option('--html <file>', 'write the explanation as an HTML page that includes the repro')
    .addOption(new Option('--mermaid', 'print a Mermaid sequence diagram, e.g. for a bug report').conflicts('json'))
    .option('--json', 'print the result as JSON')
    .addHelpText(
      'after',
      `
Examples:
  splitbrain explain
  splitbrain explain --full
  splitbrain explain .splitbrain/raft-stormy-17-small.json --mermaid`,
    )
    .action(async (file: string | undefined, flags: ExplainFlags) => {
      done(await explain(file ?? latestFailure('explain', context.terminal), flags, context));
    });
}

/** Returns the address of a file, relative to a page. */
function hrefFrom(page: string, file: string): string {
  return relativePath(dirname(page), file).split('/').map(encodeURIComponent).join('/');
}

/** Saves the minimized repro, and says where. A read-only folder must not cost the explanation. */
function savedLines(save: () => string, terminal: Terminal): string[] {
  try {
    const file = save();
    const { reproduce, look } = fileLines(file);
    return [label('shrunk repro', file, terminal), ...copyLines(reproduce, look, terminal)];
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    return [label('not written', `the shrunk repro: ${error.message}`, terminal)];
  }
}

async function explain(file: string, flags: ExplainFlags, context: CommandContext): Promise<ExitCode> {
  const { terminal } = context;
  const { workers, html } = flags;
  if (html !== undefined) checkOutputs([html], [file]);
  const { explainWithRepro } = await import('../../tasks/campaign/explain.js');
  const { furtherLines, keyStoryScreen, leftOutLines } =
    await import('../../../analysis/report/text/explain-screen.js');
  const { shrunkName } = await import('../../tasks/campaign/repro-files.js');
  const { writeUnderFreeName } = await import('../../tasks/campaign/write-repro.js');
  const isFull = flags.full === true;
  const isText = flags.mermaid !== true && flags.json !== true;
  const printStory = (story: KeyStory): void => terminal.out(keyStoryScreen(story, terminal, isFull));
  const options = taskOptions(context, workers, isText);
  let saved: string[] = [];
  const onShrunk = (small: Repro): void => {
    saved = savedLines(
      () => writeUnderFreeName(shrunkName(file, isScript(file) ? '.yaml' : undefined), small),
      terminal,
    );
  };
  const { explanation, repro, unfinished } = await explainWithRepro(file, options, {
    isFull,
    needsChain: isFull || !isText || html !== undefined,
    onShrunk,
    ...(isText && { onStory: printStory }),
  }).catch((error: unknown) => {
    // Ctrl-C may leave no time to explain the smallest repro so far.
    if (saved.length > 0) terminal.err(saved.join('\n'));
    throw error;
  });
  if (html !== undefined) {
    const { explainPage } = await import('../../../analysis/report/html/pages/explain-page.js');
    const page = explainPage(explanation, repro, (source) => hrefFrom(html, source));
    writeOutput(html, [secretMask(repro.settings)(page)], { kind: 'explanation' });
  }
  const budget = isFull ? 'fullBudget' : 'budget';
  const leftOut = leftOutLines(unfinished, context.signal.aborted ? 'interruption' : budget, terminal);
  if (isText) {
    const files = [...(html === undefined ? [] : [label('wrote', html, terminal)]), ...saved];
    const wrote = files.length === 0 ? [] : ['', ...files];
    terminal.out([...furtherLines(explanation, terminal, isFull), ...leftOut, ...wrote].join('\n'));
  } else {
    const { chain: links, message } = explanation;
    terminal.out(flags.json === true ? jsonOutput(explanation) : mermaidOf({ links, message }));
    const notes = [...leftOut, ...saved];
    if (notes.length > 0) terminal.err(notes.join('\n'));
  }
  return context.signal.aborted ? EXIT.interrupted : EXIT.ok;
}
