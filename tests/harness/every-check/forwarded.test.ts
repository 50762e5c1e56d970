import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { certificateFault, defineModel, historyFor, linearizable, writeJsonl } from '../../../checkers/index.js';
import { defineProtocol, ms } from '../../../engine/index.js';
import { checkHistory } from '../../../harness/history/check-history.js';
import { historyCheckOf } from '../../../harness/history/history-checks.js';
import { readHistoryText } from '../../../harness/history/history-text.js';
import { withRunNote } from '../../../harness/history/write-run-note.js';
import { defineScenario, runScenario } from '../../../harness/index.js';
import { byTier, sampled } from '../../optional.js';

/** A stack hides the order of its pushes for a long time, so a search without the routes runs out of steps. */
const requests = {
  push: (items, { value }) => void items.push(value),
  pop: (items) => items.pop() ?? null,
};
const stack = defineModel({ name: 'stack', init: () => [], requests });

/** Each way returns the node to which a node passes a request on. n1 executes it. */
const WAYS = {
  'straight to the primary': { next: () => 'n1' },
  'along a chain': { next: (id) => (id === 'n3' ? 'n2' : 'n1') },
  'into a batch': { next: () => 'n1', batches: true },
};

function scenarioOf({ next, batches = false }, forgetsIds = false, until = '1500ms') {
  const execute = (node, { ref, name, args }) => {
    const { items, replies } = node.volatile;
    if (forgetsIds || !(ref in replies)) replies[ref] = requests[name](items, args) ?? null;
    return replies[ref];
  };
  const answer = (node, { origin, ...request }) => {
    const reply = execute(node, request);
    if (origin === node.id) node.reply(request.ref, reply);
    else node.send(origin, { type: 'Answer', ref: request.ref, reply });
  };
  const handle = (node, { ref, name, args, origin = node.id }) => {
    const request = { ref, name, args, origin };
    if (node.id !== 'n1') node.send(next(node.id), { type: 'Forward', ...request });
    else if (!batches) answer(node, request);
    else if (node.volatile.batch.push(request) === 1) node.setTimer('flush', ms(10));
  };
  const protocol = defineProtocol({
    name: 'forwarded',
    volatile: () => ({ items: [], replies: {}, batch: [] }),
    onRequest: { push: handle, pop: handle },
    onMessage: { Forward: handle, Answer: (node, { ref, reply }) => node.reply(ref, reply) },
    onTimer: { flush: (node) => node.volatile.batch.splice(0).forEach((request) => answer(node, request)) },
  });
  return defineScenario({
    name: 'forwarded',
    summary: 'The nodes forward requests over a network that loses and duplicates messages.',
    protocol,
    nodes: 3,
    until,
    network: { loss: 0.15, duplicate: 0.1 },
    clients: {
      count: 5,
      target: 'random',
      think: '5ms',
      timeout: '60ms',
      retry: false,
      operations: [
        { request: 'push', args: { value: '$unique' }, weight: 2 },
        { request: 'pop', args: {} },
      ],
    },
    check: { consistency: 'linearizable', model: stack },
  } as never);
}

describe.each(sampled(Object.entries(WAYS), { every: 3 }))('a service that forwards %s', (_, way) => {
  it.each(sampled(['1', '2', '3'], { every: 3 }))(
    'passes with many unknown outcomes, also from its file (seed %s)',
    (seed) => {
      const { scenario, result, verdict, undecided } = runScenario(scenarioOf(way), { seed });
      expect(result.history.filter(({ type }) => type === 'info').length).toBeGreaterThan(30);
      expect(verdict, undecided ?? '').toBe('ok');

      const noted = withRunNote(result.history, { check: historyCheckOf(scenario), result, needsQuietPeriod: false });
      const read = readHistoryText([writeJsonl(noted)], { file: 'history' });
      const asked = { model: stack, consistency: undefined, shouldStop: () => false, budget: { steps: 10_000 } };
      const { judgement, history } = checkHistory(read, 'history', asked);
      expect(judgement.verdict).toBe('ok');
      expect(certificateFault(history, stack, judgement.result)).toBeUndefined();
    },
  );

  it('fails if it executes a duplicate again', () => {
    const fails = (seed) => runScenario(scenarioOf(way, true, '300ms'), { seed }).verdict === 'violation';
    expect(['1', '2', '3', '4', '5', '6'].some(fails)).toBe(true);
  });
});

it('a proposed order never changes a verdict', async () => {
  const verdicts = new Set<string>();
  const holds = fc.property(fc.nat(500), fc.boolean(), fc.array(fc.nat(50)), (seed, isBroken, ids) => {
    const run = runScenario(scenarioOf(WAYS['straight to the primary'], isBroken, '120ms'), { seed: String(seed) });
    const history = historyFor(stack, run.result.history);
    const { verdict } = linearizable(history, stack);
    const byInvocation = history.filter(({ type }) => type === 'invoke').map(({ index }) => index);
    for (const order of [ids, byInvocation]) expect(linearizable(history, stack, { order }).verdict).toBe(verdict);
    expect(run.verdict === 'violation').toBe(verdict === 'violation');
    verdicts.add(verdict);
  });
  await fc.assert(holds, { seed: 1, numRuns: byTier(25, 100) });
  expect(verdicts).toEqual(new Set(['ok', 'violation']));
});
