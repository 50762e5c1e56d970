import { readdirSync, readFileSync } from 'node:fs';
import { afterAll, describe, expect, it } from 'vitest';
import { placeOf } from '../../teaching/reader/find-in-run.js';
import { PANELS, type LessonStep } from '../../teaching/reader/lesson.js';
import { readLesson } from '../../teaching/reader/read-lesson.js';
import { plainText } from '../../teaching/reader/rich-text.js';
import { LiveEngine, type LiveRecord } from '../../visualizer/live/live-engine.js';
import { buildRunModel, type RunModel } from '../../analysis/report/model/run-model.js';
import { narrations } from '../../protocols/narrations.js';
import { nodeGroups } from '../../analysis/report/model/protocol-views.js';
import { falseClaims, unmet } from './false-claims.js';
import { CLAIMS } from './lesson-claims.js';

const FOLDER = new URL('../../teaching/lessons/', import.meta.url);

const files = readdirSync(FOLDER).filter((file) => file.endsWith('.md'));

describe('built-in lessons', () => {
  it('exist', () => expect(files).not.toHaveLength(0));

  describe.each(files)('%s', (file) => {
    const { steps } = readLesson(readFileSync(new URL(file, FOLDER), 'utf8'), file);
    let engine = new LiveEngine();
    const opened = new Map<string, { readonly record: LiveRecord; readonly model: RunModel }>();
    // The recorded runs of all lessons would take hundreds of megabytes, and slow down every garbage collection.
    afterAll(() => {
      engine = new LiveEngine();
      opened.clear();
    });
    const open = (run: string): { readonly record: LiveRecord; readonly model: RunModel } => {
      const known = opened.get(run);
      if (known !== undefined) return known;
      const record = engine.open(run);
      const made = { record, model: buildRunModel(record) };
      opened.set(run, made);
      return made;
    };

    const claims = CLAIMS[file.replaceAll(/^\d+-|\.md$/g, '')] ?? {};
    it('has claims for every step that has a position', () => {
      expect(Object.keys(claims)).toEqual(steps.flatMap(({ until }, i) => (until === null ? [] : String(i + 1))));
    });

    it('starts with a run', () => expect(steps[0]!.run).not.toBeNull());

    it.each(steps.map((step): [string, LessonStep] => [step.title, step]))('%s', (_, step) => {
      const { run, until, focus, task, question, text } = step;
      const shown = run ?? steps.slice(0, steps.indexOf(step)).findLast((one) => one.run !== null)!.run!;
      const { record, model } = open(shown);
      expect(record.footer.verdict, JSON.stringify(record.footer.notChecked)).not.toBe('undecided');
      const place = until === null ? null : placeOf(model, until);
      if (until !== null) expect(place, `until: ${until}`).not.toBeNull();
      const claim = claims[steps.indexOf(step) + 1];
      if (claim !== undefined) expect(falseClaims(claim, model, place!.at)).toEqual([]);
      for (const { protocol } of nodeGroups(model))
        expect(narrations.get(protocol), protocol).toHaveProperty('caption');
      for (const name of focus) expect([...PANELS, ...model.nodes]).toContain(name);
      if (question !== null) expect(question.answers.filter(({ isRight }) => isRight)).toHaveLength(1);
      expect(plainText([...text, ...(question?.asks ?? []), ...(task?.says ?? [])])).not.toBe('');
    });
  });
});

describe('the order of answers in the built-in lessons', () => {
  const questions = files
    .flatMap((file) => readLesson(readFileSync(new URL(file, FOLDER), 'utf8'), file).steps)
    .flatMap(({ question }) => (question === null ? [] : [question.answers]));

  it.each(files)('does not put nearly all right answers of %s first', (file) => {
    const { steps } = readLesson(readFileSync(new URL(file, FOLDER), 'utf8'), file);
    const isFirst = steps.flatMap(({ question }) => question?.answers[0]!.isRight ?? []);
    // A random order can put three right answers first.
    expect(isFirst.filter(Boolean).length).toBeLessThanOrEqual(Math.max(3, isFirst.length / 2));
  });

  it.each([0, -1])('does not favour position %i', (position) => {
    const byGuessing = questions.reduce((sum, answers) => sum + 1 / answers.length, 0);
    const right = questions.filter((answers) => answers.at(position)!.isRight).length;
    // Two standard deviations of the score of a student who guesses.
    expect(Math.abs(right - byGuessing)).toBeLessThan(Math.sqrt(questions.length));
  });
});

describe('the check of claims', () => {
  it('rejects a step that pauses at the wrong position', () => {
    const file = files.find((one) => one.endsWith('-quorums.md'))!;
    const { steps } = readLesson(readFileSync(new URL(file, FOLDER), 'utf8'), file);
    const model = buildRunModel(new LiveEngine().open(steps[2]!.run!));
    const falseAt = (step: number, until: string): string[] =>
      falseClaims(CLAIMS['quorums']![step]!, model, placeOf(model, until)!.at);
    expect(falseAt(3, '403.5 ms')).toEqual(['has not happened: c1 completes write x 2']);
    expect(falseAt(3, '450 ms')).toEqual(['not in flight: n1 sends Replicate to n2', 'n2: x=2!, not x=1!']);
    expect(falseAt(2, '200 ms')).toContain('n3: replica, not down');
    const wrong = ['c1 completes write x 1', 'no n3 crashes'];
    expect(unmet(['c1 completes write x 2', ...wrong], model.events)).toEqual(wrong);
  });
});
