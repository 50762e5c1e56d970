import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

export const root = fileURLToPath(new URL('../../', import.meta.url));

/** The wanted contents of files, by their paths in the checkout. */
export type Files = Readonly<Record<string, string>>;

/** Returns the contents of a file in the checkout, or an empty string if the file does not exist. */
export function currentText(path: string): string {
  return existsSync(root + path) ? readFileSync(root + path, 'utf8') : '';
}
