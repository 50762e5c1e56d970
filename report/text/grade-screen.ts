import type { GradedStudent, GradeReport } from '../json/grade-report.js';
import { tellingGoal } from '../decisive-goal.js';
import { silentTerminal, type Terminal } from './terminal.js';
import { eventLines, explanationLines, saysSomething } from './explain-screen.js';
import { counted, paragraph, table } from './layout.js';
import { legibleReport } from './legible-report.js';

/** Of what led to a failure, a teacher of thirty sees the end, and its student more. */
const LINKS_BRIEF = 4;
const LINKS_MAX = 16;

/** A class: what went wrong first, and last the table, which a terminal then shows. Of one student, all that there is to tell. */
export function gradeScreen(given: GradeReport, asked: number, terminal: Terminal): string {
  const report = legibleReport(given);
  const { title, students, seeds, leftOut, interrupted } = report;
  const { paint } = terminal;
  const passed = students.filter((student) => student.passed).length;
  const cut = interrupted ? `   interrupted: ${asked - students.length} of ${asked} are missing` : '';
  const [only] = students;
  return [
    `${passed === asked ? paint('green', '✓') : paint('red', '✗')} ${paint('bold', title)}   ${passed} of ${students.length} reach all goals   ${counted(seeds, 'seed')} each${cut}`,
    '',
    ...(asked === 1 && only !== undefined ? studentLines(only, terminal) : classLines(report, terminal)),
    ...(leftOut.length === 0 ? [] : ['', ...paragraph(`left out: ${leftOut.join(', ')}`, 2, terminal)]),
  ].join('\n');
}

function classLines({ students, goals, seeds }: GradeReport, terminal: Terminal): string[] {
  const unjudged = students.filter(({ problem }) => problem !== null);
  const failed = students.filter(({ problem, passed }) => problem === null && !passed);
  const title = (text: string): string => `  ${terminal.paint('bold', text)}`;
  return [
    ...failed.flatMap((student) => [title(student.name), ...briefLines(student, terminal), '']),
    ...(unjudged.length === 0 ? [] : [title('not judged')]),
    ...unjudged.flatMap(({ name, problem }) => paragraph(`${name}: ${problem!}`, 4, terminal)),
    ...(unjudged.length === 0 ? [] : ['']),
    ...table(
      ['', ...goals.map((_, i) => String(i + 1))],
      students.map((student) => [student.name, ...goals.map((goal) => mark(student, goal, seeds))]),
      terminal,
    ),
    '',
    ...goals.map(
      (goal, i) =>
        `    ${i + 1}   ${goal} (${students.filter((one) => reaches(one, goal)).length} of ${students.length})`,
    ),
    ...(failed.length === 0 ? [] : [`    ✗   missed, with so many of the ${counted(seeds, 'seed')}`]),
    '',
    ...paragraph(`to hand out: ${(failed[0] ?? students[0])?.feedback}, and one for each other student`, 2, terminal),
  ];
}

function reaches({ goals }: GradedStudent, goal: string): boolean {
  return goals.some((one) => one.goal === goal && one.reached);
}

function mark({ goals }: GradedStudent, goal: string, seeds: number): string {
  const result = goals.find((one) => one.goal === goal);
  if (result === undefined) return '–';
  if (result.reached) return '✓';
  return result.runs < seeds ? '✗' : `✗ ${result.missed}`;
}

function briefLines(student: GradedStudent, terminal: Terminal): string[] {
  const { explanation, look } = student;
  const chain = (explanation?.chain ?? []).filter(saysSomething).slice(-LINKS_BRIEF);
  return [
    ...missLines(student, terminal),
    ...chain.flatMap((link) => eventLines(link, terminal)),
    ...(look === null ? [] : [`    ${look}`]),
  ];
}

/** The goal whose failure is told, and what went wrong: in the small run, whose nodes and times the chain has. */
function missLines({ goals, explanation }: GradedStudent, terminal: Terminal): string[] {
  const missed = tellingGoal(goals);
  if (missed === undefined) return [];
  return [`${missed.goal}: missed with seed ${missed.seed!}`, explanation?.message ?? missed.message!].flatMap((text) =>
    paragraph(text, 4, terminal),
  );
}

/** All that is known of one student. */
function studentLines(student: GradedStudent, terminal: Terminal): string[] {
  const { name, problem, goals, look, explanation } = student;
  const { paint } = terminal;
  return [
    ...goals.map(({ goal, reached, runs, missed }) =>
      reached
        ? `  ${paint('green', '✓')} ${goal}`
        : `  ${paint('red', '✗')} ${goal}   missed with ${missed} of ${counted(runs, 'seed')}`,
    ),
    ...(problem === null ? [] : paragraph(`${name} ${problem}`, 2, terminal)),
    ...(look === null ? [] : ['', ...missLines(student, terminal)]),
    ...(explanation === null ? [] : ['', ...explanationLines(explanation, terminal, LINKS_MAX)]),
    ...(look === null ? [] : ['', `  ${paint('dim', 'look:')} ${look}`]),
  ];
}

/**
 * What a student is told, as a text of its own.
 *
 * @param again the command that judges the file in the same way
 */
export function feedbackText(student: GradedStudent, title: string, again: string | null): string {
  const terminal = silentTerminal(100);
  const elsewhere = student.passed || again === null ? [] : ['', `  On your own machine: ${again}`];
  return `${[title, '', ...studentLines(legibleReport(student), terminal), ...elsewhere].join('\n')}\n`;
}
