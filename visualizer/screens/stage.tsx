import type { JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import { isIntroduction } from '../../analysis/report/model/captions/captions.js';
import type { RunModel } from '../../analysis/report/model/run-model.js';
import { storePairOf } from '../../scenarios/cap/store-pair.js';
import { LowerPanel } from './inspect.js';
import { comparedBranch, ParentBranch } from '../view/parent-branch.js';
import { lazy } from '../widgets/lazy.js';
import { useRun } from '../view/view-context.js';
import { EventPanel } from '../events/event-panel.js';
import { LessonPanel } from '../lesson-panel/lesson-panel.js';
import type { LessonPlayer } from '../lesson-panel/lesson-player.js';
import { SpaceTime } from '../space-time/lazy-space-time.js';
import { StatePanel } from '../state/lazy-state-panel.js';
import { StageTools } from '../stage/controls/stage-tools.js';
import { LogGrid } from '../stage/logs/log-grid.js';
import { Scene } from '../scene/scene.js';
import { CaptionNote, PaceBadge, StageCaption } from '../stage/stage-caption.js';
import { usualPanels } from '../stage/usual-panels.js';

const DepartureNotice = lazy(async () => (await import('../stage/departure-notice.js')).DepartureNotice);
const FailureReport = lazy(async () => (await import('./failure-report.js')).FailureReport);
const LeaderFailure = lazy(async () => (await import('../stage/leader-failure.js')).LeaderFailure);
const TwoStores = lazy(async () => (await import('../stage/side-by-side/two-stores.js')).TwoStores);
const IdeaPanel = lazy(async () => (await import('../stage/logs/idea-panel.js')).IdeaPanel);
const LostCommits = lazy(async () => (await import('../stage/logs/lost-commits.js')).LostCommits);

/**
 * The Stage view: the cluster at full size, the logs of its nodes, and a caption. A lesson adds its text, and the
 * panels that its current step focuses on.
 *
 * @param props.canRestart true if the user may replace the run with a longer one
 */
export function Stage(props: { readonly lesson: LessonPlayer | undefined; readonly canRestart: boolean }): JSX.Element {
  const { lesson, canRestart } = props;
  const view = useRun();
  const pair = storePairOf(view.model.record.header);
  const focus = lesson?.step.value.focus ?? [];
  const isAsking = lesson?.isAsking.value === true;
  const lower = focus.includes('clients') ? 'history' : focus.includes('load') ? 'load' : null;
  useEffect(() => {
    if (lower === 'history' || (lower === 'load' && view.model.parts.length > 0)) view.lowerPanel.value = lower;
  }, [lower]);
  return (
    <main
      class="stage"
      data-lesson={lesson === undefined ? undefined : ''}
      data-asks={isAsking ? '' : undefined}
      data-pair={pair === undefined ? undefined : ''}
    >
      {pair !== undefined && view.live !== null && comparedBranch(view) === undefined ? (
        <TwoStores pair={pair} live={view.live} isAsking={isAsking} hasNotes={lesson === undefined} />
      ) : (
        <OneCluster
          focus={lesson === undefined ? usualPanels(view.model) : focus}
          isAsking={isAsking}
          hasNotes={lesson === undefined}
          canRestart={canRestart}
        />
      )}
      <div class={lesson?.step.value.clocks ? 'stage-panels has-clocks' : 'stage-panels'}>
        {focus.includes('messages') ? <SpaceTime /> : null}
        {lower === null ? null : <LowerPanel />}
      </div>
      {lesson === undefined ? null : <LessonPanel player={lesson} />}
      {lesson === undefined && playsAsReport(view.model) ? <FailureReport /> : null}
    </main>
  );
}

/** A violation that a scenario exists to show, or that a class has caused in an introduction, keeps its narration. */
function playsAsReport(model: RunModel): boolean {
  const { header, footer, about } = model.record;
  const isAsked =
    header.settings['continueAfterViolation'] !== undefined || (header.state !== undefined && model.endTime === 0);
  if (isAsked) return false;
  const isStory = (about?.expected === true || isIntroduction(model)) && header.bug === undefined;
  return footer.violations.length > 0 && (!isStory || header.plan !== undefined);
}

function OneCluster(props: {
  readonly focus: readonly string[];
  readonly isAsking: boolean;
  /** False in a lesson, which has its own text. */
  readonly hasNotes: boolean;
  readonly canRestart: boolean;
}): JSX.Element {
  const { focus, isAsking, hasNotes, canRestart } = props;
  const view = useRun();
  const parent = comparedBranch(view);
  return (
    <>
      <div class="stage-picture">
        <h2 class="visually-hidden">Cluster</h2>
        <div class="stage-scene">
          <Scene />
          <PaceBadge />
        </div>
        {parent === undefined ? (
          <Side focus={focus} />
        ) : (
          <section class="stage-scene stage-parent" aria-label="Parent branch">
            <h2>Parent branch</h2>
            <ParentBranch branch={parent}>
              <Scene />
            </ParentBranch>
          </section>
        )}
      </div>
      <div class="stage-footer">
        <div class="stage-words">
          <StageCaption isAsking={isAsking} />
          {hasNotes ? <CaptionNote /> : null}
        </div>
        {view.model.record.about?.departures ? <DepartureNotice isAsking={isAsking} /> : null}
        <StageTools canRestart={canRestart} />
      </div>
      {canRestart && isIntroduction(view.model) ? <LeaderFailure /> : null}
    </>
  );
}

/** The panels beside the cluster. */
function Side({ focus }: { readonly focus: readonly string[] }): JSX.Element {
  const { about } = useRun().model.record;
  return (
    <div class="stage-side">
      {focus.includes('idea') ? <IdeaPanel /> : null}
      {focus.includes('logs') ? <LogGrid /> : null}
      {about?.lostCommits ? <LostCommits /> : null}
      {focus.includes('state') ? <StatePanel /> : null}
      {focus.includes('event') ? <EventPanel /> : null}
    </div>
  );
}
