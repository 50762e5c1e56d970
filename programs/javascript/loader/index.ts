// The parts of the loader that the host uses as a library, for a user's scenario files.

export { forgetFiles } from './file-cache.js';
export { library } from './libraries.js';
export { unlessFailed } from './load-failure.js';
export type { Mode } from './package-maps.js';
export { resolveModule } from './resolve-module.js';
export { POWER, powerOperator, rewritePowers, type PowerOperator } from './rewrite-powers.js';
export { isTypeScript, packageFolders } from './source-files.js';
export { forEachChild, parse } from './syntax-tree.js';
export { compilationBeyondTypes, compileBeyondTypes } from './typescript/beyond-types.js';
export { aliasedPaths } from './typescript/tsconfig.js';
