import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { NIGHTLY } from '../../optional.js';
import { Workplace } from './workplace.js';

const bin = fileURLToPath(new URL('../../../bin/splitbrain.js', import.meta.url));

let place: Workplace;
beforeAll(() => {
  place = new Workplace();
  place.write('mine.yaml', 'name: mine\nsummary: Short.\nprotocol: raft\nnodes: 3\nuntil: 200ms\n');
  place.write('repro.json', '{"format":"splitbrain-repro","version":1,"scenario":"raft/bug-stale-read","seed":"1"}');
});
afterAll(() => place.remove());

describe('standard input that arrives late', NIGHTLY, () => {
  // Another process that shares the pipe makes it non-blocking, so reads fail with EAGAIN.
  const sharing = '"$NODE" -e "process.stdin.pause(); setInterval(() => {}, 1000)" <&0 & sleep 1';
  it.each([
    ['run -', 'mine.yaml'],
    ['replay -', 'repro.json'],
  ])('%s waits for it', (command, file) => {
    const line = `(sleep 3; cat ${file}) | { ${sharing}; "$NODE" "$BIN" ${command}; status=$?; kill $!; exit $status; }`;
    const env = { ...process.env, NODE: process.execPath, BIN: bin };
    const { status, stderr } = spawnSync('bash', ['-c', line], { cwd: place.folder, encoding: 'utf8', env });
    expect([status, stderr]).toEqual([0, '']);
  });
});
