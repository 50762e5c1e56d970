import type { JSX } from 'preact';
import { STAGE_SYMBOLS, SymbolMeaning } from '../stage/symbols/symbols.js';
import { useRun } from '../view/view-context.js';

type Keys = readonly (readonly [keys: string, effect: string])[];

const STAGE_KEYS: Keys = [
  ['→ ←, n p', 'play to the next caption, or go back one'],
  ['Page Down, Page Up', 'the same; in a lesson, the next or previous step'],
  ['Shift + → ←', 'next or previous event'],
];

const INSPECT_KEYS: Keys = [
  ['→ ←', 'next or previous event'],
  ['Shift + → ←', 'pan the diagrams'],
  ['Page Down, Page Up', '50 events forward or back'],
  ['n, p', 'next or previous story entry'],
  ['o', 'highlight the causal past and future of the event'],
  ['s', 'switch the axis between time and steps'],
  ['0', 'show the whole run'],
  ['+ −', 'zoom in or out'],
];

const KEYS: Keys = [
  ['Space', 'play or pause'],
  ['Home, End', 'go to the start or end'],
  ['v', 'go to the violation'],
  ['i', 'switch between the Stage and Inspect'],
  ['t', 'presentation mode: large text, fewer panels'],
  ['1 – 9', 'select a node'],
  ['Tab, Enter', 'go to a node, a client or a message; open its actions'],
  ['Esc', 'close this help; clear the selection'],
  ['?', 'show this help'],
];

/** The keys that change a run, which work only if the browser can re-run it. */
const LIVE_KEYS: Keys = [
  ['c, f, x', 'crash or restart, pause, or isolate the node'],
  ['u', 'fire its timer now'],
  ['j, w, y', 'advance its clock by 1 s; crash it and wipe its disk; start a twin'],
  ['d, l, b, k', 'deliver, drop, duplicate or delay the message'],
  ['g, h', 'split the network into two groups; heal it'],
  ['a, e', 'send a client request; list pending events or, on the Stage, select the next message'],
];

export function HelpText(): JSX.Element {
  const { live, viewMode } = useRun();
  const stepping = viewMode.value === 'stage' ? STAGE_KEYS : INSPECT_KEYS;
  return (
    <>
      {viewMode.value === 'stage' ? <StageSymbols /> : <DiagramSymbols isExplained={viewMode.value === 'explain'} />}
      <dl class="keys">
        {[...stepping, ...KEYS, ...(live === null ? [] : LIVE_KEYS)].map(([key, does]) => (
          <div key={key}>
            <dt>
              <kbd>{key}</kbd>
            </dt>
            <dd>{does}</dd>
          </div>
        ))}
      </dl>
    </>
  );
}

function StageSymbols(): JSX.Element {
  return (
    <>
      <p>
        Each coloured shape is a node, and shows its role. A halo marks the nodes of the current step. The boxes such as
        c1 are clients. In a log, an entry’s colour and small number show its term or epoch, and a thick line follows
        the last committed entry.
      </p>
      <ul class="symbols">
        {STAGE_SYMBOLS.map((symbol) => (
          <li key={symbol.meaning}>
            <SymbolMeaning {...symbol} />
          </li>
        ))}
      </ul>
    </>
  );
}

function DiagramSymbols({ isExplained }: { readonly isExplained: boolean }): JSX.Element {
  return (
    <>
      <p>
        In the diagrams, scroll to zoom, drag to pan, and drag along the top to move the cursor. Click an event to jump
        to it, or a message for its actions. The events that caused it are drawn in the cursor’s colour and listed under{' '}
        <em>Causal chain</em>.
      </p>
      <p>
        A slanted line is a message, from send to delivery, and ✕ shows where a message was lost. A thick band shows a
        leader. A tick above a lane is a timer, a flag is a mark recorded by the protocol, and a dotted lane means that
        the node is down. Bars are client operations; a bar that is open on the right has an unknown outcome. In a
        composed system, ▼ is a call that timed out. {isExplained ? 'A numbered circle is a key step. ' : ''}Along the
        slider, the upper bars show leaders, and the lower ones faults.
      </p>
    </>
  );
}
