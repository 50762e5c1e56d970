import { posix } from 'node:path';
import type { TransformOptions } from 'jiti';
import { posixPath } from '../../../base/node/native-paths.js';
import { isInPackage } from '../../../base/stack-frames.js';
import {
  aliasedPaths,
  compilationBeyondTypes,
  compileBeyondTypes,
  isTypeScript,
  resolveModule,
  unlessFailed,
} from '../../../programs/javascript/loader/index.js';
import { typeScriptSourceOf } from './typescript-source.js';

interface Compiled {
  readonly code: string;
  readonly error?: unknown;
}

type Transform = (input: TransformOptions) => Compiled;

/** An import in jiti's output. Splitbrain's own modules are never aliases. */
const IMPORT = /\b(jitiImport|require)\((["'])(?!\/|splitbrain\b)([^"'\n]+)\2\)/g;

/**
 * Adapts jiti's compiler, so that a TypeScript file means what it means to tsc with the nearest `tsconfig.json`. By
 * itself, jiti knows only experimental decorators, and ignores that file.
 *
 * @param cached returns the result for a key, which has everything on which the result depends
 */
export function likeTsc(
  compile: Transform,
  cached: (key: string, compute: () => Compiled) => Compiled = (_, compute) => compute(),
): Transform {
  return (input) => {
    const { filename = '', source } = input;
    const file = posixPath(filename);
    if (!isTypeScript(file)) return cached(JSON.stringify(input), () => compile(input));
    const compilation = compilationBeyondTypes(file, source);
    const output = cached(JSON.stringify([input, compilation]), () => {
      // Babel reports a syntax error, as it does in every other file.
      const emitted = compilation && unlessFailed(() => compileBeyondTypes(file, source, compilation));
      return compile(emitted === undefined ? input : { ...input, source: emitted, ts: false });
    });
    return { ...output, code: withResolvedImports(file, output.code) };
  };
}

/** Replaces each import that jiti might resolve to another file than tsc does with the relative path of tsc's file. */
function withResolvedImports(file: string, code: string): string {
  const folder = posix.dirname(file);
  return code.replace(IMPORT, (call, load: string, _quote, specifier: string) => {
    const aliased = specifier.startsWith('.') ? undefined : aliasTarget(specifier, file);
    const path = specifier.startsWith('.') ? posix.join(folder, specifier) : aliased;
    const target = path === undefined ? undefined : (typeScriptSourceOf(path) ?? aliased);
    return target === undefined ? call : `${load}(${JSON.stringify(relativeImport(folder, target))})`;
  });
}

/** Returns the user's file to which `paths` or `baseUrl` resolves an import. */
function aliasTarget(specifier: string, file: string): string | undefined {
  const target = unlessFailed(() =>
    aliasedPaths(specifier, file).length === 0 ? undefined : resolveModule(specifier, file, 'import'),
  );
  return target === undefined || target.startsWith('node:') || isInPackage({ file: target }) ? undefined : target;
}

function relativeImport(folder: string, target: string): string {
  const path = posix.relative(folder, target);
  return path.startsWith('../') ? path : `./${path}`;
}
