import { join } from 'node:path';
import { CommandError } from '../../shell/command-error.js';
import { kindOf, manifestIn } from '../loader/source-files.js';
import { shownPath } from '../process/call-site.js';
import { sourcePath, type CommandContext } from './command.js';
import { posixPath } from '../../../base/node/native-paths.js';
import { isHiddenEnvFile, isPrivateEnvFile } from '../fs/private-env.js';

const flagsOf = (names: string): RegExp => new RegExp(`^--?(${names.trim().replace(/\s+/g, '|')})$`);

const WITH_VALUE = flagsOf(`r require import (experimental-)?loader env-file(-if-exists)? e eval p pe print title
  watch-path disable-warning dns-result-order inspect-port unhandled-rejections max-http-header-size`);
/** Flags for memory, diagnostics and TLS, and those that enable a feature which a simulation always has. */
const HARMLESS = flagsOf(`(max|min|initial)-.*(space|heap)-size.* stack-size stack-trace-limit optimize-for-size
  gc-interval expose-gc (no-?)?(lazy|opt) jitless harmony.* v8-pool-size (no-)?enable-source-maps inspect.* trace-.*
  no-warnings (no|pending)-deprecation disable-warning disable-proto watch.* title report-.* heapsnapshot-.*
  (cpu-|heap-)?prof.* perf-.* abort-on-uncaught-exception no-node-snapshot no-addons use-.*-ca openssl-.* tls-.*
  dns-result-order icu-data-dir experimental-(strip-types|sqlite|fetch|websocket|worker|modules)
  experimental-(json-modules|detect-module|require-module|top-level-await|global-webcrypto|import-meta-resolve)`);
/** Flags that a simulation ignores, although they can change what a program does. */
const IGNORED =
  flagsOf(`unhandled-rejections max-http-header-size (no-)?experimental-(?!loader|transform-types).* throw-deprecation
  es-module-specifier-resolution (no-)?network-family-autoselection.* insecure-http-parser`);
/** The module loader runs TypeScript without these packages. */
const TYPESCRIPT_HOOK = /^(tsx|ts-node|esbuild-register|@swc-node\/register)(\/|$)/;
const EXTENSIONS = ['', '.js', '.ts', '.tsx'];

/** The tools that run a file as `node` does, with their own flags that have a value, and those that have none. */
const TS_NODE = [
  flagsOf('P project O compiler-?[oO]ptions compiler I ignore ignore-watch'),
  flagsOf('T transpile-?[oO]nly files esm swc pretty prefer-ts-exts log-error respawn rs clear exit-child poll'),
] as const;
/** The flags of those tools that can change the compiled code, or the file that an import finds. */
const COMPILER_FLAG = flagsOf('P project tsconfig O compiler-?[oO]ptions compiler prefer-ts-exts');
export const NODE_LIKE = new Map<string, readonly RegExp[]>([
  ['node', []],
  ['tsx', [flagsOf('tsconfig include exclude ignore'), flagsOf('no-cache clear-screen')]],
  ...['ts-node', 'ts-node-esm', 'ts-node-transpile-only', 'ts-node-dev'].map((name) => [name, TS_NODE] as const),
]);

/** A call of `node`. */
export interface NodeCall {
  /** The real path of the main module. With `code`, imports are resolved as if the code were in this file. */
  readonly file: string;
  readonly code?: string;
  readonly args: readonly string[];
  readonly execArgv: readonly string[];
  readonly require: readonly string[];
  readonly import: readonly string[];
  readonly loader: readonly string[];
  /** True for tsx or ts-node, also as a flag of `node`. */
  readonly hasTypeScriptHook: boolean;
  /** True for the command `node` without a loader, which runs TypeScript by removing its types. */
  readonly isPlainNode: boolean;
  /** The real paths of the files with variables. */
  readonly envFiles: readonly string[];
  /** Those that the flags name too, but that are private. */
  readonly hiddenEnvFiles: readonly string[];
  /** Each has the name of its tool, as in `node --throw-deprecation`. */
  readonly ignoredFlags: readonly string[];
  readonly context: CommandContext;
}

interface Flag {
  readonly name: string;
  readonly value: string;
  readonly words: readonly string[];
}

/** @throws CommandError if a flag is not supported, or a file does not exist */
export function nodeCall(tool: string, words: readonly string[], context: CommandContext): NodeCall {
  const args = words.slice(tool === 'tsx' && words[0] === 'watch' ? 1 : 0);
  const options = context.env['NODE_OPTIONS']?.match(/("[^"]*"|\S)+/g)?.map((one) => one.replaceAll('"', '')) ?? [];
  const toolFlags: string[] = [];
  const own = takeFlags(args, tool, toolFlags);
  const allFlags = [...takeFlags(options, 'node'), ...own];
  const flags = allFlags.filter(({ value }) => !TYPESCRIPT_HOOK.test(value));
  const values = (...names: string[]): string[] =>
    flags.flatMap(({ name, value }) => (names.includes(name) ? value : []));
  const paths = (...names: string[]): string[] => values(...names).map((path) => sourcePath(context, path));
  // A fresh checkout has no private `.env`, and the scenario takes its place.
  const missing = paths('--env-file').find((path) => kindOf(path) !== 'file' && !isPrivateEnvFile(path));
  if (missing !== undefined)
    throw new CommandError(`there is no file ${shownPath(missing)} for --env-file`, undefined, 9);
  const [printed] = values('-p', '-pe', '--print');
  const code = printed === undefined ? values('-e', '--eval')[0] : `console.log(eval(${JSON.stringify(printed)}))`;
  const envFiles = paths('--env-file', '--env-file-if-exists').filter((path) => kindOf(path) === 'file');
  const hiddenEnvFiles = envFiles.filter((path) => isHiddenEnvFile(posixPath(path), context.env));
  const loader = values('--loader', '--experimental-loader');
  const hasTypeScriptHook = tool !== 'node' || flags.length < allFlags.length;
  return {
    ...(code === undefined
      ? { file: mainFile(tool, args.shift(), context) }
      : { file: sourcePath(context, '[eval]'), code }),
    args,
    execArgv: own.flatMap((flag) => flag.words),
    require: values('-r', '--require').filter((one) => tool === 'node' || one !== 'tsconfig-paths/register'),
    import: values('--import'),
    loader,
    hasTypeScriptHook,
    isPlainNode: !hasTypeScriptHook && loader.length === 0,
    envFiles: envFiles.filter((path) => !hiddenEnvFiles.includes(path)),
    hiddenEnvFiles,
    ignoredFlags: [
      ...(context.ignoredFlags ?? []),
      ...toolFlags.filter((name) => COMPILER_FLAG.test(name)).map((name) => `${tool} ${name}`),
      ...flags.filter(({ name }) => IGNORED.test(name) && !HARMLESS.test(name)).map(({ name }) => `node ${name}`),
    ],
    context,
  };
}

/** Removes the flags from the start of the arguments, and returns those that are meant for Node. */
function takeFlags(args: string[], tool: string, namesForTool: string[] = []): Flag[] {
  const toolFlags = NODE_LIKE.get(tool)!;
  const flags: Flag[] = [];
  while (args[0]?.startsWith('-') === true) {
    const words = args.splice(0, 1);
    if (words[0] === '--') break;
    const [written, inline] = words[0]!.split(/=(.*)/s);
    const name = written!.replaceAll('_', '-');
    if (inline === undefined && (WITH_VALUE.test(name) || toolFlags[0]?.test(name))) {
      if (args.length === 0) throw new CommandError(`the flag ${name} of ${tool} needs a value`, undefined, 9);
      words.push(args.shift()!);
    }
    if (toolFlags.some((known) => known.test(name))) {
      namesForTool.push(name);
      continue;
    }
    if (![WITH_VALUE, HARMLESS, IGNORED].some((known) => known.test(name)))
      throw new CommandError(`the flag ${name} of ${tool} is not supported`, 'write the command without it', 9);
    flags.push({ name, value: inline ?? words[1] ?? '', words });
  }
  return flags;
}

function mainFile(tool: string, written: string | undefined, context: CommandContext): string {
  if (written === undefined) throw new CommandError(`${tool} needs a file to run`, undefined, 9);
  const path = sourcePath(context, written);
  const main = kindOf(path) === 'folder' ? manifestIn(path)?.main : undefined;
  const stems = [
    path,
    ...(typeof main === 'string' ? [join(path, main), join(path, main, 'index')] : []),
    join(path, 'index'),
  ];
  const file = stems.flatMap((stem) => EXTENSIONS.map((end) => stem + end)).find((one) => kindOf(one) === 'file');
  if (file !== undefined) return file;
  throw new CommandError(`there is no file ${shownPath(path) || '.'}`, 'if a build creates it, run the build first', 1);
}
