import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { NIGHTLY } from '../../optional.js';
import { ended, toyScenario, Workplace } from './workplace.js';

/** The scenario fails only with a setting, and its name needs quotes. */
const FAILING = `'my toy.ts' --seed 'a b' --set nodes=4`;
const REPRO = `'my repro.yaml'`;

let place: Workplace;
beforeAll(() => {
  place = new Workplace();
  const source = toyScenario({ onMessage: "if (from === 'n4') throw new Error('a stranger');", world: 'swarm: {}' });
  place.write('my toy.ts', source);
  place.write(
    'my repro.yaml',
    `format: splitbrain-repro
version: 1
scenario: toy
file: my toy.ts
seed: '1'
settings: { nodes: '4' }
property: no-exceptions
`,
  );
});
afterAll(() => place.remove());

/** Splits a command as a shell does. */
function wordsOf(command: string): string[] {
  return execFileSync('sh', ['-c', String.raw`printf '%s\n' ${command}`], { encoding: 'utf8' })
    .trimEnd()
    .split('\n');
}

function commandAfter(label: string, output: string): string[] {
  return wordsOf(new RegExp(`${label}:? +npx splitbrain (.*?)( {6}|$)`, 'm').exec(output)![1]!);
}

it.each([
  `run ${FAILING} --online`,
  'run abd/happy-path --set nodes=5 --skip-steady',
  'run raft/bug-stale-read --bug none --full',
  `replay ${REPRO} --set nodes=5`,
  `replay ${REPRO} --set nodes=2 --runs 1`,
  `replay ${REPRO} --set nodes=2 --runs 3`,
])('%s prints a command with the same status, verdict and digest', async (command) => {
  const shown = await place.run(wordsOf(command));
  const again = await place.run(commandAfter('reproduce', shown.stdout));
  expect(again.status).toBe(shown.status);
  expect(again.stdout.split('\n')[0]).toBe(shown.stdout.split('\n')[0]);
  expect(again.stdout).toContain(/digest \w+/.exec(shown.stdout)![0]);
});

it.each([
  `run ${FAILING} --seeds 2`,
  `fuzz ${FAILING} --no-shrink --yaml --out 'my failures'`,
  `shrink ${REPRO}`,
  `explore 'my toy.ts' --set nodes=4 --bound nodes=4 --bound faults=0`,
])('%s prints a command that fails in the same way', async (command) => {
  const shown = await place.run(wordsOf(command));
  const again = await place.run(commandAfter('reproduce', shown.stdout));
  expect([again.status, again.stdout]).toEqual([1, expect.stringContaining('a stranger')]);
});

it('a run from standard input prints a command that writes its page', async () => {
  const input = 'name: ring\nsummary: A ring.\nprotocol: lcr\nnodes: 3\nuntil: 1s\n';
  const shown = await place.run(['run', '-'], { input });
  expect((await place.run(commandAfter('visualize', shown.stdout), { input })).stdout).toMatch(/wrote +run.html/);
});

it('the command that visualizes a repro in YAML shows the run with its settings', NIGHTLY, async () => {
  const { stdout } = await place.run(wordsOf(`replay ${REPRO} --set nodes=2 --runs 1`));
  const server = place.start(commandAfter('visualize', stdout));
  onTestFinished(() => void server.kill());
  const output = String(await Promise.race([once(server.stdout!, 'data'), ended(server).then(({ stderr }) => stderr)]));
  expect(output).toContain('is at http');
  const page = await (await fetch(/http:\S+/.exec(output)![0])).text();
  expect(page.includes(/digest (\w+)/.exec(stdout)![1]!)).toBe(true);
});
