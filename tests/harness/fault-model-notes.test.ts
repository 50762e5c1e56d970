import { expect, it } from 'vitest';
import { runRepro } from '../../diagnosis/index.js';
import { defineProtocol, ms } from '../../engine/index.js';
import { defineScenario } from '../../harness/index.js';
import { faultModelNotes } from '../../harness/run/fault-model-notes.js';
import { fuzzSeed } from '../../search/index.js';

/** Only n1 serves requests. The broken one forgets its value in a restart. */
function fixedPrimary(isBroken: boolean) {
  const atPrimary =
    (handle) =>
    (node, { ref, args }) =>
      node.id === 'n1' ? node.reply(ref, handle(node.durable, args)) : node.redirect(ref, 'n1');
  const write = (durable, { value }) => {
    durable.value = value;
    return null;
  };
  const protocol = defineProtocol({
    name: 'fixed-primary',
    durable: () => ({ value: null }),
    onStart(node) {
      if (isBroken) node.durable.value = null;
    },
    onRequest: { read: atPrimary(({ value }) => value), write: atPrimary(write) },
  });
  const clients = { count: 3, timeout: '300ms', operations: [{ request: 'write' }, { request: 'read' }] };
  return { protocol, nodes: 3, clients, check: { consistency: 'linearizable', model: 'kv' }, progress: '1s' };
}

/** Two-phase commit with presumed abort. The broken coordinator forgets its commits in a restart. */
function presumedAbort(isBroken: boolean) {
  const protocol = defineProtocol({
    name: 'presumed-abort',
    durable: () => ({ tx: 0, committed: [] }),
    onStart(node) {
      if (isBroken) node.durable.committed = [];
      if (node.id === 'n1') node.setTimer('begin', ms(50));
    },
    onTimer: {
      begin(node) {
        const { tx, committed } = node.durable;
        node.send('n2', { type: 'Decision', tx, outcome: committed.includes(tx) ? 'committed' : 'aborted' });
        node.send('n2', { type: 'Prepare', tx: ++node.durable.tx });
        node.setTimer('begin', ms(50));
      },
    },
    onMessage: {
      Prepare(node, { tx }) {
        node.mark('voted', { tx });
        node.send('n1', { type: 'Yes', tx });
      },
      Yes(node, { tx }) {
        if (tx !== node.durable.tx || node.durable.committed.includes(tx)) return;
        node.durable.committed.push(tx);
        node.mark('committed', { tx });
      },
      Decision: (node, { tx, outcome }) => node.mark(outcome, { tx }),
    },
  });
  const events = { votesYes: { mark: 'voted' }, commits: { mark: 'committed' }, aborts: { mark: 'aborted' } };
  const property = { property: 'atomic commitment', participants: ['n2'], transaction: 'tx', ...events };
  return { protocol, nodes: 2, properties: [property] };
}

function firstFailure(system, swarm, seeds: number) {
  const scenario = defineScenario({ name: 'test', summary: 'A test.', until: '3s', swarm, ...system });
  for (let seed = 1; seed <= seeds; seed++) {
    const { repro } = fuzzSeed(scenario, String(seed), { settings: {} });
    if (repro !== null) return runRepro(scenario, repro);
  }
  return undefined;
}

it.each([
  ['permanent', fixedPrimary],
  ['disk', presumedAbort],
])('a failure names swarm.%s, without which only the broken system fails', (setting, system) => {
  const alarm = firstFailure(system(false), {}, 300);
  expect(faultModelNotes(alarm)).toEqual([expect.stringContaining(`set swarm.${setting}: false`)]);
  expect(firstFailure(system(false), { [setting]: false }, Number(alarm.seed))).toBeUndefined();
  expect(faultModelNotes(firstFailure(system(true), { [setting]: false }, 300))).toEqual([]);
});
