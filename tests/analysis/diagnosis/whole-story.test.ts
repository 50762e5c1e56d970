import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { keyFindingsOf } from '../../../analysis/diagnosis/explain/chain.js';
import { abridge } from '../../../analysis/diagnosis/explain/story/abridge.js';
import { makeRepro, readRepro } from '../../../analysis/diagnosis/index.js';
import { furtherLines } from '../../../analysis/report/text/explain-screen.js';
import { holesIn } from '../../../bench/explanations/holes.js';
import { defineProtocol, invariant, ms } from '../../../engine/index.js';
import { defineScenario, runScenario, type Scenario } from '../../../harness/index.js';
import { scenarioNamed } from '../../../scenarios/index.js';

function reportOf(input: object) {
  const scenario = defineScenario({ name: 'story', summary: 'A story.', nodes: 2, until: '1s', ...input } as never);
  const failure = { scenario, repro: makeRepro(runScenario(scenario, { seed: '1' }), {}) };
  return { ...keyFindingsOf(scenario, failure.repro, {}), failure };
}

/** Two nodes pass a number back and forth. Each adds one, and the number must stay below a limit. */
function counting(limit: number) {
  return defineProtocol({
    name: 'counting',
    volatile: () => ({ count: 0 }),
    onStart: (node) => void (node.id === 'n1' && node.send('n2', { type: 'Count', count: 1 })),
    onMessage: {
      Count(node, { count }, from) {
        node.volatile.count = count;
        node.send(from, { type: 'Count', count: count + 1 });
      },
    },
    invariants: [
      invariant({
        name: 'Limit',
        says: 'The count is small.',
        memory: () => null,
        afterStep: (_, { volatile }) => (volatile.count < limit ? null : 'the count is too high'),
      }),
    ],
  });
}

it.each([
  'multi-paxos-forgets-promise',
  'primary-backup-ignores-epochs',
  'quorum-repairs-blindly',
  'raft-reads-local',
  'zab-keeps-uncommitted',
])('the story of %s has no holes, and a shorter one has', (name) => {
  const repro = readRepro(readFileSync(new URL(`minima/${name}.yaml`, import.meta.url), 'utf8'), name);
  const failure = { scenario: scenarioNamed(repro.scenario) as Scenario, repro };
  const { keySteps } = keyFindingsOf(failure.scenario, repro, {});
  expect(holesIn(keySteps, failure)).toEqual([]);
  expect(holesIn(keySteps.slice(-2), failure)).not.toEqual([]);
});

it('keeps the steps nearest to the violation, and counts the others', () => {
  const relay = counting(50);
  const protocol = defineProtocol({
    ...relay,
    onMessage: {
      // The parity decides which field is written, so the contents of every message matter.
      Count(node, { count }, from) {
        node.volatile[count % 2 === 0 ? 'even' : 'odd'] = count;
        relay.onMessage.Count(node, { count }, from);
      },
    },
  });
  const says = reportOf({ protocol }).keySteps.map((link) => link.says);
  expect(says).toHaveLength(30);
  // The start of n1 and 50 deliveries lead to the violation.
  expect(says[0]).toBe(`left out: ${51 - 29} further steps`);
  expect(says.at(-1)).toContain('Count (count 50)');
});

it('an abridged message has the length of a list that is cut', () => {
  const records = Array.from({ length: 17 }, (_, i) => ({ term: 1, value: i + 1 }));
  expect(abridge({ records }, { length: 30 })).toMatch(/, records\.length 17, …$/);
});

it('a stall’s report survives a step that an altered state sends to nobody, and ignores a node that needs no timer', () => {
  const protocol = defineProtocol({
    name: 'fetching',
    volatile: () => ({ phase: 'waiting', donor: null }),
    onStart: (node) => void (node.id === 'n1' && node.setTimer('tick', ms(20))),
    onTimer: {
      tick(node) {
        node.setTimer('tick', ms(20));
        if (node.volatile.phase === 'fetching') node.send(node.volatile.donor, { type: 'Fetch' });
        else if (node.volatile.phase === 'waiting') node.send('n2', { type: 'Ask' });
        else node.send('n2', { type: 'Append' });
      },
      flush: () => {},
    },
    onMessage: {
      Ask(node, _, from) {
        node.setTimer('flush', ms(1));
        node.send(from, { type: 'Vote' });
      },
      Append: (node) => node.setTimer('flush', ms(1)),
      Vote: (node, _, from) => void Object.assign(node.volatile, { phase: 'fetching', donor: from }),
      Fetch: (node, _, from) => node.send(from, { type: 'Fetched' }),
      Fetched: (node) => void (node.volatile.phase = 'serving'),
    },
    onRequest: {
      read: (node, { ref }) =>
        node.volatile.phase === 'serving' ? node.reply(ref, null) : node.fail(ref, 'not ready'),
    },
  });
  const { steadyState } = reportOf({
    protocol,
    clients: { count: 1, operations: [{ request: 'read' }], target: { nodes: ['n1'] } },
    faults: [
      { do: 'link', types: ['Vote'], rule: { loss: 1 }, at: 0 },
      { do: 'link', types: ['Ask'], rule: { loss: 1 }, at: '70ms' },
    ],
    progress: '300ms',
  });
  const aspects = steadyState!.facts.map(({ aspect }) => aspect);
  expect(aspects).toEqual(['request', 'repeats']);
});

it('prints only the end of a long causal chain', () => {
  const chain = Array.from({ length: 1000 }, (_, event) => ({
    event,
    time: event,
    at: [],
    did: '',
    says: `step ${event}`,
  }));
  const explanation = { needed: { faults: [], operations: [], settings: [] }, chain };
  const lines = furtherLines(explanation as never, { columns: 120, paint: (_, text) => text } as never, true);
  expect(lines).toContain('    left out: 800 earlier events; --json has all');
  expect(lines.filter((line) => line.includes('step '))).toHaveLength(200);
});
