// Runs `splitbrain replay` on each given trace, and prints a JSON array with the digest or the error of each.

import { execute, terminalOf, WorkerPool } from '../dist/cli/main.js';

const pool = new WorkerPool();

async function digestOf(file) {
  let json = '';
  const stdout = { write: (text) => void (json += text) };
  const terminal = terminalOf({ stdout, stderr: process.stderr, env: process.env });
  const status = await execute(['replay', file, '--json'], { terminal, pool, signal: new AbortController().signal });
  // A golden trace may contain a violation (1), or end before its last fault (3).
  return [0, 1, 3].includes(status) ? JSON.parse(json).digest : `exit status ${status}`;
}

const digests = [];
for (const file of process.argv.slice(2)) digests.push(await digestOf(file).catch(String));
await pool.close();
console.log(JSON.stringify(digests));
