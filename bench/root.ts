import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The folder with `package.json`; this file runs from `dist/bench`. */
export const ROOT = dirname(dirname(dirname(fileURLToPath(import.meta.url))));
