import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { falseClaimsIn } from '../../../bench/explanations/claims.js';
import { plantedBugsIn } from '../../../bench/explanations/planted-bugs.js';
import { witnessRepro } from '../../../bench/explanations/witness-repro.js';
import { keyFindingsOf } from '../../../analysis/diagnosis/explain/chain.js';
import { withoutGuesses } from '../../../analysis/diagnosis/explain/suspect.js';
import { copiesIn } from '../../../analysis/diagnosis/explain/value/copies.js';
import { makeRepro, type Repro } from '../../../analysis/diagnosis/index.js';
import { defineProtocol, invariant, nodeId, type Plain } from '../../../engine/index.js';
import { formatPath } from '../../../engine/trace/changes.js';
import { defineScenario, runScenario, type Scenario } from '../../../harness/index.js';
import { locatedSuspects } from '../../../host/workers/jobs/step-sources.js';
import { byTier } from '../../optional.js';

function checkedReport(scenario: Scenario, repro: Repro) {
  const report = keyFindingsOf(scenario, repro, {});
  expect(falseClaimsIn(report, { scenario, repro })).toEqual([]);
  const story = report.keySteps.map(({ says }) => says).join('\n');
  return { story, suspects: locatedSuspects(withoutGuesses(report.suspects)) };
}

async function reportOfDraft(protocol: string, name: string) {
  const planted = (await plantedBugsIn(`bench/first-drafts/${protocol}`)).find(({ bug }) => bug === name)!;
  return checkedReport(planted.scenarios[0]!, (await witnessRepro(planted))!);
}

function reportOf(input: object, seed = '1') {
  const scenario = defineScenario({ name: 'toy', summary: 'Short.', until: '1s', ...input } as never);
  return checkedReport(scenario, makeRepro(runScenario(scenario, { seed }), {}));
}

describe('the copies of x = 1', () => {
  it.each<[Plain, string[]]>([
    [{ values: { x: 1, y: 1 } }, ['values.x']],
    [{ cells: new Map([['x', { version: 1, value: 1 }]]) }, ['cells.x.value']],
    [
      {
        log: [
          { index: 1, key: 'y', value: 1 },
          { term: 1, key: 'x', cell: { value: 1 } },
        ],
      },
      ['log[1].cell.value'],
    ],
    [{ log: [['w', 'x', 1]] }, ['log[0][2]']],
    [{ term: 1, value: 1, log: ['x=1'] }, []],
  ])('in %j are %j', (durable, places) => {
    const copies = copiesIn({ durable }, 'durable', { key: 'x', value: 1, isAppend: false });
    expect(copies.map((path) => formatPath(path.slice(1)))).toEqual(places);
  });
});

describe('the suspect of a lost write', () => {
  it('is the write that hides a stored value from the recovery', async () => {
    const { suspects } = await reportOfDraft('table-store', 'publishes-unsynced-table');
    expect(suspects[0]!.says).toMatch(/changes manifest, so that the restart at .* does not load/);
    expect(suspects[0]!.code).toBe('node.durable.manifest = clone(manifest);');
  });

  it('is the read of a record that a new version skips', async () => {
    const { story, suspects } = await reportOfDraft('table-store', 'skips-records-of-old-version');
    expect(story).toContain('upgrade n1 with version = 2');
    expect(suspects[0]!.code).toContain('isSealed } of durable.log');
  });

  it('is an acknowledgement that follows the removal', async () => {
    const { suspects } = await reportOfDraft('isr', 'deposed-leader-replies');
    expect(suspects[0]!.says).toMatch(/acknowledges x = 1, although b1 removed its last stored copy/);
    expect(suspects[0]!.code).toContain('node.reply(');
  });

  it('is no line of a restart that has only found its disk wiped', async () => {
    const { suspects } = await reportOfDraft('segmented-raft', 'votes-with-empty-disk');
    expect(suspects.filter(({ says }) => says.includes('restarts'))).toEqual([]);
  });

  /** n1 acknowledges a write once n2 has confirmed it, and n2 serves the reads. */
  const backup = defineProtocol({
    name: 'backup',
    durable: () => ({ values: {} }),
    onRequest: {
      write: (node, { ref, args }) => node.send(nodeId('n2'), { type: 'Copy', ref, ...args }),
      read: (node, { ref, args }) => node.reply(ref, node.durable.values[args.key] ?? null),
    },
    onMessage: {
      Copy(node, { ref, key, value }, from) {
        node.durable.values[key] = value;
        node.send(from, { type: 'Copied', ref });
        node.sync(null);
      },
      Copied: (node, { ref }) => node.reply(ref, null),
    },
    onDisk: { synced() {}, failed() {} },
  });
  const write = { at: '10ms', client: 'c1', target: 'n1', request: 'write', args: { key: 'x', value: 1 } };
  const read = { at: '500ms', client: 'c1', target: 'n2', request: 'read', args: { key: 'x' } };
  const base = { protocol: backup, nodes: 3, check: { consistency: 'linearizable', model: 'kv' } };

  it('is the confirmation of a backup that has not synced', () => {
    const faults = [{ do: 'crash', target: 'n2', at: '100ms', for: '10ms', unsynced: 'lost' }];
    const { story, suspects } = reportOf({ ...base, script: [write, read], faults, disk: { syncLatency: '200ms' } });
    expect(story).toContain('acknowledges x = 1, which is stored at n2 (unsynced)');
    expect(suspects[0]!.code).toBe("node.send(from, { type: 'Copied', ref });");
  });

  it('is no confirmation of a backup whose disk was wiped after its sync', () => {
    const faults = [{ do: 'crash', target: 'n2', at: '300ms', for: '10ms', disk: 'wiped' }];
    const { suspects } = reportOf({ ...base, script: [write, read], faults, disk: { syncLatency: '10ms' } });
    expect(suspects.filter(({ says }) => says.includes('is on disk'))).toEqual([]);
  });

  it('is absent if a read has only asked a node that never had the value', () => {
    const { story, suspects } = reportOf({ ...base, script: [write, { ...read, target: 'n3' }] });
    expect(story).toContain('n3: replies to c1 with null; misses x = 1, which is stored at n2');
    expect(suspects).toEqual([]);
  });

  it('comes with no copy at a node that has lost it, and is still down', () => {
    const faults = [{ do: 'crash', target: 'n2', at: '100ms', unsynced: 'lost' }];
    const script = [write, { ...read, target: 'n3' }];
    const { story } = reportOf({ ...base, script, faults, disk: { syncLatency: '200ms' } });
    expect(story).toMatch(/n3: replies to c1 with null$/);
  });

  it('is the early reply to a transaction whose append a crash loses', () => {
    const protocol = defineProtocol({
      name: 'lists',
      durable: () => ({ lists: { x: [] } }),
      onRequest: {
        txn(node, { ref, args: [[f, key, value]] }) {
          if (f === 'r') return node.reply(ref, [[f, key, [...node.durable.lists[key]]]]);
          node.reply(ref, [[f, key, value]]);
          node.durable.lists[key].push(value);
        },
      },
      onDisk: { synced() {}, failed() {} },
    });
    const script = [
      { at: '10ms', client: 'c1', request: 'txn', args: [['append', 'x', 1]] },
      { at: '500ms', client: 'c1', request: 'txn', args: [['r', 'x', null]] },
    ];
    const faults = [{ do: 'crash', target: 'n1', at: '100ms', for: '10ms', unsynced: 'lost' }];
    const { suspects } = reportOf({
      protocol,
      nodes: 1,
      script,
      faults,
      disk: {},
      check: { isolation: 'strict-serializable' },
    });
    expect(suspects[0]!.says).toContain('acknowledges the append of 1 to x before lists.x is on disk');
    expect(suspects[0]!.code).toBe('node.reply(ref, [[f, key, value]]);');
  });
});

it('a crash names exactly the fields that it has lost, and calls only a reordered disk reordered', async () => {
  const FIELDS = ['a', 'b', 'c'];
  const steps = fc.array(fc.subarray(FIELDS, { minLength: 1 }), { minLength: 1, maxLength: 4 });
  const seen = new Set<string>();
  const law = fc.property(steps, fc.boolean(), fc.boolean(), fc.nat(99), (writes, isTorn, isReordered, seed) => {
    const protocol = defineProtocol({
      name: 'fields',
      durable: () => ({ a: 0, b: 0, c: 0 }),
      volatile: () => ({ isRestarted: false }),
      onStart(node, { reason }) {
        if (reason === 'first') node.setTimer('write', 1_000, 0);
        else node.volatile.isRestarted = true;
      },
      onTimer: {
        write(node, index) {
          for (const field of writes[index]!) node.durable[field] = index + 1;
          if (index + 1 < writes.length) node.setTimer('write', 1_000, index + 1);
        },
      },
      onDisk: { synced() {}, failed() {} },
      invariants: [
        invariant({
          name: 'No Restart',
          says: 'Fails at a restart, with the disk as its message.',
          memory: () => null,
          afterStep: (_, { durable, volatile }) =>
            volatile.isRestarted ? JSON.stringify((disk = { ...durable })) : null,
        }),
      ],
    });
    let disk: Record<string, number> = {};
    const faults = [{ do: 'crash', target: 'n1', at: '50ms', for: '10ms' }];
    const config = { torn: Number(isTorn), reorder: Number(isReordered) };
    const { story } = reportOf({ protocol, nodes: 1, faults, disk: config }, String(seed));
    const crash = /^crash.*/m.exec(story)![0];
    const lastWriteTo = (field: string): number => writes.findLastIndex((fields) => fields.includes(field)) + 1;
    const lost = FIELDS.filter((field) => disk[field] !== lastWriteTo(field));
    expect(/writes? to (.*?)(, but|$)/.exec(crash)?.[1]!.split(/, | and /) ?? []).toEqual(lost);
    const effect = /\((torn|reordered)\)/.exec(crash)?.[1] ?? 'none';
    seen.add(effect);
    if (!isReordered) expect(isTorn ? ['none', 'torn'] : ['none']).toContain(effect);
    const newest = Math.max(...Object.values(disk));
    const isPrefix = FIELDS.every(
      (field) => disk[field] === writes.slice(0, newest).findLastIndex((fields) => fields.includes(field)) + 1,
    );
    expect(effect === 'none').toBe(isPrefix);
  });
  await fc.assert(law, { seed: 1, numRuns: byTier(40, 100) });
  expect([...seen].sort()).toEqual(['none', 'reordered', 'torn']);
});
