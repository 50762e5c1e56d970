import { describe, expect, it } from 'vitest';
import { ms } from '../../../engine/index.js';
import { phiAccrual, type PhiAccrual } from '../../../protocols/phi-accrual/protocol.js';
import { thresholds } from '../../../scenarios/phi-accrual/experiments/thresholds.js';
import { runScenario, withSettings } from '../../../harness/index.js';
import { assertFailsWithoutGuarantee, dropsMessages, replacesHandlers } from '../../laws/fails-without-guarantee.js';
import { named } from '../../scenarios/catalogue-runs.js';
import { ScriptedNode } from '../scripted-cluster.js';

/** Returns a node that has received heartbeats from n2 at these intervals. */
function after(intervalsMs: readonly number[], options: Partial<PhiAccrual['options']> = {}) {
  const node = new ScriptedNode(phiAccrual, { members: ['n1', 'n2'], options: { windowSize: 2, ...options } }).start();
  for (const interval of [0, ...intervalsMs]) {
    node.now += ms(interval);
    node.deliver('n2', { type: 'Heartbeat' });
  }
  return node;
}

const lookup = (node: ScriptedNode<PhiAccrual>, args = {}) => node.answerTo(node.request('lookup', args))!.value;

describe('the timeout', () => {
  // The normal quantiles of 0.9 and 0.999 are 1.2816 and 3.0902.
  it.each([
    ['is the quantile of the intervals', [100, 300], { threshold: 1 }, 200 + 1.2816 * 100],
    ['grows with the threshold', [100, 300], { threshold: 3 }, 200 + 3.0902 * 100],
    ['forgets intervals that have left the window', [900, 5, 100, 300], { threshold: 1 }, 200 + 1.2816 * 100],
    ['ignores an outage', [100, 300, 5_000], { threshold: 1 }, 200 + 1.2816 * 100],
    ['has a minimum deviation', [200, 200], { threshold: 1 }, 200 + 1.2816 * 20],
  ])('%s', (_, intervalsMs, options, expectedMs) => {
    expect(after(intervalsMs, options).timers.get('overdue/n2')!.after / ms(1)).toBeCloseTo(expectedMs, 1);
  });
});

describe('a lookup', () => {
  it('omits a suspected member until its next heartbeat', () => {
    const node = after([200]).fire('overdue', 'n2');
    expect(lookup(node)).toEqual(['n1']);
    expect(lookup(node.deliver('n2', { type: 'Heartbeat' }))).toEqual(['n1', 'n2']);
  });

  it('applies the threshold of the caller', () => {
    const node = after([100, 300]);
    node.now += ms(400);
    expect([1, 3, 0].map((threshold) => lookup(node, { threshold }))).toEqual([
      ['n1'],
      ['n1', 'n2'],
      'expected a threshold from 0.5 to 300, got 0',
    ]);
  });

  it('includes a node that has joined, which is then sent heartbeats', () => {
    const node = after([]).deliver('n9', { type: 'Heartbeat' }).fire('beat');
    expect([lookup(node), node.sent.map(({ to }) => to)]).toEqual([
      ['n1', 'n2', 'n9'],
      ['n2', 'n9'],
    ]);
  });
});

it('phi-accrual/growing-jitter needs the adaptation: it fails if the jitter appears at once', () => {
  const faults = JSON.stringify([{ do: 'link', rule: { latency: { uniform: ['1ms', '200ms'] } }, at: '6s' }]);
  const scenario = withSettings(named('phi-accrual/growing-jitter'), { faults });
  expect(runScenario(scenario, { seed: '1' }).violations[0]?.property).toBe('no running member is removed');
});

it.each([
  ['nodes ignore heartbeats', dropsMessages('Heartbeat'), 'Views Converge'],
  [
    'silence is never noticed',
    replacesHandlers({ onMessage: { Heartbeat: () => {} }, onTimer: { overdue: () => {} } }),
    'Bounded Detection',
  ],
])('phi-accrual/stormy fails if %s', (_, sabotage, property) => {
  expect(assertFailsWithoutGuarantee('phi-accrual/stormy', sabotage)).toBe(property);
});

it('phi-accrual/thresholds: mistakes and detection times follow their formulas', () => {
  const settings = { heartbeats: 4_000, crashes: 30 };
  const { comparisons } = thresholds.run({ seed: '1', settings, progress: () => undefined });
  expect(comparisons).toHaveLength(8);
  expect(comparisons.filter(({ holds }) => !holds)).toEqual([]);
});
