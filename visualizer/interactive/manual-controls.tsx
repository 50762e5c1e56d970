import type { JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import { AskForm } from './request-form.js';
import { actionsNow, doNow, pinnedLeg, toggleByHand } from './manual-actions.js';
import { Upcoming } from './upcoming.js';
import { useRun } from '../app/view-context.js';

/** What a person can do to the run at this instant. */
export function ByHand(): JSX.Element | null {
  const view = useRun();
  const { live, model, pinnedNode, player, byHand } = view;
  const leg = pinnedLeg(view);
  const selected = leg === null ? pinnedNode.value : `${leg.type} ${leg.from} → ${leg.to}`;
  // What could not be done there says nothing about another place.
  useEffect(() => {
    if (live !== null) live.problem.value = null;
  }, [view, player.cursor.value, selected]);
  if (live === null) return null;
  return (
    <div class="by-hand" role="group" aria-label="Change the run by hand">
      <div class="actions">
        {selected === null ? (
          <span class="quiet">Click a node or a message, or draw a line through the cluster to cut the network.</span>
        ) : (
          <strong>{selected}</strong>
        )}
        {actionsNow(view).map(({ key, says, does }) => (
          <button type="button" key={says} title={`${says} (${key})`} onClick={() => doNow(view, does)}>
            {says}
          </button>
        ))}
        {model.clients.length === 0 ? null : (
          <button
            type="button"
            title="ask (a)"
            aria-expanded={byHand.value === 'ask'}
            onClick={() => toggleByHand(view, 'ask')}
          >
            ask …
          </button>
        )}
        <button
          type="button"
          title="what comes next (e)"
          aria-expanded={byHand.value === 'upcoming'}
          onClick={() => toggleByHand(view, 'upcoming')}
        >
          what comes next
        </button>
      </div>
      {byHand.value === 'ask' ? <AskForm /> : null}
      {byHand.value === 'upcoming' ? <Upcoming /> : null}
      {live.isBusy.value ? (
        <p role="status" class="quiet">
          running …{' '}
          <button type="button" onClick={() => live.stop()}>
            stop
          </button>
        </p>
      ) : null}
      {live.problem.value === null ? null : (
        <p role="alert" class="bad-text">
          {live.problem.value}
        </p>
      )}
    </div>
  );
}
