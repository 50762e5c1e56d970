import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ms, type SimulationConfig } from '../../../engine/index.js';
import type { Durable } from '../../../engine/nodes/disk-damage.js';
import { Disk } from '../../../engine/nodes/disk.js';
import { details, eventsOf, probe, runQuiet } from '../probe.js';

const KEEP_ALL = 0.999;

function diskWith(image: Durable, writes: readonly Durable[]): Disk {
  const disk = new Disk(image);
  for (const write of writes) disk.write(write);
  return disk;
}

/** Returns the given choices by their labels, and 0 for all others. */
const choosing = (choices: Readonly<Record<string, number>>) => (label: string) => choices[label] ?? 0;

describe('Disk with reorder, against a queue of changes', () => {
  /** One step's change to one field. The value `undefined` deletes the field. */
  interface Change {
    readonly step: number;
    readonly field: string;
    readonly value: number | undefined;
  }
  const FIELDS = ['a', 'b', 'c'];
  const IMAGE: Durable = { a: 0, b: 0 };
  const outcomeOf = (state: Durable, lost: number): string => JSON.stringify([Object.entries(state).sort(), lost]);

  function applied(state: Durable, { field, value }: Change): Durable {
    const { [field]: _, ...others } = state;
    return value === undefined ? others : { ...others, [field]: value };
  }

  /** The disk writes any change that is the oldest of its field, and the power can fail at any time. */
  function naiveOutcomes(state: Durable, queue: readonly Change[]): string[] {
    const writable = queue.filter((change) => queue.find(({ field }) => field === change.field) === change);
    const later = writable.flatMap((change) =>
      naiveOutcomes(applied(state, change), queue.toSpliced(queue.indexOf(change), 1)),
    );
    return [outcomeOf(state, new Set(queue.map(({ step }) => step)).size), ...later];
  }

  /** A field has at most four changes, so these choices select each number of survivors. */
  function realOutcomes(writes: readonly Durable[], synced: number): string[] {
    const grid = [0, 0.3, 0.5, 0.7, KEEP_ALL];
    const combinations = grid.flatMap((a) => grid.flatMap((b) => grid.map((c) => ({ a, b, c }))));
    return combinations.map((choices) => {
      const disk = diskWith(IMAGE, writes);
      disk.beginSync(writes.length - synced);
      disk.endSync(false);
      const labelled = Object.entries(choices).map(([field, choice]) => [`disk.survivors-of ${field}`, choice]);
      const lost = disk.crash({ reorder: 1 }, choosing(Object.fromEntries(labelled)));
      return outcomeOf(disk.recover().durable, lost);
    });
  }

  it('has exactly the outcomes of all orders that keep the order within each field', async () => {
    const step = fc.uniqueArray(fc.record({ field: fc.constantFrom(...FIELDS), deletes: fc.boolean() }), {
      selector: ({ field }) => field,
      maxLength: 2,
    });
    const law = fc.property(fc.array(step, { maxLength: 4 }), fc.nat(2), (steps, syncedMax) => {
      const states = [IMAGE];
      const changes: Change[] = [];
      for (const [index, edits] of steps.entries()) {
        const before = states[index]!;
        const own = edits.map(({ field, deletes }) => ({
          step: index,
          field,
          value: deletes && field in before ? undefined : index + 1,
        }));
        changes.push(...own);
        states.push(own.reduce(applied, before));
      }
      const synced = Math.min(syncedMax, steps.length);
      const unsynced = changes.filter((change) => change.step >= synced);
      expect(new Set(realOutcomes(states.slice(1), synced))).toEqual(new Set(naiveOutcomes(states[synced]!, unsynced)));
    });
    await fc.assert(law, { seed: 1, numRuns: 100 });
  });
});

describe('a crash that reorders', () => {
  const image = { log: [1], size: 1 };
  const writes = [
    { log: [1, 2], size: 1 },
    { log: [1, 2], size: 2 },
  ];
  const onlySize = choosing({ 'disk.survivors-of size': KEEP_ALL });

  it("can tear a field's first lost write", () => {
    const disk = diskWith(image, writes);
    disk.crash({ reorder: 1, torn: 1 }, onlySize);
    expect(disk.recover()).toEqual({
      durable: { log: [1, 0], size: 2 },
      damage: [{ field: 'log', index: 1, kind: 'torn' }],
    });
  });

  it('reports the loss of a write that a lying sync covered, although a later write survives', () => {
    const disk = diskWith(image, writes);
    disk.beginSync(1);
    disk.endSync(true);
    disk.crash({ reorder: 1 }, onlySize);
    expect(disk.lostSynced).toBe(true);
  });

  it.each([
    { config: { reorder: 1 }, unsynced: 'lost', expected: image },
    { config: { reorder: 1 }, unsynced: 'kept', expected: writes[1] },
    { config: { reorder: 1, loseUnsynced: false }, unsynced: undefined, expected: writes[1] },
    { config: { reorder: 0 }, unsynced: undefined, expected: image },
  ] as const)('does not happen with $config and unsynced: $unsynced', ({ config, unsynced, expected }) => {
    const disk = diskWith(image, writes);
    disk.crash(config, onlySize, unsynced);
    expect(disk.content).toEqual(expected);
  });
});

describe('a run with disk.reorder', () => {
  /** Writes `data` at 1 ms and `pointer` at 2 ms. */
  const protocol = probe({
    durable: () => ({ data: 0, pointer: 0 }),
    onStart(node, { reason }) {
      if (reason === 'restart') return node.mark('found', { ...node.durable });
      node.setTimer('write', ms(1), 'data', 'data');
      node.setTimer('write', ms(2), 'pointer', 'pointer');
    },
    onTimer: {
      write(node, field) {
        node.durable[field] = 1;
        node.mark('wrote', field);
      },
    },
  });
  const crashed = (config: Partial<SimulationConfig>) =>
    runQuiet({
      protocol,
      nodes: 1,
      disk: { syncLatency: { constant: ms(9) }, reorder: 1 },
      faults: [{ do: 'crash', target: 'n1', at: ms(5), for: ms(5) }],
      ...config,
    });
  const keeping = (data: number, pointer: number) => ({
    overrides: new Map([
      ['disk.survivors-of data n1#1', data],
      ['disk.survivors-of pointer n1#1', pointer],
    ]),
  });

  it('can keep only the later write, with the same digest in both execution modes', () => {
    const recorded = crashed({ choices: keeping(0, KEEP_ALL), executionMode: 'recorded', trace: 'states' });
    expect(details(recorded, 'found')).toEqual([{ data: 0, pointer: 1 }]);
    expect(eventsOf(recorded, 'crash')).toMatchObject([{ body: 1 }]);
    expect(crashed({ choices: keeping(0, KEEP_ALL), executionMode: 'direct' }).digest).toBe(recorded.digest);
  });

  it('loses nothing with default choices', () => {
    expect(details(crashed({ choices: { missing: 'default' } }), 'found')).toEqual([{ data: 1, pointer: 1 }]);
  });
});
