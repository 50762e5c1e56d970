import { batch, effect } from '@preact/signals';
import type { EngineInPage } from '../source/engine-in-page.js';
import type { Visit } from '../source/visit.js';
import type { Branch, InteractiveRun } from './interactive-run.js';
import { keptChange } from './kept-change.js';
import type { KeptBranch } from './restored-branch.js';

interface KeptBranches {
  /** The first is the original run. */
  readonly all: readonly KeptBranch[];
  readonly shown: number;
  readonly compares: boolean;
}

const NAME = 'branches';

/** Returns the repro of the run from which the branches of a visit start, if it has any. */
export function keptOriginal(visit: Visit): string | undefined {
  return visit.read<KeptBranches>(NAME)?.all[0]!.repro;
}

export function forgetBranches(visit: Visit): void {
  visit.note(NAME, null);
}

/**
 * Restores the branches of a visit in a new interactive run, and keeps those that follow. A branch that no longer applies,
 * because the protocol was edited, stays in the visit, and returns when the edit is undone.
 *
 * @returns a notice for each such branch
 */
export async function keepBranches(visit: Visit, engine: EngineInPage, live: InteractiveRun): Promise<string[]> {
  const first = live.shown.peek();
  const kept = visit.read<KeptBranches>(NAME);
  const all = [...(kept?.all ?? [{ repro: first.record.repro, fork: null }])];
  /** The branches at their indices in `all`. */
  const opened: (Branch | undefined)[] = [first];
  const notices: string[] = [];
  for (const branch of all.slice(1)) {
    try {
      const { restoredBranch } = await import('./restored-branch.js');
      const restored = await restoredBranch(engine, live, branch, opened[branch.fork?.from ?? -1]);
      opened.push({ ...restored, label: restored.label ?? `branch ${opened.length}` });
    } catch (error) {
      notices.push(`branch ${opened.length} cannot be restored: ${(error as Error).message}`);
      opened.push(undefined);
    }
  }
  batch(() => {
    live.branches.value = opened.filter((branch) => branch !== undefined);
    live.shown.value = opened[kept?.shown ?? 0] ?? first;
    live.compares.value = kept?.compares ?? false;
  });
  effect(() => {
    for (const branch of live.branches.value.filter((known) => !opened.includes(known))) {
      all.push(keptBranch(branch, opened));
      opened.push(branch);
    }
    const now: KeptBranches = { all, shown: opened.indexOf(live.shown.value), compares: live.compares.value };
    if (all.length > 1) visit.keep(NAME, now);
  });
  return notices;
}

function keptBranch({ record: { repro }, fork, label }: Branch, opened: readonly (Branch | undefined)[]): KeptBranch {
  if (fork === null) return { repro, fork, label };
  const { from, change, ...point } = fork;
  return {
    repro,
    fork: { ...point, from: opened.indexOf(from) },
    change: change && keptChange(from.record.events, change),
  };
}
