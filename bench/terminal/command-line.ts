import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

export const print = (line: string): void => void process.stdout.write(`${line}\n`);

/** Progress goes to stderr, so that stdout holds only the results. */
export const progress = (line: string): void => void process.stderr.write(`${line}\n`);

export function exitWithUsage(usage: string): never {
  progress(usage);
  process.exit(2);
}

/** Returns the result of `read`. If it throws, prints the error and the usage, and exits. */
export function settingsOrUsage<Settings>(usage: string, read: () => Settings): Settings {
  try {
    return read();
  } catch (error) {
    exitWithUsage(`${error instanceof Error ? error.message : String(error)}\n${usage}`);
  }
}

/** Runs a script in a new process, so that earlier measurements cannot affect it, and parses the JSON that it prints. */
export function inFreshProcess(url: string, args: readonly string[], nodeFlags: readonly string[] = []): unknown {
  const { status, stdout } = spawnSync(process.execPath, [...nodeFlags, fileURLToPath(url), ...args], {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  if (status !== 0) throw new Error(`measuring ${args.join(' ')} ended with status ${status}`);
  return JSON.parse(stdout);
}

export function positiveOption(name: string, text: string): number {
  if (!(Number(text) > 0)) throw new Error(`--${name}: expected a positive number, got ${text}`);
  return Number(text);
}
