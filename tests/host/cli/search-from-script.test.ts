import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { ExploreReport } from '../../../analysis/report/json/explore-report.js';
import { NIGHTLY } from '../../optional.js';
import { Workplace } from './workplace.js';

/** n2 has voted for n1 and is down, while the request of n3 is in flight. */
const RISKY = `protocol: raft
bug: forgets-vote

tick n1 n3 until candidate
deliver n1>n2
deliver n2>n1
lose n1>
crash n2
`;

let place: Workplace;
beforeAll(() => {
  place = new Workplace();
  place.write('risky.txt', RISKY);
  place.write('broken.txt', `${RISKY}restart n2\nsettle n2 n3\njudge\n`);
});
afterAll(() => place.remove());

it('fuzzes the continuations of a script, and replays the failure', async () => {
  expect((await place.run(['fuzz', 'risky.txt', '--runs', '30', '--no-shrink'])).status).toBe(1);
  expect(await place.run(['replay'])).toMatchObject({ status: 1, stdout: expect.stringContaining('Election Safety') });
});

it('explores the continuations of a script', async () => {
  const { stdout } = await place.run(
    'explore --from risky.txt --bound timeouts=0 --bound requests=0 --json'.split(' '),
  );
  const { verdict, counterexample } = JSON.parse(stdout) as ExploreReport;
  expect([verdict, counterexample?.steps.length]).toEqual(['violation', 3]);
});

it('explains a script, but not a trace', NIGHTLY, async () => {
  expect((await place.run(['explain', 'broken.txt'])).stdout).toMatch(/Election Safety[^]*key steps/);
  place.write('run.jsonl', '{"format":"splitbrain-trace"}\n{}\n');
  expect(await place.refusal(['explain', 'run.jsonl'])).toContain('run.jsonl is a trace, not a repro');
});

describe.each(['fuzz --runs 20 --no-shrink', 'explore --bound requests=1'])('%s', (command) => {
  /** A restart loses the value of the key y, which the scenario's clients do not use. */
  const STORE = `import { defineProtocol } from 'splitbrain';
    import { defineScenario } from 'splitbrain/scenarios';
    const atFirst = (answer) => (node, { ref, args }) =>
      node.id === 'n1' ? node.reply(ref, answer(node.durable, args) ?? null) : node.redirect(ref, 'n1');
    const protocol = defineProtocol({
      name: 'store', durable: () => ({ x: null, y: null }), onMessage: { Unused() {} },
      onStart(node) { node.durable.y = null; },
      onRequest: { read: atFirst((data, { key }) => data[key]), write: atFirst((data, { key, value }) => void (data[key] = value)) },
    });
    export default defineScenario({ name: 'store', summary: 'A store.', protocol, nodes: 2, until: '1s',
      check: { consistency: 'linearizable', model: 'kv' }, clients: { count: 2, operations: [{ request: 'read' }] } });`;
  const search = (settings: string) => {
    place.write('store.mjs', STORE);
    const writes = ['y', 'x'].map((key) => `ask n1 write key: ${key}, value: 1\n`).join('');
    place.write('store.txt', `protocol: ./store.mjs\nnodes: 2\n${settings}\n${writes}`);
    return place.run([...command.split(' '), '--workers', '1', 'store.txt']);
  };

  it('reads each key that the script wrote', NIGHTLY, async () => {
    expect(await search('check: { consistency: linearizable, model: kv }')).toMatchObject({ status: 1 });
  });

  it('lists the settings that the script does not repeat', async () => {
    const { stdout } = await search('');
    expect(stdout).toContain('"check" of ./store.mjs');
    if (command.startsWith('fuzz')) expect(stdout).toMatch(/^\? /);
  });
});
