import { asFunction } from '../../harness/instances/instrument.js';
import type { EngineAnswer } from '../live/engine-worker.js';
import type { SeedVerdict } from '../live/live-engine.js';
import type { ExerciseSource } from '../live/student-code.js';
import { EngineInPage } from '../source/engine-in-page.js';
import { CodeProblem, type CodePosition } from './code-problem.js';
import type { CompiledCode } from './compile.js';

/** The timeout for one run. It is longer than any exercise takes, even on a slow phone. */
const RUN_MS_MAX = 10_000;

/** The result of one run of a student's protocol. */
export interface StudentVerdict extends SeedVerdict {
  /** The position in the student's code at which the run threw an exception, if it did. */
  readonly thrownAt: CodePosition | null;
}

/** An engine that has loaded a student's protocol. */
export class StudentEngine extends EngineInPage {
  private thrownAt: CodePosition | null = null;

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
   * Checks one seed. Infinite loops are caught in the worker; a timeout covers all other hangs.
   *
   * @throws CodeProblem if the code throws while it is being loaded.
   */
  async check(run: string, seed: string): Promise<StudentVerdict> {
    const timer = setTimeout(() => this.stop(`the code did not terminate (seed ${seed})`), RUN_MS_MAX);
    this.thrownAt = null;
    try {
      const verdict = await this.call('checkSeed', run, seed, true);
      return { ...verdict, thrownAt: this.thrownAt };
    } catch (error) {
      throw this.thrownAt === null ? error : new CodeProblem((error as Error).message, this.thrownAt);
    } finally {
      clearTimeout(timer);
    }
  }

  protected override receive(answer: EngineAnswer): void {
    this.thrownAt = answer.stack?.map((frame) => this.code.sourcePosition(frame)).find((at) => at !== null) ?? null;
    super.receive(answer);
  }
}
