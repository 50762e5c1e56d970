import { readFileSync } from 'node:fs';
import { UsageError } from '../../engine/errors.js';

/** The page that every run is shown in. Without a run it shows the catalogue. */
export function pageHtml(): string {
  return builtFile('page.html');
}

/** What the page of a verdict runs in the browser. */
export function verdictProgram(): string {
  return builtFile('verdict.js');
}

function builtFile(name: string): string {
  try {
    return readFileSync(new URL(`../visualizer/${name}`, import.meta.url), 'utf8');
  } catch {
    throw new UsageError('no-page', 'the page has not been built', 'run `npm run build`');
  }
}
