import type { SeedOutcome } from '../../analysis/search/index.js';
import { asFunction } from '../../harness/instances/instrument.js';
import { gradeGoal, missOf, type Batch, type GoalRunner } from '../../teaching/grading/grade-goal.js';
import type { EngineAnswer, LoopLimit } from '../live/engine-worker.js';
import type { ExerciseSource } from '../live/student-code.js';
import { EngineInPage } from '../source/engine-in-page.js';
import { CodeProblem, type CodePosition } from './code-problem.js';
import type { CompiledCode } from './compile.js';

/** The timeout for one run. It is longer than any exercise takes, even on a slow phone. */
const RUN_MS_MAX = 10_000;

function tooSlowText(seed: string): string {
  const stopped = `Seed ${seed} was stopped after ${RUN_MS_MAX / 1_000} seconds without a result.`;
  return `${stopped} This machine may be busy, so run the code again. If that repeats, look for a call that never returns.`;
}

/** The run with which a student's protocol misses a goal. */
export interface StudentVerdict {
  readonly seed: string;
  readonly says: string;
  /** The repro that the seed belongs to. It lacks the goal's crashes if the run also fails without them. */
  readonly run: string;
  /** The position in the student's code at which the run threw an exception, if it did. */
  readonly thrownAt: CodePosition | null;
}

/** An engine that has loaded a student's protocol. */
export class StudentEngine extends EngineInPage {
  /** These describe the latest call. */
  private thrownAt: CodePosition | null = null;
  private loopLimit: LoopLimit | undefined;

  constructor(
    exercise: ExerciseSource,
    private readonly code: CompiledCode,
  ) {
    // The error records the line before the student's first line, from which the worker counts stack positions.
    super(
      document,
      `ownProtocol(${JSON.stringify(exercise)}, new Error(), [[${asFunction(`\n${code.script}`)}, {}]]);`,
    );
  }

  /**
   * Grades one goal with the seeds from 1 on. Returns null if the code reaches it.
   *
   * @param onProgress called with the number of seeds that have passed, as long as all have
   * @throws Error if the code cannot be graded. It is a `CodeProblem` if the reason has a position.
   */
  async grade(run: string, seeds: number, onProgress: (passed: number) => void): Promise<StudentVerdict | null> {
    const positions = new Map<string | null, CodePosition | null>();
    let passed = 0;
    const runSeeds = async (some: readonly string[], hasCrashes: boolean): Promise<Batch> => {
      const outcomes: SeedOutcome[] = [];
      for (const seed of some) {
        const outcome = await this.withTimeout(seed, () => this.call('gradedRun', run, seed, hasCrashes));
        if (outcome === null) break;
        positions.set(outcome.message, this.thrownAt);
        // A limit of time says nothing certain about the code, so the goal gets no result.
        if (this.loopLimit === 'time') throw this.problem(outcome.message ?? tooSlowText(seed));
        if (this.loopLimit === 'iterations') return { outcomes, lost: missOf(outcome) };
        outcomes.push(outcome);
      }
      if (hasCrashes && outcomes.every(({ verdict }) => verdict === 'ok')) onProgress((passed += outcomes.length));
      return { outcomes, lost: null };
    };
    const runner: GoalRunner = {
      run: (some) => runSeeds(some, true),
      runWithoutCrashes: async (some) => (await runSeeds(some, false)).outcomes,
      digestOf: (seed) => this.withTimeout(seed, () => this.call('recordedDigest', run, seed)),
      brokenRule: (seed) => this.withTimeout(seed, () => this.call('brokenRule', run, seed)),
    };
    const all = Array.from({ length: seeds }, (_, i) => String(i + 1));
    const grade = await gradeGoal(runner, all, true);
    if ('refused' in grade) throw this.problem(`The code cannot be graded: ${grade.refused}`);
    if (grade.first === null) return null;
    const { seed, message, repro } = grade.first;
    const shown =
      repro?.settings === undefined ? run : JSON.stringify({ ...JSON.parse(run), settings: repro.settings });
    return { seed, says: message, run: shown, thrownAt: positions.get(message) ?? null };
  }

  protected override receive(answer: EngineAnswer): void {
    this.thrownAt = answer.stack?.map((frame) => this.code.sourcePosition(frame)).find((at) => at !== null) ?? null;
    this.loopLimit = answer.loopLimit;
    super.receive(answer);
  }

  /** Infinite loops are caught in the worker; a timeout covers all other hangs. */
  private async withTimeout<T>(seed: string, call: () => Promise<T>): Promise<T> {
    const timer = setTimeout(() => this.stop(tooSlowText(seed)), RUN_MS_MAX);
    this.thrownAt = null;
    try {
      return await call();
    } catch (error) {
      throw this.problem((error as Error).message);
    } finally {
      clearTimeout(timer);
    }
  }

  private problem(message: string): Error {
    return this.thrownAt === null ? new Error(message) : new CodeProblem(message, this.thrownAt);
  }
}
