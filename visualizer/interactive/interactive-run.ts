import { useEffect } from 'preact/hooks';
import { batch, signal, type ReadonlySignal, type Signal } from '@preact/signals';
import type { PendingLook, RunPosition } from '../../engine/index.js';
import type { ForkPoint } from '../live/branch-editor.js';
import type { SeedVerdict } from '../live/other-seed.js';
import type { LiveRecord } from '../live/run-records.js';
import type { PairedRun } from '../live/paired-run.js';
import type { RunSetup } from '../live/run-setup.js';
import type { Comparison, PageStory } from '../../analysis/report/embed/page-explanation.js';
import type { PageAction } from '../../analysis/report/model/page-action.js';
import type { EngineInPage } from '../source/engine-in-page.js';
import type { Change } from './kept-change.js';

/** The point where a branch forks from its parent. */
export interface Fork extends ForkPoint {
  readonly from: Branch;
  /** The actions, as the user gave them. Absent for a branch that release 2.0 has kept. */
  readonly change?: Change;
}

/** One branch of an interactive run. */
export interface Branch {
  readonly record: LiveRecord;
  /** Null for the original run, and for one with other settings. */
  readonly fork: Fork | null;
  /** The name of a run that differs from the original in its settings. */
  readonly label?: string | undefined;
}

/**
 * An interactive run. Each time the user intervenes, for example by crashing a node, a new branch is created. Earlier
 * branches remain available.
 */
export interface InteractiveRun {
  readonly branches: Signal<readonly Branch[]>;
  readonly shown: Signal<Branch>;
  /** True if the parent branch is drawn below the current one. */
  readonly compares: Signal<boolean>;
  /** True while the engine is executing an intervention. */
  readonly isBusy: ReadonlySignal<boolean>;
  /** The error message from the last intervention, if it failed. */
  readonly problem: Signal<string | null>;
  /**
   * Applies the actions, in order, at the given position in the run. This creates a new branch, which is then shown.
   */
  change(place: RunPosition, actions: readonly PageAction[]): Promise<void>;
  /** Returns the branch that a change makes of another one, without adding or showing it. */
  fork(from: Branch, change: Change): Promise<Branch>;
  /** Runs a repro with other settings, and shows it as a new branch. */
  vary(repro: string, label: string): Promise<void>;
  /** Runs the repro of another store, to show beside the displayed branch. */
  pairedRun(other: string): Promise<PairedRun>;
  pending(place: RunPosition): Promise<readonly PendingLook[]>;
  /** Returns, for each action, whether it would work at a position. */
  possible(place: RunPosition, actions: readonly PageAction[]): Promise<readonly boolean[]>;
  /** Traces the violation of the displayed branch back to its key steps. */
  keySteps(): Promise<PageStory>;
  /** Searches for the passing run that is nearest to the displayed branch. */
  comparison(): Promise<Comparison>;
  /** Returns the verdict of the same run with a different seed. */
  checkSeed(seed: string): Promise<SeedVerdict>;
  /** The settings and requests that the run accepts. Null until `loadSetup` has fetched them from the engine. */
  readonly setup: ReadonlySignal<RunSetup | null>;
  loadSetup(): void;
  /** Returns the repro of `LiveEngine.restart`. Rejects with a user-facing message if a setting is invalid. */
  restart(repro: string, changed: readonly string[]): Promise<string>;
  /** Aborts the engine's current work. */
  stop(): void;
}

/** @param takesOver true if an action ends the script of an introduction. A lesson's tasks depend on the script. */
export function makeInteractiveRun(
  engine: EngineInPage,
  record: LiveRecord,
  { takesOver = false } = {},
): InteractiveRun {
  const first: Branch = { record, fork: null };
  const branches = signal<readonly Branch[]>([first]);
  const shown = signal(first);
  const isBusy = signal(false);
  const problem = signal<string | null>(null);
  const setup = signal<RunSetup | null>(null);
  const checkDigest = digestCheck(engine, record);
  const addBranch = async (create: (from: Branch) => Promise<Branch>): Promise<void> => {
    if (isBusy.value) return;
    batch(() => {
      isBusy.value = true;
      problem.value = null;
    });
    const from = shown.value;
    try {
      await checkDigest();
      const branch = await create(from);
      batch(() => {
        branches.value = [...branches.value, branch];
        shown.value = branch;
      });
    } catch (error) {
      problem.value = (error as Error).message;
    } finally {
      isBusy.value = false;
    }
  };
  const fork: InteractiveRun['fork'] = (from, change) => forkedBranch(engine, from, change, takesOver);
  return {
    branches,
    shown,
    compares: signal(false),
    isBusy,
    problem,
    change: (place, actions) => addBranch((from) => fork(from, { place, actions })),
    fork,
    vary: (repro, label) =>
      addBranch(async () => {
        setup.value = await engine.call('setup', repro);
        return { record: await engine.call('open', repro), fork: null, label };
      }),
    pairedRun: (other) => engine.call('pairedRun', shown.peek().record.repro, other),
    pending: (place) => checkDigest().then(() => engine.call('pending', shown.value.record.repro, place)),
    possible: (place, actions) => engine.call('possible', shown.peek().record.repro, place, actions, takesOver),
    keySteps: () => engine.call('keySteps', shown.peek().record.repro),
    comparison: () => engine.call('comparison', shown.peek().record.repro),
    checkSeed: (seed) => engine.call('checkSeed', shown.value.record.repro, seed),
    setup,
    loadSetup() {
      if (setup.peek() !== null) return;
      engine.call('setup', shown.peek().record.repro).then(
        (loaded) => (setup.value = loaded),
        (error: unknown) => (problem.value = (error as Error).message),
      );
    },
    restart: async (repro, changed) => (await engine.call('restart', repro, changed)).repro,
    stop: () => engine.stop(),
  };
}

async function forkedBranch(engine: EngineInPage, from: Branch, change: Change, takesOver: boolean): Promise<Branch> {
  const { record, ...point } = await engine.call('change', from.record.repro, change.place, change.actions, takesOver);
  return { record: engine.withOwnCode(record), fork: { from, change, ...point } };
}

/** Returns a function that opens the run in the engine on first use, and verifies that it has the recorded digest. */
function digestCheck(engine: EngineInPage, record: LiveRecord): () => Promise<void> {
  let isChecked = false;
  return async () => {
    if (isChecked) return;
    const { digest } = (await engine.call('openSaved', record.repro)).footer;
    if (digest !== record.footer.digest)
      throw new Error(
        `re-executing this run gives a different digest (${digest}); it was recorded with another version of splitbrain`,
      );
    isChecked = true;
  };
}

/** Returns the settings and requests that a run accepts, or null while they are being fetched. */
export function useSetup(live: InteractiveRun | null): RunSetup | null {
  useEffect(() => live?.loadSetup(), [live]);
  return live?.setup.value ?? null;
}
