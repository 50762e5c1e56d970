import type { JSX } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { missingIn } from '../../teaching/reader/missing.js';
import type { Question, LessonStep } from '../../teaching/reader/lesson.js';
import { Alert } from '../widgets/controls.js';
import { stepOfRun, type LessonPlayer } from './lesson-player.js';
import { LessonSheet } from './lesson-sheet.js';
import { revealInLesson } from './reveal-in-lesson.js';
import { TaskBox } from './task-box.js';
import { useRun } from '../view/view-context.js';
import { RichText } from '../widgets/rich-text.js';
import { showClock } from '../space-time/clock-picker.js';
import { updateSignal } from '../widgets/update-signal.js';
import { useWorksheet } from './use-worksheet.js';

/** The lesson panel: the current step's text, question and task. */
export function LessonStepPanel(props: { readonly player: LessonPlayer }): JSX.Element {
  const { player } = props;
  const { lesson } = player;
  const [index, step] = [player.index.value, player.step.value];
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => {
    // When embedded in a slide deck, do not take keyboard focus until the user interacts with the lesson.
    if (!player.hasMoved.peek() && 'embed' in document.documentElement.dataset) return;
    // Scroll to the top, because phones show the cluster above the text. Focus the heading so that screen readers start
    // reading from it.
    scrollTo(0, 0);
    heading.current?.focus();
  }, [index]);
  useEffect(() => {
    revealInLesson(heading.current?.parentElement?.querySelector('.question'));
  }, [index, player.isAsking.value]);
  const view = useRun();
  useEffect(() => void showClock(view, step.clocks), [step]);
  const worksheet = useWorksheet(player);
  const until = stepOfRun(lesson, index)?.until ?? null;
  const isRestored = !player.hasMoved.peek();
  const isLast = index === lesson.steps.length - 1;
  return (
    <section class="panel lesson" aria-labelledby="lesson-title">
      <header class="panel-head">
        <h2 id="lesson-title">{lesson.title}</h2>
        <span class="quiet">
          {index + 1} of {lesson.steps.length}
        </span>
      </header>
      <div class="scroll-y">
        <h3 ref={heading} tabIndex={-1}>
          {step.title}
        </h3>
        <div class="lesson-text">
          <RichText words={step.text} />
        </div>
        <Missing step={step} file={lesson.name} />
        {step.question === null ? null : <QuestionForm key={index} question={step.question} player={player} />}
        {step.task === null ? null : <TaskBox key={index} task={step.task} until={until} isRestored={isRestored} />}
      </div>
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
          onClick={() => void worksheet.print()}
          title="Print a worksheet, with the answers on a separate page"
        >
          print
        </button>
        {isLast ? (
          <a class="button" href="#catalogue">
            all lessons
          </a>
        ) : (
          <button type="button" class="main" onClick={() => player.goTo(index + 1)}>
            next
          </button>
        )}
      </nav>
      <LessonSheet lesson={lesson} pictures={worksheet.pictures} />
    </section>
  );
}

/** Shows an alert if a lesson step refers to something that does not occur in the original run. */
function Missing({ step, file }: { readonly step: LessonStep; readonly file: string }): JSX.Element | null {
  const { live, model } = useRun();
  if (live?.branches.value[0]?.record !== model.record) return null;
  const missing = missingIn(model, step);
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
      {question.answers.map(({ says }) => (
        <label key={says}>
          <input
            type="radio"
            name={`answer-${index}`}
            checked={says === given}
            onChange={() => updateSignal(player.answers, (answers) => (answers[index] = says))}
          />
          {says}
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
