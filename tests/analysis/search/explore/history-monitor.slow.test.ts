import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { linearizable, modelNamed } from '../../../../checkers/index.js';
import type { History, HistoryEvent } from '../../../../engine/index.js';
import type { Scenario } from '../../../../harness/index.js';
import { HistoryMonitor, type Histories } from '../../../../analysis/search/explore/model/monitors/history-monitor.js';
import { SOAK } from '../../../checkers/soak.js';

const value = fc.constantFrom(1, 2);
/** A client's next event: it invokes an operation if it has none open, and otherwise completes it. */
const move = fc.record({
  client: fc.nat(2),
  asked: fc.oneof(
    fc.constant({ f: 'read', value: null }),
    value.map((one) => ({ f: 'write', value: one })),
    fc.tuple(value, value).map((pair) => ({ f: 'cas', value: pair })),
  ),
  type: fc.constantFrom('ok', 'ok', 'ok', 'ok', 'fail', 'info'),
  read: fc.constantFrom(null, 1, 2),
});

const histories = fc.array(move, { minLength: 6, maxLength: 14 }).map((moves): History => {
  const processes = [0, 1, 2];
  const open = new Map<number, Pick<HistoryEvent, 'f' | 'value'>>();
  return moves.map(({ client, asked, type, read }, index) => {
    const common = { index, time: index, process: processes[client]!, key: 'x' };
    const pending = open.get(client);
    if (pending === undefined) {
      open.set(client, asked);
      return { ...common, type: 'invoke', ...asked };
    }
    open.delete(client);
    if (type === 'info') processes[client]! += 3;
    return { ...common, type, ...pending, ...(pending.f === 'read' && type === 'ok' && { value: read }) };
  });
});

function isAccepted(history: History): boolean {
  const monitor = new HistoryMonitor({ check: { model: 'kv', consistency: 'linearizable' } } as unknown as Scenario);
  let known: Histories = {};
  for (const event of history) {
    const after = monitor.record(known, event);
    if (!('histories' in after)) return false;
    known = after.histories;
  }
  return true;
}

it('the monitor of exploration agrees with the linearizability checker', async () => {
  const verdicts = new Set<boolean>();
  const agrees = fc.property(histories, (history) => {
    const verdict = isAccepted(history);
    verdicts.add(verdict);
    expect(verdict).toBe(linearizable(history, modelNamed('kv')).verdict !== 'violation');
  });
  await fc.assert(agrees, { seed: 1, numRuns: 1_500 * SOAK });
  expect(verdicts.size).toBe(2);
});
