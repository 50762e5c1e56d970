import { expect, it } from 'vitest';
import { defineProtocol, ms } from '../../../engine/index.js';
import { runScenario } from '../../../harness/index.js';
import { inMacrotask } from '../../../programs/index.js';
import { scenarioOf } from '../../programs/programs.js';
import { restartOf, run } from './systems.js';

it('ends a continuation once it has stored far more than its run', async () => {
  const node = `setInterval(() => splitbrain.storage.setSync('log', 'x'.repeat(10_000)), 50);
    splitbrain.serve({ write: () => new Promise(() => {}) });`;
  const script = [{ at: '100ms', client: 'c1', target: 'n1', request: 'write', args: {} }];
  const setup = { nodes: 1, define: { library: true, requests: ['write'] }, script, until: '2s' };
  const { violations } = await inMacrotask(() => runScenario(scenarioOf({ 'node.js': node }, setup), { seed: '1' }));
  // At 200 kB a second, 4 MB take 20 s. The limit of events alone would allow 20 minutes.
  expect(violations[0].message).toMatch(/is still waiting after 2\d(\.\d)? s/);
});

it('lists a subject as undecided if the budget ends first', () => {
  const flood = defineProtocol({
    name: 'flood',
    durable: () => ({ starts: 0 }),
    onStart(node) {
      node.durable.starts++;
      node.setTimer('send', ms(4_000));
    },
    onTimer: {
      send(node) {
        node.send(node.id, { type: 'Log', text: 'x'.repeat(100_000) });
        node.setTimer('send', ms(1));
      },
    },
    onMessage: { Log() {} },
    onRequest: {
      read: (node, { ref }) => node.reply(ref, null),
      write: (node, { ref }) => (node.durable.starts > 1 ? node.fail(ref, 'locked') : node.reply(ref, null)),
    },
  });
  const { coverage } = run(flood, { nodes: 1, faults: [restartOf('n1')] });
  expect(coverage.find(({ check }) => check === 'recovery of some requests')?.reason).toMatch(
    /^write .*; the simulation stopped too soon to tell late from stuck$/,
  );
});
