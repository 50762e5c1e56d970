import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { defineProtocol, invariant, nodeId, type Node, type RequestRef } from '../../../engine/index.js';
import { withSourceFiles } from '../../../host/workers/jobs/step-sources.js';
import { explanationLines } from '../../../analysis/report/text/explain-screen.js';
import type { Terminal } from '../../../analysis/report/text/terminal.js';
import { defineScenario, runScenario, type Scenario } from '../../../harness/index.js';
import { scenarioNamed } from '../../../scenarios/index.js';
import { recordSteps } from '../../../analysis/diagnosis/explain/data-flow/recorded-steps.js';
import { chainOf, makeRepro, readRepro, runRepro, type ChainLink } from '../../../analysis/diagnosis/index.js';
import { scenarioOf } from '../../../analysis/diagnosis/repro/run-repro.js';

interface Register {
  durable: { version: number; value: number | null };
  volatile: { pings: number; waiting: Map<number, RequestRef<Register, 'write'>> };
  messages: { Copy: { version: number; value: number }; Stored: { version: number }; Ping: object };
  timers: { ping: void };
  requests: {
    write: { args: { key: string; value: number }; result: null };
    read: { args: { key: string }; result: number | null };
  };
}

function ping(node: Node<Register>): void {
  node.broadcast({ type: 'Ping' });
  node.setTimer('ping', node.random.integer('pause', 4_000, 6_000));
}

/**
 * A primary (n1) copies each write to a backup (n2), which serves the reads. The protocol has two bugs and no switch:
 * the backup does not compare versions, and the primary never sends a copy again. The pings are only noise.
 */
const register = defineProtocol<Register>({
  name: 'register',
  durable: () => ({ version: 0, value: null }),
  volatile: () => ({ pings: 0, waiting: new Map() }),
  onStart: ping,
  onTimer: { ping },
  onRequest: {
    write(node, { ref, args }) {
      node.durable.version += 1;
      node.volatile.waiting.set(node.durable.version, ref);
      node.send(nodeId('n2'), { type: 'Copy', version: node.durable.version, value: args.value });
    },
    read: (node, { ref }) => node.reply(ref, node.durable.value),
  },
  onMessage: {
    Ping: (node) => void (node.volatile.pings += 1),
    Copy(node, { version, value }, from) {
      Object.assign(node.durable, { version, value });
      node.send(from, { type: 'Stored', version });
    },
    Stored(node, { version }) {
      for (const [waited, ref] of node.volatile.waiting) if (waited <= version) node.reply(ref, null);
    },
  },
});

const monotonic = invariant<Register, Map<string, number>>({
  name: 'Monotonic',
  says: 'A version never decreases.',
  memory: () => new Map(),
  afterStep(versions, { id, durable }) {
    if (durable.version < (versions.get(id) ?? 0)) return `${id} went back to version ${durable.version}`;
    versions.set(id, durable.version);
    return null;
  },
});

const write = (at: string, client: string, value: number) =>
  ({ at, client, request: 'write', args: { key: 'x', value }, target: 'n1' }) as const;
const base = { protocol: register, name: 'register', summary: 'A register.', nodes: 2, until: '500ms' } as const;
const copies = { do: 'link', from: 'n1', to: 'n2', types: ['Copy'], at: '90ms', for: '30ms' } as const;
const overtaken = {
  ...base,
  script: [
    write('100ms', 'c1', 1),
    write('150ms', 'c2', 2),
    { at: '170ms', client: 'c3', request: 'read', args: { key: 'x' }, target: 'n2' },
    { at: '400ms', client: 'c3', request: 'read', args: { key: 'x' }, target: 'n2' },
  ],
  faults: [{ ...copies, rule: { latency: '200ms' } }],
  check: { consistency: 'linearizable', model: 'kv' },
} as const;
const LATE_COPY = /^n1 → n2 {2}Copy \(version 1, value 1\), 200 ms in flight; n2: /;

async function explained(scenario: Scenario) {
  // Whether a crash loses an unsynced write is a random choice, so take the first seed that fails.
  const seed = [...'123456789'].find((one) => runScenario(scenario, { seed: one }).verdict === 'violation')!;
  const chain = await chainOf(scenario, makeRepro(runScenario(scenario, { seed }), {}));
  const [keySteps, links] = [withSourceFiles(chain.keySteps!), withSourceFiles(chain.links)];
  return { steadyState: chain.steadyState, keySteps, links, says: keySteps.map(({ says }) => says) };
}

function stepMatching(steps: readonly ChainLink[], pattern: RegExp): ChainLink | undefined {
  return steps.find(({ says }) => pattern.test(says));
}

describe('the key steps of a bug without a switch', () => {
  it('lead from a stale read to the step that overwrote the value, and to its code', async () => {
    const { keySteps, says, links } = await explained(defineScenario(overtaken));
    const decisive = stepMatching(keySteps, LATE_COPY);
    expect(decisive?.did).toContain('value: 2 → 1');
    expect(decisive?.source).toMatchObject({
      handler: 'onMessage.Copy',
      file: 'tests/analysis/diagnosis/key-steps.test.ts',
      code: 'Copy(node, { version, value }, from) {',
      statement: { code: 'Object.assign(node.durable, { version, value });' },
    });
    expect(says.at(-1)).toBe('c3 → n2  read x; n2: replies to c3 with 1');
    expect(says.join()).not.toMatch(/ping/i);
    expect(stepMatching(links, /^n1 → n2 {2}Copy/)?.source?.handler).toBe('onMessage.Copy');
  });

  it('have the fault, with the message that it delayed', async () => {
    const { says } = await explained(defineScenario(overtaken));
    expect(says[0]).toBe('Copy from n1 to n2: latency 200 ms until 0.120 s; delays Copy n1 → n2 (by 200 ms)');
  });

  it('show the field that mattered, however late and deep it is in a message', async () => {
    const padding = Object.fromEntries([...'abcdefghijklmnop'].map((letter) => [`${letter}Statistic`, 12_345]));
    const wrapped = defineProtocol({
      name: 'wrapped',
      durable: () => ({ version: 5 }),
      volatile: () => ({}),
      onStart: (node) => node.broadcast({ type: 'Gossip', ...padding, state: { ...padding, row: { version: 3 } } }),
      onMessage: { Gossip: (node, { state }) => void (node.durable.version = state.row.version) },
      invariants: [monotonic],
    });
    const { says } = await explained(defineScenario({ ...base, protocol: wrapped }));
    expect(says.at(-1)).toMatch(/Gossip \(.*state.*row \{version 3\}.*…\); n\d: version: 5 → 3$/);
  });

  it('include the step whose value an invariant remembered', async () => {
    const { says } = await explained(
      defineScenario({ ...overtaken, protocol: { ...register, invariants: [monotonic] } }),
    );
    expect(says.at(-1)).toMatch(LATE_COPY);
    expect(says).toContainEqual(expect.stringMatching(/Copy \(version 2, value 2\); n2: version: 0 → 2/));
  });

  it('show the rejection of a write that was read, although it came after the read', async () => {
    const protocol = defineProtocol<Register>({
      ...register,
      onMessage: {
        ...register.onMessage,
        Stored: (node, { version }) => node.fail(node.volatile.waiting.get(version)!, 'aborted'),
      },
    });
    const faults = [{ do: 'link', types: ['Stored'], rule: { latency: '200ms' }, at: 0 }] as const;
    const script = [write('100ms', 'c1', 1), overtaken.script[2]];
    const { says } = await explained(defineScenario({ ...overtaken, protocol, faults, script }));
    expect(says.at(-1)).toContain("n1: rejects c1's write x 1: aborted");
  });

  it('follow an unanswered request to the message that was lost', async () => {
    const { steadyState } = await explained(
      defineScenario({
        ...base,
        clients: { count: 1, operations: [{ request: 'write' }], target: 'pinned', timeout: '100ms' },
        faults: [{ do: 'link', types: ['Copy'], rule: { loss: 1 }, at: '0ms' }],
        progress: '200ms',
      }),
    );
    expect(steadyState.facts[0].says).toMatch(/^c1's write .* reaches n1, .* sends Copy; Copy to n2 is lost$/);
  });

  it.each([
    [
      false,
      [
        'crash n1 until 0.130 s; loses 1 unsynced write to version; drops Ping n2 → n1 and 1 more',
        'n1: restarts; version: 1 → 0',
      ],
    ],
    [true, ['crash n1; loses 1 unsynced write to version']],
  ])('show a disk write that a crash lost, with whileDown %s', async (whileDown, lastSteps) => {
    const { says } = await explained(
      defineScenario({
        ...base,
        protocol: { ...register, invariants: [{ ...monotonic, whileDown }] },
        script: [write('100ms', 'c1', 1)],
        disk: { syncLatency: '50ms' },
        faults: [{ do: 'crash', target: 'n1', at: '120ms', for: '10ms' }],
      }),
    );
    expect(says.slice(-lastSteps.length)).toEqual(lastSteps);
    expect(says).toContainEqual(expect.stringContaining('write x 1; n1: version: 0 → 1'));
  });

  it('are printed first, and the causal chain only on request', async () => {
    const { keySteps, links } = await explained(defineScenario(overtaken));
    const needed = { faults: [], operations: [], settings: [] };
    const rest = {
      file: 'my repro.json',
      property: null,
      message: '',
      needed,
      turning: null,
      turned: null,
      mistake: null,
    };
    const terminal = { columns: 140, paint: (_: unknown, text: string) => text } as Terminal;
    const text = (isFull: boolean): string =>
      explanationLines({ ...rest, keySteps, chain: links }, terminal, isFull).join('\n');
    expect(text(false)).toMatch(/^ {2}key steps\n[^]*value: 2 → 1[^]*key-steps\.test\.ts:\d+\n/);
    expect([text(false), text(true)].map((one) => / → :\d+\n/.test(one))).toEqual([false, true]);
    expect(text(false)).toContain("full chain: npx splitbrain explain 'my repro.json' --full");
    expect([text(false), text(true)].map((one) => one.includes('causal chain'))).toEqual([false, true]);
  });
});

it.each([
  ['raft-truncates-unconditionally', 16, /truncated log/],
  ['two-phase-commit-forgets-decision', 14, /: restarts; /],
])('finds the decisive step of %s in at most %i, without changing the run', async (name, stepsMax, decisive) => {
  const repro = readRepro(readFileSync(new URL(`minima/${name}.yaml`, import.meta.url), 'utf8'), name);
  const scenario = scenarioNamed(repro.scenario) as Scenario;
  const { keySteps = [] } = await chainOf(scenario, repro);
  expect(keySteps.length).toBeLessThanOrEqual(stepsMax);
  expect(stepMatching(keySteps, decisive)?.source?.file).toContain(`protocols/${scenario.protocol.name}/`);
  const { plan: _, ...rest } = repro;
  const { run } = recordSteps(scenarioOf(scenario, repro), rest, null, {});
  expect(run.result.digest).toBe(runRepro(scenario, repro).result.digest);
});

it('tells the README’s stale read with its partition, one line for each election, and no timestamps', async () => {
  const scenario = scenarioNamed('raft/bug-stale-read') as Scenario;
  const { keySteps = [] } = await chainOf(
    scenario,
    makeRepro(runScenario(scenario, { seed: '2', bug: 'reads-local' }), {}),
  );
  const says = keySteps.map((link) => link.says);
  expect(says).toContainEqual(expect.stringContaining('partition {n1} | {n2 n3} until 0.800 s'));
  expect(says).toContainEqual(
    expect.stringMatching(/^n2 → n1 .*lost \(partition\); n1 uses its old role at 0\.\d+ s$/),
  );
  expect(says[0]).toMatch(/^n1: timer election fires; after \d routine messages, became leader \(term 1\)$/);
  expect(says.join()).not.toContain('timerResetAt');
  expect(says.at(-1)).toBe('c2 → n1  read x; n1: replies to c2 with null; misses x = 1, which is stored at n2 and n3');
});
