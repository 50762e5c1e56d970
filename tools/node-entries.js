// Writes the files that the package's `node` condition names. Each has the exports of a public module, which it takes
// from the main realm if a test runner has loaded it in another; see api/realms/from-main-realm.ts.

import { writeFileSync } from 'node:fs';
import { posix } from 'node:path';
import { build } from 'rolldown';

const PUBLIC_MODULE = /^(api\/(?!vitest)|protocols\/)/;

/**
 * Writes `x.node.js` and `x.node.cjs` next to each public module `x.js`.
 *
 * @param {import('rolldown').RolldownOutput['output']} files
 * @param {string} root
 */
export async function writeNodeEntries(files, root) {
  await build({
    cwd: root,
    input: 'api/realms/from-main-realm.ts',
    platform: 'node',
    output: { file: 'dist/realms/from-main-realm.cjs', format: 'cjs' },
  });
  for (const file of files) {
    if (file.type !== 'chunk' || !PUBLIC_MODULE.test(file.fileName)) continue;
    const { dir, base, name } = posix.parse(file.fileName);
    const helper = posix.relative(dir, 'realms/from-main-realm');
    const call = `fromMainRealm('${file.fileName}')`;
    const write = (/** @type {string} */ extension, /** @type {string[]} */ ...lines) =>
      writeFileSync(`${root}dist/${dir}/${name}.node.${extension}`, `${lines.join('\n')}\n`);
    write(
      'js',
      `import * as own from './${base}';`,
      `import { fromMainRealm } from '${helper}.js';`,
      `export const { ${file.exports.join(', ')} } = ${call} ?? own;`,
    );
    write('cjs', `module.exports = require('${helper}.cjs').${call} ?? require('./${base}');`);
  }
}
