import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { UsageError } from '../../engine/index.js';
import { lessonToStart } from '../../cli/templates/new-lesson.js';
import { checkRuns } from '../../teaching/reader/check-runs.js';
import { readLesson } from '../../teaching/reader/read-lesson.js';
import { plainText } from '../../teaching/reader/rich-text.js';

const RUN = 'scenario: raft/happy-path';
const lesson = (...block: readonly string[]): string =>
  ['# Title', '', '## First', '', '```step', ...block, '```', '', 'Text.', ''].join('\n');

describe('a lesson', () => {
  it('has steps with their runs; what names the run is taken over', () => {
    const text = `${lesson(RUN, 'seed: 4', 'until: 1 s')}\n## Second\n\n\`\`\`step\nseed: 5\n\`\`\`\n\n## Third\n\nStays.\n`;
    const { title, steps } = readLesson(text, 'x.md');
    expect(title).toBe('Title');
    expect(steps.map((step) => step.title)).toEqual(['First', 'Second', 'Third']);
    expect(steps.map(({ run }) => run && (JSON.parse(run) as object))).toMatchObject([
      { scenario: 'raft/happy-path', seed: '4' },
      { scenario: 'raft/happy-path', seed: '5' },
      null,
    ]);
  });

  it('reads the same with other line ends, and a mark at its beginning', () => {
    const text = lesson(RUN);
    expect(readLesson(`\uFEFF${text.replaceAll('\n', '\r\n')}`, 'x.md')).toEqual(readLesson(text, 'x.md'));
  });

  it('that `new lesson` writes can be read', () => {
    expect(readLesson(lessonToStart('why-we-wait'), 'x.md')).toMatchObject({ title: 'Why we wait' });
  });

  it('keeps HTML as text, and follows links to the web and to steps alone', () => {
    const text = lesson(RUN) + '\n<img src=x onerror=alert(1)> [a](javascript:alert(1)) [b](#lesson=x)\n';
    const { words } = { words: readLesson(text, 'x.md').steps[0]!.text };
    expect(plainText(words)).toContain('<img src=x onerror=alert(1)> a b');
    expect(JSON.stringify(words)).not.toContain('javascript:');
    expect(JSON.stringify(words)).toContain('"href":"#lesson=x"');
  });

  it.each([
    ['until: a sends Messenger', null],
    ['until: a sends Mesenger', 'x.md:6:1: until: no event of this run is found by "a sends Mesenger"'],
    ['focus: clster', /^x\.md:6:1: focus: "clster" is neither a node nor a panel \(cluster, /],
    ['set: { nodess: 3 }', /^x\.md:6:1: .*nodess/],
    ['bug: no-such', /^x\.md:6:1: .*no-such/],
    [
      'until: a sends Messenger\ntry: Lose it.\ncheck: lost\nsolution: [{ do: lose, message: Mesenger }]',
      'x.md:6:1: solution: no message that is on its way there is found by "Mesenger"',
    ],
  ])('is told what its run does not have: %s', (block, message) => {
    const check = (): void =>
      checkRuns(readLesson(lesson('scenario: two-generals/lossy-messengers', block), 'x.md'), 'x.md');
    if (message === null) check();
    else expect(check).toThrow(message);
  });

  it.each([
    ['', 'x.md:1:1: a lesson begins with its title (# Why majorities)'],
    ['# T\n', 'x.md:1:1: a lesson has at least one step (## Two of three are enough)'],
    [lesson('until: 1 s'), 'x.md:6:1: scenario is missing (the name of one was expected)'],
    [lesson('until: 1 s').replace(/^# .*/, ''), /with its title[^]*scenario is missing/],
    [lesson(RUN, 'untill: 1 s'), 'x.md:7:1: untill: unknown key "untill"; did you mean until?'],
    [lesson(RUN, 'focus: 3'), 'x.md:7:8: focus: a text or a list was expected, found 3'],
    [lesson(RUN, 'seed: [1'), /^x\.md:[78]:\d+: /],
    [lesson(RUN, 'try: Crash it.'), 'x.md:6:1: check is missing (how to recognise that it was done was expected)'],
    [
      lesson(RUN, 'question: Why?', 'answers: { a: b, c: d }', 'right: e'),
      'x.md:6:1: right: one of the answers was expected, found "e"',
    ],
  ])('names the place of a mistake: %j', (text, message) => {
    let told = '';
    try {
      readLesson(text, 'x.md');
    } catch (error) {
      expect(error).toBeInstanceOf(UsageError);
      told = (error as Error).message;
    }
    if (typeof message === 'string') expect(told.split('\n')).toContain(message);
    else expect(told).toMatch(message);
  });

  it('is read, or refused with a place, whatever it holds', () => {
    const part = fc.constantFrom(
      '# T\n',
      '## S\n',
      '```step\n',
      '```\n',
      `${RUN}\n`,
      'answers: {a: b}\n',
      '- [x](',
      '> ',
    );
    const text = fc.array(fc.oneof(part, fc.string()), { maxLength: 12 }).map((parts) => parts.join(''));
    fc.assert(
      fc.property(text, (given) => {
        try {
          expect(readLesson(given, 'x.md').steps.length).toBeGreaterThan(0);
        } catch (error) {
          expect(error).toBeInstanceOf(UsageError);
          expect((error as Error).message).toMatch(/^x\.md:\d+:\d+: /);
        }
      }),
      { seed: 1, numRuns: 300 },
    );
  });
});
