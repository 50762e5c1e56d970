import type { JSX } from 'preact';
import { useLayoutEffect } from 'preact/hooks';
import { LowerPanel, ParentMessages } from './inspect.js';
import { useRun, type ViewContext } from '../view/view-context.js';
import { lowerPanels } from '../view/lower-panel.js';
import { SpaceTime } from '../space-time/space-time.js';
import { StatePanel } from '../state/state-panel.js';
import { CompareRuns } from '../explain/compare-runs.js';
import { keyStepsIn, type PlacedStep } from '../explain/explanation-of.js';
import { KeyStepPanels } from '../explain/key-steps.js';
import { useKept } from '../widgets/use-kept.js';
import { comparedBranch } from '../view/parent-branch.js';

/** If the key steps span more events than this, the diagram would be too dense to show them all at once. */
const SPAN_MAX = 400;

/**
 * The Explain view: the key steps of a failure with their code, or the failing run beside a passing one.
 *
 * @param props.isPlaced true if a link has chosen the position
 */
export function Explain({ isPlaced }: { readonly isPlaced: boolean }): JSX.Element {
  const view = useRun();
  const { model } = view;
  const isComparing = useKept('compares with a passing run', false);
  const keySteps = keyStepsIn(view).value;
  useLayoutEffect(() => {
    if (!isComparing.value) showSteps(view, keySteps?.steps ?? []);
  }, [keySteps, isComparing.value]);
  if (isComparing.value) return <CompareRuns onClose={() => (isComparing.value = false)} />;
  // An invariant is about the states of the nodes, so their panel says more than a history without evidence.
  const showsState = model.marked.size === 0 && lowerPanels(model).length === 1 && model.hasStates;
  const parent = comparedBranch(view);
  return (
    <main class="explain">
      <div class="column">
        <KeyStepPanels keySteps={keySteps} opensAtCause={!isPlaced} onCompare={() => (isComparing.value = true)} />
      </div>
      <div class="column">
        <SpaceTime numbered={keySteps?.steps} hasLegend={false} />
        {parent !== undefined ? <ParentMessages branch={parent} /> : showsState ? <ReplayedState /> : <LowerPanel />}
      </div>
    </main>
  );
}

/** A violation is often the last event, so the key steps are shown without waiting for the states that lead to it. */
function ReplayedState(): JSX.Element {
  if (useRun().seeksQuickly.value) return <StatePanel />;
  return (
    <section class="panel state" aria-label="State" aria-busy="true">
      <p class="quiet">Replaying the states of the nodes …</p>
    </section>
  );
}

function showSteps(view: ViewContext, steps: readonly PlacedStep[]): void {
  const { axis, player } = view;
  const [first, last] = [steps[0]?.at ?? 0, Math.max(steps.at(-1)?.at ?? Infinity, player.cursor.peek())];
  if (last - first > SPAN_MAX) return;
  const margin = 3 + (last - first) / 20;
  axis.setMode('steps');
  axis.show(Math.max(0, axis.of(first) - margin), axis.of(last) + margin);
}
