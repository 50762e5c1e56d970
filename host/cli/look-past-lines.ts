import type { Repro } from '../../analysis/diagnosis/index.js';
import { campaignLine } from '../../analysis/report/reproduce.js';
import { legible } from '../../checkers/report/legible.js';
import { label, prose } from '../../analysis/report/text/layout.js';
import { ignoreRunaway } from '../tasks/campaign/shrink-on-workers.js';
import { ignoreInterrupted } from '../workers/pool/interruption.js';
import type { CommandContext } from './context.js';

/** Names the shallow bug that a failure of programs needs, if there is one, and the command that looks past it. */
export async function lookPastLines(repro: Repro, { pool, signal, terminal }: CommandContext): Promise<string[]> {
  const { file, bug } = repro;
  if (file === undefined || signal.aborted) return [];
  const way = await pool.submit({ kind: 'look-past', repro }).catch(ignoreRunaway).catch(ignoreInterrupted);
  if (way === null || way === undefined) return [];
  return [
    ...prose('cause', legible(way.says), terminal),
    label('look past', campaignLine(file, undefined, way.settings, bug), terminal),
  ];
}
