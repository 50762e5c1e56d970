import { afterAll, beforeAll, expect, it } from 'vitest';
import { expectHolds } from '../../../host/api/testing.js';
import { failingIn } from '../../analysis/search/fails-once.js';
import { toyScenario, Workplace } from './workplace.js';

let place: Workplace;
let files = 0;
beforeAll(() => void (place = new Workplace()));
afterAll(() => place.remove());

/** Runs a command on a new scenario that fails only in its nth run. Its second invariant always holds. */
async function runOn(command: string, n: number): Promise<{ status: number | null; text: string }> {
  const more = `invariants: [
    { name: 'Calm', says: 'No storm breaks out.', memory: () => ({ run: ++runs }),
      afterStep: ({ run }, { durable }) => (run === ${n} && durable.seen > 0 ? 'a storm' : null) },
    { name: 'Natural', says: 'No count is negative.', memory: () => null,
      afterStep: (_, { durable }) => (durable.seen < 0 ? 'negative' : null) },
  ]`;
  const file = place.write(`toy-${++files}.ts`, toyScenario({ outside: 'let runs = 0;', world: 'swarm: {}', more }));
  const repro = { format: 'splitbrain-repro', version: 1, scenario: 'toy', file, seed: '1', property: 'Calm' };
  const argv = command.replace('FILE', file).replace('REPRO', place.write(`${file}.json`, JSON.stringify(repro)));
  const { status, stdout } = await place.run(argv.split(' '));
  return { status, text: stdout.replaceAll(/\s+/g, ' ') };
}

// The status is that for n = 1, 2 and so on. It is 3 for the last run, which tries the invariants on altered states.
it.each([
  { command: 'run FILE --html run.html', statuses: [1, 1, 1, 3] },
  { command: 'run FILE --seeds 2', statuses: [1, 1, 3] },
  { command: 'fuzz FILE --runs 2 --no-shrink', statuses: [1, 1, 3] },
  { command: 'verify FILE --seed 1', statuses: [1, 1, 1] },
  { command: 'replay REPRO --runs 4', statuses: [1, 1, 1, 3] },
  { command: 'replay REPRO --runs 1 --html run.html', statuses: [1, 1, 1] },
])('$command shows a violation in any of its runs', async ({ command, statuses }) => {
  for (const [index, expected] of statuses.entries()) {
    const { status, text } = await runOn(command, index + 1);
    expect(status, text).toBe(expected);
    expect(text).toContain('a storm');
    expect(text).not.toContain('✓');
  }
});

it('expectHolds shows the violation of its first run', () => {
  expect(() => expectHolds(failingIn((run) => run === 1).scenario, { seed: '1' })).toThrow(
    'Calm was violated (a storm',
  );
});

it('no command passes a protocol that keeps a set in its module', async () => {
  const source = `import { defineProtocol } from 'splitbrain';
    import { defineScenario } from 'splitbrain/scenarios';
    const announced = new Set();
    const protocol = defineProtocol({
      name: 'leaders',
      volatile: () => ({ leads: false }),
      onStart: (node) => node.setTimer('claim', 10_000),
      onTimer: { claim(node) { node.volatile.leads = !announced.has(node.id); announced.add(node.id); } },
      invariants: [{ name: 'One Leader', says: 'At most one node leads.', memory: () => null,
        afterStep: (_, __, { nodes }) => (nodes.filter((n) => n.volatile?.leads).length > 1 ? 'two leaders' : null) }],
    });
    export const scenario = defineScenario({ protocol, name: 'leaders', summary: 'All lead.', nodes: 3, until: '1s' });`;
  const fuzzed = await place.run(['fuzz', place.write('leaders.mjs', source)]);
  expect(fuzzed.status).toBe(1);
  expect(fuzzed.stdout).toMatch(/violation: determinism.*One Leader.*two leaders/s);
  expect(fuzzed.stdout).not.toContain('✓');
  for (const command of ['shrink', 'explain'])
    expect(await place.refusal([command])).toContain('state outside its nodes');
  const explored = await place.run(['explore', 'leaders.mjs']);
  expect(explored.status).not.toBe(0);
  expect(explored.stdout).not.toContain('✓');
});
