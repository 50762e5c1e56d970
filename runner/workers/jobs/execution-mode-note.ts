import { nodeKindOf } from '../../../engine/protocol/node-kind.js';
import type { ScenarioRun } from '../../../harness/index.js';
import { isCode } from '../../input/loading/load.js';

/**
 * Compares a run in recorded mode with the same run in direct mode, so that an option such as `--html` never changes
 * the result without an explanation. Built-in protocols are not compared, because the test suite does that. Nor
 * are programs, whose state is their own in both modes.
 *
 * @returns a note if the two runs differ
 */
export function executionModeNote(recorded: ScenarioRun, runDirect: () => ScenarioRun): string[] {
  const { file = '', protocol } = recorded.scenario;
  if (!isCode(file) || !nodeKindOf(protocol).canCopyState) return [];
  const direct = silently(runDirect);
  if (direct.result.digest === recorded.result.digest) return [];
  const [violation] = direct.violations;
  const verdict = violation === undefined ? direct.verdict : `a violation of ${violation.property}`;
  return [
    `this run used recorded mode, which the visualizer and state traces need. In direct mode, the default, the run ` +
      `differs and its verdict is ${verdict}. The modes differ if a handler modifies a received message, shares an ` +
      `object between nodes, keeps data outside its node or passes state to structuredClone. Copy values with ` +
      `clone() from splitbrain; \`splitbrain verify\` finds the first difference`,
  ];
}

/** Discards what protocol code prints, which the user has already seen once. */
export function silently<T>(body: () => T): T {
  const writers = [process.stdout, process.stderr].map((stream) => [stream, Reflect.get(stream, 'write')] as const);
  for (const [stream] of writers) stream.write = () => true;
  try {
    return body();
  } finally {
    for (const [stream, write] of writers) stream.write = write;
  }
}
