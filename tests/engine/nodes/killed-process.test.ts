import { describe, expect, it } from 'vitest';
import { ms, type Fault, type SimulationConfig } from '../../../engine/index.js';
import { details, probe, runQuiet } from '../probe.js';

const KILL: Fault = { do: 'crash', target: 'n1', at: ms(20), for: ms(10), scope: 'process' };
const powerFailureAt = (atMs: number): Fault => ({
  do: 'crash',
  target: 'n1',
  at: ms(atMs),
  for: ms(10),
  unsynced: 'lost',
});

describe('the unsynced write of a killed process', () => {
  /** Returns the value that each restart finds. The node writes 1 at 10 ms. */
  function recovered(faults: Fault[], syncsAtStart = false): unknown[] {
    const protocol = probe({
      durable: () => ({ value: 0 }),
      onStart(node, { reason }) {
        if (reason === 'first') return node.setTimer('write', ms(10), null);
        node.mark('recovered', node.durable['value']);
        if (syncsAtStart) node.sync(null);
      },
      onTimer: { write: (node) => void (node.durable['value'] = 1) },
      onDisk: { synced: () => {}, failed: () => {} },
    });
    return details(runQuiet({ protocol, nodes: 1, disk: {}, faults }), 'recovered');
  }

  it('survives further kills', () => expect(recovered([KILL, { ...KILL, at: ms(50) }])).toEqual([1, 1]));

  it('is lost in a later power failure', () => expect(recovered([KILL, powerFailureAt(50)])).toEqual([1, 0]));

  it('is lost in a power failure before the restart', () => expect(recovered([KILL, powerFailureAt(25)])).toEqual([0]));

  it('is safe once the next process has synced it', () =>
    expect(recovered([KILL, powerFailureAt(50)], true)).toEqual([1, 1]));

  it('does not survive a wipe', () => expect(recovered([{ ...KILL, disk: 'wiped' }])).toEqual([0]));
});

it('the engine syncs what a killed process has left, before the next one sends anything', () => {
  const protocol = probe({
    durable: () => ({ value: 0 }),
    onStart(node, { reason }) {
      if (node.id !== 'n1') return;
      if (reason === 'first') node.setTimer('write', ms(10), null);
      else node.broadcast({ type: 'Value', value: node.durable['value'] });
    },
    onTimer: { write: (node) => void (node.durable['value'] = 1) },
    onMessage: { Value: (node, { value }) => node.mark('told', value) },
  });
  const told = (faults: Fault[]): unknown[] => {
    const config: Partial<SimulationConfig> = { nodes: 2, disk: { syncLatency: { constant: ms(40) } }, faults };
    return details(runQuiet({ protocol, ...config }), 'told');
  };
  expect(told([KILL, powerFailureAt(50)])).toEqual([0]);
  expect(told([KILL, powerFailureAt(90)])).toEqual([1, 1]);
});
