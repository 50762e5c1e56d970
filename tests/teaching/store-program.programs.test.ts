import { appendFileSync, readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { writeProgramScenario } from '../../host/tasks/grade/scenario-file.js';
import { linearizableStore } from '../../teaching/exercises/labs/linearizable-store.js';
import { Workplace } from '../host/cli/workplace.js';
import { BUILD_MS, lacksGo } from '../programs/wasm/probes.js';
import { NIGHTLY, sampled } from '../optional.js';

const { starters, goals } = linearizableStore.program!;

function answer(main: keyof typeof starters, part: string): string {
  const given = starters[main].slice(0, starters[main].indexOf('// Your part begins here.'));
  return given + readFileSync(new URL(`store-program/${part}`, import.meta.url), 'utf8');
}

/** Each mistake, the goal that detects it (counted from 1), and the edit that plants it in JavaScript. */
const MISTAKES = [
  ['has no sessions', 2, 'if (isNew) sessions', 'sessions'],
  ['does not save its log', 3, 'const { log } = durable;', 'const log = [];'],
  [
    'reads locally',
    4,
    'waiting.set(',
    "if (message.command.name === 'read') return send(from, { ...message, result: execute(data, message.command) }); waiting.set(",
  ],
] as const;

let place: Workplace;
beforeAll(() => void (place = new Workplace()));
afterAll(() => place.remove());

async function verdictOf(program: string, goal: number, mistake = 'none'): Promise<string> {
  writeProgramScenario(place.path('goal.yaml'), linearizableStore, goals[goal - 1]!, place.path(program));
  appendFileSync(place.path('goal.yaml'), `env: { MISTAKE: ${mistake} }\n`);
  const { stdout, stderr } = await place.run(['run', 'goal.yaml', '--seed', '1', '--json']);
  expect(stderr).toBe('');
  const { verdict, violations } = JSON.parse(stdout) as { verdict: string; violations: { property: string }[] };
  return violations[0]?.property ?? verdict;
}

describe('the last lab in JavaScript', () => {
  const model = answer('server.mjs', 'raft.mjs.txt');

  it('gives a correct program all points', async () => {
    place.write('anna/server.mjs', model);
    expect((await place.run(['grade', 'anna', '--seeds', '1'])).stdout).toContain('9 of 9 points');
  });

  it('rejects a program in which only n1 serves', async () => {
    place.write(
      'n1.mjs',
      model.replace('=> 2 * count > peers.length + 1', '=> 2 * count > peers.length + 1 && id === "n1"'),
    );
    expect(await verdictOf('n1.mjs', 6)).toMatch(/^(progress|an update is served)$/);
  });

  it('rejects a program that confirms a read with the reply of one follower', NIGHTLY, async () => {
    const answerReads = `for (const [client, { sequence, command }] of reads.splice(0))
      send(client, { sequence, result: execute(data, command) });`;
    const program = model
      .replace('const waiting', 'const reads = []; const waiting')
      .replace('waiting.set(', "if (message.command.name === 'read') return reads.push([from, message]); waiting.set(")
      .replace('const match =', `if (termAt(applied) === durable.term) ${answerReads} const match =`);
    place.write('one-reply.mjs', program);
    expect(await verdictOf('one-reply.mjs', 4)).toBe('linearizable');
  });

  it.each(sampled(MISTAKES, { every: 3 }))('rejects a program that %s', async (mistake, goal, from, to) => {
    place.write(`${mistake}.mjs`, model.replace(from, to));
    expect(await verdictOf(`${mistake}.mjs`, goal)).toBe('linearizable');
  });
});

describe.skipIf(lacksGo)('the last lab in Go', { ...NIGHTLY, timeout: BUILD_MS }, () => {
  beforeAll(() => {
    place.write('ben/main.go', answer('main.go', 'raft.go.txt').replace('"net"', '"math/rand"; "net"; "sync"; "time"'));
    place.write('ben/go.mod', 'module store\n\ngo 1.25\n');
  });

  it('accepts a correct program', async () => expect(await verdictOf('ben', 3)).toBe('ok'));

  it.each(MISTAKES)('rejects a program that %s', async (mistake, goal) => {
    expect(await verdictOf('ben', goal, mistake)).toBe('linearizable');
  });
});
