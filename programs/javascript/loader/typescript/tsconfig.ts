import { dirname, join, resolve } from 'node:path';
import { cachedByPath } from '../file-cache.js';
import { kindOf, packageFolders, parseJson, sourceText } from '../source-files.js';
import { nativePath, posixPath } from '../../../../base/node/native-paths.js';

/** The options of `tsconfig.json`. Only those that splitbrain reads are listed, and their paths are absolute. */
export interface CompilerOptions {
  readonly configFile?: string;
  readonly module?: string;
  readonly esModuleInterop?: boolean;
  readonly experimentalDecorators?: boolean;
  readonly emitDecoratorMetadata?: boolean;
  readonly isolatedModules?: boolean;
  readonly verbatimModuleSyntax?: boolean;
  readonly jsx?: string;
  readonly jsxFactory?: string;
  readonly jsxFragmentFactory?: string;
  readonly jsxImportSource?: string;
  readonly baseUrl?: string;
  readonly paths?: Readonly<Record<string, readonly string[]>>;
  /** The folder of the file that sets `paths`. */
  readonly pathsFolder?: string;
  readonly outDir?: string;
  readonly target?: string;
  readonly useDefineForClassFields?: boolean;
  /** `ts-node.compilerOptions` as written, which tsc does not read. The other fields already include them. */
  readonly ofTsNode?: CompilerOptions;
}

const STRING = String.raw`("(?:[^"\\]|\\.)*")`;
const COMMENT = new RegExp(String.raw`${STRING}|//.*|/\*[^]*?\*/`, 'g');
const TRAILING_COMMA = new RegExp(String.raw`${STRING}|,(?=\s*[\]}])`, 'g');

/** Lists the programs' paths that `paths` and `baseUrl` offer for a specifier such as `@/db`, best first. */
export function aliasedPaths(specifier: string, importer: string): string[] {
  return aliasesIn(optionsIn(dirname(nativePath(importer))), specifier).map(posixPath);
}

function aliasesIn({ baseUrl, paths = {}, pathsFolder = '' }: CompilerOptions, specifier: string): string[] {
  const [best] = Object.keys(paths)
    .map((pattern) => ({ pattern, parts: pattern.split('*') as [string, string?] }))
    .filter(({ parts: [before, after] }) =>
      after === undefined ? specifier === before : specifier.startsWith(before) && specifier.endsWith(after),
    )
    .sort((a, b) => b.parts[0].length - a.parts[0].length || a.parts.length - b.parts.length);
  if (best === undefined) return baseUrl === undefined ? [] : [join(baseUrl, specifier)];
  const [before, after = ''] = best.parts;
  const matched = specifier.slice(before.length, specifier.length - after.length);
  return paths[best.pattern]!.map((target) =>
    resolve(
      baseUrl ?? pathsFolder,
      target.replace('*', () => matched),
    ),
  );
}

/**
 * Returns the options of the nearest `tsconfig.json`, and of the files that it extends. As in ts-node, those under
 * `ts-node` override all others, even if they are inherited.
 */
export const optionsIn: (folder: string) => CompilerOptions = cachedByPath((folder) => {
  const file = join(folder, 'tsconfig.json');
  if (kindOf(file) !== 'file') return dirname(folder) === folder ? {} : optionsIn(dirname(folder));
  const options = readOptions(file, []);
  // ts-node writes no files, so a build's output stays where tsc puts it.
  const { outDir: _, ...overrides } = options.ofTsNode ?? {};
  return { ...options, ...withAbsolutePaths(overrides, folder), configFile: file };
});

/** @param children the files that extend this one, to end a cycle */
function readOptions(file: string, children: readonly string[]): CompilerOptions {
  const blank = (match: string, string?: string): string => string ?? match.replace(/./g, ' ');
  const text = sourceText(file).replace(COMMENT, blank).replace(TRAILING_COMMA, blank);
  const config = parseJson(file, text.trim() === '' ? '{}' : text) as {
    extends?: string | string[];
    compilerOptions?: CompilerOptions;
    'ts-node'?: { compilerOptions?: CompilerOptions | null } | null;
  } | null;
  const folder = dirname(file);
  const parents = [config?.extends ?? []].flat().flatMap((name) => extendedFile(name, folder) ?? []);
  const ofTsNode = config?.['ts-node']?.compilerOptions;
  return Object.assign(
    {},
    ...parents.filter((parent) => !children.includes(parent)).map((parent) => readOptions(parent, [...children, file])),
    withAbsolutePaths(config?.compilerOptions ?? {}, folder),
    ofTsNode && { ofTsNode },
  ) as CompilerOptions;
}

function withAbsolutePaths(options: CompilerOptions, folder: string): CompilerOptions {
  const { baseUrl, outDir, paths } = options;
  return {
    ...options,
    ...(baseUrl !== undefined && { baseUrl: resolve(folder, baseUrl) }),
    ...(typeof outDir === 'string' && { outDir: resolve(folder, outDir) }),
    ...(paths !== undefined && { pathsFolder: folder }),
  };
}

function extendedFile(name: string, folder: string): string | undefined {
  return [folder, ...packageFolders(folder)]
    .flatMap((base) => ['', '.json', '/tsconfig.json'].map((ending) => resolve(base, name + ending)))
    .find((file) => kindOf(file) === 'file');
}
