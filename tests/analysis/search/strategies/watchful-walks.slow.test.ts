import { describe, expect, it } from 'vitest';
import { runRepro } from '../../../../analysis/diagnosis/index.js';
import { defineProtocol, ms } from '../../../../engine/index.js';
import { defineScenario, withSettings } from '../../../../harness/index.js';
import { loadScenario } from '../../../../host/input/loading/load.js';
import { fuzzSeed } from '../../../../analysis/search/index.js';

const KEY_VALUE = { consistency: 'linearizable', model: 'kv' };

/** Only n1 serves. It remembers each client's last write, and with the bug does so only for a second. */
function sessions(swarm = {}) {
  const protocol = defineProtocol({
    name: 'sessions',
    durable: () => ({ data: {}, seen: {} }),
    onRequest: {
      read: (node, { ref, args }) =>
        node.id === 'n1' ? node.reply(ref, node.durable.data[args.key] ?? null) : node.redirect(ref, 'n1'),
      write(node, { ref, args, session }) {
        if (node.id !== 'n1') return node.redirect(ref, 'n1');
        const { data, seen } = node.durable;
        const { sequence = -1, at = 0 } = seen[session.client] ?? {};
        if (session.sequence > sequence || (node.bug('session-expires') && node.wall() > at + ms(1000))) {
          data[args.key] = args.value;
          seen[session.client] = { sequence: session.sequence, at: node.wall() };
        }
        node.reply(ref, null);
      },
    },
    bugs: { 'session-expires': { summary: 'A session expires during its retries.', property: 'linearizable' } },
  });
  const operations = [{ request: 'read' }, { request: 'write' }];
  const clients = { count: 3, keys: 2, retry: true, timeout: '2s', operations };
  const setup = { nodes: 3, until: '5s', clients, check: KEY_VALUE, swarm: { permanent: false, ...swarm } };
  return defineScenario({ name: 'sessions', summary: 'A test.', protocol, ...setup });
}

/** A node asks for help only under a load that the scenario itself does not have. */
function overload() {
  const protocol = defineProtocol({
    name: 'overload',
    volatile: () => ({ requests: 0 }),
    onStart: (node) => node.setTimer('beat', ms(50)),
    onTimer: {
      beat(node) {
        if (node.volatile.requests > 4) node.broadcast({ type: 'Help' });
        node.volatile.requests = 0;
        node.broadcast({ type: 'Beat' });
        node.setTimer('beat', ms(50));
      },
    },
    onMessage: { Beat: () => undefined, Help: (node) => node.mark('helped') },
    onRequest: {
      read(node, { ref }) {
        node.volatile.requests++;
        node.reply(ref, null);
      },
    },
  });
  const clients = { count: 1, think: '100ms', operations: [{ request: 'read' }] };
  return defineScenario({ name: 'overload', summary: 'A test.', protocol, nodes: 3, until: '3s', clients, swarm: {} });
}

const walking = (scenario) => withSettings(scenario, { 'swarm.strategies': 'walk' });

function failuresOf(scenario, seeds: number, bug?: string) {
  const outcomes = Array.from({ length: seeds }, (_, i) => fuzzSeed(scenario, `${i + 1}`, { settings: {}, bug }));
  return outcomes.filter(({ verdict }) => verdict !== 'ok');
}

function plansOf(scenario, seeds: number) {
  const plans = [];
  for (let seed = 1; seed <= seeds; seed++)
    fuzzSeed(scenario, String(seed), { settings: {}, onRun: (plan) => plans.push(plan) });
  return plans.filter(({ seed }) => seed !== 'probe');
}

const deafens = ({ faults = [] }): boolean => faults.some(({ to, rule }) => to === 'c1' && rule.loss === 1);
const isWatchful = ({ explored }): boolean => explored === 'safety';

describe('deaf clients', () => {
  it('show a write that is executed again, with a repro that passes without the bug', () => {
    const scenario = walking(sessions());
    const { repro } = failuresOf(scenario, 150, 'session-expires').find((failure) => deafens(failure.repro));
    expect(runRepro(scenario, repro).violations[0].property).toBe('linearizable');
    expect(runRepro(scenario, { ...repro, bug: undefined }).verdict).toBe('ok');
  });

  it('need the family link', () =>
    expect(plansOf(walking(sessions({ families: ['partition', 'crash'] })), 100).filter(deafens)).toEqual([]));
});

it('forgetful nodes lose a fence while the old writer can still reach them', async () => {
  const scenario = walking(await loadScenario('bench/first-drafts/bookkeeper/scenario.ts'));
  const rebootsOnDelivery = ({ repro }) => repro.faults.some((fault) => fault.do === 'crash' && fault.when?.delivered);
  const { repro } = failuresOf(scenario, 100, 'forgets-fence').find(rebootsOnDelivery);
  expect(runRepro(scenario, { ...repro, bug: undefined }).verdict).toBe('ok');
});

describe('a late rare message', () => {
  it('is never a steady one, and its sender is sometimes cut off as it arrives', () => {
    const faults = plansOf(walking(overload()), 40)
      .filter(isWatchful)
      .flatMap((plan) => plan.faults);
    expect(new Set(faults.flatMap(({ types = [] }) => types))).toEqual(new Set(['Help']));
    const cut = faults.find((fault) => fault.do === 'partition' && fault.when.delivered !== undefined);
    expect(cut).toMatchObject({ shape: { groups: ['peer', { not: 'peer' }] }, when: { delivered: 'Help' } });
  });
});
