import { describe, expect, it } from 'vitest';
import { ms, type SimulationConfig } from '../../../engine/index.js';
import { eventsOf, marks, probe, runQuiet, type ProbeNode } from '../probe.js';

/*
 * If a step sends the same object to several nodes, the engine copies and hashes it only once. This optimization must
 * not be observable.
 */

const [N2, N3] = ['n2', 'n3'] as never[];

const sending = (send: (node: ProbeNode) => void) =>
  probe({
    onStart: (node) => (node.id === 'n1' ? node.setTimer('go', ms(5)) : undefined),
    onTimer: { go: send },
    onMessage: {
      Item: (node, message) => node.mark('item', message),
      Other: (node, message) => node.mark('other', message),
    },
  });

const twice = (node: ProbeNode): void => {
  const message = { type: 'Item', list: [1, 2] };
  node.send(N2!, message);
  node.send(N3!, message);
};
const twoAlike = (node: ProbeNode): void => {
  node.send(N2!, { type: 'Item', list: [1, 2] });
  node.send(N3!, { type: 'Item', list: [1, 2] });
};

describe.each([
  { executionMode: 'direct' },
  { executionMode: 'recorded' },
  { executionMode: 'direct', digest: 'header' },
] as const)('a message to several nodes, %o', (world) => {
  const run = (send: (node: ProbeNode) => void, more: Partial<SimulationConfig> = {}) =>
    runQuiet({ ...world, ...more, protocol: sending(send) });

  it('is delivered, counted and traced like separate equal messages', () => {
    const [one, two] = [run(twice), run(twoAlike)];
    expect(marks(one, 'item')).toEqual(marks(two, 'item'));
    expect(marks(one, 'item').map(({ node, detail }) => [node, detail.list])).toEqual([
      ['n2', [1, 2]],
      ['n3', [1, 2]],
    ]);
    expect(one.statistics).toEqual(two.statistics);
    expect(eventsOf(one)).toEqual(eventsOf(two));
  });

  it('reaches every receiver with its value at the end of the step', () => {
    const result = run((node) => {
      const message = { type: 'Item', list: [1] };
      node.send(N2!, message);
      message.list.push(2);
      node.send(N3!, message);
      node.send(N2!, { type: 'Other', list: message.list });
      node.setTimer('go', ms(2_000), message);
      message.list.push(3);
    });
    expect(marks(result, 'item').map(({ detail }) => detail.list)).toEqual([
      [1, 2, 3],
      [1, 2, 3],
    ]);
    expect(marks(result, 'other').map(({ detail }) => detail.list)).toEqual([[1, 2, 3]]);
  });

  it('is rejected with its path if it is not plain data', () => {
    const result = run((node) => {
      const message = { type: 'Item', list: [NaN] };
      node.send(N2!, message);
      node.send(N3!, message);
    });
    if ('digest' in world) return;
    expect(result.violations[0]!.message).toContain('NaN at list[0]');
  });
});

it('has its receivers and content covered by the digest in both execution modes', () => {
  const digests = (send: (node: ProbeNode) => void) =>
    (['direct', 'recorded'] as const).map(
      (executionMode) => runQuiet({ executionMode, protocol: sending(send) }).digest,
    );
  const list = (item: number, receivers: readonly never[]) => (node: ProbeNode) => {
    const message = { type: 'Item', list: [1, item] };
    for (const receiver of receivers) node.send(receiver, message);
  };
  const all = [list(2, [N2!, N3!]), list(2, [N2!, N2!]), list(3, [N2!, N3!])].map(digests);
  for (const [direct, recorded] of all) expect(direct).toBe(recorded);
  expect(new Set(all.flat()).size).toBe(3);
});
