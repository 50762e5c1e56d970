import { HistoryError, type Judgement } from '../../checkers/index.js';
import { nothingCompared } from '../../checkers/verdict/undecided.js';
import {
  UsageError,
  type History,
  type PartResult,
  type ProcessId,
  type RunResult,
  type Violation,
} from '../../engine/index.js';
import { entryOf, partsOf } from '../../engine/layout/parts-of.js';
import { qualified } from '../../engine/protocol/system-layout.js';
import type { Scenario } from '../schema/scenario.js';
import { guaranteeOf, checkGuarantee } from './guarantees.js';
import { historyCheckOf } from '../history/history-checks.js';
import { checkRunHistory, timeOfViolation } from '../history/run-history.js';
import { seesAllCalls, type SystemPart } from '../load/part-graph.js';
import { breachKind } from '../history/breach-kind.js';
import type { HistoryCheck } from '../history/history-check.js';

/** The result of checking the calls to one copy of a part. */
export interface BoundaryJudgement {
  readonly part: string;
  readonly copy: string;
  /** The name of the level or the workload that was checked. */
  readonly level: string;
  /** True for the part's `check` in the scenario, and false for the guarantee of its protocol. */
  readonly isRequested: boolean;
  /** The history that was checked. The evidence in `judgement` refers to its indices. */
  readonly history: History;
  /** Null if the copy received no call that the check applies to. */
  readonly judgement: Judgement | null;
}

export const INCOMPLETE = 'its history is incomplete, because the parts behind it are also called around it';

/**
 * Checks the calls that each copy of a part received: against the part's `check`, or else against the guarantee of
 * its protocol. A history that may lack some writes proves nothing by failing, so the result is then undecided.
 *
 * @throws UsageError if a part's history does not fit its `check`
 */
export function checkBoundary(
  name: string,
  scenario: Scenario,
  result: RunResult,
  evidence: boolean,
  needsQuietPeriod: boolean,
): BoundaryJudgement[] {
  if (result.parts === undefined) return [];
  const parts = partsOf(scenario);
  const index = parts.findIndex((part) => part.name === name);
  const [part, calls] = [parts[index]!, result.parts[index]!];
  const check = historyCheckOf(scenario.parts![name]!);
  const copies =
    check === undefined
      ? checkGuaranteed(part, calls, scenario, result, evidence)
      : [...calls.histories()].map(([copy, own]) => {
          const history = mixesClients(name, scenario) ? withProcessPerCall(own) : own;
          const judgement = withLocation(name, copy, () =>
            checkRunHistory(check, history, result, evidence, needsQuietPeriod),
          );
          return { part: name, copy, level: check.name, isRequested: true, history, judgement };
        });
  return copies.map((one) =>
    one.judgement?.verdict === 'violation' && !seesAllCalls(part, parts)
      ? { ...one, judgement: { ...nothingCompared(one.judgement, INCOMPLETE), breaches: [] } }
      : one,
  );
}

/** True if a part's check follows each client, but another part makes the calls for all of them. */
export function mixesClients(part: string, scenario: Scenario): boolean {
  return historyCheckOf(scenario.parts![part]!)?.followsClients === true && part !== entryOf(scenario).name;
}

function withProcessPerCall(history: History): History {
  const calls = new Map<ProcessId, number>();
  return history.map((event) => {
    if (event.type === 'invoke') calls.set(event.process, event.index);
    return { ...event, process: calls.get(event.process)! };
  });
}

function checkGuaranteed(
  part: SystemPart,
  calls: PartResult,
  scenario: Scenario,
  result: RunResult,
  evidence: boolean,
): BoundaryJudgement[] {
  // The scenario's own check takes the place of the guarantee of the part that clients call.
  const isCovered = scenario.check !== undefined && part === entryOf(scenario);
  const guarantee = isCovered ? null : guaranteeOf(part, scenario, result);
  if (guarantee === null) return [];
  return [...calls.guaranteedHistories(guarantee.sessionsMax ?? 0)].map(([copy, history]) => {
    const judgement = checkGuarantee(guarantee, history, evidence);
    return { part: part.name, copy, level: guarantee.consistency, isRequested: false, history, judgement };
  });
}

function withLocation(part: string, copy: string, judge: () => Judgement | null): Judgement | null {
  try {
    return judge();
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    const [{ message, expected }] = error.problems as [HistoryError['problems'][0]];
    throw new UsageError(
      'unfit-check',
      `parts.${part}.check does not apply to the calls to ${copy}: ${message} (expected: ${expected})`,
      'list the requests that the check should ignore in its leaveOut',
    );
  }
}

/**
 * Converts the failed checks of parts to violations such as `db/linearizable`. The `operations` of the evidence are
 * empty, because they refer to the clients' history. The indices in the boundary's history are in `calls`.
 */
export function boundaryViolations(
  boundaries: readonly BoundaryJudgement[],
  check: HistoryCheck | undefined,
  result: RunResult,
): Violation[] {
  return boundaries.flatMap(({ part, copy, history, judgement }) =>
    (judgement?.breaches ?? []).map((violation) => {
      const time = timeOfViolation(violation, history);
      // The page would look for these operations in the clients' history.
      const { others: _, ...evidence } = violation.evidence;
      return {
        kind: breachKind(check, judgement!, violation.property, result),
        property: qualified(part, violation.property),
        message: `at the boundary of ${copy}: ${violation.message}`,
        ...(time !== undefined && { time }),
        part,
        evidence: { ...evidence, operations: [], copy, calls: evidence.operations },
      };
    }),
  );
}
