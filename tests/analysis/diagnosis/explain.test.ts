import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { defineProtocol } from '../../../engine/index.js';
import {
  chainOf,
  eventInWords,
  mermaidOf,
  neededParts,
  readRepro,
  runRepro,
  sufficientSets,
  turningPoint,
  type Repro,
  type ShrinkHost,
} from '../../../analysis/diagnosis/index.js';
import { outcomeOf, type ShrinkOutcome } from '../../../analysis/diagnosis/shrink/outcome.js';
import { defineScenario, type Scenario } from '../../../harness/index.js';
import { scenarioNamed } from '../../../scenarios/index.js';
import { NIGHTLY } from '../../optional.js';

/** Five nodes are partitioned. On the minority side, a duplicated vote elects a second leader. */
const repro = readRepro(
  JSON.stringify({
    format: 'splitbrain-repro',
    version: 1,
    scenario: 'raft/leader-crash',
    seed: '7/3',
    bug: 'counts-votes-not-voters',
    property: 'Leader Completeness',
    plan: {
      nodes: 5,
      network: { duplicate: 0.09 },
      script: [{ at: 0, client: 'c1', request: 'write', args: { key: 'x', value: 1 } }],
      faults: [
        {
          do: 'partition',
          shape: {
            groups: [
              ['n2', 'n3'],
              ['n1', 'n4', 'n5'],
            ],
          },
          at: 0,
        },
        { do: 'clock', target: 'n4', jump: '1 ms', at: 0 },
      ],
      until: '10 s',
      clocks: true,
    },
    others: 'default',
    overrides: {
      'net.duplicate n2>n3 RequestVoteReply#3': 0,
      'net.duplicate n2>n3 RequestVoteReply#4': 0,
      'node.election-timeout n1#2': 0,
      'node.election-timeout n3#1': 0,
      'node.election-timeout n3#3': 0,
    },
  }),
  'repro',
);
const scenario = scenarioNamed(repro.scenario) as Scenario;
const host: ShrinkHost = {
  run: (repros) => Promise.resolve(repros.map((one) => outcomeOf(runRepro(scenario, one, { evidence: false })))),
  writeOut: () => Promise.reject(new Error('not needed')),
  stopped: () => false,
};
const failure = outcomeOf(runRepro(scenario, repro, { evidence: false }));

const chain = await chainOf(scenario, repro);
const vote = 'RequestVoteReply (term 3, voteGranted true)';

it('counts the parts that it has not tried when the host stops', async () => {
  let runs = 0;
  const stopping: ShrinkHost = {
    ...host,
    run(repros) {
      runs += repros.length;
      return host.run(repros);
    },
    stopped: () => runs > 0,
  };
  const { faults, untested } = await neededParts(repro, failure.cause!, stopping);
  expect(runs).toBe(1);
  expect(untested).toBeGreaterThanOrEqual(faults.length - 1);
  // The second fault is not needed, but nobody has found that out.
  expect(faults[1]!.needed).toBe(true);
});

it('reports which faults and operations a failure needs', async () => {
  const { faults, operations } = await neededParts(repro, failure.cause!, host);
  expect(faults.map(({ says, needed }) => [says, needed])).toEqual([
    ['partition {n2 n3} | {n1 n4 n5}, at 0 s', true],
    ['clock n4 (jump 1 ms ahead), at 0 s', false],
  ]);
  expect(operations).toMatchObject([{ needed: true, says: 'c1 sends write x 1, at 0 s' }]);
});

it('finds every sufficient set of faults', async () => {
  const { faults = [] } = repro.plan!;
  // A second fault that describes the same partition in a different way.
  const cut = { do: 'partition', shape: { isolate: ['n2', 'n3'] }, at: 0 } as const;
  const sets = await sufficientSets(
    { ...repro, plan: { ...repro.plan!, faults: [...faults, cut] } },
    failure.cause!,
    host,
  );
  expect(sets.map((set) => set.map(({ fault }) => fault))).toEqual([[cut], [faults[0]]]);
});

it('identifies the duplicated message as the turning point', async () => {
  const { before, after } = (await turningPoint(repro, failure, chain.events, host))!;
  expect(after.event - before.event).toBe(1);
  expect(before.failed / before.runs).toBeLessThan(0.3);
  expect(after.failed / after.runs).toBeGreaterThan(0.7);
  expect(eventInWords(scenario, repro, after.event)?.says).toContain('its RequestVoteReply to n3 is duplicated');
});

it('shows the votes, and omits irrelevant messages', () => {
  const { links, message } = chain;
  const shown = links.map(({ says }) => says);
  expect(shown.slice(-3)).toEqual([
    expect.stringMatching(
      /^n3 → n2 {2}RequestVote \(term 3, .*\); n2: .*vote granted \(term 3, to n3\); its .* is duplicated/,
    ),
    `n2 → n3  ${vote}; n3: votes += n2`,
    expect.stringMatching(/^n2 → n3 {2}RequestVoteReply \(term 3, voteGranted true\); n3: became leader \(term 3\)/),
  ]);
  expect(links.map(({ time }) => time)).toEqual(links.map(({ time }) => time).toSorted((a, b) => a - b));
  expect(shown.length).toBeLessThan(25);
  expect(message).toMatch(/^n3 is the leader of term 3 but is missing entry 2/);
});

it('shows why a request was rejected', async () => {
  const refusing = defineProtocol<{ requests: { acquire: { args: object; result: null } } }>({
    name: 'refusing',
    onRequest: { acquire: (node, { ref }) => node.fail(ref, 'held') },
  });
  const lock = defineScenario({
    protocol: refusing,
    name: 'refusing',
    summary: 'A lock that rejects requests even when it is free.',
    nodes: 1,
    until: '1s',
    check: { consistency: 'linearizable', model: 'mutex' },
  });
  const refused = readRepro(
    JSON.stringify({
      format: 'splitbrain-repro',
      version: 1,
      scenario: 'refusing',
      seed: '1',
      property: 'linearizable',
      plan: { nodes: 1, script: [{ at: 0, client: 'c1', request: 'acquire' }], until: '1 s' },
    }),
    'repro',
  );
  expect((await chainOf(lock, refused)).links.at(-1)?.says).toBe('c1: acquire fails: held');
});

/**
 * Explains one of the reference repros in `minima/`, and returns its causal chain as text and the settings that its
 * failure needs.
 */
async function explained(name: string): Promise<{ readonly says: string; readonly settings: readonly string[] }> {
  const least = readRepro(readFileSync(new URL(`minima/${name}.yaml`, import.meta.url), 'utf8'), name);
  const protocol = scenarioNamed(least.scenario) as Scenario;
  const run = (one: Repro): ShrinkOutcome => outcomeOf(runRepro(protocol, one, { evidence: false }));
  const { links } = await chainOf(protocol, least);
  const all = { ...host, run: (repros: readonly Repro[]) => Promise.resolve(repros.map(run)) };
  const { settings } = await neededParts(least, run(least).cause!, all);
  return { says: links.map(({ says }) => says).join('\n'), settings };
}

it('shows the steps inside a transaction, up to the last response that the violation names', async () => {
  const { says } = await explained('transactions-snapshot-per-statement');
  expect(says).toContain('n1: timer step fires (2); running[2].done += [append, x, 2]; running[2].start = 1');
  expect(says).toMatch(/response to T1: txn = \[\[r, x, null\], \[append, x, 2\]\]$/);
});

it('shows a message that should have had an effect but did not', async () => {
  expect((await explained('chang-roberts-sleeper-swallows')).says).toBe(
    'n1 → n2  Election (number 1); n2: nothing changes',
  );
});

it('reports the clock drift that a failure needs, and collapses repeated requests', async () => {
  const { says, settings } = await explained('leases-ignores-drift');
  expect(settings).toEqual(['clocks: lock runs 10 % fast, a runs 10 % slow, b runs 10 % slow']);
  expect(says.match(/Acquire/g)).toHaveLength(3);
  expect(says).toMatch(/b → lock {2}Acquire \(×\d+\)/);
});

it('shows a timer that a node forgot to set again', async () => {
  const { says } = await explained('bully-forgets-next-check');
  expect(says).toContain('n2: timer check fires; nothing changes, and the timer is not set again');
});

it('flags the decisive message in a liveness violation', NIGHTLY, async () => {
  const { says } = await explained('raft-credits-refused-snapshot');
  expect(says).toMatch(/n3 → n1 {2}InstallSnapshotReply \(term 3, .*\), decisive; n1: progress.n3.matchIndex = 2/);
});

it('shows a lost message with its sender and receiver', async () => {
  const lossy: Repro = {
    ...repro,
    plan: { ...repro.plan!, network: { duplicate: 0.09, loss: 0.1 } },
    overrides: { ...repro.overrides, 'net.loss n1>n4 AppendEntries#2': 0 },
  };
  const shown = await chainOf(scenario, lossy);
  const lost = shown.links.filter(({ message }) => message?.isLost === true);
  expect(lost.map(({ says }) => says)).toEqual([expect.stringMatching(/^n1 → n4 {2}AppendEntries \(.*\), lost$/)]);
  expect(mermaidOf(shown)).toMatch(/--xp\d: AppendEntries/);
});

it("shows an operation's result if the history records only its argument", async () => {
  const name = 'paxos-adopts-last-promise';
  const { digest: _, ...least } = readRepro(
    readFileSync(new URL(`minima/${name}.yaml`, import.meta.url), 'utf8'),
    name,
  );
  const paxos = scenarioNamed(least.scenario) as Scenario;
  // Its invariants would end the run before the clients hear of the two values.
  const unguarded = { ...paxos, protocol: { ...paxos.protocol, invariants: [] } };
  const { links } = await chainOf(unguarded, { ...least, property: 'linearizable' });
  expect(links.map(({ says }) => says).join('\n')).toMatch(/response: propose = \w+, returned \w+/);
});

it('escapes Mermaid syntax in diagrams', () => {
  const lines = mermaidOf({ ...chain, message: 'a; %% end' }).split('\n');
  expect(lines[0]).toBe('sequenceDiagram');
  expect(lines.filter((line) => line.includes(vote))).toContain(`  p2->>p3: ${vote}`);
  expect(lines.at(-1)).toMatch(/✗ a#59; #37;#37; #101;#110;#100;$/);
});
