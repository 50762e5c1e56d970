import type { JSX } from 'preact';
import { formatSeconds } from '../../base/format-time.js';
import { legible } from '../../checkers/report/legible.js';
import type { TraceEvent } from '../../engine/index.js';
import { outputLines } from '../../engine/trace/console-output.js';
import { refusalBehind } from '../../analysis/report/model/refusals.js';
import { describeEvent } from '../../analysis/diagnosis/event-in-words.js';
import { packetInWords } from '../../analysis/diagnosis/explain/programs/packet-in-words.js';
import { goTo } from '../playback/go-to.js';
import { PlainTree } from '../state/plain-tree.js';
import { DebugCommand } from './debug-command.js';
import { useRunComputed, useRun } from '../view/view-context.js';

/** The maximum number of causes shown. A longer causal chain is truncated and gets a button that jumps to its start. */
const LINKS_MAX = 12;

/** The content, output and causes of the event at the cursor. */
export function EventDetails({ event }: { readonly event: TraceEvent }): JSX.Element {
  const { model, player } = useRun();
  // A message's content is stored only in its send event.
  const sent = event.msg === undefined ? undefined : model.events[model.messages.sends.get(event.msg) ?? -1];
  const refusal = refusalBehind(model.events, event, model.positionOf);
  const lie = model.events[model.messages.endedBy.get(player.cursor.value)?.liedAt ?? -1];
  const content = event.body ?? (lie ?? sent)?.body;
  return (
    <>
      {refusal === null ? null : (
        <p class="why-not" data-testid="why-not">
          <strong>Why not?</strong> {refusal}
        </p>
      )}
      {sent?.decoded === undefined ? null : (
        <pre class="event-output" data-testid="event-messages">
          {legible(packetInWords(sent))}
        </pre>
      )}
      {event.output === undefined ? null : (
        <pre class="event-output" data-testid="event-output">
          {outputLines(event).map(legible).join('\n')}
        </pre>
      )}
      {content === undefined || content === null ? null : (
        <div class="event-body">
          <PlainTree value={content} name="content" open />
        </div>
      )}
      <CausalChain />
      <DebugCommand at={player.cursor.value} />
    </>
  );
}

function CausalChain(): JSX.Element {
  const view = useRun();
  const { model, player } = view;
  const links = useRunComputed(() => player.chain.value.slice(1));
  if (player.playing.value) return <p class="quiet">Pause to see the causal chain.</p>;
  const all = links.value;
  if (all.length === 0)
    return (
      <p class="quiet">This event has no earlier cause: it was scheduled or injected manually, or it starts the run.</p>
    );
  const first = all.at(-1);
  const causes = withoutRepeats(all, (at) => describeEvent(model.events[at]!));
  const shown = causes.slice(0, LINKS_MAX);
  return (
    <div class="why">
      <h3>Causal chain</h3>
      <ol>
        {shown.map(({ at, times }, index) => {
          const event = model.events[at];
          return event === undefined ? null : (
            <li key={index}>
              <button type="button" class="link-row" onClick={() => goTo(view, at)}>
                <span class="arrow" aria-hidden="true">
                  ↑
                </span>
                <span class="grow">
                  because {describeEvent(event)}
                  {times > 1 ? `, ${times} times in a row` : ''}
                </span>
                <time>{formatSeconds(event.time)}</time>
              </button>
            </li>
          );
        })}
      </ol>
      {causes.length > LINKS_MAX && first !== undefined ? (
        <button type="button" class="link-row" onClick={() => goTo(view, first)}>
          … {causes.length - LINKS_MAX} earlier causes; go to the first
        </button>
      ) : null}
    </div>
  );
}

/** Collapses consecutive identical entries, such as a timer that keeps rescheduling itself. */
function withoutRepeats(
  chain: readonly number[],
  textOf: (at: number) => string,
): readonly { readonly at: number; readonly times: number }[] {
  const links: { at: number; times: number; text: string }[] = [];
  for (const at of chain) {
    const text = textOf(at);
    const last = links.at(-1);
    if (last?.text === text) last.times += 1;
    else links.push({ at, times: 1, text });
  }
  return links;
}
