import type { JSX } from 'preact';
import { isOriginalRun } from '../../analysis/report/model/original-run.js';
import { shownOutcome, violationsText } from '../../analysis/report/model/shown-verdict.js';
import { storePairOf } from '../../scenarios/cap/store-pair.js';
import { runTitle } from '../../teaching/catalogue/titles.js';
import { useRun, useRunComputed } from '../view/view-context.js';
import type { LessonPlayer } from '../lesson-panel/lesson-player.js';
import { ExportMenu } from './export-menu.js';
import { BrandLink } from '../widgets/brand.js';
import { RichText } from '../widgets/rich-text.js';
import { SettingsMenu } from './settings-menu.js';
import { ViewButtons } from './view-buttons.js';

/** The one-line header of the Stage. */
export function StageHeader(props: {
  readonly lesson: LessonPlayer | undefined;
  readonly hasSettings: boolean;
}): JSX.Element {
  const { header } = useRun().model.record;
  // A scenario's planted bug could answer a lesson's question.
  const isLesson = props.lesson !== undefined;
  return (
    <header class="stage-header">
      <BrandLink />
      <h1 title={isLesson ? undefined : header.scenario}>
        {isLesson ? <RichText words={props.lesson.lesson.heading} /> : runTitle(header)}
      </h1>
      {isLesson || header.bug === undefined ? null : (
        <span class="stage-bug" title={header.bug}>
          bug: {header.bug}
        </span>
      )}
      {props.lesson?.isAsking.value === true || storePairOf(header) ? null : <ViolationBadge />}
      <ExportMenu />
      {props.hasSettings ? <SettingsMenu /> : null}
      <ViewButtons />
    </header>
  );
}

/** The scenario's summary, for as long as it describes the run. */
export function StageSummary(): JSX.Element | null {
  const { record } = useRun().model;
  return isOriginalRun(record) ? (
    <section class="stage-summary" aria-label="About this run" title={record.about?.summary}>
      {record.about?.summary}
    </section>
  ) : null;
}

/** Names the violated properties, but only once playback has reached the violation. An open point shows at the end. */
function ViolationBadge(): JSX.Element | null {
  const { model, player } = useRun();
  const { footer } = model.record;
  const text = useRunComputed(() => {
    const reached = footer.violations.filter((one) => model.placeOf(one) <= player.cursor.value);
    if (reached.length > 0) return `✗ ${violationsText(reached)}`;
    const isOver = player.cursor.value === model.events.length - 1;
    const { verdict, reason } = shownOutcome(model.record);
    if (!isOver || reason === undefined) return '';
    if (verdict === 'undecided') return '? undecided';
    // A lesson or a presenter changes the settings in order to show a run without the violation.
    return isOriginalRun(model.record) ? `✗ ${reason}` : '';
  }).value;
  return text === '' ? null : (
    <p class="stage-violation" data-testid="verdict">
      {text}
    </p>
  );
}
