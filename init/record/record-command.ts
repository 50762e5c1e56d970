import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { UsageError } from '../../engine/errors.js';
import { posixWord } from '../../report/shell-words.js';
import type { RecordedTraffic } from '../client/har.js';
import { Project } from '../project.js';
import { findPrefixes } from './find-prefixes.js';
import { readTraffic } from './read-traffic.js';
import { preloadOption, RECORDER_VARIABLE, type RecorderSettings } from './recorder-files.js';

/** The path is relative to the bundle's chunk. */
const RECORDER = fileURLToPath(new URL('../workers/recorder.cjs', import.meta.url));
/** A command that still runs this long after Ctrl-C is killed. */
const SHUTDOWN_MS = 3000;
/** `npx` forwards a Ctrl-C that the terminal has delivered too. That echo must not end `init`. */
const ECHO_MS = 200;
const HAS_PROCESS_GROUPS = process.platform !== 'win32';

/**
 * Runs a shell command in the application's folder, outside the simulator, until it ends or the user presses Ctrl-C.
 * Returns the HTTP requests that its Node servers have answered.
 * @throws UsageError if the folder has no application, or no request has succeeded
 */
export async function recordCommand(command: string, folder: string): Promise<RecordedTraffic> {
  const project = new Project(folder);
  const settings: RecorderSettings = {
    recorder: RECORDER,
    folder: mkdtempSync(join(tmpdir(), 'splitbrain-record-')),
    key: randomBytes(32).toString('hex'),
  };
  const remove = (): void => rmSync(settings.folder, { recursive: true, force: true, maxRetries: 3 });
  process.once('exit', remove);
  try {
    const failure = await run(command, project.folder, environment(settings));
    const { entries, notes } = readTraffic(settings);
    if (!entries.some(({ response }) => response.status < 400)) throw nothingRecorded(entries.length, failure);
    return {
      entries,
      prefixes: findPrefixes(project.folder),
      notes: failure ? [`The recorded command ${failure}, so it may have skipped requests.`, ...notes] : notes,
    };
  } finally {
    process.off('exit', remove);
    remove();
  }
}

function nothingRecorded(requests: number, failure: string | undefined): UsageError {
  const problem = requests === 0 ? 'no HTTP request reached a Node server' : `all ${requests} requests were refused`;
  return new UsageError(
    'file',
    `nothing could be recorded: ${failure ? `the command ${failure}, and ` : ''}${problem}`,
    failure
      ? 'check that the command works without splitbrain, and that its database is running'
      : "handlers that are called without HTTP, as with Hono's app.request(), are not recorded, nor are HTTP/2 and " +
          'servers in containers; record the development server instead, and use it until you press Ctrl-C',
  );
}

/**
 * A script such as `NODE_OPTIONS=--experimental-vm-modules jest` replaces the variable. Therefore `PATH` begins with a
 * script called `node`, which adds the recorder again.
 */
function environment(settings: RecorderSettings): NodeJS.ProcessEnv {
  const { NODE_OPTIONS = '', PATH = '' } = process.env;
  const option = preloadOption(settings.recorder);
  const script = `#!/bin/sh
case "$NODE_OPTIONS" in *${posixWord(option)}*) ;; *) export NODE_OPTIONS="$NODE_OPTIONS "${posixWord(option)} ;; esac
exec "$(PATH=${posixWord(PATH)}; command -v node)" "$@"
`;
  writeFileSync(join(settings.folder, 'node'), script, { mode: 0o700 });
  return {
    ...process.env,
    NODE_OPTIONS: `${NODE_OPTIONS} ${option}`.trim(),
    PATH: settings.folder + delimiter + PATH,
    [RECORDER_VARIABLE]: JSON.stringify(settings),
  };
}

/** Returns a phrase such as "ended with status 1", unless the command succeeds or is interrupted. */
async function run(command: string, cwd: string, env: NodeJS.ProcessEnv): Promise<string | undefined> {
  // The command's output goes to stderr, so that stdout has only the report. Its own process group lets a signal reach
  // the server behind the shell and npm.
  const child = spawn(command, { cwd, env, shell: true, stdio: ['inherit', 2, 2], detached: HAS_PROCESS_GROUPS });
  const send = (signal: NodeJS.Signals): void => {
    try {
      process.kill(HAS_PROCESS_GROUPS ? -child.pid! : child.pid!, signal);
    } catch {
      // The processes have ended already.
    }
  };
  const kill = (): void => send('SIGKILL');
  let deadline: NodeJS.Timeout | undefined;
  const interrupt = (): void => {
    if (deadline === undefined) send('SIGINT');
    deadline ??= setTimeout(kill, SHUTDOWN_MS);
  };
  // Until the command has ended, Ctrl-C ends only the recording.
  const listeners = process.listeners('SIGINT');
  process.on('SIGINT', interrupt).once('exit', kill);
  for (const listener of listeners) process.off('SIGINT', listener);
  try {
    const [status, signal] = (await once(child, 'exit')) as [number | null, string | null];
    if (deadline !== undefined) await sleep(ECHO_MS).then(() => send('SIGTERM'));
    if (deadline !== undefined || status === 0) return undefined;
    return status === null ? `was ended by ${signal}` : `ended with status ${status}`;
  } finally {
    clearTimeout(deadline);
    for (const listener of listeners) process.on('SIGINT', listener);
    process.off('SIGINT', interrupt).off('exit', kill);
  }
}
