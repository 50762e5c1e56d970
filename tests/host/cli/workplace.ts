import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished } from 'vitest';
import type * as Main from '../../../host/cli/main.js';
import { sharedPool } from './shared-pool.js';
import { withoutProgress } from './without-progress.js';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const bin = fileURLToPath(new URL('../../../bin/splitbrain.js', import.meta.url));
const built = new URL('../../../dist/cli/main.js', import.meta.url);
const { execute, report, terminalOf } = (await import(built.href)) as typeof Main;

export interface Done {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

interface Surroundings {
  readonly input?: string | Uint8Array;
  readonly env?: Readonly<Record<string, string>>;
  /** If set, standard error acts as a terminal of this width. */
  readonly columns?: number;
  /** For `run`: presses Ctrl-C as soon as the progress line matches. */
  readonly interruptAt?: RegExp;
  /** For `run`: keeps the workers of an earlier command, although they will not repeat the warnings that they have printed. */
  readonly ignoresWarnings?: boolean;
}

/**
 * A temporary folder in which to run the command, without a terminal. Starting a process takes about a second, so `run`
 * executes the command in-process. Use `spawn` to test the process itself, standard input or signals.
 */
export class Workplace {
  readonly folder: string;

  constructor(within = tmpdir()) {
    mkdirSync(within, { recursive: true });
    this.folder = mkdtempSync(join(within, 'splitbrain-'));
  }

  /** Runs the command to completion, in this process unless it reads standard input. */
  async run(argv: readonly string[], options: Surroundings = {}): Promise<Done> {
    if (argv.includes('-')) return this.spawn(argv, options);
    const done = { stdout: '', stderr: '' };
    const tty = options.columns === undefined ? {} : { isTTY: true, columns: options.columns };
    const terminal = terminalOf({
      stdout: { write: (text) => void (done.stdout += text) },
      stderr: { ...tty, write: (text) => void (done.stderr += text) },
      env: { ...environment(), ...options.env },
    });
    const before = process.cwd();
    process.chdir(this.folder);
    try {
      const pool = await sharedPool((text) => (done.stderr += text), options.ignoresWarnings);
      const interrupt = new AbortController();
      const progress = (text: string): void => {
        if (options.interruptAt?.test(text) === true) interrupt.abort();
        // Progress is not logged to a pipe, because those lines depend on the speed of the machine.
        terminal.progress(text);
      };
      const context = { terminal: { ...terminal, progress }, pool, signal: interrupt.signal };
      const status = await execute(argv, context).catch((error: unknown) => report(error, terminal));
      return { status, stdout: done.stdout, stderr: withoutProgress(done.stderr) };
    } finally {
      process.chdir(before);
    }
  }

  /** Runs the command to completion in a separate process. */
  spawn(argv: readonly string[], options: Surroundings = {}): Done {
    const { status, stdout, stderr } = spawnSync(process.execPath, [bin, ...argv], {
      cwd: this.folder,
      encoding: 'utf8',
      input: options.input ?? '',
      env: { ...environment(), ...options.env },
      maxBuffer: 1e9,
      timeout: 300_000,
    });
    return { status, stdout, stderr: withoutProgress(stderr) };
  }

  /** Checks that the command is rejected (status 2, no stdout, no stack trace), and returns its error message. */
  async refusal(argv: readonly string[], options: Surroundings = {}): Promise<string> {
    const { status, stdout, stderr } = await this.run(argv, options);
    expect([status, stdout]).toEqual([2, '']);
    expect(stderr).not.toMatch(/\n\s+at /);
    return stderr;
  }

  /** Runs the command without waiting for it. */
  start(argv: readonly string[], env: Readonly<Record<string, string>> = {}): ChildProcess {
    return spawn(process.execPath, [bin, ...argv], { cwd: this.folder, env: { ...environment(), ...env } });
  }

  /**
   * Runs the command in a separate process, which gets a signal as soon as it is ready.
   *
   * @param ready matches a status line, or another event of `signal-when-ready.js`
   */
  interrupted(
    argv: readonly string[],
    ready: RegExp,
    signal: NodeJS.Signals = 'SIGINT',
    env: Readonly<Record<string, string>> = {},
  ): Promise<Done> {
    const child = this.start(argv, {
      ...env,
      NODE_OPTIONS: `--import ${new URL('signal-when-ready.js', import.meta.url).href}`,
      SPLITBRAIN_TEST_SIGNAL: JSON.stringify({ signal, ready: ready.source }),
    });
    onTestFinished(() => void child.kill('SIGKILL'));
    return ended(child);
  }

  path(file: string): string {
    return join(this.folder, file);
  }

  write(file: string, text: string | Uint8Array): string {
    mkdirSync(dirname(this.path(file)), { recursive: true });
    writeFileSync(this.path(file), text);
    return file;
  }

  remove(): Promise<void> {
    // A test that has timed out may still be in the folder, and later test files share this process.
    if (process.cwd() === this.folder) process.chdir(ROOT);
    return rm(this.folder, { recursive: true, force: true });
  }
}

/** Returns the environment without the variables that would change the command's output. */
function environment(): NodeJS.ProcessEnv {
  const { FORCE_COLOR: _, NO_COLOR: __, SPLITBRAIN_HANG_MS: ___, ...rest } = process.env;
  return rest;
}

/** Waits for a child process and collects its output. */
export async function ended(child: ChildProcess): Promise<Done> {
  let stdout = '';
  let stderr = '';
  child.stdout?.on('data', (piece: Buffer) => (stdout += piece.toString()));
  child.stderr?.on('data', (piece: Buffer) => (stderr += piece.toString()));
  const status = await new Promise<number | null>((resolve) => child.once('close', resolve));
  return { status, stdout, stderr: withoutProgress(stderr) };
}

/** Returns the source of a one-file protocol and scenario, into which a test can insert faulty handlers. */
export function toyScenario(change: {
  readonly onMessage?: string;
  readonly onTimer?: string;
  readonly outside?: string;
  readonly more?: string;
  /** Additional scenario fields. */
  readonly world?: string;
}): string {
  return `import { defineProtocol, invariant } from 'splitbrain';
import { defineScenario } from 'splitbrain/scenarios';
${change.outside ?? ''}
const toy = defineProtocol<any>({
  name: 'toy',
  source: 'a test',
  durable: () => ({ seen: 0 }),
  volatile: () => ({ last: 0 }),
  onStart(node: any) { node.setTimer('tick', 10000); },
  onMessage: { Ping(node: any, message: any, from: any) { ${change.onMessage ?? 'node.durable.seen++;'} } },
  onTimer: { tick(node: any) { ${change.onTimer ?? ''} node.setTimer('tick', 10000); node.broadcast({ type: 'Ping', value: { n: node.durable.seen } }); } },
  onRequest: {},
  ${change.more ?? ''}
} as any);
export const scenario = defineScenario({ protocol: toy, name: 'toy', summary: 'Pings go round.', nodes: 3, until: '200ms', ${change.world ?? ''} });
`;
}
