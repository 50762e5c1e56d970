import type { Options, Transform } from 'sucrase';
import { INLINE_MAP } from '../../process/source-positions.js';
import { library } from '../libraries.js';
import { syntaxFailure } from '../load-failure.js';
import { missingCompiler } from './compiler.js';
import { syntaxForTsc } from './syntax-for-tsc.js';
import type { CompilerOptions } from './tsconfig.js';

export interface ModuleFormat {
  /** True if the file is certainly an ES module. */
  readonly isModule: boolean;
  /** True if its imports and exports become CommonJS. */
  readonly isConverted: boolean;
}

/**
 * Compiles a file as tsc would, in a project that does not have tsc. The output ends with a source map.
 *
 * @throws LoadFailure for a syntax error, and for syntax that only tsc compiles
 */
export function compileWithSucrase(file: string, text: string, options: CompilerOptions, format: ModuleFormat): string {
  const [found] = syntaxForTsc(file, text);
  if (found !== undefined) throw missingCompiler(found.syntax, { file, line: found.line });
  const transforms: Transform[] = ['typescript'];
  if (file.endsWith('x')) transforms.push('jsx');
  if (format.isConverted) transforms.push('imports');
  const assignsFields = !options.useDefineForClassFields && /\bclass\b/.test(text);
  try {
    const { code, sourceMap } = library('sucrase').transform(text, {
      transforms,
      ...jsxOptions(options),
      disableESTransforms: !assignsFields,
      keepUnusedImports: options.verbatimModuleSyntax === true,
      preserveDynamicImport: /^node/i.test(options.module ?? ''),
      enableLegacyTypeScriptModuleInterop: options.esModuleInterop === false,
      injectCreateRequireForImportRequire: format.isModule,
      filePath: file,
      sourceMapOptions: { compiledFilename: file },
    });
    return `${code}\n${INLINE_MAP}${Buffer.from(JSON.stringify(sourceMap)).toString('base64')}`;
  } catch (error) {
    const { message, loc } = error as SyntaxError & { readonly loc?: { line: number; column: number } };
    const what = message.replace(`Error transforming ${file}: `, '').replace(/ \(\d+:\d+\)$/, '');
    throw syntaxFailure(what, { file, line: loc?.line, column: loc?.column });
  }
}

function jsxOptions({ jsx = '', jsxFactory, jsxFragmentFactory, jsxImportSource }: CompilerOptions): Partial<Options> {
  const isAutomatic = /^react-jsx/i.test(jsx) || (!/^react$/i.test(jsx) && jsxFactory === undefined);
  return {
    jsxRuntime: isAutomatic ? 'automatic' : 'classic',
    production: !/^react-jsxdev$/i.test(jsx),
    ...(jsxFactory !== undefined && { jsxPragma: jsxFactory }),
    ...(jsxFragmentFactory !== undefined && { jsxFragmentPragma: jsxFragmentFactory }),
    ...(jsxImportSource !== undefined && { jsxImportSource }),
  };
}
