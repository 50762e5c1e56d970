import type { JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import { useSignal } from '@preact/signals';
import type { PendingLook } from '../../engine/index.js';
import { doNow, LATER, placeNow } from './manual-actions.js';
import { clockText } from '../canvas/time-ticks.js';
import { useRun } from '../app/view-context.js';

const SHOWN_MAX = 12;
/** Debounce interval: the engine is queried once the cursor has been still for this long. */
const STILL_MS = 120;

/** Lists the pending events. Each message can be delivered immediately, dropped, duplicated or delayed. */
export function Upcoming(): JSX.Element {
  const view = useRun();
  const { live, player } = view;
  const pending = useSignal<readonly PendingLook[] | null>(null);
  const [cursor, now, playing] = [player.cursor.value, player.now.value, player.playing.value];
  useEffect(() => {
    if (playing) return;
    let isPast = false;
    const timer = setTimeout(() => {
      live!.pending(placeNow(view)).then(
        (list) => {
          if (!isPast) pending.value = list;
        },
        (error: unknown) => (live!.problem.value = (error as Error).message),
      );
    }, STILL_MS);
    return () => {
      isPast = true;
      clearTimeout(timer);
    };
  }, [view, cursor, now, playing]);
  const all = pending.value;
  if (playing) return <p class="quiet">Pause to see the pending events.</p>;
  if (all === null) return <p class="quiet">…</p>;
  return (
    <ol class="upcoming" aria-label="Pending events">
      {all.slice(0, SHOWN_MAX).map((one, index) => (
        <li key={index}>
          <time>{one.time === null ? 'waits' : clockText(one.time)}</time>
          <span class="grow" title={one.obstacle ?? ''}>
            {one.kind === 'message' ? one.what : `${one.at ?? ''} ${one.what}`}
            {one.obstacle === null ? '' : ` — ${one.obstacle}`}
          </span>
          {one.kind === 'message' ? (
            <>
              <button type="button" onClick={() => doNow(view, { do: 'deliver', sentBy: one.cause })}>
                deliver
              </button>
              <button type="button" onClick={() => doNow(view, { do: 'lose', sentBy: one.cause })}>
                drop
              </button>
              <button type="button" onClick={() => doNow(view, { do: 'double', sentBy: one.cause })}>
                duplicate
              </button>
              {one.time === null ? null : (
                <button
                  type="button"
                  onClick={() => doNow(view, { do: 'delay', sentBy: one.cause, until: one.time! + LATER })}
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
