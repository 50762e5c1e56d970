import type { ComponentChildren, JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { untracked } from '@preact/signals';
import type { PageRecord } from '../../analysis/report/embed/embed-run.js';
import type { Branch } from '../interactive/interactive-run.js';
import { createView } from './create-view.js';
import { RunContext, useRun, useRunEffect, type ViewContext } from './view-context.js';
import { sharedAxis } from '../canvas/axis.js';

/** Returns the branch that the displayed one is being compared with, if any. */
export function comparedBranch({ live }: ViewContext): Branch | undefined {
  return live?.compares.value === true ? live.shown.value.fork?.from : undefined;
}

/** Draws its children for another branch. */
export function ParentBranch(props: { readonly branch: Branch; readonly children: ComponentChildren }): JSX.Element {
  const other = useSecondView(props.branch.record, useRun().differsAt);
  return <RunContext.Provider value={other}>{props.children}</RunContext.Provider>;
}

/** Returns a view of another run that follows the current time or, in Explain, the event up to the first difference. */
export function useSecondView(record: PageRecord, differsAt: number | null): ViewContext {
  const view = useRun();
  const other = useMemo(() => {
    const own = createView(record, null, view.showsFuture, view.viewMode);
    return { ...own, axis: sharedAxis(view.axis, own.model), differsAt, shownClock: view.shownClock };
  }, [record, view]);
  useRunEffect(() => {
    const { player, model, viewMode } = view;
    const now = player.now.value;
    const cursor = player.cursor.value;
    const isAligned = viewMode.value === 'explain' && cursor <= differsAt! && model.timeOf(cursor) === now;
    untracked(() => {
      if (isAligned) other.player.goTo(cursor);
      else other.player.seek(now);
    });
  }, other);
  return other;
}
