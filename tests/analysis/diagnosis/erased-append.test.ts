import { expect, it } from 'vitest';
import { keyFindingsOf } from '../../../analysis/diagnosis/explain/chain.js';
import { makeRepro } from '../../../analysis/diagnosis/index.js';
import { defineProtocol, nodeId } from '../../../engine/index.js';
import { defineScenario, runScenario, type ScenarioInput } from '../../../harness/index.js';

type Lists = Record<string, number[]>;
type Step = ['r' | 'append', string, number | number[] | null];
interface Store {
  volatile: { lists: Lists };
  messages: { Copy: { lists: Lists } };
  requests: { txn: { args: Step[]; result: Step[] } };
}

/** Each node answers from its memory. n2 then replaces the lists of n1 with its own. */
const protocol = defineProtocol<Store>({
  name: 'store',
  volatile: () => ({ lists: {} }),
  onRequest: {
    txn(node, { ref, args }) {
      const { lists } = node.volatile;
      for (const [f, key, value] of args) if (f === 'append') lists[key] = [...(lists[key] ?? []), value as number];
      const result = args.map(([f, key, value]): Step => [
        f,
        key,
        f === 'r' ? [...(lists[key] ?? [])] : (value as number),
      ]);
      node.reply(ref, result);
      if (node.id === 'n2') node.send(nodeId('n1'), { type: 'Copy', lists });
    },
  },
  onMessage: { Copy: (node, { lists }) => void (node.volatile.lists = structuredClone(lists) as Lists) },
});

function erasures(requests: readonly (readonly [target: string, step: Step])[], faults: ScenarioInput['faults'] = []) {
  const script = requests.map(([target, step], i) => ({
    at: `${i + 1}s`,
    client: 'c1',
    request: 'txn',
    args: [step],
    target,
  }));
  const check = { isolation: 'strict-serializable' };
  const scenario = defineScenario({
    protocol,
    name: 'store',
    summary: 'Short.',
    nodes: 3,
    until: '5s',
    script,
    faults,
    check,
  } as never);
  const run = runScenario(scenario, { seed: '1' });
  expect(run.verdict).toBe('violation');
  const { keySteps } = keyFindingsOf(scenario, makeRepro(run, {}), {});
  return keySteps.filter(({ stage }) => stage === 'removal').map(({ says }) => says);
}

const APPEND = ['n1', ['append', 'x', 1]] as const satisfies readonly [string, Step];
const READ: Step = ['r', 'x', null];

it('names the step that overwrites an acknowledged append', () => {
  expect(erasures([APPEND, ['n2', ['append', 'x', 2]], ['n1', READ]])).toEqual([
    'n2 → n1  Copy (lists {x [2]}); n1: lists.x: [1] → [2]; removes the last copy of the append of 1 to x in memory',
  ]);
});

it('names the restart that loses the last copy', () => {
  const crash = { do: 'crash', target: 'n1', at: '1500ms', for: '10ms' } as const;
  expect(erasures([APPEND, ['n1', READ]], [crash])).toEqual([
    expect.stringMatching(/^n1: restarts.*has lost .* append of 1 to x/),
  ]);
});

it('names no step if the read has only asked a node that never had the append', () => {
  expect(erasures([APPEND, ['n3', READ]])).toEqual([]);
});
