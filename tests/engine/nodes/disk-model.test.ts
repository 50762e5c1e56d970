import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Durable } from '../../../engine/nodes/disk-damage.js';
import { Disk } from '../../../engine/nodes/disk.js';

describe('Disk, against a model', () => {
  type Op = 'write' | 'begin' | 'end' | 'lie' | 'crash';

  it('keeps a prefix of the writes that includes every write that was really synced', async () => {
    const op: fc.Arbitrary<Op> = fc.constantFrom('write', 'write', 'write', 'begin', 'end', 'lie', 'crash');
    await fc.assert(
      fc.property(
        fc.array(op, { maxLength: 60 }),
        fc.iterator(fc.double({ min: 0, max: 0.999, noNaN: true }), { minLength: Infinity }),
        (ops, chance) => {
          const draw = (): number => chance.next().value as number;
          const disk = new Disk(state([]));
          // The model tracks the writes since the last crash, how many of them are definitely synced, and how many the
          // running sync covers.
          let written: number[] = [];
          let sure = 0;
          let covered: number | null = null;
          let next = 0;
          for (const one of ops) {
            if (one === 'write') {
              written = [...written, ++next];
              disk.write(state(written));
            } else if (one === 'begin' && covered === null) {
              disk.beginSync();
              covered = written.length;
            } else if ((one === 'end' || one === 'lie') && covered !== null) {
              disk.endSync(one === 'lie');
              if (one === 'end') sure = covered;
              covered = null;
            } else if (one === 'crash') {
              const lost = disk.crash({}, draw);
              const { log } = disk.recover().durable as { log: number[] };
              expect(log).toEqual(written.slice(0, log.length));
              expect(log.length).toBeGreaterThanOrEqual(sure);
              expect(lost).toBe(written.length - log.length);
              written = log;
              sure = log.length;
              covered = null;
            }
            expect(disk.syncing).toBe(covered !== null);
            expect((disk.content as { log: number[] }).log.length).toBe(sure);
          }
        },
      ),
      { seed: 1, numRuns: 300 },
    );
  });

  it('reports whether it has unsynced writes', () => {
    const disk = new Disk(state([]));
    expect(disk.dirty).toBe(false);
    disk.write(state([1]));
    expect(disk.dirty).toBe(true);
    disk.beginSync();
    expect(disk.dirty).toBe(false);
    disk.write(state([1, 2]));
    expect(disk.dirty).toBe(true);
    disk.endSync(true);
    expect(disk.dirty).toBe(true);
    disk.beginSync();
    disk.endSync(true);
    expect(disk.dirty).toBe(false);
    expect(disk.content).toEqual(state([]));
    disk.crash({}, () => 0);
    expect(disk.lostSynced).toBe(true);
  });

  it('has nothing to damage when empty', () => {
    expect(new Disk({}).spoil('corrupt', true, () => 0)).toBeNull();
    expect(new Disk({ log: [], n: 1 }).spoil('misdirected', true, () => 0)).toBeNull();
    expect(new Disk({ a: 1, log: [1, 2] }).spoil('corrupt', true, () => 0, 'log')).toBe('log[0]');
    expect(new Disk({ a: 1, log: [1, 2] }).spoil('corrupt', true, () => 0, 'b')).toBeNull();
    expect(new Disk({ log: [], n: 1 }).spoil('corrupt', true, () => 0)).toBe('n');
  });

  function state(log: readonly number[]): Durable {
    return { log };
  }
});
