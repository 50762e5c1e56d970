import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { formatSeconds } from '../../base/format-time.js';
import { legible } from '../../checkers/report/legible.js';
import { outputLines } from '../../engine/trace/console-output.js';
import { describeEvent } from '../../analysis/diagnosis/event-in-words.js';
import { goTo } from '../playback/go-to.js';
import { useRun, useRunEffect } from '../view/view-context.js';

const CONTEXT_EVENTS = 12;
/** The table is updated only when the cursor has rested this long, because its layout would slow down scrubbing. */
const REST_MS = 150;

/** A visually hidden table of the events around the cursor, for screen readers. */
export function EventTable(): JSX.Element {
  const view = useRun();
  const { model, player } = view;
  const [cursor, setCursor] = useState(player.cursor.peek());
  useRunEffect(() => {
    const timer = setTimeout(setCursor, REST_MS, player.cursor.value);
    return () => clearTimeout(timer);
  });
  const first = Math.max(0, cursor - CONTEXT_EVENTS);
  const events = player.playing.value ? [] : model.events.slice(first, cursor + CONTEXT_EVENTS + 1);
  return (
    <section class="visually-hidden" aria-label="Events near the cursor, as a table">
      <table>
        <thead>
          <tr>
            <th>ID</th>
            <th>time</th>
            <th>event</th>
          </tr>
        </thead>
        <tbody>
          {events.map((event, index) => (
            <tr key={event.id} aria-current={first + index === cursor ? 'true' : undefined}>
              <td>{event.id}</td>
              <td>{formatSeconds(event.time)}</td>
              <td>
                <button type="button" tabIndex={-1} onClick={() => goTo(view, first + index)}>
                  {describeEvent(event)}
                </button>
                {outputLines(event).map((line) => ` prints: ${legible(line)}`)}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}
