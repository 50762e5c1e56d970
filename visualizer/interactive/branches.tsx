import type { JSX } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { formatSeconds } from '../../base/format-time.js';
import type { Repro } from '../../analysis/diagnosis/index.js';
import { faultNoteOf } from '../../engine/faults/fault-note.js';
import { messageActionText } from '../../analysis/diagnosis/explain/partition-in-words.js';
import { describeEvent } from '../../analysis/diagnosis/event-in-words.js';
import { isTakenOver } from '../../analysis/report/model/original-run.js';
import { openRun } from '../view/view-address.js';
import { changedRepro } from './changed-repro.js';
import { goTo } from '../playback/go-to.js';
import type { Fork, InteractiveRun, Branch } from './interactive-run.js';
import { nameOfRun, saveFile } from '../widgets/save-file.js';
import { useRun } from '../view/view-context.js';
import { outcomeIn } from '../view/view-outcome.js';
import { isGivenStateName } from '../../scenarios/introductions.js';
import { MARKS } from '../../analysis/report/html/verdict-marks.js';

/** The branch bar, with one button for each branch of the run. */
export function Branches({ live }: { readonly live: InteractiveRun }): JSX.Element {
  const shown = live.shown.value;
  const list = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const box = list.current!;
    const button = box.querySelector('[aria-pressed="true"]')!;
    // `scrollIntoView` would scroll the page too.
    box.scrollLeft += button.getBoundingClientRect().right - box.getBoundingClientRect().right;
  }, [shown]);
  return (
    <section class="branches" aria-label="Branches of this run">
      <div role="group" aria-label="Branch" class="branch-list" ref={list}>
        {live.branches.value.map((branch, index) => (
          <BranchButton key={index} live={live} branch={branch} />
        ))}
      </div>
      {shown.fork === null ? null : <Comparison live={live} fork={shown.fork} />}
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

/** The Stage's short form of the branch bar: the original run, and the displayed or else the latest branch. */
export function StageBranches({ live }: { readonly live: InteractiveRun }): JSX.Element {
  const shown = live.shown.value;
  const first = live.branches.value[0]!;
  const other = shown === first ? live.branches.value.at(-1)! : shown;
  return (
    <section class="branches" aria-label="Branches of this run">
      <div role="group" aria-label="Branch" class="branch-list">
        {isTakenOver(first.record) ? (
          <button type="button" onClick={() => openRun(changedRepro(first.record.repro, {}), { view: 'stage' })}>
            original run
          </button>
        ) : (
          <BranchButton live={live} branch={first} />
        )}
        {other === first ? null : <BranchButton live={live} branch={other} />}
      </div>
      {isTakenOver(shown.record) && !isGivenStateName(shown.record.header.scenario) ? (
        <p class="stage-summary">The script has ended: faults, restarts and requests are now up to you.</p>
      ) : null}
    </section>
  );
}

function BranchButton({ live, branch }: { readonly live: InteractiveRun; readonly branch: Branch }): JSX.Element {
  const { verdict, reason } = outcomeIn(useRun(), branch);
  return (
    <button
      type="button"
      title={reason}
      aria-pressed={branch === live.shown.value}
      onClick={() => (live.shown.value = branch)}
    >
      <span aria-label={verdict}>{MARKS[verdict]}</span> {branchLabel(branch, live.branches.value.indexOf(branch))}
    </button>
  );
}

function Comparison(props: { readonly live: InteractiveRun; readonly fork: Fork }): JSX.Element {
  const view = useRun();
  const { live, fork } = props;
  return (
    <>
      <button type="button" class="first-difference" onClick={() => goTo(view, fork.sameEvents)}>
        first difference: event {view.model.events[fork.sameEvents]?.id ?? 'none'}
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

function branchLabel({ record, fork, label = 'original run' }: Branch, index: number): string {
  if (fork === null) return label;
  const done = record.events.slice(fork.sameEvents, fork.changedEvents);
  // Label the branch with the last fault. Dragging a node to another group produces two fault events: one heals the old
  // partition, and one starts the new partition.
  const event = done.findLast(({ kind }) => kind === 'fault') ?? done[0];
  if (event === undefined) return queuedLabel(record.repro, index);
  const onMessage = event.kind === 'fault' ? messageActionText(faultNoteOf(event)) : undefined;
  return `${onMessage ?? describeEvent(event)}, ${formatSeconds(event.time)}`;
}

/**
 * Returns the label for a branch in which the user's action produced no immediate event. This happens when the user
 * sends a request from a client that is still waiting for a response, because the new request is then queued.
 */
function queuedLabel(repro: string, index: number): string {
  const { interventions = [] } = JSON.parse(repro) as Pick<Repro, 'interventions'>;
  const last = interventions.findLast((action) => action.do !== 'end-script');
  return last?.do === 'request' ? `${last.client} queues ${last.request}` : `branch ${index}`;
}

function save({ record }: Branch): void {
  saveFile(nameOfRun(record, 'branch.json'), new Blob([record.repro], { type: 'application/json' }));
}
