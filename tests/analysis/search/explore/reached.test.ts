import { expect, it } from 'vitest';
import { defineProtocol } from '../../../../engine/index.js';
import { defineScenario, type Scenario } from '../../../../harness/index.js';
import { buildModel } from '../../../../analysis/search/explore/model/build-model.js';
import { searchToEnd } from './search-to-end.js';

interface Greeter {
  volatile: { woke: boolean };
  messages: { Ignored: object; Late: object; Unused: object };
  timers: { wake: void; unused: void };
}

const protocol = defineProtocol<Greeter>({
  name: 'greeter',
  volatile: () => ({ woke: false }),
  onStart: (node) => node.setTimer('wake', 1_000),
  onTimer: {
    wake(node) {
      node.volatile.woke = true;
      node.broadcast({ type: 'Ignored' });
    },
    unused: (node) => node.broadcast({ type: 'Late' }),
  },
  onMessage: { Ignored() {}, Late() {}, Unused() {} },
  exploration: {
    eventually: [
      { name: 'awake', holds: ({ nodes }) => nodes.some(({ volatile }) => volatile.woke) },
      { name: 'impossible', holds: () => false },
    ],
  },
});

it.each([true, false])('lists what a search never reached (partial-order reduction: %s)', (partialOrder) => {
  const scenario = defineScenario({ protocol, name: 'greeter', summary: 'Greets.', nodes: 2, until: '1s' });
  const model = buildModel(scenario as Scenario, { bounds: { faults: 0, timeouts: 1 } });
  searchToEnd(model, { partialOrder });
  expect(model.limits.nodes).toBe(2);
  expect(model.coverage().unreached).toEqual({
    handlers: ['onStart (restart)', 'onMessage.Late', 'onMessage.Unused', 'onTimer.unused'],
    messages: ['Late', 'Unused'],
    timers: ['unused'],
    goals: ['impossible'],
  });
});
