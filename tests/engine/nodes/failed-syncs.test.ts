import { describe, expect, it } from 'vitest';
import { ms, type Fault, type SimulationConfig } from '../../../engine/index.js';
import { details, marks, probe, runQuiet, type ProbeNode } from '../probe.js';

const FAILS: Fault = { do: 'fsync', target: 'n1', at: ms(15) };
const RESTARTS: Fault = { do: 'crash', target: 'n1', at: ms(50), for: ms(1) };

/** Appends and syncs the records 1, 2 and 3, at 10, 20 and 30 ms. With `FAILS`, the second sync fails. */
function runJournal(onFailure: (node: ProbeNode) => void, faults: Fault[], more: Partial<SimulationConfig> = {}) {
  const protocol = probe({
    durable: () => ({ log: [], second: { isWritten: false } }),
    onStart(node, { reason, damage }) {
      if (reason !== 'first') return node.mark('recovered', { ...node.durable, damage });
      for (const record of [1, 2, 3]) node.setTimer('append', ms(10 * record), record, String(record));
    },
    onTimer: {
      append(node, record) {
        node.durable['log'].push({ record });
        if (record === 2) node.durable['second'] = { isWritten: true };
        node.sync(record);
      },
    },
    onDisk: {
      synced: (node, token) => node.mark('synced', token),
      failed(node, token, error) {
        node.mark('failed', { token, error });
        onFailure(node);
      },
    },
  });
  return runQuiet({ protocol, nodes: 1, faults, ...more });
}

const records = (...numbers: number[]) => numbers.map((record) => ({ record }));
const retry = (node: ProbeNode): void => node.sync('retry');
const halt = (node: ProbeNode): void => node.halt('a sync failed');

describe('a failed sync of handlers', () => {
  it('reports io once, and a later sync succeeds without its writes', () => {
    const result = runJournal(retry, [FAILS, RESTARTS]);
    expect(details(result, 'failed')).toEqual([{ token: 2, error: 'io' }]);
    expect(details(result, 'synced')).toEqual([1, 'retry', 3]);
    expect(details(result, 'recovered')).toEqual([
      { log: records(1, 0, 3), second: { isWritten: false }, damage: [{ field: 'log', index: 1, kind: 'torn' }] },
    ]);
  });

  it('loses nothing that the node writes again', () => {
    const rewrite = (node: ProbeNode): void => {
      node.durable['log'][1] = { record: 2 };
      node.durable['second'] = { isWritten: true };
      retry(node);
    };
    expect(details(runJournal(rewrite, [FAILS, RESTARTS]), 'recovered')).toEqual([
      { log: records(1, 2, 3), second: { isWritten: true }, damage: [] },
    ]);
  });

  it('restarts a node that halts, unless a fault keeps it down', () => {
    expect(marks(runJournal(halt, [FAILS]), 'recovered').map(({ time }) => time)).toEqual([ms(30)]);
    expect(marks(runJournal(halt, [FAILS, { do: 'crash', target: 'n1', at: ms(25) }]), 'recovered')).toEqual([]);
  });

  it('leaves no hole if a paused node halts as soon as it can', () => {
    // The sync of record 2 runs from 22 to 34 ms, and record 3 waits for the next one.
    const pause: Fault = { do: 'pause', target: 'n1', at: ms(31), for: ms(40) };
    const disk = { syncLatency: { constant: ms(12) }, loseUnsynced: false };
    expect(details(runJournal(halt, [{ ...FAILS, at: ms(25) }, pause], { disk }), 'recovered')).toEqual([
      { log: records(1, 2, 3), second: { isWritten: true }, damage: [] },
    ]);
  });

  it('expires with its fault', () =>
    expect(details(runJournal(retry, [{ ...FAILS, for: ms(2) }]), 'synced')).toEqual([1, 2, 3]));

  it('halts and restarts a protocol without onDisk, whose messages never leave', () => {
    const protocol = probe({
      durable: () => ({ isWritten: false }),
      onStart: (node, { reason }) => (reason === 'first' ? node.setTimer('write', ms(20)) : node.mark('restarted')),
      onTimer: {
        write(node) {
          node.durable['isWritten'] = true;
          node.broadcast({ type: 'Written' });
        },
      },
      onMessage: { Written: (node) => node.mark('heard') },
    });
    const result = runQuiet({ protocol, nodes: 2, faults: [FAILS] });
    expect(marks(result, 'restarted').map(({ node }) => node)).toEqual(['n1']);
    expect(marks(result, 'heard')).toEqual([]);
    expect(marks(runQuiet({ protocol, nodes: 2 }), 'heard')).toHaveLength(2);
  });
});
