// Each sample was written by a release. Never write one again. Campaigns, checkpoints and recordings have their
// own tests.

import { cpSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, it } from 'vitest';
import { Workplace } from '../cli/workplace.js';

const place = new Workplace();
afterAll(() => place.remove());

const golden = (path) => fileURLToPath(new URL(`../../golden/${path}`, import.meta.url));
cpSync(golden('formats'), place.folder, { recursive: true });
cpSync(golden('formats/lesson.md.txt'), place.path('lesson.md'));

it.each([
  ['a study', 'study study.yaml', 0, 'network.loss'],
  ['a script', 'script election-script.txt', 0, '5 actions, all output as expected'],
  ['a lesson', 'export lesson.md --to html --out lesson.html', 0, 'wrote lesson.html'],
  ['a mapping', 'follow model.itf.json --map model-map.yaml', 3, 'conforms'],
  ['a given state', 'run given-state.yaml --json', 0, 'truncated-log'],
  ['a history with replies', 'check history.jsonl', 1, 'not linearizable'],
])('%s opens', async (_, command, status, text) => {
  const done = await place.run(command.split(' '));
  expect([done.status, done.stdout + done.stderr]).toEqual([status, expect.stringContaining(text)]);
});

it.each([
  ['overlapping-faults/unversioned.json'],
  ['overlapping-faults/runtime-10.json'],
  ['handover/runtime-6.json'],
  ['freed-space/runtime-6.json'],
  ['freed-space/runtime-7.json'],
  ['reused-key/runtime-8.json'],
  ['forwarded-datagram/runtime-9.json'],
])('the repro %s still fails', async (file) => {
  const { status, stdout } = await place.run(['replay', golden(file), '--json']);
  expect([status, JSON.parse(stdout).failure]).toEqual([1, 'there']);
});

it('a repro of model: self still fails', async () => {
  for (const [name, source] of Object.entries({
    'server.mjs': '../../bench/matrix/systems/node/server.js',
    'client.mjs': '../../bench/matrix/systems/client.js',
    'counter.yaml': 'no-recovery.yaml',
    'counter.json': 'no-recovery-runtime-5.json',
  }))
    cpSync(golden(source), place.path(name));
  const { status, stdout } = await place.run(['replay', 'counter.json']);
  expect([status, stdout]).toEqual([1, expect.stringContaining('no recovery')]);
});

it.each(['session-repro.json', 'raft-repro.json'])('the repro %s of release 2.0 still fails', async (name) => {
  const { status, stdout } = await place.run(['replay', golden(`release-2.0/${name}`), '--json']);
  expect([status, JSON.parse(stdout).failure]).toEqual([1, 'there']);
});

it('a trace of release 2.0 replays to its violation', async () => {
  const { status, stdout } = await place.run(['replay', golden('release-2.0/trace.jsonl'), '--json']);
  expect([status, JSON.parse(stdout).same]).toEqual([1, true]);
});

it.each([
  ['replay', 'raft-repro.json', 1, { failure: 'there' }],
  ['replay', 'reached-mark.jsonl', 0, { same: true }],
  ['replay', 'missing-violation.jsonl', 1, { same: true }],
  ['merge', 'abd-generic.campaign', 0, { runs: 2 }],
  ['study', 'study.yaml', 0, { verdict: 'ok' }],
])('%s opens %s of release 3.0', async (command, name, expectedStatus, expected) => {
  // A study writes its tables beside its file.
  cpSync(golden('release-3.0'), place.path('3.0'), { recursive: true });
  const { status, stdout } = await place.run([command, `3.0/${name}`, '--json']);
  expect([status, JSON.parse(stdout)]).toMatchObject([expectedStatus, expected]);
});
