import type { JSX } from 'preact';
import { describeEvent } from '../../analysis/diagnosis/event-in-words.js';
import { clockText } from '../canvas/clock-text.js';
import { lazy } from '../widgets/lazy.js';
import { useRun } from '../view/view-context.js';

const EventDetails = lazy(async () => (await import('./event-details.js')).EventDetails);
const SearchBox = lazy(async () => (await import('./search-box.js')).SearchBox);

/** The event panel: the event at the cursor and its causal chain. */
export function EventPanel(): JSX.Element {
  const { model, player } = useRun();
  const event = model.events[player.cursor.value];
  return (
    <section class="panel event" aria-labelledby="event-title">
      <header class="panel-head">
        <h2 id="event-title">Current event</h2>
        {event === undefined ? null : (
          <span class="quiet">
            #{event.id} · {clockText(event.time)}
          </span>
        )}
      </header>
      <SearchBox />
      <div class="scroll-y" tabIndex={0} role="group" aria-label="The current event and its causes">
        {event === undefined ? (
          <p class="quiet">Nothing has happened yet. Press → for the first event, or space to play.</p>
        ) : (
          <>
            <p class="event-sentence" data-testid="event-sentence">
              {describeEvent(event)}
            </p>
            <EventDetails event={event} />
          </>
        )}
      </div>
    </section>
  );
}
