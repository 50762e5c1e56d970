// Replays every golden trace, and checks that the digest equals the recorded one.
//
//   node .ci/replay-golden.js [--counts FILE]

import { execFileSync } from 'node:child_process';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';

const cwd = fileURLToPath(new URL('../', import.meta.url));
const { values } = parseArgs({ options: { counts: { type: 'string' } } });

/** Returns the digest stored in the last line of a trace. */
function recordedDigest(file) {
  const last = JSON.parse(
    readFileSync(cwd + file, 'utf8')
      .trimEnd()
      .split('\n')
      .at(-1),
  );
  return last.digest ?? last.footer.digest;
}

const files = globSync('tests/golden/*.jsonl', { cwd });
if (files.length === 0) throw new Error('expected traces in tests/golden');
// One process replays them all, since starting it takes most of the time.
const replayed = JSON.parse(execFileSync(process.execPath, ['.ci/print-replays.js', ...files], { cwd }));
const problems = files.flatMap((file, i) => {
  const recorded = recordedDigest(file);
  return replayed[i] === recorded ? [] : [`  ✗ ${file}: expected the digest ${recorded}, got ${replayed[i]}`];
});
console.log([...problems, `  ${files.length} traces replayed`].join('\n'));
if (values.counts !== undefined) writeFileSync(values.counts, `${files.length - problems.length} ${problems.length}\n`);
if (problems.length > 0) process.exitCode = 1;
