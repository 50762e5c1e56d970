import type { JSX } from 'preact';
import { useSignal } from '@preact/signals';
import { goTo, goToTime } from '../playback/go-to.js';
import { useRun, type ViewContext } from '../view/view-context.js';
import { useKept } from '../widgets/use-kept.js';
import { findEvent, timeIn } from './find-event.js';

/** The event search. Enter goes to the next match, and Shift+Enter to the previous one. Both wrap around. */
export function SearchBox(): JSX.Element {
  const view = useRun();
  const { model } = view;
  const text = useKept('search', '');
  const isMissing = useSignal(false);
  const find = (by: 1 | -1): void => {
    const sought = text.value.trim();
    if (sought !== '') isMissing.value = !goToMatch(view, sought, by);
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

/** Goes to an event such as `#12`, to the next match, or else to a time such as `1.5s`. Returns false if there is none. */
function goToMatch(view: ViewContext, text: string, by: 1 | -1): boolean {
  const { model, player } = view;
  const from = by === 1 ? player.cursor.value : Math.max(0, player.cursor.value);
  const id = /^#(\d+)(?: ·|$)/.exec(text)?.[1];
  const at = id === undefined ? findEvent(model, text, from, by) : model.positionOf(Number(id));
  const time = timeIn(text) ?? Infinity;
  if (at !== undefined) goTo(view, at);
  else if (time <= model.endTime) goToTime(view, time);
  return at !== undefined || time <= model.endTime;
}
