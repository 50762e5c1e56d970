import { availableParallelism } from 'node:os';
import { Option, type Command } from 'commander';
import type { Explanation } from '../../search/explain/explanation.js';
import { mermaidOf } from '../../search/explain/mermaid.js';
import { sufficientSets } from '../../search/explain/sufficient.js';
import type { Repro } from '../../search/index.js';
import type { CommandContext } from '../../node/context.js';
import { EXIT, type ExitCode } from '../exit.js';
import { explained } from '../../node/campaign/explaining.js';
import { checkOutputs, readText, writeWhole } from '../../node/files/files.js';
import { workersOption } from '../options.js';
import { explainScreen } from '../../report/text/explain-screen.js';
import { label } from '../../report/text/layout.js';
import { noFailure, reproHost, SHRINK_RUNS, shrinkOnWorkers } from '../../node/campaign/shrinking.js';
import { latestFailure } from '../latest-failure.js';

interface ExplainFlags {
  readonly workers: number;
  readonly html?: string;
  readonly mermaid?: boolean;
  readonly json?: boolean;
}

export function addExplain(program: Command, context: CommandContext, done: (code: ExitCode) => void): void {
  program
    .command('explain')
    .summary('explain why a run fails')
    .description(
      'Shows which faults and operations a failure needs, the event that made it likely, the messages that led to it, and where a planted bug took effect. ' +
        'A repro that has not been minimized is shrunk first, and the subsets of its faults that are enough to cause the failure are listed.',
    )
    .argument('[repro]', 'a repro file (default: the latest failure)')
    .option('-w, --workers <n>', 'threads', workersOption, availableParallelism())
    .option('--html <file>', 'write the explanation as an HTML page that includes the repro')
    .addOption(
      new Option('--mermaid', 'print a Mermaid sequence diagram, e.g. for a bug report').conflicts('json'),
    )
    .option('--json', 'print the result as JSON')
    .addHelpText(
      'after',
      `
Examples:
  splitbrain explain .splitbrain/raft-stormy-17-small.json
  splitbrain explain .splitbrain/raft-stormy-17-small.json --mermaid`,
    )
    .action(async (file: string | undefined, flags: ExplainFlags) => {
      done(await explain(file ?? latestFailure('explain', context.terminal), flags, context));
    });
}

async function explain(file: string, flags: ExplainFlags, context: CommandContext): Promise<ExitCode> {
  const { terminal, interrupted } = context;
  const { workers, html } = flags;
  if (html !== undefined) checkOutputs([html], [file]);
  const { readRepro } = await import('../../search/index.js');
  const given = readRepro(readText(file), file);
  const small =
    given.plan === undefined
      ? await shrinkOnWorkers(given, { runsMax: SHRINK_RUNS, workers }, context)
      : { repro: given };
  const part = small && (await explained(file, small.repro, { workers, turningEventsMax: Infinity }, context));
  if (small === null || part === null) throw noFailure(file, 'explain');
  const sufficient = given.plan === undefined ? await setsOf(given, workers, context) : undefined;
  const explanation: Explanation = { ...part, ...(sufficient && { sufficient }) };
  if (html !== undefined) {
    const { explainPage } = await import('../../report/html/explain-page.js');
    writeWhole(html, [explainPage(explanation, small.repro)]);
  }
  if (flags.mermaid === true) terminal.out(mermaidOf({ links: explanation.chain, message: explanation.message }));
  else if (flags.json === true) terminal.out(JSON.stringify(explanation, null, 2));
  else
    terminal.out(
      [explainScreen(explanation, terminal), ...(html ? ['', label('wrote', html, terminal)] : [])].join('\n'),
    );
  return interrupted() ? EXIT.interrupted : EXIT.ok;
}

/** Finds subsets of a run's faults that are each enough to cause its failure. */
async function setsOf(found: Repro, workers: number, context: CommandContext): Promise<Explanation['sufficient']> {
  const { terminal } = context;
  terminal.progress('explaining   finding sufficient faults');
  const host = reproHost(workers, context);
  const { plan } = await host.writeOut(found);
  // The explicit plan already includes everything that the swarm added.
  const written: Repro = { ...found, plan, faults: [], script: [], network: {}, disk: {} };
  const [before, outcome] = await host.run([found, written]);
  const same = outcome !== undefined && outcome.cause !== null && outcome.cause === before?.cause;
  const sets = same ? await sufficientSets(written, outcome.cause!, host) : [];
  terminal.settle();
  return sets;
}
