import type { JSX } from 'preact';
import type { Lesson } from '../../teaching/reader/lesson.js';
import { RichText } from '../widgets/rich-text.js';
import type { Worksheet } from './use-worksheet.js';

/**
 * The printable worksheet: the first step, all questions and tasks with their states, and the answers on a separate
 * page. Purely explanatory steps are omitted because they would reveal the answers. The sheet is hidden on screen.
 */
export function LessonSheet(props: { readonly lesson: Lesson; readonly pictures: Worksheet['pictures'] }): JSX.Element {
  const { heading, introduction, steps } = props.lesson;
  const asked = steps.flatMap(({ question }) => (question === null ? [] : [question]));
  let number = 0;
  const active = steps.filter(({ question, task }, index) => index === 0 || question !== null || task !== null);
  return (
    <article class="sheet" aria-hidden="true">
      <h1>
        <RichText words={heading} />
      </h1>
      <RichText words={introduction} />
      {active.map((step) => (
        <section key={step.title}>
          <h2>
            <RichText words={step.heading} />
          </h2>
          <RichText words={step.text} />
          {props.pictures[steps.indexOf(step)]?.map((address) => (
            <img key={address} class="sheet-picture" src={address} alt="" />
          ))}
          {step.question === null ? null : (
            <>
              <p>
                <strong>{++number}.</strong> <RichText words={step.question.asks} />
              </p>
              <ul>
                {step.question.answers.map(({ says, words }) => (
                  <li key={says}>
                    ☐ <RichText words={words} />
                  </li>
                ))}
              </ul>
            </>
          )}
          {step.task === null ? null : (
            <p>
              Task: <RichText words={step.task.says} />
            </p>
          )}
        </section>
      ))}
      <section class="answers">
        <h2>Answers</h2>
        <ol>
          {asked.map(({ answers }, index) => {
            const right = answers.find(({ isRight }) => isRight)!;
            return (
              <li key={index}>
                <strong>
                  <RichText words={right.words} />
                  {/[.?!]$/.test(right.says) ? '' : '.'}
                </strong>{' '}
                <RichText words={right.reply} />
              </li>
            );
          })}
        </ol>
        <RichText words={steps.at(-1)!.text} />
      </section>
    </article>
  );
}
