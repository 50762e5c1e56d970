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

/** The default run budget. Most planted bugs in the catalogue are fully minimized after 1,000 runs. */
export const SHRINK_RUNS = 5_000;

/**
 * Shrinks a failure in parallel. If the two execution modes disagree about the result, that disagreement is shrunk
 * instead, as a `determinism` failure.
 *
 * @returns null if the repro does not fail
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

/** Returns null if the repro does not fail, or if the minimized run does not replay identically. */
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

/** Returns the digest that a user will get from replaying the repro, or null if the failure would not recur. */
async function confirmed(repro: Repro, pool: CommandContext['pool']): Promise<string | null> {
  // State that a protocol keeps outside its nodes persists in a worker, so nondeterminism needs a fresh one.
  if (repro.property === DETERMINISM) await pool.close();
  return pool.run({ kind: 'confirm', repro });
}

/** Returns the error that explains why a repro could not be shrunk. */
export async function whyNotSmaller(file: string, repro: Repro, { pool }: CommandContext): Promise<UsageError> {
  if ((await confirmed({ ...repro, property: DETERMINISM }, pool)) === null) return noFailure(file, 'shrink');
  return new UsageError(
    'unsteady',
    `cannot shrink ${file}: the protocol keeps state outside its nodes, so each run affects the next`,
    `to find the first event that differs, run: splitbrain verify ${repro.file ?? repro.scenario}`,
  );
}

export function noFailure(file: string, to: 'shrink' | 'explain'): UsageError {
  return new UsageError(
    'no-failure',
    `${file} does not fail, so there is nothing to ${to}`,
    `to see its run: splitbrain replay ${file}`,
  );
}

/** Returns a `ShrinkHost` that spreads candidate repros over the workers. */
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

/**
 * Runs a batch of candidates. A hung handler is a different failure and kills the worker, so the batch is then retried
 * one by one.
 */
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

/** Swallows a hung handler during shrinking or explaining, so that the original failure is still reported. */
export function nothingIfStray(error: unknown): null {
  if (error instanceof StrayHandler) return null;
  throw error;
}
