import { readFileSync } from 'node:fs';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { GradeReport } from '../../analysis/report/json/grade-report.js';
import { Workplace } from '../host/cli/workplace.js';
import { NIGHTLY, sampled } from '../optional.js';
import { answerTo } from '../teaching/answers.js';
import { browserMissing, launchBrowser, openPage, shippedPage } from './page-browser.js';

const SLOW = { timeout: 120_000 };

/** A register on one node. `write` is the body of its handler for writes, and `above` precedes the protocol. */
function register(write: string, above = ''): string {
  return `import { defineProtocol } from 'splitbrain';
${above}
export const protocol = defineProtocol({
  name: 'single',
  durable: () => ({ value: null }),
  onRequest: {
    read: (node, { ref }) => node.reply(ref, node.durable.value),
    write(node, { ref, args }) { ${write} },
  },
  onTimer: { idle() {} },
});
`;
}

const STORES = 'node.durable.value = args.value; node.reply(ref, null);';
const scenario = {
  nodes: 1,
  until: '500ms',
  clients: { count: 2, operations: [{ request: 'read' }, { request: 'write' }], think: '20ms' },
  check: { consistency: 'linearizable', model: 'kv' },
};
const crash = { do: 'crash', target: 'n1', at: '200ms', for: '10ms' };
const EXERCISE = {
  name: 'single',
  title: 'One register',
  task: 'Store a value.',
  start: register(''),
  seeds: 3,
  goals: [
    { says: 'stores', scenario },
    { says: 'restarts', scenario: { ...scenario, faults: [crash] } },
  ],
};

/** A grade as both show it: the reason for a refusal, or for each goal ✓ or its seed and message. */
type Grade = readonly string[];

/** Each submission, with a pattern for its grade. */
type Submissions = Readonly<Record<string, readonly [code: string, grade: RegExp]>>;

const OWN: Submissions = {
  'without-onStart': [register(STORES), /^✓\n✓$/],
  prints: [register(`console.log(Math.random()); ${STORES}`), /^✓\n✓$/],
  forgets: [register('node.reply(ref, null);'), /^Seed 1: not linearizable.*\nSeed 1: fails even without crashes/],
  random: [register(`node.setTimer('idle', Math.ceil(1e4 * Math.random())); ${STORES}`), /^Math\.random is not/],
  timer: [register(`setTimeout(() => {}, 1); ${STORES}`), /^Seed 1: .*setTimeout is not deterministic/],
  patches: [register(STORES, 'Array.prototype.shuffle = () => [];'), /^modifies the built-in/],
  unexported: [register(STORES).replace('const protocol', 'const mine'), /^exports no protocol.* got mine$/],
};

const ELECTION: Submissions = {
  model: [answerTo('election'), /^(✓\n?)+$/],
  random: [
    answerTo('election', { "node.random.integer('timeout', 150, 300)": '150 + Math.floor(150 * Math.random())' }),
    /^Math\.random is not/,
  ],
  'votes-twice': [
    answerTo('election', { 'if (durable.votedFor !== null && durable.votedFor !== from) return;': '' }),
    /Seed \d+: /,
  ],
};

describe.skipIf(browserMissing)('the playground', () => {
  const place = new Workplace();
  let browser: Browser;
  beforeAll(async () => {
    browser = await launchBrowser();
  });
  afterAll(() => Promise.all([browser.close(), place.remove()]));

  async function submit(page: Page, code: string): Promise<void> {
    await page
      .getByLabel('open file')
      .setInputFiles({ name: 'a.ts', mimeType: 'text/plain', buffer: Buffer.from(code) });
    await page.getByRole('textbox', { name: 'Code' }).and(page.locator(':focus')).waitFor();
    await page.locator('button.main').click();
    await page.locator('button.main:enabled').waitFor(SLOW);
  }

  async function gradeInPage(page: Page, code: string): Promise<Grade> {
    await submit(page, code);
    const [refusal] = await page.getByRole('alert').allInnerTexts();
    if (refusal) return [refusal.replace(/^(line .*: )?The code (cannot be graded: )?/, '')];
    const goals = await page.locator('.goals li').allInnerTexts();
    return goals.map((text) => /Seed \d+: .*(?= view run)/.exec(text)?.[0] ?? text[0]!);
  }

  async function expectSameGrades(exercise: string, page: Page, submissions: Submissions): Promise<void> {
    const folder = `${exercise}-class`;
    for (const [name, [code]] of Object.entries(submissions)) place.write(`${folder}/${name}.ts`, code);
    const { stdout } = await place.run(['grade', folder, '--exercise', exercise, '--json']);
    const { students } = JSON.parse(stdout) as GradeReport;
    for (const [name, [code, expected]] of Object.entries(submissions)) {
      const { problem, goals } = students.find((student) => student.name === name)!;
      // The playground marks the place in its editor instead.
      const refusal = problem?.replace(/ \(at .*/, '');
      const grade = refusal ? [refusal] : goals.map(({ seed, message }) => (seed ? `Seed ${seed}: ${message}` : '✓'));
      expect.soft(grade.join('\n'), name).toMatch(expected);
      expect.soft(await gradeInPage(page, code), name).toEqual(grade);
    }
  }

  it("and grade give the same results for a teacher's exercise", async () => {
    place.write('single.ts', `export const single = ${JSON.stringify(EXERCISE)};`);
    await place.run(['export', 'single.ts', '--to', 'html', '--out', 'single.html']);
    const { page, close } = await openPage(browser, readFileSync(place.path('single.html'), 'utf8'));
    await expectSameGrades('single.ts', page, Object.fromEntries(sampled(Object.entries(OWN), { every: 7, from: 2 })));
    await close();
  });

  it('and grade give the same results for the election', { ...NIGHTLY, timeout: 300_000 }, async () => {
    const { page, close } = await openPage(browser, await shippedPage(), {}, '#exercise=election');
    await expectSameGrades('election', page, ELECTION);
    await close();
  });

  it('exports a repro that the command opens, as its advice says', NIGHTLY, async () => {
    const { page, close } = await openPage(browser, await shippedPage(), {}, '#exercise=two-phase-commit');
    const save = async (button: string | RegExp): Promise<string> => {
      const [download] = await Promise.all([
        page.waitForEvent('download'),
        page.getByRole('button', { name: button }).click(),
      ]);
      await download.saveAs(place.path(download.suggestedFilename()));
      return download.suggestedFilename();
    };
    await page.locator('button.main').click();
    await page.locator('button.main:enabled').waitFor(SLOW);
    await page.getByRole('button', { name: 'view run' }).first().click();
    await page.getByText('save your code as two-phase-commit.ts, export the repro').waitFor(SLOW);
    await page.getByRole('button', { name: 'export', exact: true }).click();
    const repro = await save(/repro for the command line/);
    expect(await place.refusal(['replay', repro])).toContain('needs your code in two-phase-commit.ts');

    await page.getByRole('button', { name: 'back to the exercise' }).click();
    await save('save file');
    const { status, stdout, stderr } = await place.run(['replay', repro]);
    expect([status, stderr, stdout]).toEqual([1, '', expect.stringContaining('n1 committed transaction')]);
    expect(stdout).not.toContain('differ');
    expect((await place.run(['export', repro, '--to', 'html', '--out', 'failure.html'])).status).toBe(0);
    await close();
  });
});
