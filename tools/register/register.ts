// `npm run register` updates every file that lists the protocols, the scenarios or the kinds of fault.
// tests/tidy/register.test.ts fails if one of them is out of date.

import { spawnSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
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

/** Returns the protocols that have no page in the API reference. */
export async function missingFromReference(): Promise<string[]> {
  const { protocols } = await import('../../protocols/built-in.js');
  const names = protocols.map(({ name }) => name);
  return names.filter((name) => !existsSync(`${root}docs/reference/api/protocols.${name}.protocol.md`));
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  for (const step of Object.values(STEPS)) {
    for (const [path, text] of Object.entries(await step())) {
      if (text === currentText(path)) continue;
      writeFileSync(root + path, text);
      process.stdout.write(`updated ${path}\n`);
    }
  }
  // Typedoc takes a minute, so it runs only for a new protocol. After other changes, use `npm run docs`.
  if ((await missingFromReference()).length > 0) {
    process.stdout.write('updating docs/reference/api\n');
    const typedoc = spawnSync(process.execPath, ['node_modules/typedoc/bin/typedoc'], { cwd: root, stdio: 'inherit' });
    process.exitCode = typedoc.status ?? 1;
  }
}
