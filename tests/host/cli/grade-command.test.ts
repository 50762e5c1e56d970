import { readFileSync, rmSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { gradeShape, type GradedStudent, type GradeReport } from '../../../analysis/report/json/grade-report.js';
import { decisiveGoal } from '../../../analysis/report/decisive-goal.js';
import type { Repro } from '../../../analysis/diagnosis/index.js';
import { grade } from '../../../host/tasks/grade/grade.js';
import { exactlyOnce } from '../../../teaching/exercises/labs/exactly-once.js';
import { NIGHTLY } from '../../optional.js';
import { sharedPool } from './shared-pool.js';
import { Workplace, type Done } from './workplace.js';

/** A protocol in which each node greets the others. `first` is the body of its start handler. */
function greeting(first = "node.broadcast({ type: 'Hello' });", above = ''): string {
  return `${above}import { defineProtocol } from 'splitbrain';
export const protocol = defineProtocol<{ messages: { Hello: {} } }>({
  name: 'greeting',
  onStart(node) { ${first} },
  onMessage: { Hello(node) { node.mark('greeted'); } },
});
`;
}

const exercise = `import type { Exercise } from 'splitbrain/exercises';
const properties = [{ property: 'eventually', name: 'someone is greeted', holds: { mark: 'greeted' }, within: '50ms' }] as const;
export const greeting: Exercise = {
  name: 'greeting', title: 'Greet', task: 'Greet the others.', start: ${JSON.stringify(greeting(''))},
  goals: [{ says: 'greets', scenario: { nodes: 3, until: '100ms', properties } }],
};
`;

/** Each submission that runs costs a process, so the class has only those that need one. */
const files: Readonly<Record<string, string>> = {
  // This submission is JavaScript from a Windows editor, and prints debug output.
  'anna/protocol.js':
    `\ufeff${greeting("console.log(node.id); node.broadcast({ type: 'Hello' });").replace(/<.*>/, '')}`.replaceAll(
      '\n',
      '\r\n',
    ),
  'Ben.ts': '\n',
  'class 2.ts': greeting(''),
  'class 10/main.ts': greeting(),
  'fills.ts': greeting(undefined, 'const all = []; for (;;) all.push(new Array(1_000_000).fill(0.5));\n'),
  'loops.ts': greeting('for (;;) ;'),
  'patches.ts': greeting(undefined, 'Array.prototype.map = () => [];\n'),
  // n2 would greet if it shared the helper's variable with n1.
  'shares/protocol.ts': greeting(
    "if (count() === 2) node.broadcast({ type: 'Hello' });",
    "import { count } from './helper.js';\n",
  ),
  'shares/helper.ts': 'let calls = 0;\nexport const count = () => ++calls;\n',
  'writes.ts': greeting(undefined, "import { writeFileSync } from 'node:fs';\nwriteFileSync('class/Ben.ts', '');\n"),
  '=1+1.ts': greeting('throw new Error(\'a "word"\');'),
  '__MACOSX/._Ben.ts': '',
  'notes.txt': 'To do.',
};

let place: Workplace;
let done: Done;
let report: GradeReport;
const graded = (name: string): GradedStudent => report.students.find((student) => student.name === name)!;
const argv = ['grade', 'class', '--exercise', 'greet.ts', '--seeds', '3'];

beforeAll(async () => {
  place = new Workplace();
  place.write('greet.ts', exercise);
  place.write('notes/anna.md', '# Anna');
  for (const [file, text] of Object.entries(files)) place.write(`class/${file}`, text);
  // Loading may take five times this limit, and fills.ts must exhaust its heap sooner, even on a slow machine.
  vi.stubEnv('SPLITBRAIN_HANG_MS', '1200');
  done = await place
    .run([...argv, '--workers', '2', '--csv', 'grades.csv', '--json'])
    .finally(() => vi.unstubAllEnvs());
  expect(done.stderr).toBe('');
  report = JSON.parse(done.stdout) as GradeReport;
});
afterAll(() => place.remove());

describe('grade', () => {
  it('grades every submission, even if other submissions misbehave', () => {
    expect([done.status, done.stderr]).toEqual([1, '']);
    expect(gradeShape.parse(report)).toEqual(report);
    const passed = report.students.filter((student) => student.passed).map(({ name }) => name);
    expect(passed).toEqual(['anna']);
    expect(report.leftOut).toEqual(['notes.txt']);
    expect(graded('__MACOSX')).toBeUndefined();
  });

  it('sorts names in natural order', () => {
    const names = report.students.map(({ name }) => name);
    expect(names.slice(0, 6)).toEqual(['=1+1', 'anna', 'Ben', 'class 2', 'class 10', 'fills']);
  });

  it.each([
    ['Ben', /^is empty$/],
    ['class 2', /^is the unchanged starter file$/],
    ['class 10', /^has no protocol\.ts or index\.ts$/],
    ['fills', /^out of memory \(the limit is/],
    ['patches', /^modifies the built-in Array\.prototype\.map,/],
    ['writes', /it writes a file or starts a program/],
  ])('says why %s cannot be graded', (name, why) => expect(graded(name).problem).toMatch(why));

  it.each([
    ['shares', /^someone is greeted/],
    ['loops', /onStart at n1 is stuck in a loop/],
    ['=1+1', /onStart at n1 threw Error: a "word"/],
  ])('reports the goal that %s misses, and the seed', (name, message) => {
    expect(graded(name).goals).toMatchObject([
      { goal: 'greets', reached: false, seed: '1', message: expect.stringMatching(message) as string },
    ]);
  });

  it('escapes CSV cells that look like formulas', () => {
    const table = readFileSync(place.path('grades.csv'), 'utf8');
    expect(table).toMatch(
      /^\ufeff"student","goals reached","greets",.*\r\n"'=1\+1","0","missed with 3 of 3 seeds",".*a ""word"""/,
    );
    expect(table).toContain('\r\n"anna","1","reached","",""\r\n');
  });

  it('tells a student how to view the failure and repeat the grading', async () => {
    const { feedback, look } = graded('=1+1');
    const text = readFileSync(place.path(feedback), 'utf8');
    expect(text).toContain(`visualize: ${look!}\n`);
    expect(text).toContain('npx splitbrain grade =1+1.ts --exercise greet.ts --seeds 3\n');
    const failure = look!.replace('npx splitbrain open ', '');
    expect((await place.run(['replay', failure])).status).toBe(1);
  });

  it('does not pass a safety goal vacuously', async () => {
    const safety = "property: 'one leader a term', leads: { mark: 'leads' }, term: 'term'";
    place.write('safe.ts', exercise.replace(/property: 'eventually'.*'50ms'/, safety));
    const { status, stdout } = await place.run('grade class/anna/protocol.js -e safe.ts -n 1 -o safe'.split(' '));
    expect([status, stdout]).toEqual([1, expect.stringContaining('one leader a term was not checked')]);
    expect(stdout).not.toContain('keep triggering further messages');
  });

  it('gives a submission the same grade on its own as in a folder with others', NIGHTLY, async () => {
    const { status, stdout } = await place.run([
      'grade',
      'class/=1+1.ts',
      ...argv.slice(2),
      '--workers',
      '1',
      '--json',
    ]);
    const [alone] = (JSON.parse(stdout) as GradeReport).students;
    expect([status, alone]).toEqual([1, graded('=1+1')]);
  });
});

it('weighs the goals, and writes the results for Gradescope', async () => {
  const impossible = "{ says: 'greets <b>alone</b>', weight: 0.2, scenario: { nodes: 1, until: '100ms', properties } }";
  place.write('weighted.ts', exercise.replace("[{ says: 'greets',", `[${impossible}, { says: 'greets', weight: 0.1,`));
  const options = '-e weighted.ts -n 1 -o weighted --csv weighted.csv --gradescope results/results.json';
  const { stdout } = await place.run(`grade class/anna/protocol.js ${options}`.split(' '));
  expect(stdout).toContain('0.1 of 0.3 points');
  expect(readFileSync(place.path('weighted.csv'), 'utf8')).toMatch(/,"points"\r\n.*,"0\.1"\r\n$/);
  expect(JSON.parse(readFileSync(place.path('results/results.json'), 'utf8'))).toEqual({
    score: 0.1,
    output: readFileSync(place.path('weighted/protocol/feedback.txt'), 'utf8'),
    output_format: 'text',
    tests: [
      {
        number: '1',
        name: 'greets <b>alone</b>',
        score: 0,
        max_score: 0.2,
        status: 'failed',
        output: expect.stringContaining('With seed 1: someone is greeted') as string,
      },
      { number: '2', name: 'greets', score: 0.1, max_score: 0.1, status: 'passed', output: 'Seeds passed: 1.' },
    ],
  });
});

it('gives a submission that cannot be graded a results.json with no points', () => {
  expect(JSON.parse(readFileSync(place.path('.splitbrain/grade/Ben/results.json'), 'utf8'))).toMatchObject({
    score: 0,
    tests: [{ score: 0, max_score: 1, status: 'failed', output: 'Not graded: the submission is empty' }],
  });
});

it.each([
  ['--js', 'server.mjs'],
  ['--go', 'main.go'],
])('recognizes the program that new exercise %s writes', async (flag, main) => {
  rmSync(place.path('linearizable-store'), { recursive: true, force: true });
  await place.run(['new', 'exercise', 'linearizable-store', flag]);
  const { students, weights } = JSON.parse(
    (await place.run(['grade', 'linearizable-store', '--json'])).stdout,
  ) as GradeReport;
  expect(students).toMatchObject([{ file: `linearizable-store/${main}`, problem: 'is the unchanged starter file' }]);
  expect(weights).toEqual([1, 2, 2, 2, 1, 1]);
});

it('refuses a submission in UTF-16', async () => {
  place.write('wide.ts', Buffer.from(`\ufeff${greeting()}`, 'utf16le'));
  const examined = (await sharedPool(() => {})).submit({ kind: 'submission', file: place.path('wide.ts') });
  await expect(examined).rejects.toThrow(/is saved as UTF-16: save it as UTF-8$/);
});

it.each(['register', 'two-phase-commit'])('grades %s.ts as the exercise of that name', async (name) => {
  await place.run(['new', 'exercise', name]);
  const { exercise, students } = JSON.parse((await place.run(['grade', `${name}.ts`, '--json'])).stdout) as GradeReport;
  expect([exercise, students[0]!.problem]).toEqual([name, 'is the unchanged starter file']);
});

it('gives the student a command that shrinks a failure for which grading had no time', NIGHTLY, async () => {
  const pool = await sharedPool(() => {});
  const submit = async (job, options) => {
    const result = await pool.submit(job, options);
    return job.kind === 'grade' ? { ...result, shrunk: new Map(), explained: null, isCutShort: true } : result;
  };
  const options = { exercise: place.path('greet.ts'), seeds: 1, out: place.path('late') };
  const { students } = await grade(place.path('class/=1+1.ts'), { ...options, executor: { concurrency: 1, submit } });
  const [shrink, open] = students[0]!.look!.split(' && ').map((line) => line.replaceAll("'", '').split(' ').slice(2));
  expect([shrink![0], open![0]]).toEqual(['shrink', 'open']);
  expect((await place.run(shrink!)).stderr).toBe('');
  expect((await place.run(['replay', open![1]!])).stdout).toContain('a "word"');
});

it('gives each failed goal of a lab a shrunk run', NIGHTLY, async () => {
  // This answer remembers every request, but only in memory, and its state is too large from the start.
  const remembered = '(node.volatile[JSON.stringify(session)] ??= [execute(node.durable.store, { name, args })])[0]';
  const solved = exactlyOnce.start
    .replace('durable: () => ({})', 'durable: () => ({ store: { version: 0, data: {} }, padding: Array(600).fill(0) })')
    .replace('execute(node.volatile.store, { name, args })', remembered);
  place.write('exactly-once.ts', solved);
  const { students } = JSON.parse(
    (await place.run('grade exactly-once.ts -n 2 --json'.split(' '))).stdout,
  ) as GradeReport;
  const files = students[0]!.goals.flatMap(({ look }) => look?.replace('npx splitbrain open ', '') ?? []);
  const repros = files.map((file) => JSON.parse(readFileSync(place.path(file), 'utf8')) as Repro);
  expect(repros.map(({ property }) => property)).toEqual([
    'updates are executed once, in one order',
    'state is bounded',
  ]);
  expect(students[0]!.goals[4]!.message).toContain('before and after a crash');
  expect(repros[0]!.plan!.script!.length).toBeLessThan(5);
  expect(repros[1]!.plan!.script ?? []).toEqual([]);
  expect((await place.run(['replay', files[1]!])).status).toBe(1);
});

it('does not blame a crash for a late copy that is executed again', NIGHTLY, async () => {
  // This answer keeps everything on disk, but recognizes only the latest request of each client.
  const latest = 'node.durable[session.client]';
  const executed = `(${latest} = [session.sequence, execute(node.durable.store, { name, args })])`;
  const solved = exactlyOnce.start
    .replace('durable: () => ({})', 'durable: () => ({ store: { version: 0, data: {} } })')
    .replace(
      'execute(node.volatile.store, { name, args })',
      `(${latest}?.[0] === session.sequence ? ${latest} : ${executed})[1]`,
    );
  place.write('exactly-once.ts', solved);
  const { stdout } = await place.run('grade exactly-once.ts -n 1 --json'.split(' '));
  const { message, look } = (JSON.parse(stdout) as GradeReport).students[0]!.goals[4]!;
  expect(message).toMatch(/^fails even without crashes: .*was executed twice: /);
  const { plan } = JSON.parse(readFileSync(place.path(look!.replace('npx splitbrain open ', '')), 'utf8')) as Repro;
  expect(JSON.stringify(plan)).not.toContain('crash');
});

it.each([
  [[1, 100, 6, 100], 1],
  [[0, 0, 60, 77], 2],
  [[0, 0, 0, 0], -1],
])('if goals are missed with %j of 100 seeds, explains the one at index %i', (missed, at) => {
  const goals = missed.map((count) => ({ runs: 100, missed: count }));
  expect(decisiveGoal(goals)).toBe(goals[at]);
});

describe('grade rejects', () => {
  it.each([
    ['a missing folder', ['grade', 'nowhere'], /cannot read nowhere: no such file/],
    ['a folder without protocols', ['grade', 'notes'], /no submissions found in notes/],
    ['one results.json for a class', ['grade', 'class', '--gradescope', 'r.json'], /needs a single submission/],
    ['an unknown exercise', ['grade', 'class', '--exercise', 'electoin'], /unknown exercise "electoin"[^]*election/],
    ['a file without an exercise', ['grade', 'class', '--exercise', 'class/Ben.ts'], /Ben\.ts exports no exercise/],
  ])('%s', async (_, words, message) => expect(await place.refusal(words)).toMatch(message));

  it('a goal that checks nothing', async () => {
    place.write('empty.ts', exercise.replace("'100ms', properties", "'100ms'"));
    expect(await place.refusal(['grade', 'class', '--exercise', 'empty.ts'])).toContain('goal "greets" checks nothing');
  });

  it('a negative weight', async () => {
    place.write('negative.ts', exercise.replace("says: 'greets',", "says: 'greets', weight: -1,"));
    expect(await place.refusal(['grade', 'class', '--exercise', 'negative.ts'])).toContain('goals.0.weight is -1');
  });

  it('a goal with an invalid scenario', async () => {
    place.write('wrong.ts', exercise.replace('nodes: 3', 'knots: 3'));
    expect(await place.refusal(['grade', 'class', '--exercise', 'wrong.ts'])).toMatch(/goal "greets": .*knots/s);
  });
});
