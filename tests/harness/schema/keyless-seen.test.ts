import { describe, expect, it } from 'vitest';
import { defineProtocol } from '../../../engine/index.js';
import { defineScenario, runScenario, type ScenarioRun } from '../../../harness/index.js';

describe('$seen without a key', () => {
  const protocol = defineProtocol<{
    volatile: { value: number | null };
    requests: { cas: { args: { from: number | null; to: number }; result: boolean } };
  }>({
    name: 'cell',
    volatile: () => ({ value: null }),
    onRequest: {
      cas(node, { ref, args }) {
        const matches = node.volatile.value === args.from;
        if (matches) node.volatile.value = args.to;
        node.reply(ref, matches);
      },
    },
  });
  const operations = [{ request: 'cas', args: { from: '$seen', to: '$unique' } }];
  const clients = { count: 1, operationsMax: 3, operations };
  const scenario = defineScenario({ name: 'a', summary: 'A.', protocol, nodes: 1, until: '2s', clients });
  const outcomes = ({ result }: ScenarioRun) =>
    result.history.map(({ type }) => type).filter((type) => type !== 'invoke');

  it('is the last value that the client saw', () => {
    const run = runScenario(scenario, { seed: '1' });
    expect(outcomes(run)).toEqual(['ok', 'ok', 'ok']);
  });
});
