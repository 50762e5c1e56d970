import type { Page } from 'playwright-core';
import { vi } from 'vitest';

/** The parts of the page that show the user's work, by their selectors. */
const PARTS = {
  heading: '#app h1',
  branches: '.branch-list button',
  pressed: '#app [aria-pressed="true"]',
  headerButtons: '#app > header button',
  clock: '.clock strong',
  caption: '.stage-caption',
  event: '[data-testid="event-sentence"]',
  nodes: '.node-name, .node-role',
  step: '.lesson > .scroll-y > h3, .question [role="status"]',
  keyStep: '.key-steps [aria-current]',
  source: '.source [aria-current]',
  comparison: '.compare > header p',
  notices: '.notices li',
  code: '.cm-line:first-child',
  goals: '.goals li, .playground [role="status"]',
};

export type ScreenContent = Readonly<Record<keyof typeof PARTS | 'title' | 'fields', readonly string[]>>;

function readScreen(page: Page): Promise<ScreenContent | null> {
  return page.evaluate(async (parts) => {
    await new Promise((done) => requestAnimationFrame(() => setTimeout(done, 60)));
    const isLoading = document.querySelector('.running, [aria-busy="true"], button.main:disabled') !== null;
    if (isLoading || document.querySelector('#app main') === null || document.body.innerText.includes('running …'))
      return null;
    const textsOf = (selector: string): string[] =>
      [...document.querySelectorAll(selector)].map((part) => part.textContent);
    const fields = [...document.querySelectorAll<HTMLInputElement>('main :is(input, select):not([type="file"])')];
    return {
      ...Object.fromEntries(Object.entries(parts).map(([name, selector]) => [name, textsOf(selector)])),
      title: [document.title],
      fields: fields.map(({ type, checked, value }) => (type === 'radio' ? String(checked) : value)),
    } as unknown as ScreenContent;
  }, PARTS);
}

/** Waits until the page has stopped changing, and returns what it shows. */
export async function screenContent(page: Page): Promise<ScreenContent> {
  let before: string | undefined;
  return vi.waitUntil(
    async () => {
      const content = await readScreen(page);
      const isSame = JSON.stringify(content) === before;
      before = JSON.stringify(content);
      return isSame && content;
    },
    { timeout: 60_000, interval: 30 },
  );
}
