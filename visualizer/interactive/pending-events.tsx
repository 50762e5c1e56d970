import type { JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import { useSignal } from '@preact/signals';
import type { PendingLook } from '../../engine/index.js';
import { intervene, DELAY, placeNow } from './manual-actions.js';
import { clockText } from '../canvas/clock-text.js';
import { useRun } from '../app/view-context.js';

const SHOWN_MAX = 12;
/** Debounce interval: the engine is queried once the cursor has been still for this long. */
const DEBOUNCE_MS = 120;

/** Lists the pending events. Each message can be delivered immediately, dropped, duplicated or delayed. */
export function PendingEvents(): JSX.Element {
  const view = useRun();
  const { live, player } = view;
  const pending = useSignal<readonly PendingLook[] | null>(null);
  const [cursor, now, playing] = [player.cursor.value, player.now.value, player.playing.value];
  useEffect(() => {
    if (playing) return;
    let isCancelled = false;
    const timer = setTimeout(() => {
      live!.pending(placeNow(view)).then(
        (list) => {
          if (!isCancelled) pending.value = list;
        },
        (error: unknown) => (live!.problem.value = (error as Error).message),
      );
    }, DEBOUNCE_MS);
    return () => {
      isCancelled = true;
      clearTimeout(timer);
    };
  }, [view, cursor, now, playing]);
  const all = pending.value;
  if (playing) return <p class="quiet">Pause to see the pending events.</p>;
  if (all === null) return <p class="quiet">…</p>;
  return (
    <ol class="pending-events" aria-label="Pending events">
      {all.slice(0, SHOWN_MAX).map((one, index) => (
        <li key={index}>
          <time>{one.time === null ? 'on hold' : clockText(one.time)}</time>
          <span class="grow" title={one.obstacle ?? ''}>
            {one.kind === 'message' ? one.what : `${one.at ?? ''} ${one.what}`}
            {one.obstacle === null ? '' : ` — ${one.obstacle}`}
          </span>
          {one.kind === 'message' ? (
            <>
              <button type="button" onClick={() => intervene(view, { do: 'deliver', sentBy: one.cause })}>
                deliver
              </button>
              <button type="button" onClick={() => intervene(view, { do: 'lose', sentBy: one.cause })}>
                drop
              </button>
              <button type="button" onClick={() => intervene(view, { do: 'double', sentBy: one.cause })}>
                duplicate
              </button>
              {one.time === null ? null : (
                <button
                  type="button"
                  onClick={() => intervene(view, { do: 'delay', sentBy: one.cause, until: one.time! + DELAY })}
                >
                  delay
                </button>
              )}
            </>
          ) : null}
        </li>
      ))}
      {all.length > SHOWN_MAX ? <li class="quiet">and {all.length - SHOWN_MAX} more</li> : null}
    </ol>
  );
}
