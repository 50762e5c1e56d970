import type { Buffer } from 'node:buffer';
import { posix } from 'node:path';
import { BASH } from '../../shell/dialects.js';
import { Directory } from '../../system/fs/inodes.js';
import { quote, type CommandContext } from '../commands/command.js';
import { hostFiles } from '../commands/line-files.js';
import { contextOf } from '../commands/run-command.js';
import { isCommand, runLine, type Execution, type CommandLineShell } from '../commands/run-line.js';
import { Descriptors } from '../fs/descriptors.js';
import { invalidType, invalidValue } from '../globals/node-error.js';
import { systemError } from '../net/system-errors.js';
import { noteIgnoredOptions } from '../process/ignored-options.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { DISCARD, Pipe, stdioOf, type Sink, type Stdio } from './stdio.js';
import { survey } from '../../system/survey.js';
import { pathOfUrl } from '../../../base/node/native-paths.js';

export const BUFFER_BYTES_DEFAULT = 1024 * 1024;

/** The options of all functions of `node:child_process`. */
export interface SpawnOptions {
  readonly cwd?: string | URL | undefined;
  readonly env?: NodeJS.ProcessEnv;
  readonly shell?: boolean | string;
  readonly stdio?: string | readonly unknown[] | undefined;
  readonly serialization?: string;
  readonly timeout?: number;
  readonly killSignal?: string | number;
  readonly signal?: AbortSignal;
  readonly encoding?: string | null;
  readonly maxBuffer?: number;
  readonly input?: string | Buffer;
  readonly uid?: number;
  readonly gid?: number;
  readonly argv0?: string;
  readonly silent?: boolean;
  readonly execPath?: string;
  readonly execArgv?: readonly string[];
}

/** Sorts the optional arguments that follow the file. */
export function optionalArguments(rest: readonly unknown[]) {
  return {
    args: Array.isArray(rest[0]) ? rest[0].map(String) : [],
    options: (rest.find((one) => one && typeof one === 'object' && !Array.isArray(one)) ?? {}) as SpawnOptions,
    callback: rest.find((one) => typeof one === 'function') as ((...results: unknown[]) => void) | undefined,
  };
}

/** A validated request to start a child. */
export class SpawnRequest {
  /** The command as error messages show it. */
  readonly command: string;
  readonly argv: readonly [string, ...string[]];
  /** The entries of the `stdio` option, of which there are at least three. */
  readonly streams: readonly unknown[];
  private readonly context: CommandContext;

  constructor(
    readonly parent: SimulatedProcess,
    file: unknown,
    args: readonly string[],
    readonly options: SpawnOptions,
  ) {
    if (typeof file !== 'string') throw invalidType('file', 'of type string', file);
    if (file === '') throw invalidValue('file', 'cannot be empty', file);
    this.command = [file, ...args].join(' ');
    const inherited = contextOf(parent);
    const isBash = /(^|\/)bash$/.test(String(options.shell));
    this.argv = options.shell ? [isBash ? '/bin/bash' : '/bin/sh', '-c', this.command] : [file, ...args];
    const { cwd, stdio, uid, gid, argv0 } = options;
    const isOtherShell = typeof options.shell === 'string' && !/(^|\/)(ba)?sh$/.test(options.shell);
    noteIgnoredOptions(parent, 'a child process', { uid, gid, argv0, shell: isOtherShell });
    const env: Record<string, string> = {};
    const given = options.env ?? inherited.env;
    // Node includes inherited properties.
    for (const name in given) if (given[name] !== undefined) env[name] = String(given[name] as unknown);
    const path = cwd instanceof URL ? pathOfUrl(cwd) : (cwd ?? '');
    this.context = { ...inherited, env, cwd: posix.resolve(inherited.cwd, path) };
    const list = typeof stdio === 'string' ? [stdio, stdio, stdio] : (stdio ?? []);
    const standard = [0, 1, 2].map((fd) => (list[fd] === 'overlapped' ? 'pipe' : (list[fd] ?? 'pipe')));
    this.streams = [...standard, ...list.slice(3)];
  }

  /** Returns the error for an executable or a working directory that does not exist. */
  whyMissing(call: string): Error | undefined {
    const { parent, context, argv, options } = this;
    const isFound = isCommand(argv[0], context) || this.isExcused();
    if (!isFound) this.report(`${argv[0]}: command not found`);
    else if (!options.cwd || new Descriptors(parent).paths.probe(context.cwd) instanceof Directory) return undefined;
    return this.error('ENOENT', call);
  }

  error(code: string, call: string): Error {
    const [path, ...spawnargs] = this.argv;
    return Object.assign(systemError(code, `${call} ${path}`), { path, spawnargs });
  }

  /** @param caller the process that makes the shell's system calls */
  execute(caller: SimulatedProcess, print: CommandLineShell['print']): Execution {
    return runLine(
      this.argv.map(quote).join(' '),
      this.context,
      {
        print,
        filesAt: (place) => hostFiles(caller, place),
        fail: ({ message, status }, { outputs }) => {
          if (this.isExcused()) return 0;
          this.report(message);
          print(outputs[2], `sh: ${message}\n`);
          return status;
        },
      },
      BASH,
    );
  }

  /** @param piped the streams for the entries that are `pipe` */
  stdio(piped: Stdio): Stdio {
    const { parent, streams } = this;
    const inherited = parent.main.local(stdioOf);
    const refusal = (): Error =>
      parent.refuse(
        'this stdio option of a child process',
        'use pipe, inherit or ignore for the three standard streams',
      );
    if (streams.slice(3).some((one) => one && one !== 'ipc' && one !== 'ignore')) throw refusal();
    return streams.slice(0, 3).map((stream, index): Sink | null => {
      if (stream === 'pipe') return piped[index]!;
      if (stream === 'ignore' || stream === 'ipc') return index === 0 ? Pipe.holding() : DISCARD;
      const fd: unknown =
        stream === 'inherit' ? index : typeof stream === 'object' ? Reflect.get(stream!, 'fd') : stream;
      if (typeof fd !== 'number' || fd < 0 || (index === 0) !== (fd === 0)) throw refusal();
      if (fd < 3) return inherited[fd]!;
      const file = new Descriptors(parent).get(fd);
      return { write: (bytes, writer) => new Descriptors(writer).writeTo(file, bytes, null) };
    }) as Stdio;
  }

  private get name(): string {
    return posix.basename(this.command.trim().split(/\s/)[0]!);
  }

  private isExcused(): boolean {
    return survey.current?.excuses(this.parent.host, 'executable', this.name) === true;
  }

  private report(problem: string): void {
    this.parent.host.machine.reportNotChecked(`the command ${this.name}`, `it fails on a simulated host (${problem})`);
  }
}
