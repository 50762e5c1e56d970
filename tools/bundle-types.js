// Writes the published declarations. The compiler writes one file per source into `dist/declarations/`. Those that the
// entry points reach are then bundled into `dist/types/`, where shared types are declared once, in `chunks/`.

import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'rolldown';
import { dts } from 'rolldown-plugin-dts';

const root = fileURLToPath(new URL('../', import.meta.url));
const declarations = join(root, 'dist/declarations');
const ENTRY = /^(host\/api\/[^/]+|protocols\/[^/]+\/protocol)\.d\.ts$/;
const EXPORT_STATEMENT = /^export (type )?(?:\*|\{((?:\/\*\*[^]*?\*\/|[^}/])*)\})(?: from '(\..*)\.js')?;/gm;
const EXPORT_ITEM = /(\/\*\*[^]*?\*\/)?\s*(type )?([\w$]+)(?: as ([\w$]+))?/g;

/**
 * Returns what the export lists of a module, and of those that it re-exports, say about each name.
 * @param {string} file
 * @returns {Map<string, { comment: string | undefined, isTypeOnly: boolean }>}
 */
function listedExports(file) {
  /** @type {ReturnType<typeof listedExports>} */
  const found = new Map();
  for (const [, allTypes, list, path] of readFileSync(file, 'utf8').matchAll(EXPORT_STATEMENT)) {
    const inner = path === undefined ? undefined : listedExports(join(dirname(file), `${path}.d.ts`));
    const items = list ?? [...(inner?.keys() ?? [])].join();
    for (const [, comment, type, own = '', name = own] of items.matchAll(EXPORT_ITEM)) {
      const inherited = inner?.get(own);
      const isTypeOnly = (allTypes ?? type) !== undefined || inherited?.isTypeOnly === true;
      found.set(name, { comment: comment ?? inherited?.comment, isTypeOnly });
    }
  }
  return found;
}

/**
 * The bundler writes a new export list for each entry point, which lacks the comments and the `type` modifiers of the
 * original lists. Without its modifier, a class that is only a type would seem to exist at run time.
 * @type {import('rolldown').Plugin}
 */
const restoreExportLists = {
  name: 'restore-export-lists',
  generateBundle(_, files) {
    for (const file of Object.values(files)) {
      if (file.type !== 'chunk' || !file.isEntry) continue;
      const listed = listedExports(join(declarations, file.fileName.replace(/^api/, 'host/api')));
      file.code = file.code.replace(/(?<=^export \{ ).*(?= \};$)/m, (list) =>
        [...list.matchAll(EXPORT_ITEM)]
          .map(([, , type, own = '', name = own]) => {
            const { comment, isTypeOnly } = listed.get(name) ?? { isTypeOnly: type !== undefined };
            return `${comment ? `\n${comment}\n` : ''}${isTypeOnly ? 'type ' : ''}${own === name ? name : `${own} as ${name}`}`;
          })
          .join(', '),
      );
    }
  },
};

for (const folder of [declarations, join(root, 'dist/types')]) rmSync(folder, { recursive: true, force: true });
const compiler = ['node_modules/typescript-native/bin/tsc', '--project', 'tsconfig.declarations.json'];
execFileSync(process.execPath, compiler, { cwd: root, stdio: 'inherit' });
const entries = readdirSync(declarations, { recursive: true, encoding: 'utf8' })
  .map((file) => file.replaceAll('\\', '/'))
  .filter((file) => ENTRY.test(file));
await build({
  cwd: root,
  input: Object.fromEntries(
    entries.map((file) => [file.slice(0, -'.ts'.length).replace(/^host\//, ''), join(declarations, file)]),
  ),
  // The code of zod is bundled, so users do not install it, and its types must be bundled too.
  external: (id) => !id.startsWith('.') && !isAbsolute(id) && id !== 'zod',
  plugins: [dts({ dtsOnly: true, tsconfig: false }), restoreExportLists],
  logLevel: 'warn',
  // The plugin cannot read the types of zod's translations, which no published type uses.
  onLog(level, log, report) {
    if (!/zod.v4.locales/.test(log.message)) report(level, log);
  },
  checks: { bundlerTimings: false },
  output: {
    dir: 'dist/types',
    chunkFileNames: 'chunks/[name]-[hash].js',
    minifyInternalExports: false,
    codeSplitting: { groups: [{ name: 'engine.d', test: /declarations[\\/](engine|protocols[\\/]parts)[\\/]/ }] },
  },
});
