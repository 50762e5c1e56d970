import { UsageError } from '../../../base/errors.js';
import type { Repro } from '../../../analysis/diagnosis/index.js';
import { EARLIER_RULES_ADVICE } from '../../../analysis/report/text/earlier-rules-text.js';
import { isEarlier, withCurrentLabel } from '../../../harness/stored/runtime-version.js';
import type { Task } from '../task.js';

/**
 * Returns a repro of today's rules. For an earlier one, that is its own run if it still fails, and otherwise the failure
 * that a search finds.
 *
 * @throws UsageError with the code `undecided` if the failure of an earlier repro is not found
 */
export async function currentFailure(file: string, saved: Repro, task: Task): Promise<Repro> {
  if (!isEarlier(saved)) return saved;
  const repro = withCurrentLabel(saved);
  if (saved.property === undefined) return repro;
  const [outcome] = await task.executor.submit({ kind: 'repros', repros: [repro] });
  if (outcome?.cause !== null) return repro;

  const { findAgain } = await import('./search-again.js');
  const { result, failures } = await findAgain(saved, undefined, task);
  if (result !== 'found')
    throw new UsageError(
      'undecided',
      `${file} was saved under earlier rules, and with today's neither its run nor a search violates ${saved.property}`,
      EARLIER_RULES_ADVICE,
    );
  task.log(`${file} was saved under earlier rules, and passes with today's. This is another run with its failure.`);
  return failures[0]!.repro;
}
