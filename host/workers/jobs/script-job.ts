import type { HostServices } from '../../../engine/index.js';
import { inMacrotask } from '../../../base/node/macrotask.js';
import { runScenario, type ScriptOutcome } from '../../../harness/index.js';
import { runScript } from '../../../harness/script/run-script.js';
import { readText, shown } from '../../input/files/files.js';
import { checkOutputs } from '../../output/check-outputs.js';
import type { Job } from '../pool/jobs.js';
import type { LoadScenario } from '../../input/loading/load.js';
import { shellWord } from '../../../analysis/report/shell-words.js';
import { reportOf } from './report-of.js';
import { forPage, type Outputs } from './run-outputs.js';
import { protocolOfScript } from '../../input/files/script-file.js';
import type { ScriptReport } from '../../../analysis/report/json/script-report.js';
import { continuedScript } from '../../../harness/script/continued-script.js';
import type { StillRun } from '../../../harness/script/scripted-run.js';

type ScriptJob = Extract<Job, { kind: 'script' }>;

export async function executeScript(job: ScriptJob, load: LoadScenario, host: HostServices): Promise<ScriptReport> {
  const { file } = job;
  checkOutputs([job.traceFile, job.htmlFile], [file]);
  const text = readText(file);
  const protocolNamed = await protocolOfScript(text, file, load);
  const outcome = await inMacrotask(() => runScript(text, { file: shown(file), protocolNamed, host }));
  if (job.traceFile !== undefined || job.htmlFile !== undefined) await writeRun(outcome, job, host);
  const { text: answered, verdict, difference, undecided, notChecked, steps, run } = outcome;
  const found = run.judged?.violations ?? run.simulation.violations;
  const violations = found.map(({ property, message }) => ({ property, message }));
  return {
    file,
    verdict,
    actions: steps,
    difference,
    undecided,
    notChecked,
    ...(violations.length > 0 && { violations }),
    text: answered,
  };
}

/** Runs the script again with recording enabled, in order to write the trace, and a page on which the run continues. */
async function writeRun(
  { run, seed, bug }: ScriptOutcome,
  { file, traceFile, htmlFile }: ScriptJob,
  host: HostServices,
): Promise<void> {
  const reproduce = `npx splitbrain script ${shellWord(file)}`;
  const write = async (
    { scenario, interventions }: ReturnType<StillRun['recorded']>,
    files: Partial<Outputs>,
  ): Promise<void> => {
    const again = await inMacrotask(() =>
      runScenario(scenario, {
        seed,
        ...(bug === undefined ? {} : { bug }),
        interventions,
        host,
        trace: 'states',
        executionMode: 'recorded',
        choices: { record: files.traceFile !== undefined },
      }),
    );
    const outputs = { ...files, ...(await forPage(scenario, files.htmlFile, host)), colour: false, columns: 80 };
    await inMacrotask(() => reportOf(again, {}, 'states', outputs, { reproduce, look: reproduce }));
  };
  if (traceFile !== undefined) await write(run.recorded(), { traceFile });
  if (htmlFile === undefined) return;
  const continued = continuedScript(run);
  await write(continued, { htmlFile, opensAt: continued.endsAt });
}
