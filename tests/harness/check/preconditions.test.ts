import { describe, expect, it } from 'vitest';
import { defineProtocol } from '../../../engine/index.js';
import { defineScenario, runScenario } from '../../../harness/index.js';
import { scenarioNamed } from '../../../scenarios/index.js';
import { fuzzSeed } from '../../../analysis/search/index.js';
import { assertFailsWithoutGuarantee, dropsMessages, swallowsReplies } from '../../laws/fails-without-guarantee.js';
import { NIGHTLY } from '../../optional.js';

const protocol = defineProtocol({
  name: 'desk',
  onRequest: {
    join(node, { ref, args: { answer } }) {
      if (answer === 'yes') return node.reply(ref, null);
      node.mark('refused');
      node.fail(ref, answer);
    },
  },
});

/** Sends one `join` for each answer, from `fromMs` on. A crash ends at 500 ms, and the time limit at 1.5 s. */
function judged(given, answers, fromMs = 600) {
  const scenario = defineScenario({
    protocol,
    name: 'desk',
    summary: 'Answers as it is told.',
    nodes: 1,
    until: '2s',
    script: answers.map((answer, i) => ({
      at: `${fromMs + 50 * i}ms`,
      client: 'c1',
      request: 'join',
      args: { answer },
    })),
    faults: [{ do: 'crash', target: 'n1', at: '400ms', for: '100ms' }],
    properties: [{ name: 'joins', property: 'eventually', holds: { event: 'ok' }, within: '1s', given }],
  });
  const { verdict, coverage } = runScenario(scenario, { seed: '1' });
  return { verdict, reason: coverage.find(({ check }) => check === 'joins').reason };
}

describe('a property with a precondition', () => {
  const request = { request: 'join' };
  const valid = { request: 'join', exceptRefusal: 'member' };
  const refused = { mark: 'refused' };

  it.each([
    { given: request, answers: ['busy', 'busy', 'busy'] },
    { given: valid, answers: ['busy', 'already a member', 'busy', 'busy'] },
    { given: refused, answers: ['busy'], fromMs: 100 },
  ])('is violated by $answers, given $given', ({ given, answers, fromMs }) => {
    expect(judged(given, answers, fromMs).verdict).toBe('violation');
  });

  it.each([
    { given: request, answers: ['busy', 'busy'], reason: 'fewer than 3 join requests' },
    { given: request, answers: ['busy', 'busy', 'busy'], fromMs: 100, reason: 'after the faults' },
    { given: valid, answers: ['busy', 'already a member', 'busy'], reason: 'fewer than 3 valid join requests' },
    { given: refused, answers: ['busy'], fromMs: 1600, reason: 'there was no mark "refused"' },
  ])('is not checked if there is reason to say: $reason', ({ given, answers, fromMs, reason }) => {
    expect(judged(given, answers, fromMs)).toEqual({ verdict: 'ok', reason: expect.stringContaining(reason) });
  });

  it('counts as checked if it holds anyway', () => {
    expect(judged(request, ['yes'])).toEqual({ verdict: 'ok', reason: null });
  });
});

describe('the catalogue', () => {
  it.each([
    { name: 'quorum/hinted-handoff', seed: '880084', lacks: 'a hint' },
    { name: 'multi-paxos/stormy-reconfiguration', seed: '203', lacks: 'a valid configuration' },
  ])('passes $name if the clients never cause $lacks', NIGHTLY, ({ name, seed }) => {
    expect(fuzzSeed(scenarioNamed(name), seed, { settings: {} }).verdict).toBe('ok');
  });

  it.each([
    { name: 'quorum/hinted-handoff', sabotage: dropsMessages('HandedOff'), property: 'hints are handed over' },
    {
      name: 'viewstamped-replication/stormy-reconfiguration',
      sabotage: swallowsReplies('reconfigure'),
      property: 'reconfigure succeeds',
    },
  ])('still finds a violation of "$property"', ({ name, sabotage, property }) => {
    const scenario = scenarioNamed(name);
    const withoutInvariants = { ...scenario, protocol: { ...scenario.protocol, invariants: [] } };
    expect(assertFailsWithoutGuarantee(withoutInvariants, sabotage)).toBe(property);
  });
});
