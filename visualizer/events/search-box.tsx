import type { JSX } from 'preact';
import { useSignal } from '@preact/signals';
import { parseSearch } from '../../analysis/report/model/search.js';
import { variableChanges } from '../../analysis/report/model/variable-changes.js';
import { goTo, goToTime } from '../playback/go-to.js';
import { useRun, type ViewContext } from '../view/view-context.js';
import { useKept } from '../widgets/use-kept.js';
import { parseDuration } from '../../engine/index.js';

/** The event search. Enter goes to the next match, and Shift+Enter to the previous one. Both wrap around. */
export function SearchBox(): JSX.Element {
  const view = useRun();
  const { model, player } = view;
  const text = useKept('search', '');
  const isMissing = useSignal(false);
  const find = (by: 1 | -1): void => {
    const isFound = goToPlace(view, text.value.trim());
    if (isFound !== undefined) return void (isMissing.value = !isFound);
    const search = parseSearch(text.value);
    if (search === null) return;
    const { events, messages } = model;
    const from = by === 1 ? player.cursor.value : Math.max(0, player.cursor.value);
    for (let distance = 1; distance <= events.length; distance++) {
      const at = (from + by * distance + events.length) % events.length;
      const event = events[at]!;
      const sent = event.msg === undefined ? undefined : messages.sends.get(event.msg);
      const content = event.body ?? (sent === undefined ? undefined : events[sent]!.body);
      if (!search(event, content, variableChanges(model, at))) continue;
      goTo(view, at);
      isMissing.value = false;
      return;
    }
    isMissing.value = true;
  };
  return (
    <form
      class="search"
      role="search"
      onSubmit={(event) => {
        event.preventDefault();
        find(1);
      }}
    >
      <input
        type="search"
        aria-label="Find an event"
        placeholder="message, variable, #12 or 1.5s"
        title={`For example: ${model.messages.types[0] ?? 'timer'} node:${model.nodes.at(-1) ?? 'n1'}, or changes:NAME`}
        value={text.value}
        onInput={(event) => {
          text.value = event.currentTarget.value;
          isMissing.value = false;
        }}
        onKeyDown={(event) => {
          if (event.key !== 'Enter' || !event.shiftKey) return;
          event.preventDefault();
          find(-1);
        }}
      />
      <button type="submit">next</button>
      <span role="status" class="quiet">
        {isMissing.value ? 'no matches' : ''}
      </span>
    </form>
  );
}

/**
 * Goes to an event such as `#12`, or to a time such as `1.5s`. Returns false if the run has no such place, and undefined
 * if the text names none.
 */
function goToPlace(view: ViewContext, text: string): boolean | undefined {
  const { model } = view;
  if (/^#\d+$/.test(text)) {
    const at = model.positionOf(Number(text.slice(1)));
    if (at !== undefined) goTo(view, at);
    return at !== undefined;
  }
  // A number without a unit may be a value in a message.
  const time = /[a-z]$/.test(text) ? parseDuration(text) : undefined;
  if (time === undefined) return undefined;
  if (time <= model.endTime) goToTime(view, time);
  return time <= model.endTime;
}
