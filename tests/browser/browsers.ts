import { spawn, type ChildProcess } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CHROMIUM_FLAGS, CHROMIUM_PATH } from './chromium-flags.js';

/** A browser that can be started headless with its own profile directory. */
export interface InstalledBrowser {
  readonly name: string;
  readonly path: string;
  readonly arguments: (profile: string, url: string) => readonly string[];
}

/** Preferences that stop Firefox from using the network or prompting the user. */
export const FIREFOX_SETTINGS = [
  ['app.update.enabled', false],
  ['browser.shell.checkDefaultBrowser', false],
  ['browser.startup.homepage_override.mstone', 'ignore'],
  ['datareporting.policy.dataSubmissionEnabled', false],
  ['network.captive-portal-service.enabled', false],
  ['network.connectivity-service.enabled', false],
  ['toolkit.telemetry.enabled', false],
  ['extensions.systemAddon.update.enabled', false],
  ['browser.safebrowsing.malware.enabled', false],
  ['browser.safebrowsing.phishing.enabled', false],
  ['services.settings.server', 'data:,'],
] as const;

const CHROMIUM: InstalledBrowser = {
  name: 'Chromium',
  path: CHROMIUM_PATH,
  arguments: (profile, url) => ['--headless', ...CHROMIUM_FLAGS, `--user-data-dir=${profile}`, url],
};

export const FIREFOX: InstalledBrowser = {
  name: 'Firefox',
  path: process.env['FIREFOX_PATH'] ?? '/usr/bin/firefox-esr',
  arguments: (profile, url) => ['--headless', '--no-remote', '--profile', profile, url],
};

export const BROWSERS = [CHROMIUM, FIREFOX] as const;

/** True if the browser's tests should be skipped. They are never skipped in CI. */
export function isMissing({ path }: InstalledBrowser): boolean {
  return !existsSync(path) && process.env['CI'] === undefined;
}

/** Opens a URL. Returns a function that stops the browser and removes its profile. */
export async function open(browser: InstalledBrowser, url: string): Promise<() => Promise<void>> {
  const folder = await mkdtemp(join(tmpdir(), 'splitbrain-browser-'));
  const profile = join(folder, 'profile');
  await mkdir(profile);
  const settings = FIREFOX_SETTINGS.map(
    ([key, value]) => `user_pref(${JSON.stringify(key)}, ${JSON.stringify(value)});`,
  );
  if (browser === FIREFOX) await writeFile(join(profile, 'user.js'), settings.join('\n'));
  const child = spawn(browser.path, browser.arguments(profile, url), {
    stdio: 'ignore',
    // Set the home directory too, because Firefox writes to it. Use a process group, so that child processes are killed
    // along with the browser.
    env: { ...process.env, HOME: folder },
    detached: true,
  });
  const failed = new Promise<never>((_, reject) => child.once('error', reject));
  await Promise.race([failed, new Promise((resolve) => child.once('spawn', resolve))]);
  return async () => {
    await end(child);
    await rm(folder, { recursive: true, force: true, maxRetries: 10, retryDelay: 200 });
  };
}

async function end(child: ChildProcess): Promise<void> {
  if (child.pid === undefined || child.exitCode !== null) return;
  const ended = new Promise((resolve) => child.once('exit', resolve));
  process.kill(-child.pid, 'SIGKILL');
  await ended;
}
