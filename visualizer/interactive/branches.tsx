import type { JSX } from 'preact';
import type { Repro } from '../../search/index.js';
import { describeEvent } from '../../report/model/sentences.js';
import { goTo } from '../app/go-to.js';
import type { Departure, LiveRun, Way } from './live-run.js';
import { nameOfRun, saveFile } from '../app/save-file.js';
import { secondsText } from '../canvas/time-ticks.js';
import { useRun } from '../app/view-context.js';

const SIGNS = { ok: '✓', violation: '✗', undecided: '?' } as const;

/**
 * The branch bar, with one button per branch. It appears once there are two branches.
 *
 * @param props.areExpected show the bar from the start, so that the first intervention does not shift the layout
 */
export function Ways(props: { readonly areExpected: boolean }): JSX.Element | null {
  const { live } = useRun();
  if (live === null || (live.ways.value.length < 2 && !props.areExpected)) return null;
  const shown = live.shown.value;
  return (
    <section class="ways" aria-label="Branches of this run">
      <div role="group" aria-label="Way" class="way-list">
        {live.ways.value.map((way, index) => (
          <button
            type="button"
            key={way.record.repro}
            aria-pressed={way === shown}
            onClick={() => (live.shown.value = way)}
          >
            <span aria-label={way.record.footer.verdict}>{SIGNS[way.record.footer.verdict]}</span> {wayText(way, index)}
          </button>
        ))}
      </div>
      {shown.departs === null ? null : <Comparison live={live} departs={shown.departs} />}
      <button
        type="button"
        onClick={() => save(shown)}
        title="Save a repro that you can run with `splitbrain replay FILE`"
      >
        save branch
      </button>
    </section>
  );
}

function Comparison(props: { readonly live: LiveRun; readonly departs: Departure }): JSX.Element {
  const view = useRun();
  const { live, departs } = props;
  return (
    <>
      <button type="button" onClick={() => goTo(view, departs.sameEvents)}>
        first difference: event {view.model.events[departs.sameEvents]?.id ?? 'none'}
      </button>
      <button
        type="button"
        aria-pressed={live.compares.value}
        onClick={() => (live.compares.value = !live.compares.value)}
      >
        compare with parent
      </button>
    </>
  );
}

function wayText({ record, departs }: Way, index: number): string {
  if (departs === null) return 'original run';
  const done = record.events.slice(departs.sameEvents, departs.changedEvents);
  // Use the last fault, because dragging a node to another group first heals the old partition.
  const event = done.findLast(({ kind }) => kind === 'fault') ?? done[0];
  return event === undefined ? laterText(record.repro, index) : `${describeEvent(event)}, ${secondsText(event.time)}`;
}

/**
 * Labels an intervention that produced no event yet. A client that is waiting for a response sends its next request
 * afterwards.
 */
function laterText(repro: string, index: number): string {
  const { interventions = [] } = JSON.parse(repro) as Pick<Repro, 'interventions'>;
  const last = interventions.at(-1);
  return last?.do === 'request' ? `${last.client} queues ${last.request}` : `branch ${index}`;
}

function save({ record }: Way): void {
  saveFile(nameOfRun(record.header, 'by-hand.json'), new Blob([record.repro], { type: 'application/json' }));
}
