import { z } from 'zod';
import type { Path, Problem } from '../fields/problems.js';
import { functionCheck } from './function-check.js';
import type { HistoryCheck, HistoryCheckKind } from './history-check.js';
import { isolationCheck } from './isolation-check.js';
import { modelCheck } from './model-check.js';
import { workloadCheck } from './workload-check.js';
import type { GivenState } from '../../engine/protocol/given-state.js';
import { allowsUnknownStart, valuesIn } from './given-values.js';

const KINDS = [modelCheck, isolationCheck, workloadCheck, functionCheck];

/** The schema of a scenario's or a part's `check`. */
export const historyCheckSchema = z.union(KINDS.map(({ schema }) => schema));

/** A scenario or one of its parts. */
interface HasCheck {
  readonly check?: Settings | undefined;
  readonly givenState?: GivenState | undefined;
}

interface HasChecks extends HasCheck {
  readonly parts?: Readonly<Record<string, HasCheck>> | undefined;
}

type Settings = z.output<typeof historyCheckSchema>;

const parsed = new WeakMap<Settings | GivenState, HistoryCheck>();

/** Returns the `check` of a valid scenario or part, if it has one. */
export function historyCheckOf({ check, givenState }: HasCheck): HistoryCheck | undefined {
  if (check === undefined) return undefined;
  // Each scenario has its own object for both.
  const key = givenState ?? check;
  if (!parsed.has(key)) {
    const { leaveOut = [], ignoreArgs = [], requireInput = true, sessions = true } = check;
    const created = kindOf(check).create(check, givenState && valuesIn(givenState));
    // The online checker does not see the attempts of an operation.
    const watch = sessions ? {} : { watch: () => undefined };
    parsed.set(key, { ...created, ...watch, leaveOut, ignoreArgs, isRequired: requireInput, hasSessions: sessions });
  }
  return parsed.get(key);
}

/**
 * Returns the check that decides the final reads. That is the scenario's own, unless only the check of a part waits for
 * replicas to converge.
 */
export function checkWithReads(scenario: HasChecks): HistoryCheck | undefined {
  const checks = [scenario, ...Object.values(scenario.parts ?? {})].flatMap((owner) => historyCheckOf(owner) ?? []);
  return checks.find(({ divergence }) => divergence !== undefined) ?? historyCheckOf(scenario);
}

/** Finds mistakes such as an unknown model. `path` leads to the scenario or the part. */
export function historyCheckProblems({ check, givenState }: HasCheck, path: Path): Problem[] {
  const problems = (check && kindOf(check).problems?.(check, [...path, 'check'])) ?? [];
  if (problems.length > 0 || check === undefined || givenState === undefined) return problems;
  const { model, specification } = historyCheckOf({ check })!;
  if (path.length === 0 && model !== undefined && allowsUnknownStart(model)) return [];
  const expected = 'expected a check of the whole scenario with a model such as kv or register';
  const message = `this check of ${specification} assumes an empty system, but the scenario has a state; ${expected}`;
  return [{ path: [...path, 'check'], message }];
}

function kindOf(settings: Settings): HistoryCheckKind {
  return KINDS.find(({ field }) => field in settings)!;
}
