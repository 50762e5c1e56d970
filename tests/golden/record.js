// Regenerates the golden traces: `npm run golden`. Run it only when a change is meant to alter digests, and explain why
// in the commit. CI checks that every supported Node version replays the traces to the same digests. The files in
// legacy/ come from earlier releases and must not be regenerated.

import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../../', import.meta.url));

/** The runs are short so that the files stay small. */
const RUNS = [
  ['leader-crash', 'raft/leader-crash', '--seed', '42', '--set', 'until=2500ms', '--set', 'clients.stop=2s'],
  ['latencies', 'tests/golden/latencies.yaml', '--seed', 'ünïcode 7'],
  ['figure-8', 'raft/bug-figure-8', '--seed', '1', '--bug', 'commits-old-term-entries'],
  ['stale-read', 'raft/bug-stale-read', '--seed', '2', '--bug', 'reads-local'],
  ['coordinator-crash', 'two-phase-commit/coordinator-crash', '--seed', '3'],
  ['last-messenger', 'two-generals/last-messenger', '--seed', '4'],
];

for (const [name, target, ...options] of RUNS) {
  const file = `tests/golden/${name}.jsonl`;
  rmSync(root + file, { force: true });
  const command = ['bin/splitbrain.js', 'run', target, ...options, '--trace', file, '--json'];
  const { status, stdout, stderr } = spawnSync(process.execPath, command, { cwd: root, encoding: 'utf8' });
  // Some of these runs are meant to have a violation (1), or end before their last fault (3).
  if (![0, 1, 3].includes(status)) throw new Error(`${name}: exit status ${status}\n${stderr}`);
  const { digest, events, verdict } = JSON.parse(stdout);
  process.stdout.write(`${name.padEnd(20)} ${digest}   ${String(events).padStart(6)} events   ${verdict}\n`);
}
