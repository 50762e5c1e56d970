import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { childrenCpuMs } from './cpu-clock.js';

export interface TimedCommand {
  /** The CPU time of all threads and child processes. */
  readonly seconds: number;
  readonly stdout: string;
}

/** With these variables, Node reads certificates or more code at every start, which would distort short commands. */
const { NODE_EXTRA_CA_CERTS: _, NODE_OPTIONS: __, ...env } = process.env;

/** Runs the `splitbrain` command of a checkout. */
export function timedCommand(checkout: string, cwd: string, words: readonly string[]): TimedCommand {
  return timedNode(cwd, [join(checkout, 'bin/splitbrain.js'), ...words]);
}

/** Status 1 is accepted, because it means that the command has found a violation. */
export function timedNode(cwd: string, args: readonly string[]): TimedCommand {
  return timedProgram(process.execPath, cwd, args, [0, 1]);
}

/** @throws Error if the program's exit status is not one of `statuses`. */
export function timedProgram(
  file: string,
  cwd: string,
  args: readonly string[],
  statuses: readonly (number | null)[] = [0],
): TimedCommand {
  const before = childrenCpuMs();
  const { status, stdout, stderr } = spawnSync(file, args, { cwd, encoding: 'utf8', env });
  if (!statuses.includes(status))
    throw new Error(`${file} ${args.join(' ')} exited with status ${status}: ${stderr || stdout}`);
  return { seconds: (childrenCpuMs() - before) / 1000, stdout };
}
