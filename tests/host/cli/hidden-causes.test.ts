import { afterAll, expect, test } from 'vitest';
import { Workplace } from './workplace.js';

const place = new Workplace();
afterAll(() => place.remove());

test('a seed that passes under run names the command with the faults of fuzz', async () => {
  const seed = 'raft/leader-crash --seed 7 --set until=9s --bug counts-votes-not-voters';
  const { stdout } = await place.run(['run', ...seed.split(' ')]);
  expect(stdout).toContain(`run omits the faults that fuzz adds: npx splitbrain fuzz ${seed} --runs 1`);
});

test('a write that the default clock skew has lost is reported with that cause', async () => {
  place.write(
    'skew.yaml',
    `name: skew
summary: No faults.
protocol: quorum
nodes: 3
until: 1s
network: { latency: 1ms }
clients: { count: 1, keys: 1, think: 1ms, stop: 100ms, target: random, operations: [{ request: write }] }`,
  );
  const { violations, notes } = JSON.parse((await place.run(['run', 'skew.yaml', '--json'])).stdout);
  expect(violations[0].message).toMatch(
    /^lost write: .* The cause is clock skew: .* earlier, but its timestamp is .* later/,
  );
  expect(notes).toEqual([expect.stringContaining('the same seed passes with --set clocks.offsetMax=0ms')]);
  expect((await place.run(['run', 'skew.yaml', '--set', 'clocks.offsetMax=0ms'])).status).toBe(0);
});

test('a write that a concurrent one has replaced is not blamed on the clocks', async () => {
  const { stdout } = await place.run(['run', 'quorum/lost-update', '--set', 'expects=ok']);
  expect(stdout).toContain('lost write');
  expect(stdout).not.toContain('skew');
});

test.each(['constructor', 'toString'])('a node named %s runs, with a warning', async (name) => {
  place.write('names.yaml', `{ name: names, summary: Names., protocol: raft, nodes: [${name}, b, c], until: 1s }`);
  const { status, stderr } = await place.run(['run', 'names.yaml']);
  expect([status, stderr]).toEqual([0, expect.stringContaining(`every JavaScript object has a property "${name}"`)]);
});

test.each([['run'], ['explore', '--bound', 'faults=1'], ['fuzz', '--runs', '2']])(
  '%s checks an invariant without memory',
  async (...command) => {
    const resultWith = (count: number) => {
      place.write(
        `count-${count}.mjs`,
        `import { defineProtocol } from 'splitbrain';
      import { defineScenario } from 'splitbrain/scenarios';
      const afterStep = (_, node) => (node.volatile.count > 0 ? null : 'the count is 0');
      const invariants = [{ name: 'Positive', says: 'The count is positive.', afterStep }];
      const protocol = defineProtocol({ name: 'count', volatile: () => ({ count: ${count} }), invariants });
      export const scenario = defineScenario({ protocol, name: 'count', summary: 'Idle.', nodes: 2, until: '100ms' });`,
      );
      return place.run([...command, `count-${count}.mjs`]);
    };
    expect(await resultWith(1)).toMatchObject({ status: 0 });
    expect(await resultWith(0)).toMatchObject({ status: 1, stdout: expect.stringContaining('the count is 0') });
  },
);

test('a billion messengers are refused', async () => {
  const message = await place.refusal(['run', 'two-generals/intro', '--set', 'options.messengers=1000000000']);
  expect(message).toMatch(/messengers.*\b1000000\b/);
});
