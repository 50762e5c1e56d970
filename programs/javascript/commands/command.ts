import { isAbsolute, posix, relative, resolve, sep } from 'node:path';
import { nativePath, posixPath } from '../../../base/node/native-paths.js';
import { WORKING_DIRECTORY } from '../fs/project-image.js';

export type Variables = Readonly<Record<string, string>>;

/** The descriptors of the shell to which a command's standard output and standard error go. Null is `/dev/null`. */
export type Outputs = Readonly<Record<1 | 2, 1 | 2 | null>>;

/** The state that a command inherits from its shell. */
export interface CommandContext {
  /** The real folder that `/data` shows. */
  readonly project: string;
  /** The working directory on the simulated disk. */
  readonly cwd: string;
  readonly env: Variables;
  readonly outputs: Outputs;
  /** True if no command can follow, so that this one takes over the shell's process. */
  readonly isLast: boolean;
  /** True if the command is expected to exit, because it comes before `&&` or is a `pre` script. */
  readonly isAwaited?: boolean;
  /** The scenario's folder, for a command that is written in the scenario itself. */
  readonly base?: string | undefined;
  /** The flags of the tools that have led to the command which could matter, but have no effect, such as `npx --call`. */
  readonly ignoredFlags?: readonly string[];
  /** The names of the package scripts that have led to the command, outermost first. */
  readonly scripts: readonly string[];
}

export type Place = Pick<CommandContext, 'project' | 'cwd'>;

export function withIgnoredFlags(context: CommandContext, tool: string, flags: readonly string[]): CommandContext {
  return { ...context, ignoredFlags: [...(context.ignoredFlags ?? []), ...flags.map((flag) => `${tool} ${flag}`)] };
}

/** Quotes a word for a command line. */
export function quote(word: string): string {
  return `'${word.replaceAll("'", `'\\''`)}'`;
}

/** Returns the path on the real disk that a command means. */
export function sourcePath({ project, cwd }: Place, path = '.'): string {
  const real = (one: string): string =>
    isWithin(one, WORKING_DIRECTORY) && !isWithin(one, project)
      ? project + one.slice(WORKING_DIRECTORY.length)
      : nativePath(one);
  return resolve(real(cwd), real(path));
}

/** Returns the path under which a process sees a real folder. */
export function simulatedPath({ project }: Place, folder: string): string {
  return isWithin(folder, project)
    ? posix.join(WORKING_DIRECTORY, ...relative(project, folder).split(sep))
    : posixPath(folder);
}

function isWithin(path: string, folder: string): boolean {
  return isAbsolute(path) && !/^\.\.([/\\]|$)/.test(relative(folder, path));
}
