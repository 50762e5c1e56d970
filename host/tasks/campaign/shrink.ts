import type { ShrinkReport } from '../../../analysis/report/json/reports.js';
import { checkArgument, rules } from '../check-options.js';
import { SHRINK_RUNS } from '../defaults.js';
import { checkOutputPaths, checkOutputs } from '../../output/check-outputs.js';
import { checkTestName, writeTest } from '../../input/files/test-file.js';
import { runTask, type TaskOptions } from '../task.js';
import { currentFailure } from './current-failure.js';
import { shrinkOnWorkers, unusableRepro } from './shrink-on-workers.js';
import { readReproFile, shrunkName } from './repro-files.js';
import { writeUnderFreeName, writeRepro } from './write-repro.js';

/** Options for {@link shrink}. */
export interface ShrinkOptions extends TaskOptions {
  /** The file to write. Default: the input's name with `-small` added, or the next free name if that one is taken. */
  readonly out?: string;
  /** If set, the failure is also written to this file as a vitest test, for example `store.test.ts`. */
  readonly test?: string;
  /** The maximum number of runs. Default: 5,000. */
  readonly runs?: number;
  /** Write commented YAML instead of JSON. Ignored if `out` is set, because its extension determines the format. */
  readonly yaml?: boolean;
}

/** The output of `splitbrain shrink --json`, plus a flag that indicates whether shrinking was interrupted. */
export interface ShrinkResult extends ShrinkReport {
  /** True if the signal was aborted. The repro still fails, but may not be minimal. */
  readonly interrupted: boolean;
}

const RULES = { out: rules.string, test: rules.string, runs: rules.count, yaml: rules.boolean };

/**
 * Searches for the smallest run that fails with the same cause as a repro file, and writes it as a new repro. The
 * result does not depend on the number of workers.
 *
 * @throws UsageError if an option or the repro is invalid, the repro does not fail, or the output cannot be written
 */
export function shrink(file: string, options: ShrinkOptions = {}): Promise<ShrinkResult> {
  return runTask(options, RULES, async (task) => {
    checkArgument('file', file, rules.string);
    const { test, runs: runsMax = SHRINK_RUNS } = options;
    const wanted = options.out ?? shrunkName(file, options.yaml === true ? '.yaml' : undefined);
    // If the repro is already minimized, skip shrinking and only write the test file.
    const isMinimized = test !== undefined && wanted === file;
    // Without `out`, a name that is taken gets a number, as when shrinking continues from an earlier result.
    checkOutputPaths(
      [isMinimized || (wanted === file && options.out === undefined) ? undefined : wanted, test],
      [file],
    );
    if (!isMinimized) checkOutputs([options.out]);
    if (test !== undefined) checkTestName(test);
    const before = await currentFailure(file, await readReproFile(file), task);
    const small = await shrinkOnWorkers(before, { runsMax: isMinimized ? 1 : runsMax }, task);
    if (small === null) throw await unusableRepro(file, before, 'shrink', task);

    const { repro, faults, operations, runs } = small;
    // Replace an earlier result only if the user named it.
    const out = isMinimized || options.out !== undefined ? wanted : writeUnderFreeName(wanted, repro);
    if (options.out !== undefined && !isMinimized) writeRepro(out, repro, { kind: 'repro' });
    if (test !== undefined) await writeTest(test, repro);
    const files = { repro: out, of: file, ...(test !== undefined && { test }) };
    return { ...files, property: repro.property ?? null, faults, operations, runs, interrupted: task.signal.aborted };
  });
}
