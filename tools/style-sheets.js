import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';

/**
 * Makes `import style from './page.css?raw'` return the style sheet as a string, as in Vite.
 * @type {import('rolldown').Plugin}
 */
export const styleSheets = {
  name: 'style-sheets-as-text',
  resolveId: {
    filter: { id: /\.css\?raw$/ },
    handler: (source, importer) => resolve(dirname(/** @type {string} */ (importer)), source),
  },
  load: {
    filter: { id: /\.css\?raw$/ },
    handler: (id) => `export default ${JSON.stringify(readFileSync(id.slice(0, -'?raw'.length), 'utf8'))};`,
  },
};
