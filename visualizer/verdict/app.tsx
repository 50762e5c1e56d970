import type { JSX } from 'preact';
import type { EvidenceBar, EvidenceData } from '../../checkers/report/evidence-data.js';
import { MARKS } from '../../report/html/verdict-marks.js';
import type { EvidenceView } from './evidence-view.js';
import { Findings } from './findings.js';
import { TimeLine } from './time-line.js';

interface ViewProps {
  readonly view: EvidenceView;
}

/** A verdict, what was found, and the whole history behind it. */
export function App({ view }: ViewProps): JSX.Element {
  const { verdict, title, bars, lanes } = view.data;
  return (
    <>
      <header>
        <h1 class={verdict}>
          {MARKS[verdict]} {title}
        </h1>
        <span class="quiet">
          {bars.length} operations, {lanes.length} processes
        </span>
        <KeyChoice view={view} />
      </header>
      <main>
        <Findings view={view} />
        <section class="panel history" aria-label="The history">
          <Legend data={view.data} />
          <TimeLine view={view} />
          <p id="details" role="status" aria-live="polite">
            {view.selected.value === null ? '' : view.describe(view.selected.value)}
          </p>
          <p id="help" class="quiet">
            In the picture: left and right, the operation before and after; up and down, another client; + and −, closer
            and farther; 0, all; n, the next thing found. Drag to move, Ctrl and the wheel to zoom.
          </p>
        </section>
      </main>
    </>
  );
}

function KeyChoice({ view: { data, key } }: ViewProps): JSX.Element | null {
  if (data.keys.length === 0) return null;
  return (
    <label>
      Key{' '}
      <select value={String(key.value)} onChange={({ currentTarget }) => (key.value = Number(currentTarget.value))}>
        <option value="-1">all</option>
        {data.keys.map((name, i) => (
          <option value={String(i)}>{name}</option>
        ))}
      </select>
    </label>
  );
}

/** Only of what there is. */
function Legend({ data: { bars, findings } }: { readonly data: EvidenceData }): JSX.Element {
  const has = (outcome: EvidenceBar['outcome']): boolean => bars.some((bar) => bar.outcome === outcome);
  const items = [
    { name: 'ok', says: 'answered', isThere: has('ok') },
    { name: 'failed', says: '⊘ failed', isThere: has('failed') },
    { name: 'unknown', says: '? may have happened', isThere: has('unknown') },
    { name: 'nowhere', says: '✗ fits nowhere', isThere: findings.some(({ fitsNowhere }) => fitsNowhere !== -1) },
  ];
  return (
    <ul class="legend" aria-label="Operations">
      {items
        .filter(({ isThere }) => isThere)
        .map(({ name, says }) => (
          <li class={name}>{says}</li>
        ))}
    </ul>
  );
}
