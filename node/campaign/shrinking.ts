import { UsageError } from '../../engine/errors.js';
import { DETERMINISM } from '../../search/fuzz/determinism.js';
import type { Outcome, Repro, ShrinkState } from '../../search/index.js';
import { NO_FAILURE } from '../../search/shrink/no-failure.js';
import type { ShrinkHost } from '../../search/shrink/workers.js';
import { shrink } from '../../search/shrink/shrink.js';
import type { CommandContext } from '../context.js';
import { StrayHandler } from '../pool/pool.js';
import { counted } from '../../report/text/layout.js';

export interface ShrinkingOptions {
  readonly runsMax: number;
  readonly workers: number;
}

/** Most planted bugs of the catalogue are as small as they get after 1,000 runs. */
export const SHRINK_RUNS = 5_000;

/**
 * Makes a failure small, on all workers. If a run ends differently at the two speeds of the engine, that is its failure.
 *
 * @returns null where the repro does not fail
 */
export async function shrinkOnWorkers(
  repro: Repro,
  options: ShrinkingOptions,
  context: CommandContext,
): Promise<ShrinkState | null> {
  const small = await confirmedShrink(repro, options, context);
  if (small !== null || repro.property === DETERMINISM) return small;
  return confirmedShrink({ ...repro, property: DETERMINISM }, options, context);
}

/** Null also where the small run is not the same when it is replayed. */
async function confirmedShrink(
  repro: Repro,
  { runsMax, workers }: ShrinkingOptions,
  { pool, terminal, interrupted }: CommandContext,
): Promise<ShrinkState | null> {
  const host = reproHost(workers, { pool, terminal, interrupted });
  const progress = ({ runs, faults, operations }: ShrinkState): void =>
    terminal.progress(
      `shrinking   ${counted(faults, 'fault')}   ${counted(operations, 'operation')}   ${counted(runs, 'run')}`,
    );
  const state = await shrink(repro, host, { runsMax, progress });
  terminal.settle();
  const digest = state && (await confirmed(state.repro, pool));
  return state === null || digest === null ? null : { ...state, repro: { ...state.repro, digest } };
}

/** The digest that a user will see; null where a user will see no such failure. */
async function confirmed(repro: Repro, pool: CommandContext['pool']): Promise<string | null> {
  // What a protocol keeps outside of its states is still there in a thread that has run it: threads are made anew.
  if (repro.property === DETERMINISM) await pool.close();
  return pool.run({ kind: 'confirm', repro });
}

/** The reason why nothing came of shrinking a repro. */
export async function whyNotSmaller(file: string, repro: Repro, { pool }: CommandContext): Promise<UsageError> {
  if ((await confirmed({ ...repro, property: DETERMINISM }, pool)) === null) return noFailure(file, 'shrink');
  return new UsageError(
    'unsteady',
    `${file} cannot be made smaller: its protocol keeps something outside of its states, and so each run changes the next`,
    `splitbrain verify ${repro.file ?? repro.scenario} names the first event that differs`,
  );
}

/** There is nothing to shrink, or to explain. */
export function noFailure(file: string, to: 'shrink' | 'explain'): UsageError {
  return new UsageError(
    'no-failure',
    `${file} does not fail, so that there is nothing to ${to}`,
    `splitbrain replay ${file} shows its run`,
  );
}

/** Runs repros on all workers. */
export function reproHost(workers: number, { pool, interrupted }: CommandContext): ShrinkHost {
  return {
    run: async (repros) => {
      const shares = Array.from({ length: Math.min(workers, repros.length) }, (_, share) =>
        repros.filter((__, i) => i % workers === share),
      );
      const outcomes = await Promise.all(shares.map((share) => runShare(share, pool)));
      return repros.map((_, i) => outcomes[i % workers]![Math.floor(i / workers)]!);
    },
    writeOut: (repro) => pool.run({ kind: 'write-out', repro }),
    stopped: interrupted,
    workers,
  };
}

/** A candidate in which a handler does not return is another failure, and its worker is gone: the others are run again. */
async function runShare(repros: readonly Repro[], pool: CommandContext['pool']): Promise<readonly Outcome[]> {
  try {
    return await pool.run({ kind: 'repros', repros });
  } catch (error) {
    if (!(error instanceof StrayHandler)) throw error;
    if (repros.length === 1) return [NO_FAILURE];
    const outcomes: Outcome[] = [];
    for (const repro of repros) outcomes.push(...(await runShare([repro], pool)));
    return outcomes;
  }
}

/** For work on a failure that a campaign has found: if a handler does not return there, the failure is told without it. */
export function nothingIfStray(error: unknown): null {
  if (error instanceof StrayHandler) return null;
  throw error;
}
