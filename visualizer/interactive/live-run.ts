import { batch, signal, type ReadonlySignal, type Signal } from '@preact/signals';
import type { PendingLook, Place } from '../../engine/index.js';
import type { LiveRecord, SeedVerdict } from '../live/live-engine.js';
import type { PageAction } from '../../report/model/page-action.js';
import type { EngineInPage } from '../source/engine-in-page.js';

/** Where a way leaves another one: so many events both have in common, and so many there are when the change is made. */
export interface Departure {
  readonly from: Way;
  readonly sameEvents: number;
  readonly changedEvents: number;
}

/** One way that the run has gone. */
export interface Way {
  readonly record: LiveRecord;
  /** The way that it left; null for the first. */
  readonly departs: Departure | null;
}

/** A run that can be changed by hand. Every change starts a new way, and the old ones stay. */
export interface LiveRun {
  readonly ways: ReadonlySignal<readonly Way[]>;
  readonly shown: Signal<Way>;
  /** Is the way before the change drawn below the one that is shown? */
  readonly compares: Signal<boolean>;
  /** While the engine runs. */
  readonly isBusy: ReadonlySignal<boolean>;
  /** Why the last change could not be made. */
  readonly problem: Signal<string | null>;
  /** Does these things at one place, one after the other. */
  change(place: Place, actions: readonly PageAction[]): Promise<void>;
  pending(place: Place): Promise<readonly PendingLook[]>;
  /** What comes of the run with another seed. */
  judge(seed: string): Promise<SeedVerdict>;
  /** Ends what the engine is doing. */
  stop(): void;
}

export function makeLiveRun(engine: EngineInPage, record: LiveRecord): LiveRun {
  const first: Way = { record, departs: null };
  const ways = signal<readonly Way[]>([first]);
  const shown = signal(first);
  const isBusy = signal(false);
  const problem = signal<string | null>(null);
  let isChecked = false;

  /** The engine gets the run only when something is wanted of it. */
  const checkDigest = async (): Promise<void> => {
    if (isChecked) return;
    const { digest } = (await engine.call('open', record.repro)).footer;
    // A run that ended where it was refuted goes on to its end here.
    if (record.footer.ending !== 'stopped' && digest !== record.footer.digest)
      throw new Error(`the engine in this page gives this run another digest (${digest}): the versions differ`);
    isChecked = true;
  };
  return {
    ways,
    shown,
    compares: signal(false),
    isBusy,
    problem,
    async change(place, actions) {
      if (isBusy.value) return;
      batch(() => {
        isBusy.value = true;
        problem.value = null;
      });
      const from = shown.value;
      try {
        await checkDigest();
        const changed = await engine.call('change', from.record.repro, place, actions);
        const { record, ...events } = changed;
        const way = { record, departs: { from, ...events } };
        batch(() => {
          ways.value = [...ways.value, way];
          shown.value = way;
        });
      } catch (error) {
        problem.value = (error as Error).message;
      } finally {
        isBusy.value = false;
      }
    },
    async pending(place) {
      await checkDigest();
      return engine.call('pending', shown.value.record.repro, place);
    },
    judge: (seed) => engine.call('judge', shown.value.record.repro, seed),
    stop: () => engine.stop(),
  };
}
