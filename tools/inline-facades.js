// The bundler writes a facade, such as `export { t as scenarios } from './raft-x.js'`, for each module that is imported
// both statically and dynamically. Those would be a hundred files. Its own optimization also moves code into the entry
// points, which then export internal names, and whose file names have no hash for the build id.

import { posix } from 'node:path';

const FACADE = /^export \{ ([^}]*) \} from "\.\/([^"]+)";\s*$/;

/**
 * Replaces each dynamic import of a facade with an import of the chunk behind it.
 * @type {import('rolldown').Plugin}
 */
export const inlineFacades = {
  name: 'inline-facades',
  generateBundle(_, files) {
    const chunks = Object.values(files).filter((file) => file.type === 'chunk');
    const imported = new Set(chunks.flatMap(({ imports }) => imports));
    for (const { fileName, code, isEntry } of chunks) {
      const [, list, target] = FACADE.exec(code) ?? [];
      if (list === undefined || isEntry || imported.has(fileName)) continue;
      const fields = list
        .split(', ')
        .map((item) => item.replace(/^(\S+)(?: as (\S+))?$/, (_, own, name = own) => `${name}: chunk.${own}`));
      const replacement = `${target}").then((chunk) => ({ ${fields.join(', ')} }))`;
      for (const importer of chunks.filter(({ dynamicImports }) => dynamicImports.includes(fileName)))
        importer.code = importer.code.replaceAll(`${posix.basename(fileName)}")`, () => replacement);
      delete files[fileName];
    }
  },
};
