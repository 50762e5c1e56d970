import { readFile } from 'node:fs/promises';
import { expect, it, onTestFinished } from 'vitest';
import { fenceFile } from '../host/cli/fence-file.js';
import { Workplace } from '../host/cli/workplace.js';
import { sampled } from '../optional.js';
import { browserMissing, digestIn, launchBrowser, openPage } from './page-browser.js';

it.skipIf(browserMissing).each(
  sampled(
    [
      { bug: 'none', status: 0 },
      { bug: 'ignores-tokens', status: 1 },
    ],
    { every: 2, from: 1 },
  ),
)(
  "runs a user's session in the page, and saves a branch that the command repeats (bug: $bug)",
  async ({ bug, status }) => {
    const place = new Workplace();
    const browser = await launchBrowser();
    onTestFinished(() => browser.close().finally(() => place.remove()));
    const slowNetwork = ['--set', 'network.latency={"uniform":["1ms","250ms"]}', '--set', 'until=6s'];
    const file = place.write('fence.ts', fenceFile());
    const run = await place.run(['run', file, '--bug', bug, ...slowNetwork, '--html', 'fence.html']);
    expect(run.status, run.stdout + run.stderr).toBe(status);

    const html = await readFile(place.path('fence.html'), 'utf8');
    const { page, complaints } = await openPage(browser, html, { reducedMotion: 'reduce' }, '#view=stage&at=500000');
    await page.getByRole('button', { name: /^locks: / }).click();
    await page.keyboard.press('c');
    await expect.poll(() => page.locator('.branch-list button').count(), { timeout: 30_000 }).toBe(2);
    await page.getByRole('button', { name: 'inspect' }).click();
    const saved = page.waitForEvent('download');
    await page.getByRole('button', { name: 'save branch' }).click();
    const branch = await readFile(await (await saved).path(), 'utf8');
    const replay = await place.run(['replay', place.write('branch.json', branch)]);
    expect(replay.stdout).toContain('identical to the saved run');
    expect(replay.stdout).toContain(await digestIn(page));
    expect(complaints).toEqual([]);
  },
);
