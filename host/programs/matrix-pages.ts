import { parse } from 'node:path';
import { UsageError } from '../../base/errors.js';
import { matrixPage, type MatrixReport } from '../../programs/web/self/matrix-page.js';
import { worstFirst, type MatrixCell, type RequestMatrix } from '../../analysis/search/fuzz/request-matrix.js';
import { writeOutput } from '../output/write-output.js';
import { mapInParallel, runTask, type TaskOptions } from '../tasks/task.js';
import { namePart } from '../tasks/campaign/repro-files.js';
import { writeRepro } from '../tasks/campaign/write-repro.js';
import { joinPath } from '../../base/node/native-paths.js';
import { ignoreInterrupted } from '../workers/pool/interruption.js';
import { secretMask } from '../workers/secret-settings.js';

/**
 * Writes the matrix of a campaign to `pairs.html`, and the run of each cell to the folder `pairs-runs`. A run can take
 * many seconds, so the worst cells come first, and the matrix is written again whenever one more can be opened.
 *
 * @throws UsageError if the campaign has no matrix, a file cannot be written, or a run cannot be repeated
 */
export async function writeMatrixPages(file: string, report: MatrixReport, options: TaskOptions): Promise<void> {
  const matrix = report.matrix as RequestMatrix | undefined;
  if (matrix === undefined)
    throw new UsageError(
      'option',
      `cannot write ${file}: the campaign has tried no pairs of requests`,
      '--html needs a check with model: self; to see a single run, use splitbrain open',
    );
  const { dir, name } = parse(file);
  const links = new Map<MatrixCell, string>();
  const mask = secretMask(matrix.cells.find(({ worst }) => worst)?.worst?.repro.settings);
  const write = (): string => writeOutput(file, [mask(matrixPage(report, matrix, links))], { kind: 'matrix' });
  write();
  const cells = matrix.cells.filter(({ worst }) => worst).sort((a, b) => worstFirst(a.worst!, b.worst!));
  await runTask(options, {}, (task) =>
    mapInParallel(cells, task, async (cell) => {
      const { repro } = cell.worst!;
      const path = [`${name}-runs`, namePart([...cell.requests, cell.fault ?? [], repro.seed].flat().join('-'))];
      const stem = joinPath(dir, ...path);
      const small = report.failures.find(({ seed }) => seed === repro.seed)?.small?.repro;
      if (small === undefined) writeRepro(`${stem}.json`, repro, { kind: 'matrix' });
      const text = `writing ${file}   ${links.size} of ${cells.length} runs   (Ctrl-C keeps those)`;
      task.progress({ stage: 'fuzz', done: links.size, total: cells.length, text });
      const job = { kind: 'replay', file: small ?? `${stem}.json`, htmlFile: `${stem}.html` } as const;
      const { run } = await task.executor.submit({ ...job, colour: false, columns: 120 });
      if (run.files.length > 0) links.set(cell, `${path.map(encodeURIComponent).join('/')}.html`);
      write();
    }),
  ).catch(ignoreInterrupted);
}
