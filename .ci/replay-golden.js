// Replays every golden trace on each given Node binary and checks that the digest equals the recorded one.
//
//   node .ci/replay-golden.js [--none-yet] [--counts FILE] NODE…

import { execFile } from 'node:child_process';
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parseArgs, promisify } from 'node:util';

const root = fileURLToPath(new URL('../', import.meta.url));
const folder = `${root}tests/golden`;
const run = promisify(execFile);

const { values, positionals: nodes } = parseArgs({
  allowPositionals: true,
  options: { 'none-yet': { type: 'boolean' }, counts: { type: 'string' } },
});

/** Returns the digest stored in the last line of a trace. */
function recordedDigest(file) {
  const last = readFileSync(`${folder}/${file}`, 'utf8').trimEnd().split('\n').at(-1);
  const digest = findDigest(JSON.parse(last));
  if (digest === undefined) throw new Error('its last line has no digest');
  return digest;
}

function findDigest(record) {
  return record.digest ?? record.footer?.digest;
}

/** Returns the problem of each trace, or null. One process replays them all, since starting it takes most of the time. */
async function replay(node, names) {
  const { stdout } = await run(node, [`${root}.ci/print-replays.js`, ...names.map((name) => `${folder}/${name}`)]);
  const replayed = JSON.parse(stdout);
  return names
    .map(recordedDigest)
    .map((recorded, i) => (replayed[i] === recorded ? null : `expected the digest ${recorded}, got ${replayed[i]}`));
}

function traces() {
  try {
    return readdirSync(folder)
      .filter((name) => name.endsWith('.jsonl'))
      .sort((a, b) => (a < b ? -1 : 1));
  } catch {
    return [];
  }
}

let passed = 0;
let failed = 0;
const files = traces();
if (files.length === 0) {
  console.log(`no golden traces in tests/golden, so digests cannot be compared across Node versions`);
  if (!values['none-yet']) failed = 1;
}
if (nodes.length === 0) throw new Error('expected the path of at least one Node binary');
for (const node of nodes) {
  const { stdout: version } = await run(node, ['--version']);
  for (const [i, problem] of (await replay(node, files)).entries()) {
    if (problem === null) passed += 1;
    else {
      failed += 1;
      console.log(`  ✗ ${files[i]} on Node ${version.trim()}: ${problem}`);
    }
  }
  console.log(`  Node ${version.trim()}: ${files.length} traces replayed`);
}
if (values.counts !== undefined) writeFileSync(values.counts, `${passed} ${failed}\n`);
if (failed > 0) process.exitCode = 1;
