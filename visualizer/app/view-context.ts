import { createContext } from 'preact';
import { useContext, useEffect, useMemo } from 'preact/hooks';
import { computed, effect, type ReadonlySignal, type Signal } from '@preact/signals';
import type { RunModel } from '../../report/model/run-model.js';
import type { Axis } from '../canvas/axis.js';
import type { LiveRun } from '../interactive/live-run.js';
import type { Player } from './player.js';

/** What every panel shares. */
export interface ViewContext {
  readonly model: RunModel;
  readonly player: Player;
  readonly axis: Axis;
  /** The node whose state is shown; null follows the event. */
  readonly pinnedNode: Signal<string | null>;
  /** The event that sent the message which was clicked; null for none. */
  readonly pinnedMessage: Signal<number | null>;
  /** One of `stateViews`. */
  readonly stateView: Signal<string>;
  readonly helpOpen: Signal<boolean>;
  /** Are heartbeats drawn as bands, and not as messages? */
  readonly foldsHeartbeats: Signal<boolean>;
  /** Are the messages marked that may have led to the event, and those that it may have led to? */
  readonly showsCones: Signal<boolean>;
  /** Do the diagrams show what is yet to come? In a lesson they do not: a class is to predict it. */
  readonly tellsAhead: boolean;
  /** Null where the page has no engine for this run, so that it can only be looked at. */
  readonly live: LiveRun | null;
  /** What is open below the cluster: a request to ask by hand, or all that is pending. */
  readonly byHand: Signal<'ask' | 'upcoming' | null>;
  /** Position of the first event that is different in the way before the last change; null where nothing was changed. */
  readonly differsAt: number | null;
  /** What assistive technology is told. */
  readonly announcement: Signal<string>;
}

export const RunContext = createContext<ViewContext | null>(null);

export function useRun(): ViewContext {
  const context = useContext(RunContext);
  if (context === null) throw new Error('a panel stands outside the run that it should show');
  return context;
}

/**
 * A value computed from the signals of the run. A change by hand brings a new run with signals of its own; `useComputed` would go on
 * with those of the old one.
 */
export function useOfRun<T>(compute: () => T): ReadonlySignal<T> {
  const view = useRun();
  return useMemo(() => computed(compute), [view]);
}

/** An effect that follows the signals of the run, and of other things that it names. */
export function useRunEffect(act: () => void, ...others: readonly unknown[]): void {
  const view = useRun();
  useEffect(() => effect(act), [view, ...others]);
}
