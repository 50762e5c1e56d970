import { EARLIER_RULES_NOTE, NO_EVIDENCE_OF_FIX } from '../../analysis/report/text/earlier-rules-text.js';
import type { JSX } from 'preact';
import { useEffect, useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import type { Signal } from '@preact/signals';
import type { PageRecord } from '../../analysis/report/embed/embed-run.js';
import { isTakenOver } from '../../analysis/report/model/original-run.js';
import { StageHeader, StageSummary } from '../header/stage-header.js';
import type { LessonPlayer } from '../lesson-panel/lesson-player.js';
import { openingStop } from '../playback/caption-stops.js';
import { showPointOfInterest } from '../playback/initial-view.js';
import { autoplay, keepPlaying } from '../playback/keep-playing.js';
import { Scrubber } from '../scrubber/scrubber.js';
import { Stage } from '../screens/stage.js';
import type { ShownRun } from './content.js';
import { createView, viewOfBranch } from '../view/create-view.js';
import { Help } from './help.js';
import { Inspect } from '../screens/inspect.js';
import { listenToKeys } from './keys.js';
import { lazy } from '../widgets/lazy.js';
import { useKept } from '../widgets/use-kept.js';
import { prepareSeeking } from './prepare-seeking.js';
import { noteViewOnLeaving, openAddress, syncAddress } from '../view/view-address.js';
import { RunContext, type ViewContext } from '../view/view-context.js';
import { debuggingView, type ViewMode } from '../view/view-mode.js';
import { currentVisit } from '../source/visit.js';

const Branches = lazy(async () => (await import('../interactive/branches.js')).Branches);
const StageBranches = lazy(async () => (await import('../interactive/branches.js')).StageBranches);
const RunHeader = lazy(async () => (await import('../header/run-header.js')).RunHeader);
const RunSummary = lazy(async () => (await import('../header/run-header.js')).RunSummary);
const Explain = lazy(async () => (await import('../screens/explain.js')).Explain);

export interface AppProps extends ShownRun {
  readonly viewMode: Signal<ViewMode>;
}

/** The root component for viewing one run. */
export function App(props: AppProps): JSX.Element {
  const { live, address, lesson, exercise } = props;
  const visit = useMemo(currentVisit, []);
  const branch = live?.shown.value;
  const record = branch?.record ?? props.record;
  const latest = useRef<ViewContext | null>(null);
  const view = useMemo(() => {
    const before = latest.current;
    return (latest.current = before === null ? firstView(props) : viewOfBranch(branch!, before));
  }, [record]);
  const missing = useMemo(() => (address === null ? [] : openAddress(view, address.view)), [address]);
  const isStage = view.viewMode.value === 'stage';
  const isExplained = view.viewMode.value === 'explain' && debuggingView(record) === 'explain';
  // The Stage and lessons reveal the result, and any warning, only in their last caption.
  const showsResult = !isStage && lesson === undefined;
  const warnings = showsResult ? (record.footer.warnings ?? []).slice(0, 1) : [];
  // Another branch of a failing run may pass.
  useLayoutEffect(() => {
    if (view.viewMode.peek() === 'explain') view.viewMode.value = debuggingView(record);
  }, [record]);
  // Lessons and exercises choose their runs and manage the URL themselves.
  const isFree = lesson === undefined && exercise === undefined;
  const placedView = placedViewOf(address);
  useEffect(() => void (document.title = `${titleOf(props, record)} · splitbrain`), [record]);
  // On a phone, the previous content may have been scrolled.
  useLayoutEffect(() => void scrollTo(0, 0), []);
  // Use a layout effect so that keyboard shortcuts work from the first paint.
  useLayoutEffect(() => listenToKeys(view, lesson), [view]);
  useEffect(() => prepareSeeking(view), [view]);
  useEffect(() => keepPlaying(view), [view]);
  useEffect(() => (isFree ? syncAddress(view, visit) : undefined), [view]);
  useLayoutEffect(() => noteViewOnLeaving(view, visit), [view]);
  useLayoutEffect(() => {
    // A given state is a question, so it stays until the presenter acts.
    const opensPlaying = isStage && lesson === undefined && placedView === null && record.header.state === undefined;
    if (opensPlaying || props.wasPlaying === true) autoplay(view);
  }, [address]);
  return (
    <RunContext.Provider value={view}>
      <RootClasses names={`${isStage ? 'on-stage' : ''} ${lesson === undefined ? '' : 'in-lesson'}`} />
      {exercise === undefined ? null : (
        <button type="button" class="back" onClick={() => history.back()}>
          ← back to the exercise
        </button>
      )}
      {isStage ? <StageHeader lesson={lesson} hasSettings={isFree} /> : <RunHeader hasSettings={isFree} />}
      {showsResult ? <RunSummary isExplained={isExplained} /> : null}
      <BranchRow live={live} lesson={lesson} isStage={isStage} />
      <Notices
        notices={[
          ...savedRunNotices(record),
          ...warnings,
          ...readOnlyNotices(record, isStage),
          ...missing,
          ...props.notices,
          ...(isFree ? (props.record.notes ?? []) : []),
          ...(record.narration?.problems ?? []),
        ]}
      />
      {isStage ? (
        <Stage lesson={lesson} canRestart={isFree} />
      ) : isExplained ? (
        <Explain isPlaced={placedView === 'explain'} />
      ) : (
        <Inspect lesson={lesson} />
      )}
      <Scrubber />
      <Help />
    </RunContext.Provider>
  );
}

/** Returns the view for which a link chooses a position, or null if it chooses none. */
function placedViewOf(address: AppProps['address']): string | null {
  const { at, event, view = 'inspect' } = address?.view ?? {};
  return (at ?? event) === undefined ? null : view;
}

/** The Stage and a task keep the room for the branches, so that nothing moves when the user first changes the run. */
function BranchRow(props: {
  readonly live: AppProps['live'];
  readonly lesson: LessonPlayer | undefined;
  readonly isStage: boolean;
}): JSX.Element | null {
  const { live, lesson, isStage } = props;
  const isExpected = lesson !== undefined && lesson.step.value.task !== null;
  const hasBranches = live !== null && live.branches.value.length > 1;
  if (!isStage) return live && (isExpected || hasBranches) ? <Branches live={live} /> : null;
  const branches = live && (hasBranches || isTakenOver(live.shown.value.record)) ? <StageBranches live={live} /> : null;
  // A summary could answer a lesson's question.
  return <div class="stage-branches">{branches ?? (lesson === undefined ? <StageSummary /> : null)}</div>;
}

function titleOf({ lesson, exercise }: AppProps, { header }: PageRecord): string {
  return lesson?.lesson.title ?? exercise ?? `${header.scenario} · seed ${header.seed}`;
}

/** Returns the notices that compare a run with the file or the link from which it was opened. */
function savedRunNotices({ about, difference }: PageRecord): string[] {
  const differences = difference === undefined ? [] : [difference];
  if (about?.earlierRules === undefined) return differences;
  const { missingViolation } = about.earlierRules;
  if (missingViolation === undefined) return [EARLIER_RULES_NOTE, ...differences];
  return [`the saved run violated ${missingViolation}, and this one does not; ${NO_EVIDENCE_OF_FIX}`, ...differences];
}

/** Inspect has the reason in its summary, for which the Stage has no room. */
function readOnlyNotices({ readOnly }: PageRecord, isStage: boolean): string[] {
  return isStage && readOnly !== undefined ? [readOnly] : [];
}

function Notices({ notices }: { readonly notices: readonly string[] }): JSX.Element | null {
  const closed = useKept<readonly string[]>('closed notices', []);
  const shown = notices.filter((notice) => !closed.value.includes(notice)).slice(0, 5);
  if (shown.length === 0) return null;
  return (
    <div class="notices">
      <ul role="status">
        {shown.map((notice) => (
          <li key={notice}>{notice}</li>
        ))}
      </ul>
      <button type="button" aria-label="close the notices" onClick={() => (closed.value = [...closed.value, ...shown])}>
        close
      </button>
    </div>
  );
}

/**
 * Sets the classes of the root element, before the components that follow measure themselves. With `:has()` on the root
 * instead, the browser would recompute the style of the whole page whenever an element is added.
 */
function RootClasses({ names }: { readonly names: string }): null {
  useLayoutEffect(() => {
    const root = document.getElementById('app')!;
    root.className = names;
    return () => root.removeAttribute('class');
  }, [names]);
  return null;
}

function firstView({ record, live, lesson, viewMode }: AppProps): ViewContext {
  const branch = live?.shown.peek();
  const view = {
    ...createView(branch?.record ?? record, live, lesson === undefined, viewMode),
    differsAt: branch?.fork?.sameEvents ?? null,
  };
  showPointOfInterest(view);
  if (lesson !== undefined) lesson.openStep(view);
  else if (viewMode.peek() === 'stage') view.player.waitAt(openingStop(view.model));
  return view;
}
