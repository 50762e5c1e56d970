// `npm run register` updates every file that lists the protocols, the scenarios or the kinds of fault.
// tests/tidy/register.test.ts fails if one of them is out of date.

import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { currentText, root, type Files } from './checkout.js';
import { importLists } from './import-lists.js';

/** The import lists come first. Later steps run the project's code, so they are loaded only after the lists are written. */
export const STEPS: Readonly<Record<string, () => Promise<Files>>> = {
  'the import lists': importLists,
  'the JSON Schemas': async () => (await import('./json-schemas.js')).jsonSchemas(),
  'the tables in the manual': async () => (await import('./manual-tables.js')).manualTables(),
  'the digests of planted bugs': async () => (await import('./planted-bug-digests.js')).plantedBugDigestsFile(),
};

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  for (const step of Object.values(STEPS)) {
    for (const [path, text] of Object.entries(await step())) {
      if (text === currentText(path)) continue;
      writeFileSync(root + path, text);
      process.stdout.write(`updated ${path}\n`);
    }
  }
}
