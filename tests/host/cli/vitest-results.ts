import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { ONE_PROCESS } from '../api/vitest-flags.js';
import type { Workplace } from './workplace.js';

const VITEST = fileURLToPath(new URL('../../../node_modules/vitest/vitest.mjs', import.meta.url));

/** Runs the test files of a workplace, and returns the result of each. */
export function vitestResults(
  place: Workplace,
): { name: string; message: string; assertionResults: { failureMessages: string[] }[] }[] {
  const report = place.path('vitest-report.json');
  // vitest would otherwise transform the linked package, which takes most of its time.
  place.write('vitest.config.mjs', 'export default { test: { server: { deps: { external: [/[/]dist[/]/] } } } };\n');
  const options = [...ONE_PROCESS, '--reporter=json', `--outputFile=${report}`];
  spawnSync(process.execPath, [VITEST, 'run', ...options], { cwd: place.folder });
  return JSON.parse(readFileSync(report, 'utf8')).testResults;
}
