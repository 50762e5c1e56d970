import { expect, it } from 'vitest';
import { clientsInWords } from '../../../analysis/diagnosis/explain/clients-in-words.js';
import { falseClaimsIn } from '../../../bench/explanations/claims.js';
import { keyFindingsOf } from '../../../analysis/diagnosis/explain/chain.js';
import { makeRepro, neededParts, tryRepro, type Repro } from '../../../analysis/diagnosis/index.js';
import { defineProtocol, invariant, ms, type RequestRef } from '../../../engine/index.js';
import { defineScenario, runScenario, StillRun, type Scenario, type ScenarioInput } from '../../../harness/index.js';
import { describeEvent } from '../../../analysis/diagnosis/event-in-words.js';
import { scenarioNamed } from '../../../scenarios/index.js';

interface Slow {
  volatile: { layout: { epoch: number }; leaseUntil: number };
  messages: { Hello: object };
  timers: { work: { ref: RequestRef<Slow>; since: number } };
  requests: { write: { args: { key: string; value: number }; result: null } };
}

/** A node greets its peers when it gets a write. It answers 60 ms later, and then leads with a lease. */
const slow = defineProtocol<Slow>({
  name: 'slow',
  volatile: () => ({ layout: { epoch: 0 }, leaseUntil: 0 }),
  role: ({ volatile }) => ({ name: volatile.layout.epoch > 0 ? 'leader' : 'follower' }),
  onRequest: {
    write(node, { ref }) {
      node.broadcast({ type: 'Hello' });
      node.setTimer('work', ms(60), { ref, since: node.monotonic() }, ref);
    },
  },
  onMessage: { Hello: () => {} },
  onTimer: {
    work(node, { ref, since }) {
      node.volatile.layout.epoch += 1;
      node.volatile.leaseUntil = since + ms(100);
      if (node.members.length > 1) node.reply(ref, null);
    },
  },
  invariants: [
    invariant<Slow, null>({
      name: 'No Lease',
      says: 'No node has a lease.',
      memory: () => null,
      afterStep: (_, { volatile }) => (volatile.leaseUntil > 0 ? 'it has a lease' : null),
    }),
  ],
});

function failureOf(input: Partial<ScenarioInput>) {
  const script = [{ at: '10ms', client: 'c1', request: 'write', args: { key: 'x', value: 1 }, target: 'n1' }] as const;
  const scenario = defineScenario({
    name: 'slow',
    summary: 'Slow.',
    nodes: 3,
    until: '1s',
    script,
    ...input,
    protocol: slow,
  });
  return { scenario, repro: makeRepro(runScenario(scenario, { seed: '1' }), {}) };
}

function storyOf(failure: { scenario: Scenario; repro: Repro }): string {
  const report = keyFindingsOf(failure.scenario, failure.repro, {});
  expect(falseClaimsIn(report, failure)).toEqual([]);
  return report.keySteps.map(({ says }) => says).join('\n');
}

it('shows the commit that the violation of Figure 8 names', () => {
  const scenario = scenarioNamed('raft/bug-figure-8') as Scenario;
  const repro = makeRepro(runScenario(scenario, { seed: '1', bug: 'commits-old-term-entries' }), {});
  expect(storyOf({ scenario, repro })).toMatch(/AppendEntriesReply .*; n1: commitIndex: 0 → 2/);
});

it('names a new leader, and the request that a later step answers', () => {
  expect(storyOf(failureOf({}))).toMatch(/becomes leader; .*replies to c1's write x 1 with null/);
});

it('relates a deadline to the clock, although its step reads none', () => {
  expect(storyOf(failureOf({ nodes: 1 }))).toMatch(/leaseUntil = now \+ (40|39\.9\d+) ms/);
});

it.each([
  [3, 'partition {n1} | {n3}, bridged by n2; drops Hello n1 → n3'],
  [
    5,
    'partition into the ring n1–n2–n3–n4–n5–n1 (each node reaches only its 2 nearest neighbours); drops Hello n1 → n',
  ],
])('says who reaches whom in a ring of %i nodes', (nodes, sentence) => {
  const faults = [{ do: 'partition', shape: { ring: 'majorities' }, at: 0 }] as const;
  expect(storyOf(failureOf({ nodes, faults }))).toContain(sentence);
});

it('does not attribute an intervention to a person', () => {
  const run = new StillRun(scenarioNamed('raft/intro') as Scenario, { seed: '1' });
  run.tickUntil('n1', 'candidate');
  run.lose({ from: 'n1', to: 'n2' });
  const sentences = run.news().map(describeEvent);
  expect(sentences).toContain('RequestVote from n1 to n2 is dropped');
  expect(sentences.join()).not.toContain('by hand');
});

it.each([
  [
    { opening: { until: ms(900), timeout: ms(20), extraClients: 2 } },
    'clients until 0.900 s: 2 extra clients, timeout 20 ms',
  ],
  [{ timeout: ms(20), target: 'random' }, 'clients: timeout 20 ms'],
] as const)('lists the clients %j as needed', async (settings, sentence) => {
  const { scenario, repro } = failureOf({});
  const failing = tryRepro(scenario, repro);
  const needsImpatience = ({ plan }: Repro) =>
    (plan?.clients?.opening ?? plan?.clients)?.timeout === undefined ? { ...failing, cause: null } : failing;
  const host = {
    run: async (repros: readonly Repro[]) => repros.map(needsImpatience),
    writeOut: async () => repro,
    stopped: () => false,
  };
  const plan = { nodes: 3, until: ms(1000), clients: { count: 1, operations: [], ...settings } };
  const needed = await neededParts({ ...repro, plan }, failing.cause!, host);
  expect(needed.settings).toEqual([sentence]);
});

it('gives no number for the nodes that clients may ask, because shrinking may have removed some', () => {
  expect(clientsInWords({ target: { nodes: { random: 4 } } })).toBe('requests go to any running node');
});
