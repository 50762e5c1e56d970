import type { Micros } from '../../engine/index.js';
import type { ProgramTrouble } from '../../engine/programs/wait.js';
import { atLine, errorKey, oneLine } from '../wording/warning-text.js';
import type { Warning } from '../wording/warning.js';
import { located, type Locate } from './located.js';
import { optional, type CheckCoverage } from '../check/coverage.js';
import type { JudgedRun } from '../check/scenario-run.js';

/**
 * Returns the failures that a program survives: those of assertions, child processes and Go handlers.
 *
 * @param end the end of the run. Later calls are probes, whose assertions do not count.
 */
export function programFailures(trouble: ProgramTrouble, end: Micros, locate: Locate | undefined): Warning[] {
  return [...assertions(trouble, end, locate), ...childCrashes(trouble, locate)];
}

/** A client's assertions are a check, once one of its operations has succeeded. */
export function assertionCoverage({ hasAssertions = false }: ProgramTrouble, { result }: JudgedRun): CheckCoverage[] {
  if (!hasAssertions) return [];
  const hasSucceeded = result.history.some(({ type }) => type === 'ok');
  return [optional('assertions', hasSucceeded ? null : 'no operation succeeded')];
}

function assertions(trouble: ProgramTrouble, end: Micros, locate: Locate | undefined): Warning[] {
  const ofRun = trouble.assertions.filter(({ calledAt }) => calledAt <= end).sort((a, b) => a.time - b.time);
  const groups = Map.groupBy(ofRun, ({ stack, message }) => atLine(stack) || errorKey(message));
  return Array.from(groups, ([cause, all]): Warning => {
    const { node, message, time, stack: frames } = all[0]!;
    const { at, ...stack } = located(frames, locate);
    const text = `an assertion failed in ${node}${all.length > 1 ? ` (${all.length} times in all)` : ''}${at}: ${oneLine(message)}`;
    return { kind: 'assertion', message: text, cause, node, time, ...stack };
  });
}

function childCrashes(trouble: ProgramTrouble, locate: Locate | undefined): Warning[] {
  return (trouble.childCrashes ?? []).map(({ node, subject, message, time, stack: frames, isThrown }) => {
    const { at, ...stack } = located(frames, locate);
    const text = `${subject} crashed on ${node}${at}: ${oneLine(message)}`;
    const cause = atLine(frames) || errorKey(message);
    return { kind: isThrown ? 'crash' : 'error', message: text, cause, node, time, ...stack };
  });
}
