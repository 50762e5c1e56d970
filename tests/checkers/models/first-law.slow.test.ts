// A generated model behaves in the checker as it does when it is called directly.

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  certificateFault,
  consistency,
  defineModel,
  historyFor,
  linearizable,
  OnlineLinearizability,
} from '../../../checkers/index.js';
import type { HistoryEvent } from '../../../engine/index.js';
import { ARGUMENTS, completionOf, machineOf, recipePairs, REQUESTS } from './generated-machines.js';
import { byTier } from '../../optional.js';

/** Each move lets a client send its request, lets the node execute it, or delivers or loses the reply. */
const schedules = fc.array(
  fc.record({
    client: fc.nat(2),
    f: fc.constantFrom(...REQUESTS),
    args: fc.constantFrom(...ARGUMENTS),
    isLost: fc.nat(9).map((n) => n === 0),
  }),
  { minLength: 15, maxLength: 24 },
);

/** Returns the history of one node that runs the machine. */
function historyOf(machine, moves): HistoryEvent[] {
  const state = machine.init();
  const open = new Map();
  const events = [];
  for (const [process, { client, f, args, isLost }] of moves.entries()) {
    const request = open.get(client);
    if (request === undefined) {
      open.set(client, { process, f, args });
      events.push({ type: 'invoke', process, f, args });
    } else if (request.end === undefined) request.end = completionOf(machine, state, request);
    else {
      open.delete(client);
      events.push({ process: request.process, f: request.f, ...(isLost ? { type: 'info' } : request.end) });
    }
  }
  return events.map((event, index) => ({ ...event, index, time: index, value: null }));
}

/** Tries every order. It never copies or compares a state, but calls the machine again from its start. */
function hasOrder(machine, history: HistoryEvent[]): boolean {
  const operations = history
    .filter(({ type }) => type === 'invoke')
    .map((call) => ({
      call,
      end: history.find(({ type, process }) => process === call.process && (type === 'ok' || type === 'fail')),
    }));
  const fitsLast = (order): boolean => {
    const state = machine.init();
    const { reply, error } = order.map(({ call }) => completionOf(machine, state, call)).at(-1);
    const { end } = order.at(-1);
    return end === undefined || JSON.stringify([reply, error]) === JSON.stringify([end.reply, end.error]);
  };
  const canFinish = (order): boolean => {
    const left = operations.filter((operation) => !order.includes(operation));
    const firstEnd = Math.min(...left.map(({ end }) => end?.index ?? Infinity));
    if (firstEnd === Infinity) return true;
    const orders = left.filter(({ call }) => call.index < firstEnd).map((next) => [...order, next]);
    return orders.some((longer) => fitsLast(longer) && canFinish(longer));
  };
  return canFinish([]);
}

/** The same specification, as steps that change their states in place. */
function stepsOf(machine) {
  const step = (state, operation) => {
    const { reply, error } = completionOf(machine, state, { f: operation.f, args: operation.args });
    const isRight = JSON.stringify([reply, error]) === JSON.stringify([operation.output, operation.error]);
    return operation.outcome === 'unknown' || isRight ? [state] : [];
  };
  const operations = Object.fromEntries(REQUESTS.map((f) => [f, { step, observed: () => true }]));
  return { init: machine.init, operations };
}

describe.each([
  ['a state machine', (machine) => defineModel(machine)],
  ['steps', (machine) => defineModel(stepsOf(machine))],
])('a generated model, as %s,', (_, define) => {
  function verdictsOf(machine, events: HistoryEvent[]): string[] {
    const model = define(machine);
    const history = historyFor(model, events);
    const result = linearizable(history, model, { evidence: true });
    expect(certificateFault(history, model, result)).toBeUndefined();
    const online = new OnlineLinearizability(model);
    return [result.verdict, history.map((event) => online.feed(event)).at(-1)!];
  }

  it('accepts its own histories', async () => {
    const accepts = fc.property(recipePairs, schedules, ({ right }, moves) => {
      const machine = machineOf(right);
      const history = historyOf(machine, moves);
      expect(verdictsOf(machine, history)).toEqual(['ok', 'ok']);
      const model = define(machine);
      expect(consistency(historyFor(model, history), model, { levels: ['sequential'] }).verdict).toBe('ok');
    });
    await fc.assert(accepts, { seed: 1, numRuns: byTier(80, 250) });
  });

  it('agrees with a brute-force search if the node changes one request', async () => {
    const counts = { ok: 0, violation: 0 };
    const agrees = fc.property(recipePairs, schedules, ({ right, changed }, moves) => {
      const history = historyOf(machineOf(changed), moves);
      const verdict = hasOrder(machineOf(right), history) ? 'ok' : 'violation';
      counts[verdict]++;
      expect(verdictsOf(machineOf(right), history)).toEqual([verdict, verdict]);
    });
    await fc.assert(agrees, { seed: 1, numRuns: 250 });
    expect(Math.min(counts.ok, counts.violation)).toBeGreaterThan(50);
  });
});
