import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import { readTrace, Simulation, writeTrace, type TraceFile } from '../../engine/index.js';
import { NO_RUNS } from '../../analysis/search/fuzz/campaign-tally.js';
import { byCause, withCurrentMessages } from '../../analysis/search/fuzz/causes.js';
import type { SeedOutcome } from '../../analysis/search/fuzz/fuzz-seed.js';
import { toyScenario, Workplace } from '../host/cli/workplace.js';
import { probe, quiet } from './probe.js';

const place = new Workplace();
afterAll(() => place.remove());

describe('the digest of a failing run', () => {
  function digestOf({ name = 'Safety', message = 'broken', node = 'n1', at = 10, throws = false }): string {
    const protocol = probe({
      onStart: (self) => self.setTimer('tick', 10),
      onTimer: {
        tick(self) {
          if (throws) throw new Error(message);
          self.setTimer('tick', 10);
        },
      },
      invariants: [
        {
          name,
          says: 'Fails on request.',
          memory: () => null,
          afterStep: (_, { id }, { now }) => (id === node && now >= at ? message : null),
        },
      ],
    });
    const { digest, violations } = new Simulation(quiet({ protocol, nodes: 2 })).run();
    expect(violations[0]?.message).toContain(message);
    return digest;
  }

  it("does not depend on an invariant's message", () => {
    expect(digestOf({ message: 'reworded' })).toBe(digestOf({}));
  });

  it('does not depend on the text of a thrown error', () => {
    expect(digestOf({ throws: true, message: 'reworded' })).toBe(digestOf({ throws: true }));
  });

  it.each([{ name: 'Other' }, { node: 'n2' }, { at: 20 }])('depends on %o', (change) => {
    expect(digestOf(change)).not.toBe(digestOf({}));
  });
});

async function replay(file: string): Promise<Record<string, unknown>> {
  const { status, stdout } = await place.run(['replay', file, '--json']);
  return { status, ...(JSON.parse(stdout) as object) };
}

/** Writes an edited trace with valid checksums. */
function writeEdited({ header, events, choices, footer }: TraceFile): string {
  return place.write('edited.jsonl', `${[...writeTrace(header, events, choices, footer)].join('\n')}\n`);
}

it('a trace replays cleanly after its invariant was reworded', async () => {
  const scenario = (message: string): string =>
    toyScenario({
      more: `invariants: [{ name: 'Few', says: '', memory: () => 0,
        afterStep: (_: any, node: any) => (node.durable.seen > 2 ? '${message}' : null) }],`,
    });
  place.write('before.ts', scenario('too many pings'));
  place.write('after.ts', scenario('the node received more than 2 pings'));
  expect((await place.run(['run', 'before.ts', '--trace', 'run.jsonl'])).status).toBe(1);
  const trace = readTrace(readFileSync(place.path('run.jsonl'), 'utf8').split('\n'));
  expect(trace.events.at(-1)).toMatchObject({ kind: 'violation', why: 'too many pings' });
  expect(await replay(writeEdited({ ...trace, header: { ...trace.header, file: 'after.ts' } }))).toMatchObject({
    status: 1,
    same: true,
    digest: trace.footer.digest,
    run: { violations: [{ message: 'the node received more than 2 pings' }] },
  });
});

describe('files whose digest covers the violation message', () => {
  const legacy = (name: string): string => fileURLToPath(new URL(`../golden/legacy/${name}`, import.meta.url));

  it.each(['figure-8.jsonl', 'last-messenger.jsonl'])(
    '%s is undecided, although all its events match',
    async (name) => {
      const difference = expect.stringMatching(/^all events match.*records a violation/);
      expect(await replay(legacy(name))).toMatchObject({ status: 3, same: false, difference });
    },
  );

  it('a repro still shows its failure', async () => {
    expect(await replay(legacy('repro-small.yaml'))).toMatchObject({ failure: 'there', same: true, difference: null });
  });
});

it("a stored campaign's failures are grouped with new ones after their message was reworded", async () => {
  const failure = (seed: string, message: string): SeedOutcome =>
    ({ seed, verdict: 'violation', property: 'Few', message, digest: seed }) as SeedOutcome;
  const stored = { ...NO_RUNS, failures: [failure('1', 'too many'), failure('2', 'too many')] };
  const { failures } = await withCurrentMessages(stored, (seed) => Promise.resolve(failure(seed, 'over the limit')));
  const groups = byCause([...failures, failure('3', 'over the limit')]);
  expect(groups.map((group) => group.map(({ seed }) => seed))).toEqual([['1', '2', '3']]);
});
