import { UsageError } from '../../engine/errors.js';
import { DETERMINISM } from '../../search/fuzz/determinism.js';
import type { SeedOutcome } from '../../search/index.js';
import type { CommandContext } from '../context.js';
import { explained, QUICK_EVENTS } from '../campaign/explaining.js';
import { OutOfMemory, StrayHandler, WorkerFailure, type Pool } from '../pool/pool.js';
import { SHRINK_RUNS, shrinkOnWorkers } from '../campaign/shrinking.js';
import type { Assignment, Finding, GoalFile, GoalResult, Miss } from './assignment.js';
import { tellingGoal } from '../../report/decisive-goal.js';

const BATCH = 10;

/** Judges the file of one student: every goal with every seed, and then one failure is made small and explained. */
export async function judgeStudent(
  { file, goals, seeds }: Assignment,
  context: CommandContext,
  tell: (finding: Finding) => void,
): Promise<void> {
  const { pool } = context;
  const why = await pool.run({ kind: 'submission', file }).catch(refusal);
  if (why !== null) return tell({ kind: 'refused', why });
  const results: GoalResult[] = [];
  for (const goal of goals) {
    const judged = await judgeGoal(goal, seeds, pool);
    if ('refused' in judged) return tell({ kind: 'refused', why: judged.refused });
    results.push(judged);
    tell({ kind: 'goal', result: judged });
  }
  const repro = tellingGoal(results)?.first?.repro;
  if (repro) await explain(repro, context, tell);
}

/** What Node says where `judgeApart` does not allow something. */
const RESTRICTED = /it threw Error: Access to this API has been restricted.*/;

/** Why a file cannot be judged that a job could not deal with. */
function refusal(error: unknown): string {
  if (error instanceof UsageError)
    return error.message.replace(RESTRICTED, 'it writes a file or starts a program, which a graded file may not');
  if (error instanceof WorkerFailure) return `ends the program that judges it: ${error.message}`;
  throw error;
}

/** The goals tell of a run that takes its thread with it. */
function nothingIfLost(error: unknown): null {
  if (isLost(error) || error instanceof UsageError) return null;
  throw error;
}

function isLost(error: unknown): error is StrayHandler | OutOfMemory | WorkerFailure {
  return error instanceof StrayHandler || error instanceof OutOfMemory || error instanceof WorkerFailure;
}

async function judgeGoal(
  goal: GoalFile,
  seeds: readonly string[],
  pool: Pool,
): Promise<GoalResult | { readonly refused: string }> {
  const { outcomes, lost } = await outcomesOf(goal.scenario, seeds, pool);
  const missed = outcomes.filter(({ verdict }) => verdict !== 'ok').map(missOf);
  if (lost !== null) return { ...goal, runs: outcomes.length + 1, missed: missed.length + 1, first: missed[0] ?? lost };
  const refused = await dependence(goal.scenario, outcomes.at(-1)!, pool);
  if (refused !== null) return { refused };
  return { ...goal, runs: outcomes.length, missed: missed.length, first: missed[0] ?? null };
}

/**
 * What a protocol takes from outside of its nodes: then a seed does not give the same run alone as after others, and nodes may know what no
 * message told them. Whatever makes no difference, such as a line printed for debugging, is no matter here.
 */
async function dependence(target: string, { seed, digest }: SeedOutcome, pool: Pool): Promise<string | null> {
  const given = { target, settings: {}, seed };
  const alone = await pool.run({ kind: 'run', ...given, colour: false, columns: 80 }).catch(nothingIfLost);
  if (alone?.kind !== 'scenario' || alone.digest === digest) return null;
  const found = await pool.run({ kind: 'verify', ...given }).catch(nothingIfLost);
  if (found?.rule === DETERMINISM && !found.difference!.startsWith('console')) return found.difference;
  return 'keeps something outside of its nodes, in a variable of the file: each run changes the next';
}

function missOf({ seed, property, message, verdict, repro }: SeedOutcome): Miss {
  // A run is undecided if it exhausts its budget, or if a check of the goal had no input.
  const isEndless = verdict === 'undecided' && !message?.includes(' was not checked: ');
  const says = isEndless ? `${message}: does each message cause further messages, without end?` : message;
  return { seed, property, message: says ?? '', repro };
}

interface Outcomes {
  readonly outcomes: readonly SeedOutcome[];
  readonly lost: Miss | null;
}

/** The outcomes up to the first seed that does not come to its end, and what became of that one: others would take as long. */
async function outcomesOf(target: string, seeds: readonly string[], pool: Pool): Promise<Outcomes> {
  const outcomes: SeedOutcome[] = [];
  for (let from = 0; from < seeds.length; from += BATCH) {
    const batch = await batchOf(target, seeds.slice(from, from + BATCH), pool);
    const endless = batch.outcomes.findIndex(({ verdict }) => verdict === 'undecided');
    outcomes.push(...(endless === -1 ? batch.outcomes : batch.outcomes.slice(0, endless)));
    if (endless !== -1) return { outcomes, lost: missOf(batch.outcomes[endless]!) };
    if (batch.lost !== null) return { outcomes, lost: batch.lost };
  }
  return { outcomes, lost: null };
}

async function batchOf(target: string, seeds: readonly string[], pool: Pool): Promise<Outcomes> {
  if (seeds.length === 0) return { outcomes: [], lost: null };
  try {
    return { outcomes: await pool.run({ kind: 'seeds', target, settings: {}, seeds, swarm: false }), lost: null };
  } catch (error) {
    if (!isLost(error) && !(error instanceof UsageError)) throw error;
    const at = isLost(error) ? error.seedIndex : 0;
    const property = error instanceof StrayHandler ? error.property : null;
    const lost = { seed: seeds[at]!, property, message: error.message, repro: null };
    // The thread is gone, and with it what it had found: the seeds before this one are run again.
    const before = await batchOf(target, seeds.slice(0, at), pool);
    return { outcomes: before.outcomes, lost: before.lost ?? lost };
  }
}

async function explain(
  found: NonNullable<Miss['repro']>,
  context: CommandContext,
  tell: (finding: Finding) => void,
): Promise<void> {
  // One worker: the processes of the other students have the rest.
  const workers = 1;
  const small = await shrinkOnWorkers(found, { runsMax: SHRINK_RUNS, workers }, context).catch(nothingIfLost);
  if (small === null) return;
  const options = { workers, turningEventsMax: QUICK_EVENTS };
  const explanation = await explained('', small.repro, options, context).catch(nothingIfLost);
  if (explanation !== null) tell({ kind: 'explained', repro: small.repro, explanation });
}
