// Runs each network stack, and compares its digest with the stored one.
//
//   node --import ./tools/register-typescript.js tests/programs/stacks/check-digests.ts [--runs N] [--write] [STACK…]

import { writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { DIGESTS_FILE, stackRunner, STACKS, storedDigests } from './stacks.js';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { runs: { type: 'string', default: '1' }, write: { type: 'boolean' } },
});
const expected = storedDigests();

for (const stack of positionals.length > 0 ? positionals : STACKS) {
  const run = stackRunner(stack);
  const digests = new Set<string>();
  for (let i = 0; i < Number(values.runs); i++) {
    // State that leaks between runs is more likely to show after a different run.
    if (i % 10 === 1) await run({ seed: `other ${i}` });
    const { result, violations } = await run({ executionMode: i % 10 === 2 ? 'recorded' : 'direct' });
    if (violations[0] !== undefined) throw new Error(`${stack}: ${violations[0].message}`);
    digests.add(result.digest);
  }
  const found = [...digests].join(', ');
  if (values.write) expected[stack] = found;
  const isExpected = digests.size === 1 && found === expected[stack];
  console.log(
    `  Node ${process.version}: ${stack.padEnd(8)} ${found}${isExpected ? '' : `, expected ${expected[stack]}`}`,
  );
  if (!isExpected) process.exitCode = 1;
}
if (values.write && process.exitCode !== 1) writeFileSync(DIGESTS_FILE, `${JSON.stringify(expected, null, 2)}\n`);
