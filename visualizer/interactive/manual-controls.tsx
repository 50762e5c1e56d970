import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { Alert } from '../widgets/controls.js';
import { RequestForm } from './lazy-request-form.js';
import { actionsNow, intervene, pinnedLeg, toggleTool, type ManualAction } from './manual-actions.js';
import type { InteractiveRun } from './interactive-run.js';
import { usePossible } from './use-possible.js';
import { useRun } from '../view/view-context.js';
import { lazy } from '../widgets/lazy.js';

const PendingEvents = lazy(async () => (await import('./pending-events.js')).PendingEvents);
export const SplitForm = lazy(async () => (await import('./split-form.js')).SplitForm);
export const Lie = lazy(async () => (await import('./lie-form.js')).LieForm);

/** The buttons for intervening in the run at the current position. */
export function ManualControls(): JSX.Element | null {
  const view = useRun();
  const { live, model, pinnedNode, player, openTool } = view;
  const leg = pinnedLeg(view);
  const selected = leg === null ? pinnedNode.value : `${leg.type} ${leg.from} → ${leg.to}`;
  // Clear the error message when the position or the selection changes, because it no longer applies.
  useEffect(() => {
    if (live !== null) live.problem.value = null;
  }, [view, player.cursor.value, selected]);
  if (live === null) return null;
  return (
    <div class="manual-controls" role="group" aria-label="Interventions">
      <div class="actions">
        {selected === null ? (
          <span class="quiet">Click a node or a message, or draw a line to partition the network.</span>
        ) : (
          <strong>{selected}</strong>
        )}
        <ActionButtons actions={actionsNow(view)} />
        {leg === null ? null : <Lie key={leg.msg} leg={leg} />}
        {model.clients.length === 0 ? null : (
          <button
            type="button"
            title="send a client request (a)"
            aria-expanded={openTool.value === 'request'}
            onClick={() => toggleTool(view, 'request')}
          >
            request …
          </button>
        )}
        <button
          type="button"
          title="list pending events (e)"
          aria-expanded={openTool.value === 'pending'}
          onClick={() => toggleTool(view, 'pending')}
        >
          pending events
        </button>
      </div>
      {openTool.value === 'request' ? <RequestForm selected={pinnedNode.value} /> : null}
      {openTool.value === 'pending' ? <PendingEvents /> : null}
      {openTool.value === 'split' ? <SplitForm /> : null}
      <EngineStatus live={live} />
    </div>
  );
}

/** A button for each action that works here. The rare ones are behind "more". */
export function ActionButtons(props: { readonly actions: readonly ManualAction[] }): JSX.Element {
  const view = useRun();
  const isPossible = usePossible(props.actions.map(({ does }) => does));
  const actions = props.actions.filter(({ does }) => isPossible(does));
  const [showsRare, setShowsRare] = useState(false);
  const rare = actions.filter(({ isRare }) => isRare === true);
  const buttonOf = ({ key, says, does }: ManualAction): JSX.Element => (
    <button type="button" key={says} title={`${says} (${key})`} onClick={() => intervene(view, does)}>
      {says}
    </button>
  );
  return (
    <>
      {actions.filter(({ isRare }) => isRare !== true).map(buttonOf)}
      {rare.length === 0 ? null : (
        <button type="button" class="more" aria-expanded={showsRare} onClick={() => setShowsRare(!showsRare)}>
          more
        </button>
      )}
      {showsRare ? rare.map(buttonOf) : null}
    </>
  );
}

/** Shows that the engine is applying an intervention, or why the last one failed. */
export function EngineStatus({ live }: { readonly live: InteractiveRun }): JSX.Element {
  return (
    <>
      {live.isBusy.value ? (
        <p role="status" class="quiet">
          running …{' '}
          <button type="button" onClick={() => live.stop()}>
            stop
          </button>
        </p>
      ) : null}
      <Alert text={live.problem.value} />
    </>
  );
}
