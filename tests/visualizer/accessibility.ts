import { AxeBuilder } from '@axe-core/playwright';
import type { Page } from 'playwright-core';
import { settle } from './page-browser.js';

const COLOUR_RULES = ['color-contrast', 'link-in-text-block'];

/** Returns axe's violations in the given parts of a page, or in the whole page. */
export function accessibilityViolations(page: Page, ...parts: readonly string[]): Promise<string[]> {
  return violationsOf(page, parts);
}

/** The themes differ only in their colours, so the other rules are checked once. */
export async function violationsInBothThemes(page: Page, ...parts: readonly string[]): Promise<string[]> {
  const found = [];
  for (const colorScheme of ['dark', 'light'] as const) {
    await page.emulateMedia({ colorScheme, reducedMotion: 'reduce' });
    await settle(page);
    found.push(...(await violationsOf(page, parts, colorScheme === 'dark' ? COLOUR_RULES : undefined)));
  }
  return found;
}

async function violationsOf(page: Page, parts: readonly string[], rules?: string[]): Promise<string[]> {
  // The builder would evaluate axe's 1.5 MB of source twice for each check, even in a page that already has axe.
  const source = (await page.evaluate(() => 'axe' in window)) ? { axeSource: ';' } : {};
  // The pages have no frames, so axe needs no second tab. Describing the elements that pass would take most of its time.
  const axe = new AxeBuilder({ page, ...source }).setLegacyMode().options({ resultTypes: ['violations'] });
  if (rules !== undefined) axe.withRules(rules);
  for (const part of parts) axe.include(part);
  const { violations } = await axe.analyze();
  return violations.flatMap(({ id, nodes }) =>
    nodes.map((node) => `${id}: ${node.html.slice(0, 160)} ${node.failureSummary ?? ''}`),
  );
}
