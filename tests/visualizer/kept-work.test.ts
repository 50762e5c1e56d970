import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { FORGETFUL_REGISTER } from '../host/cli/forgetful-register.js';
import { Workplace } from '../host/cli/workplace.js';
import { byTier, NIGHTLY } from '../optional.js';
import { browserMissing, drop, isFirefox, launchBrowser, openPage, shippedPage } from './page-browser.js';
import { screenContent } from './screen-content.js';

type Action = (page: Page) => Promise<unknown>;

interface Subject {
  /** The file that the command has written. Without it, the page has no run of its own. */
  readonly page?: string;
  readonly address: string;
  readonly actions: Readonly<Record<string, Action>>;
}

const place = new Workplace();
const textOf = (file: string): string => readFileSync(place.path(file), 'utf8');

const press =
  (...keys: string[]): Action =>
  async (page) => {
    await page.evaluate(() => (document.activeElement as HTMLElement).blur());
    for (const key of keys) await page.keyboard.press(key);
  };
/** A generated sequence may reach a screen that lacks the control. */
const click =
  (selector: string, hasText = ''): Action =>
  async (page) => {
    const control = page.locator(selector, { hasText }).last();
    if (await control.isVisible()) await control.click();
  };
const type =
  (selector: string, text: string): Action =>
  async (page) => {
    if (!(await page.locator(selector).isVisible())) return;
    await page.locator(selector).press('Control+Home');
    await page.keyboard.type(text);
  };

/** Explain has no interventions. */
const intervene =
  (...keys: string[]): Action =>
  async (page) => {
    if (await page.locator('main.explain').isVisible()) await click('.view-buttons button', 'inspect')(page);
    await press(...keys)(page);
  };

const ON_A_RUN = {
  'crash or restart n2': intervene('2', 'c'),
  'isolate n1': intervene('1', 'x'),
  'go on': press('Escape', 'ArrowRight', 'ArrowRight'),
  'switch the view': press('i'),
  'choose the first branch': click('.branch-list button:first-child'),
};

const SUBJECTS: Readonly<Record<string, Subject>> = {
  'an introduction': {
    address: '#scenario=raft/intro&view=stage&at=270000',
    actions: {
      ...ON_A_RUN,
      'compare with the parent': click('button', 'compare with parent'),
      search: type('[type="search"]', 'Vote'),
      'drop a trace': (page) => drop(page, 'raft.jsonl', textOf('raft.jsonl')),
      'drop a scenario': (page) =>
        drop(page, 'a.yaml', 'name: a\nsummary: A.\nprotocol: raft\nnodes: 3\nuntil: 300ms\n'),
    },
  },
  "a user's protocol": {
    page: 'own.html',
    address: '',
    actions: {
      ...ON_A_RUN,
      explain: click('.view-buttons button', 'explain'),
      'choose a key step': click('.key-steps li:first-child button'),
      'compare with a passing run': click('button', 'compare with a passing run'),
      'drop its repro': (page) => drop(page, 'own.json', textOf('own.json')),
    },
  },
  'a failure': {
    page: 'failure.html',
    address: '',
    actions: {
      'show the guesses': click('.suspects button', 'show guesses'),
      'choose a suspect': click('.suspects [aria-pressed="false"]'),
      'choose a key step': click('.key-steps li:nth-child(2) button'),
      'go on': ON_A_RUN['go on'],
    },
  },
  'a lesson': {
    address: '#lesson=why-majorities',
    actions: {
      answer: click('.question input'),
      next: click('.lesson nav button', 'next'),
      'crash or restart n2': ON_A_RUN['crash or restart n2'],
      'go on': ON_A_RUN['go on'],
      'show the solution': click('button', 'show solution'),
    },
  },
  'an exercise': {
    address: '#exercise=two-phase-commit',
    actions: {
      type: type('.cm-content', '/* mine */'),
      reset: click('button', 'reset code'),
      undo: async (page) =>
        (await page.locator('.cm-content').isVisible()) && page.locator('.cm-content').press('Control+z'),
      run: click('button.main'),
      'run, and view a failure': async (page) => {
        await click('button.main')(page);
        await screenContent(page);
        await click('.goals li:first-child button')(page);
      },
      'go back to the exercise': click('button.back'),
    },
  },
};

/** The events that must lose nothing, besides the reload that follows every action. */
const INTERRUPTIONS: Readonly<Record<string, Action>> = {
  nothing: () => Promise.resolve(),
  'leave and come back': async (page) => {
    await page.evaluate(() => (location.hash = '#lesson=unknown'));
    await page.getByText('This link cannot be opened').waitFor();
    await page.evaluate(() => history.back());
    await page.locator('.problem').waitFor({ state: 'detached' });
  },
  'drop a wrong file': async (page) => {
    await drop(page, 'notes.csv', 'a,b\n1,2\n');
    await page.locator('.error-over-page').getByRole('button', { name: 'close' }).click();
  },
};

describe.skipIf(browserMissing)("the user's work", () => {
  let browser: Browser;
  beforeAll(async () => {
    place.write('own.ts', FORGETFUL_REGISTER);
    await place.run(['run', 'own.ts', '--html', 'own.html', '--trace', 'own.jsonl']);
    await place.run(['export', 'own.jsonl', '--to', 'repro', '--out', 'own.json']);
    await place.run([
      'run',
      'raft/happy-path',
      '--set',
      'until=400ms',
      '--trace',
      'raft.jsonl',
      '--trace-level',
      'states',
    ]);
    await place.run(['run', 'raft/bug-duplicated-vote', '--bug', 'counts-votes-not-voters', '--html', 'failure.html']);
    browser = await launchBrowser();
  });
  afterAll(() => Promise.all([browser.close(), place.remove()]));

  /** Takes every action of a subject once, in a generated order, each with a generated interruption. */
  async function survives({ page: file, address, actions }: Subject, seed: number): Promise<void> {
    const names = Object.keys(actions);
    const sequences = fc.tuple(
      fc.shuffledSubarray(names, { minLength: names.length }),
      fc.iterator(fc.constantFrom(...Object.keys(INTERRUPTIONS)), { minLength: Infinity }),
    );
    const [allActions, interruptions] = (
      await fc.sample(sequences, { seed, numRuns: 1, plugins: [fc.unbiased()] })
    )[0]!;
    const order = byTier(allActions.slice(0, 4), allActions);
    const opened = await openPage(browser, file === undefined ? await shippedPage() : textOf(file), {}, address);
    onTestFinished(() => opened.close());
    const { page } = opened;
    const seen = new Set([JSON.stringify(await screenContent(page))]);
    const done: string[] = [];
    for (const name of order) {
      await actions[name]!(page);
      await screenContent(page);
      await click('[aria-label="Pause"]')(page);
      const content = await screenContent(page);
      seen.add(JSON.stringify(content));
      const interruption = interruptions.next().value as string;
      done.push(name, interruption);
      await INTERRUPTIONS[interruption]!(page);
      await expect.poll(() => screenContent(page), { message: done.join(', ') }).toEqual(content);
      done.push('reload');
      await page.reload();
      await expect.poll(() => screenContent(page), { message: done.join(', ') }).toEqual(content);
    }
    expect(seen.size, 'the number of different screens').toBeGreaterThan(2);
    expect(opened.complaints).toEqual([]);
  }

  describe.for(Object.entries(SUBJECTS))('in %s', ([name, subject]) => {
    const always = name === "a user's protocol" ? {} : NIGHTLY;
    it('survives reloads, Back and errors', always, () => survives(subject, 1));
    it.for(isFirefox ? [] : [2, 3])('survives them with seed %i', NIGHTLY, (seed) => survives(subject, seed));
  });
});
