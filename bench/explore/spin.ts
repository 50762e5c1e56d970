import { execFileSync, spawnSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export interface SpinRun {
  readonly states: number;
  readonly transitions: number;
  readonly errors: number;
  /** The verifier's user and system time. Generating and compiling it are not included. */
  readonly cpuSeconds: number;
  readonly memoryBytes: number;
}

export interface SpinModel {
  readonly file: string;
  /** The macros that set the model's size. */
  readonly defines: Readonly<Record<string, number>>;
  /** The base-2 logarithm of the number of slots in the hash table. */
  readonly hashBits: number;
  /** Tests compile with `-O0`, which is much quicker. */
  readonly optimization: '-O0' | '-O2';
}

export function hasSpin(): boolean {
  return spawnSync('spin', ['-V']).status === 0 && spawnSync('gcc', ['--version']).status === 0;
}

/** Builds SPIN's verifier for a safety search without reductions, and runs it. */
export function runSpin({ file, defines, hashBits, optimization }: SpinModel): SpinRun {
  const folder = mkdtempSync(join(tmpdir(), 'splitbrain-spin-'));
  const run = (command: string, args: readonly string[]): string =>
    execFileSync(command, args, { cwd: folder, encoding: 'utf8', env: { ...process.env, LC_ALL: 'C' } });
  try {
    copyFileSync(file, join(folder, 'model.pml'));
    run('spin', [...Object.entries(defines).map(([name, value]) => `-D${name}=${value}`), '-a', 'model.pml']);
    run('gcc', [optimization, '-DSAFETY', '-DNOREDUCE', '-w', '-o', 'pan', 'pan.c']);
    // The last line of `times` has the user and system time of the shell's children.
    return parse(run('sh', ['-c', `./pan -n -w${hashBits}; times`]));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function parse(output: string): SpinRun {
  const numbers = (pattern: RegExp): number[] => {
    const match = pattern.exec(output);
    if (match === null || output.includes('depth too small'))
      throw new Error(`unexpected output from SPIN:\n${output}`);
    return match.slice(1).map(Number);
  };
  const [userMinutes, user, systemMinutes, system] = numbers(/(\d+)m([\d.]+)s (\d+)m([\d.]+)s\s*$/);
  return {
    states: numbers(/(\S+) states, stored/)[0]!,
    // SPIN counts the initial state as a transition.
    transitions: numbers(/(\S+) transitions \(= stored\+matched\)/)[0]! - 1,
    errors: numbers(/errors: (\d+)/)[0]!,
    cpuSeconds: 60 * (userMinutes! + systemMinutes!) + user! + system!,
    memoryBytes: numbers(/(\S+)\s+total actual memory usage/)[0]! * 1024 * 1024,
  };
}
