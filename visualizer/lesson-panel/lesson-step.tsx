import type { JSX } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { missingIn } from '../../teaching/reader/missing.js';
import { stepOfRun, type Question, type LessonStep } from '../../teaching/reader/lesson.js';
import { ALL_LESSONS } from '../widgets/brand.js';
import { Alert } from '../widgets/controls.js';
import type { LessonPlayer } from './lesson-player.js';
import { LessonSheet } from './lesson-sheet.js';
import { revealInLesson } from './reveal-in-lesson.js';
import { TaskBox } from './task-box.js';
import { useRun } from '../view/view-context.js';
import { RichText } from '../widgets/rich-text.js';
import { showClock } from '../space-time/clock-picker.js';
import { updateSignal } from '../widgets/update-signal.js';
import { useWorksheet, type Worksheet } from './use-worksheet.js';
import { isEmbedded } from '../widgets/is-embedded.js';

/** The lesson panel: the current step's text, question and task. */
export function LessonStepPanel(props: { readonly player: LessonPlayer }): JSX.Element {
  const { player } = props;
  const { lesson } = player;
  const [index, step] = [player.index.value, player.step.value];
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => {
    // When embedded in a slide deck, do not take keyboard focus until the user interacts with the lesson.
    if (!player.hasMoved.peek() && isEmbedded()) return;
    // Scroll to the top, because phones show the cluster above the text. Focus the heading so that screen readers start
    // reading from it.
    scrollTo(0, 0);
    heading.current?.focus();
  }, [index]);
  useEffect(() => {
    const question = heading.current?.parentElement?.querySelector('.question');
    revealInLesson(question);
    // A question can be higher than the panel, and its feedback comes last.
    if (!player.isAsking.value) revealInLesson(question?.querySelector('[role=status]'));
  }, [index, player.answers.value[index]]);
  const view = useRun();
  useEffect(() => void showClock(view, step.clocks), [step]);
  const worksheet = useWorksheet(player);
  const { until } = stepOfRun(lesson, index);
  const isRestored = !player.hasMoved.peek();
  return (
    <section class="panel lesson" aria-labelledby="lesson-title">
      <header class="panel-head">
        <h2 id="lesson-title">
          <RichText words={lesson.heading} />
        </h2>
        <span class="quiet">
          {index + 1} of {lesson.steps.length}
        </span>
      </header>
      <div class="scroll-y">
        {index === 0 && lesson.introduction.length > 0 ? (
          <div class="lesson-text">
            <RichText words={lesson.introduction} />
          </div>
        ) : null}
        <h3 ref={heading} tabIndex={-1}>
          <RichText words={step.heading} />
        </h3>
        <div class="lesson-text">
          <RichText words={step.text} />
        </div>
        <Missing step={step} until={until} file={lesson.name} />
        {step.question === null ? null : <QuestionForm key={index} question={step.question} player={player} />}
        {step.task === null ? null : <TaskBox key={index} task={step.task} until={until} isRestored={isRestored} />}
      </div>
      <StepButtons player={player} print={worksheet.print} />
      <LessonSheet lesson={lesson} pictures={worksheet.pictures} />
    </section>
  );
}

function StepButtons({ player, print }: Pick<Worksheet, 'print'> & { readonly player: LessonPlayer }): JSX.Element {
  const index = player.index.value;
  const isLast = index === player.lesson.steps.length - 1;
  return (
    <nav aria-label="Lesson steps">
      <button type="button" disabled={index === 0} onClick={() => player.goTo(index - 1)}>
        back
      </button>
      <button type="button" onClick={() => player.goTo(index)} title="Undo your changes and restart this step">
        reset
      </button>
      <button
        type="button"
        class="print"
        onClick={() => void print()}
        title="Print a worksheet, with the answers on a separate page"
      >
        print
      </button>
      {isLast ? (
        <a class="button" href={ALL_LESSONS}>
          all lessons
        </a>
      ) : (
        <button type="button" class="main" onClick={() => player.goTo(index + 1)}>
          next
        </button>
      )}
    </nav>
  );
}

/** Shows an alert if a lesson step refers to something that does not occur in the original run. */
function Missing(
  props: Pick<LessonStep, 'until'> & { readonly step: LessonStep; readonly file: string },
): JSX.Element | null {
  const { step, until, file } = props;
  const { live, model } = useRun();
  if (live?.branches.value[0]?.record !== model.record) return null;
  const missing = missingIn(model, step, until);
  return missing.length === 0 ? null : <Alert text={`${file}:${step.line}: ${missing.join('; ')}`} />;
}

function QuestionForm(props: { readonly question: Question; readonly player: LessonPlayer }): JSX.Element {
  const { question, player } = props;
  const index = player.index.value;
  const given = player.answers.value[index];
  const chosen = question.answers.find(({ says }) => says === given);
  return (
    <fieldset class="question">
      <legend>
        <RichText words={question.asks} />
      </legend>
      {question.answers.map(({ says, words }) => (
        <label key={says}>
          <input
            type="radio"
            name={`answer-${index}`}
            checked={says === given}
            onChange={() => updateSignal(player.answers, (answers) => (answers[index] = says))}
          />
          <RichText words={words} />
        </label>
      ))}
      <p role="status" class={chosen?.isRight === true ? 'right' : ''}>
        {chosen === undefined ? null : (
          <>
            <span role="img" aria-label={chosen.isRight ? 'Correct.' : 'Wrong.'}>
              {chosen.isRight ? '✓' : '✗'}
            </span>{' '}
            <RichText words={chosen.reply} />
          </>
        )}
      </p>
    </fieldset>
  );
}
