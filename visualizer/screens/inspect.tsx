import type { JSX } from 'preact';
import { Cluster } from '../cluster/cluster.js';
import { EventPanel } from '../events/event-panel.js';
import { LessonPanel } from '../lesson-panel/lesson-panel.js';
import type { LessonPlayer } from '../lesson-panel/lesson-player.js';
import { SpaceTime } from '../space-time/lazy-space-time.js';
import { StatePanel } from '../state/lazy-state-panel.js';
import { comparedBranch, ParentBranch } from '../view/parent-branch.js';
import type { Branch } from '../interactive/interactive-run.js';
import { PanelTabs } from '../view/panel-tabs.js';
import { isPresenting } from '../view/presentation-mode.js';
import { lazy } from '../widgets/lazy.js';
import { useRun } from '../view/view-context.js';

const EventTable = lazy(async () => (await import('../events/event-table.js')).EventTable);
const StoryPanel = lazy(async () => (await import('../events/story-panel.js')).StoryPanel);
const ClientHistory = lazy(async () => (await import('../history/history.js')).ClientHistory);
const LoadPanel = lazy(async () => (await import('../load/load-panel.js')).LoadPanel);
const OutcomesPanel = lazy(async () => (await import('../history/outcomes-panel.js')).OutcomesPanel);
const ProgramPanel = lazy(async () => (await import('../events/program-panel.js')).ProgramPanel);

/** The panels that presentation mode can show next to the cluster, one at a time. */
const BESIDE_CLUSTER: ReadonlySet<string> = new Set(['messages', 'clients', 'state', 'event']);

/** The Inspect view, for debugging. */
export function Inspect({ lesson }: { readonly lesson: LessonPlayer | undefined }): JSX.Element {
  const choosesPanels = lesson !== undefined || isPresenting.value || 'panel' in document.documentElement.dataset;
  return (
    <>
      {choosesPanels ? <AllPanels lesson={lesson} /> : <TabbedPanels />}
      <EventTable />
    </>
  );
}

/** The state, the current event and the messages. The others share a place, which a parent branch moves to the left. */
function TabbedPanels(): JSX.Element {
  const view = useRun();
  const parent = comparedBranch(view);
  const tab = view.coveringPanel.value;
  const tabbed = (
    <div class="tabbed">
      <PanelTabs />
      {tab === 'cluster' ? <Cluster /> : tab === 'story' ? <StoryPanel /> : <LowerPanel />}
    </div>
  );
  return (
    <main class={view.model.parts.length === 0 ? 'inspect' : 'inspect has-parts'}>
      <div class="column column-left">
        <StatePanel />
        {parent === undefined ? <EventPanel /> : tabbed}
      </div>
      <div class="column column-middle">
        <SpaceTime />
        {parent === undefined ? tabbed : <ParentMessages branch={parent} />}
      </div>
    </main>
  );
}

export function ParentMessages({ branch }: { readonly branch: Branch }): JSX.Element {
  return (
    <ParentBranch branch={branch}>
      <SpaceTime title="Parent branch" hasLegend={false} />
    </ParentBranch>
  );
}

/** All panels, among which the style sheets of lessons, slides and presentation mode choose. */
function AllPanels({ lesson }: { readonly lesson: LessonPlayer | undefined }): JSX.Element {
  const view = useRun();
  const parent = comparedBranch(view);
  const classes = [
    ...(lesson === undefined ? [] : ['has-lesson']),
    ...(view.model.parts.length === 0 ? [] : ['has-parts']),
  ];
  return (
    <main class={classes.join(' ')} {...(lesson === undefined ? {} : lessonAttributes(lesson))}>
      <div class="column column-left">
        <Cluster />
        <StatePanel />
      </div>
      <div class="column column-middle">
        <SpaceTime />
        {parent === undefined ? <LowerPanel /> : <ParentMessages branch={parent} />}
      </div>
      <div class="column column-right">
        {lesson === undefined ? null : <LessonPanel player={lesson} />}
        <EventPanel />
        {lesson === undefined ? <StoryPanel /> : null}
      </div>
    </main>
  );
}

/** Returns the attributes that lesson.css uses to show, hide and resize panels. */
function lessonAttributes({ step, isAsking }: LessonPlayer): Readonly<Record<string, string>> {
  // The load panel takes the place of the client history, and the state panel shows the logs.
  const focus = step.value.focus.map((panel) => (panel === 'load' ? 'clients' : panel === 'logs' ? 'state' : panel));
  const beside = focus.find((panel) => BESIDE_CLUSTER.has(panel)) ?? '';
  const given = { 'data-focus': focus.join(' '), 'data-beside': beside };
  return { ...given, ...(isAsking.value ? { 'data-asks': '' } : {}) };
}

export function LowerPanel(): JSX.Element {
  const name = useRun().lowerPanel.value;
  if (name === 'outcomes') return <OutcomesPanel />;
  return name === 'load' ? <LoadPanel /> : name === 'history' ? <ClientHistory /> : <ProgramPanel log={name} />;
}
