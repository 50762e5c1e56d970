import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { linearizable, register } from '../../../checkers/index.js';
import { RequestFates } from '../../../engine/clients/request-fates.js';
import type { HistoryEvent } from '../../../engine/history.js';
import { asServed } from '../../../harness/history/as-served.js';

/** Records a history together with the nodes' side. Each process has one operation. */
class Recording {
  readonly history: HistoryEvent[] = [];
  readonly fates = new RequestFates(1);

  note(process: number, type: HistoryEvent['type'], f: string, value: number | null): this {
    const index = this.history.length;
    const event = { index, time: index, process, type, f, value, ...(type === 'ok' && { reply: value }) };
    this.history.push(event);
    this.fates.noted(event, `c${process}`, 1);
    return this;
  }

  serve(process: number, value: number | null, isHeld = false): this {
    this.fates.arrived(`c${process}#1.1`, 0, this.history.length);
    this.fates.replied(`c${process}#1.1`, { value, time: this.history.length, isHeld });
    return this;
  }

  served(): string[] {
    return asServed(this.history, this.fates).history.map(({ process, type, value }) => `${process} ${type} ${value}`);
  }
}

describe('a history as the nodes saw it', () => {
  it('lacks a request that never arrived', () =>
    expect(new Recording().note(1, 'invoke', 'write', 5).note(1, 'info', 'write', 5).served()).toEqual([]));

  it('has a reply that was lost', () =>
    expect(new Recording().note(1, 'invoke', 'read', null).serve(1, 7).note(1, 'info', 'read', null).served()).toEqual([
      '1 invoke null',
      '1 ok 7',
    ]));

  it('leaves an operation open while its reply waits for a sync', () =>
    expect(new Recording().note(1, 'invoke', 'write', 5).serve(1, 5, true).served()).toEqual(['1 invoke 5']));

  it('ends an operation when its reply is sent', () => {
    const recording = new Recording().note(1, 'invoke', 'read', null).serve(1, 7);
    recording.note(2, 'invoke', 'read', null).serve(2, 8).note(1, 'ok', 'read', 7);
    expect(recording.served()).toEqual(['1 invoke null', '1 ok 7', '2 invoke null', '2 ok 8']);
  });

  it("is linearizable only if the clients' history is, whatever the nodes reply", async () => {
    const step = fc.record({ slot: fc.nat(2), value: fc.integer({ min: 1, max: 2 }), luck: fc.nat(5) });
    const verdicts = new Set<string>();
    const isSound = fc.property(fc.array(step, { maxLength: 24, size: 'max' }), (steps) => {
      const recording = new Recording();
      const open = new Map<number, { process: number; f: string; value: number; isServed: boolean }>();
      for (const [process, { slot, value, luck }] of steps.entries()) {
        const call = open.get(slot);
        if (call === undefined) {
          const f = luck < 4 ? 'write' : 'read';
          open.set(slot, { process, f, value, isServed: false });
          recording.note(process, 'invoke', f, f === 'write' ? value : null);
        } else if (!call.isServed && luck > 0) {
          call.isServed = true;
          recording.serve(call.process, call.value, luck === 1);
        } else {
          recording.note(call.process, call.isServed && luck > 1 ? 'ok' : 'info', call.f, call.value);
          open.delete(slot);
        }
      }
      const served = linearizable(asServed(recording.history, recording.fates).history, register).verdict;
      const seen = linearizable(recording.history, register).verdict;
      verdicts.add(`${served} ${seen}`);
      expect(served === 'ok' && seen !== 'ok').toBe(false);
    });
    await fc.assert(isSound, { seed: 1, numRuns: 500 });
    expect(verdicts).toEqual(new Set(['ok ok', 'violation ok', 'violation violation']));
  });
});
