import { z } from 'zod';
import type { Path, Problem } from '../../schema/problems.js';
import type { HistoryCheck, HistoryCheckKind } from './history-check.js';
import { isolationCheck } from './isolation-check.js';
import { modelCheck } from './model-check.js';
import { workloadCheck } from './workload-check.js';

const KINDS = [modelCheck, isolationCheck, workloadCheck];

/** The schema of a scenario's or a part's `check`. */
export const historyCheckSchema = z.union(KINDS.map(({ schema }) => schema));

/** A scenario or one of its parts. */
interface HasCheck {
  readonly check?: Settings | undefined;
}

type Settings = z.output<typeof historyCheckSchema>;

const parsed = new WeakMap<Settings, HistoryCheck>();

/** Returns the `check` of a valid scenario or part, if it has one. */
export function historyCheckOf({ check }: HasCheck): HistoryCheck | undefined {
  if (check === undefined) return undefined;
  if (!parsed.has(check)) {
    const { leaveOut = [], requireInput = true } = check;
    parsed.set(check, { ...kindOf(check).create(check), leaveOut, isRequired: requireInput });
  }
  return parsed.get(check);
}

/** Finds mistakes such as an unknown model. `path` leads to the scenario or the part. */
export function historyCheckProblems({ check }: HasCheck, path: Path): Problem[] {
  return (check && kindOf(check).problems?.(check, [...path, 'check'])) ?? [];
}

function kindOf(settings: Settings): HistoryCheckKind {
  return KINDS.find(({ field }) => field in settings)!;
}
