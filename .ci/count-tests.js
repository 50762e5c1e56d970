// Reads vitest's JSON reports.
//
//   node .ci/count-tests.js REPORT               prints `passed failed`, and the skipped tests on standard error
//   node .ci/count-tests.js --slowest N REPORT…  prints the N files that took longest
//
// A skipped test counts as a failure, unless it is optional (tests/optional.ts).

import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { parseArgs } from 'node:util';

const { values, positionals } = parseArgs({ allowPositionals: true, options: { slowest: { type: 'string' } } });
const files = positionals.flatMap((path) => JSON.parse(readFileSync(path, 'utf8')).testResults);

function printSlowest(count) {
  const seconds = ({ startTime, endTime }) => (endTime - startTime) / 1_000;
  for (const file of files.toSorted((a, b) => seconds(b) - seconds(a)).slice(0, count))
    console.log(`${seconds(file).toFixed(0).padStart(4)} s  ${relative('.', file.name)}`);
}

function printTotals() {
  let passed = 0;
  let failed = 0;
  for (const file of files) {
    const tests = file.assertionResults;
    // A file can fail outside its tests, as when it cannot load.
    if (file.status === 'failed' && !tests.some(({ status }) => status === 'failed')) failed++;
    for (const { status, fullName, meta } of tests) {
      const test = `${relative('.', file.name)} > ${fullName}`;
      if (status === 'passed') passed++;
      else if (status === 'failed') failed++;
      else if (meta.needs !== undefined) console.error(`skipped without ${meta.needs}: ${test}`);
      else {
        console.error(`FAILED, because it was skipped: ${test}`);
        failed++;
      }
    }
  }
  console.log(`${passed} ${failed}`);
}

if (values.slowest === undefined) printTotals();
else printSlowest(Number(values.slowest));
