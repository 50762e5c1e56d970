import type { JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import { useSignal } from '@preact/signals';
import type { PendingLook } from '../../engine/index.js';
import { DELAY, FOLLOWS_COPY, intervene, type ManualAction, placeNow } from './manual-actions.js';
import { usePossible } from './use-possible.js';
import { clockText } from '../canvas/clock-text.js';
import { useRun } from '../view/view-context.js';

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
          {isLaterCopy(one, all) ? (
            <span class="quiet" title={FOLLOWS_COPY}>
              later copy
            </span>
          ) : (
            <PendingActions event={one} />
          )}
        </li>
      ))}
      {all.length > SHOWN_MAX ? <li class="quiet">and {all.length - SHOWN_MAX} more</li> : null}
    </ol>
  );
}

function isLaterCopy(event: PendingLook, all: readonly PendingLook[]): boolean {
  return (
    event.kind === 'message' && all.find(({ kind, cause }) => kind === 'message' && cause === event.cause) !== event
  );
}

function PendingActions({ event }: { readonly event: PendingLook }): JSX.Element {
  const view = useRun();
  const actions = actionsFor(event);
  const isPossible = usePossible(Object.values(actions));
  const offered = Object.entries(actions).filter(([, does]) => isPossible(does));
  return (
    <>
      {offered.map(([says, does]) => (
        <button type="button" key={says} onClick={() => intervene(view, does)}>
          {says}
        </button>
      ))}
    </>
  );
}

/** Returns the actions for a pending message, by the text of their buttons. */
function actionsFor({ kind, cause: sentBy, time }: PendingLook): Readonly<Record<string, ManualAction['does']>> {
  if (kind !== 'message') return {};
  return {
    deliver: { do: 'deliver', sentBy },
    drop: { do: 'lose', sentBy },
    duplicate: { do: 'double', sentBy },
    ...(time !== null && { delay: { do: 'delay', sentBy, until: time + DELAY } }),
  };
}
