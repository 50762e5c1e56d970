import { kindOf, parseJson, sourceText } from '../loader/source-files.js';
import { cachedByPath } from '../loader/file-cache.js';
import { quote, sourcePath, type CommandContext } from './command.js';
import { packageAt } from './executables.js';
import type { CommandLine } from './package-scripts.js';

const WITH_VALUE = /^--?(w|watch|e|ext|i|ignore|d|delay|s|signal|x|exec|config)$/;
const WITHOUT_VALUE = /^--?(L|legacy-watch|q|quiet|V|verbose|I|no-stdin|exitcrash|no-update-notifier)$/;

interface Settings {
  readonly exec?: string;
  readonly env?: Readonly<Record<string, string>>;
}

const settingsIn = cachedByPath((file) => (kindOf(file) === 'file' ? parseJson(file, sourceText(file)) : undefined));

/** Returns the command that nodemon supervises. nodemon itself would hide a failure, and wait for an edit. */
export function supervisedCommand(words: readonly string[], context: CommandContext): CommandLine {
  const [rest, args] = [[...words], [] as string[]];
  const flags = new Map<string, string | undefined>();
  for (let word = rest.shift(); word !== undefined && word !== '--'; word = rest.shift()) {
    const [name = '', value] = word.split(/=(.*)/s);
    if (WITH_VALUE.test(name)) flags.set(name, value ?? rest.shift());
    else if (!WITHOUT_VALUE.test(name)) args.push(word);
  }
  const settings = (settingsIn(sourcePath(context, flags.get('--config') ?? 'nodemon.json')) ??
    Reflect.get(packageAt(sourcePath(context)) ?? {}, 'nodemonConfig')) as Settings | undefined;
  const exec = flags.get('--exec') ?? flags.get('-x') ?? settings?.exec;
  if (exec === undefined && args.every((one) => one.startsWith('-'))) args.push('.');
  const runner = args.some((one) => /^[^-].*\.[cm]?tsx?$/.test(one)) ? 'ts-node' : 'node';
  return {
    line: [exec ?? runner, ...[...args, ...rest].map(quote)].join(' '),
    context: { ...context, env: { ...context.env, ...settings?.env }, scripts: [...context.scripts, 'nodemon'] },
  };
}
