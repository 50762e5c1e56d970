// Usage: node run-examples.js FOLDER. Runs the modules listed in FOLDER/examples.json in order, and writes their output
// and any mismatched values to FOLDER/outcomes.json.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { format, inspect, isDeepStrictEqual } from 'node:util';

const folder = process.argv[2] ?? '.';
/** @type {string[]} */
const files = JSON.parse(readFileSync(join(folder, 'examples.json'), 'utf8'));
/** @type {Record<string, import('./reader-project.js').Outcome>} */
const outcomes = {};

/** @param {string} text */
function valueOf(text) {
  try {
    return { value: /** @type {unknown} */ (new Function(`return (${text});`)()) };
  } catch {
    return null;
  }
}

for (const file of files) {
  /** @type {{ line: number, message: string }[]} */
  const findings = [];
  let scenarios = 0;
  let printed = '';
  console.log = (...values) => void (printed += `${format(...values)}\n`);
  Object.assign(globalThis, {
    /** @type {(line: number, actual: unknown, text: string | null) => unknown} */
    shown(line, actual, text) {
      const expected = text === null ? null : valueOf(text);
      if (text === null) findings.push({ line, message: 'no value ends in this line' });
      else if (expected === null) findings.push({ line, message: `cannot parse ${text} as a value` });
      else if (!isDeepStrictEqual(actual, expected.value)) {
        findings.push({ line, message: `got ${inspect(actual)}, but the document says ${text}` });
      }
      return actual;
    },
  });
  try {
    const exported = /** @type {object} */ (await import(pathToFileURL(join(folder, file)).href));
    scenarios = Object.values(exported).filter((value) => value?.kind === 'scenario').length;
  } catch (error) {
    findings.push({ line: 0, message: `throws ${format(error)}` });
  }
  outcomes[file] = { findings, printed, scenarios };
}
writeFileSync(join(folder, 'outcomes.json'), JSON.stringify(outcomes));
