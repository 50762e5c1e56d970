import { createContext } from 'preact';
import { useContext, useEffect, useMemo } from 'preact/hooks';
import { computed, effect, type ReadonlySignal, type Signal } from '@preact/signals';
import type { LogicalClock } from '../../analysis/report/model/logical-clocks.js';
import type { OperationSpan } from '../../analysis/report/model/operations.js';
import type { ProgramLog } from '../../analysis/report/model/program-logs.js';
import type { RunModel } from '../../analysis/report/model/run-model.js';
import type { Axis } from '../canvas/axis.js';
import type { InteractiveRun } from '../interactive/interactive-run.js';
import type { Player } from '../playback/player.js';
import type { drawClocks } from '../space-time/draw-clocks.js';
import type { ViewMode } from './view-mode.js';

export type LowerPanelName = 'outcomes' | 'load' | 'history' | ProgramLog;
type CoveringPanelName = 'cluster' | 'story';
export type InspectTab = LowerPanelName | CoveringPanelName;

/** The request form, the list of pending events, or the form that splits the network. */
export type Tool = 'request' | 'pending' | 'split';

/** The state shared by all panels. */
export interface ViewContext {
  readonly model: RunModel;
  readonly player: Player;
  readonly axis: Axis;
  readonly viewMode: Signal<ViewMode>;
  /** The selected node. If null, the state panel follows the current event. */
  readonly pinnedNode: Signal<string | null>;
  /** The ID of the event that sent the selected message, or null. */
  readonly pinnedMessage: Signal<number | null>;
  /** The current view of the state panel: one of the names returned by `stateViews`. */
  readonly stateView: Signal<string>;
  /** The panel below the space-time diagram. It is one of the run's `lowerPanels`. */
  readonly lowerPanel: Signal<LowerPanelName>;
  /** The panel that Inspect's tabs show in place of `lowerPanel`, if any. */
  readonly coveringPanel: Signal<CoveringPanelName | null>;
  readonly helpOpen: Signal<boolean>;
  /** True if heartbeats are collapsed into bands instead of drawn individually. */
  readonly foldsHeartbeats: Signal<boolean>;
  /** True if the causal past and future of the current event are highlighted. */
  readonly showsCones: Signal<boolean>;
  /** The logical clock with which the space-time diagram labels events. */
  readonly shownClock: Signal<{ readonly name: LogicalClock; readonly draw: typeof drawClocks } | null>;
  /** True if the diagrams show events after the cursor. Lessons hide them so that students can predict what happens. */
  readonly showsFuture: boolean;
  /** Null if the run cannot be re-executed in the browser and is therefore read-only. */
  readonly live: InteractiveRun | null;
  readonly openTool: Signal<Tool | null>;
  /** The index of the first event that differs from the parent branch, or null for the original run. */
  readonly differsAt: number | null;
  /** The text announced to screen readers. */
  readonly announcement: Signal<string>;
  /** False while the states of a long run are being replayed in the background. */
  readonly seeksQuickly: Signal<boolean>;
  /** Present if the run is one of two stores on the Stage. */
  readonly sideBySide?: SideBySide;
}

export interface SideBySide {
  /** The site of each node and client. */
  readonly sites: ReadonlyMap<string, string>;
  /** The node with which each client stays. */
  readonly homes: Readonly<Record<string, string>>;
  readonly staleReads: ReadonlySet<OperationSpan>;
  /** Returns the value that a node stores, such as `x=1`. */
  valueText(node: string, cursor: number): string;
  /** True if the node does not know yet whether that value is committed. */
  isUncommitted(node: string, cursor: number): boolean;
}

export const RunContext = createContext<ViewContext | null>(null);

export function useRun(): ViewContext {
  const context = useContext(RunContext);
  if (context === null) throw new Error('useRun() was called outside a RunContext provider');
  return context;
}

/**
 * Like `useComputed`, but recreated when the run changes. Each branch has its own signals, and `useComputed` would keep
 * tracking those of the previous branch.
 */
export function useRunComputed<T>(compute: () => T): ReadonlySignal<T> {
  const view = useRun();
  return useMemo(() => computed(compute), [view]);
}

/** Runs a signal effect, and recreates the effect when the run or any extra dependency changes. */
export function useRunEffect(act: () => void, ...others: readonly unknown[]): void {
  const view = useRun();
  useEffect(() => effect(act), [view, ...others]);
}
