import { ambientWatch } from '../../../base/ambient-watch.js';
import { PRINTING } from '../../../base/node/console-methods.js';
import { testConsole } from '../../../base/node/realm-bridge.js';
import { nodeKindOf } from '../../../engine/protocol/node-kind.js';
import type { ScenarioRun } from '../../../harness/index.js';
import { isCodeFile } from '../../input/files/files.js';
import type { Violation } from '../../../engine/index.js';
import { keepingViolation } from '../../../harness/verdict/decide.js';

/**
 * Compares a run in recorded mode with the same run in direct mode, so that an option such as `--html` never changes
 * the result without an explanation. Built-in protocols are not compared, because the test suite does that. Nor
 * are programs, whose state is their own in both modes.
 *
 * @returns a note if the two runs differ
 */
export function executionModeNote(recorded: ScenarioRun, runDirect: () => ScenarioRun): string[] {
  const { file = '', protocol } = recorded.scenario;
  if (!isCodeFile(file) || !nodeKindOf(protocol).canCopyState) return [];
  const direct = silently(runDirect);
  if (direct.result.digest === recorded.result.digest) return [];
  const [violation] = direct.violations;
  const verdict = violation === undefined ? direct.verdict : `a violation of ${violation.property}`;
  return [
    `this run recorded every state, for the visualizer or a trace. Without that recording, the run ` +
      `differs and its verdict is ${verdict}. That happens if a handler keeps data outside its node; ` +
      '`splitbrain verify` finds the first difference',
  ];
}

/**
 * Completes the run that a report shows. It fails if another execution of it has had a violation.
 *
 * @param earlier the violation of each earlier execution
 * @param runDirect repeats a run that used recorded mode
 */
export function reconciled(
  shown: ScenarioRun,
  earlier: readonly (Violation | undefined)[],
  runDirect: (() => ScenarioRun) | undefined,
): { readonly run: ScenarioRun; readonly notes: readonly string[] } {
  let run = earlier.reduce(keepingViolation, shown);
  if (runDirect === undefined) return { run, notes: [] };
  const notes = executionModeNote(shown, () => {
    const direct = runDirect();
    run = keepingViolation(run, direct.violations[0]);
    return direct;
  });
  return { run, notes };
}

/** Discards what protocol code prints, which the user has already seen once. */
export function silently<T>(body: () => T): T {
  const writers: [owner: object, key: string][] = [
    [process.stdout, 'write'],
    [process.stderr, 'write'],
  ];
  // A test runner's console has streams of its own. A watch already keeps its output within each run.
  if (ambientWatch() === undefined) for (const method of PRINTING) writers.push([testConsole(), method]);
  const originals = writers.map(([owner, key]): unknown => Reflect.get(owner, key));
  for (const [owner, key] of writers) Reflect.set(owner, key, () => true);
  try {
    return body();
  } finally {
    for (const [i, [owner, key]] of writers.entries()) Reflect.set(owner, key, originals[i]);
  }
}
