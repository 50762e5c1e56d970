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

const calm = (scenario) => withSettings(scenario, { 'swarm.strategies': 'calm' });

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

const deafens = ({ faults = [] }): boolean => faults.some(({ to, rule }) => /^c\d$/.test(to) && rule.loss === 1);

describe('deaf clients', () => {
  it('show a write that is executed again, with a repro that passes without the bug', () => {
    const scenario = calm(sessions());
    const { repro } = failuresOf(scenario, 150, 'session-expires').find((failure) => deafens(failure.repro));
    expect(runRepro(scenario, repro).violations[0].property).toBe('linearizable');
    expect(runRepro(scenario, { ...repro, bug: undefined }).verdict).toBe('ok');
  });

  it('need the family link', () =>
    expect(plansOf(calm(sessions({ families: ['partition', 'crash'] })), 100).filter(deafens)).toEqual([]));
});

it('forgetful nodes lose a fence while the old writer can still reach them', async () => {
  const scenario = calm(await loadScenario('bench/first-drafts/bookkeeper/scenario.ts'));
  const rebootsOnDelivery = ({ repro }) => repro.faults.some((fault) => fault.do === 'crash' && fault.when?.delivered);
  const { repro } = failuresOf(scenario, 100, 'forgets-fence').find(rebootsOnDelivery);
  expect(runRepro(scenario, { ...repro, bug: undefined }).verdict).toBe('ok');
});

describe('the workload of calm runs', () => {
  const name = { $oneOf: Array.from({ length: 40 }, (_, i) => `file${i}`) };

  /** With a bug, a long series of `add` without a `clear` fails, or the fifth `add` of one name in a row. */
  function counter(fields = {}) {
    const protocol = defineProtocol({
      name: 'counter',
      durable: () => ({ names: [] }),
      onRequest: {
        add(node, { ref, args }) {
          const { names } = node.durable;
          names.push(args.name);
          if (node.bug('overflows') && names.length > 30) throw new Error('too many names');
          const isRepeated = names.length >= 5 && new Set(names.slice(-5)).size === 1;
          if (node.bug('repeats') && isRepeated) throw new Error('one name too often');
          node.reply(ref, null);
        },
        clear(node, { ref }) {
          if (!node.bug('repeats')) node.durable.names = [];
          node.reply(ref, null);
        },
      },
      bugs: {
        overflows: { summary: 'The list has a limit.', property: 'no-exceptions' },
        repeats: { summary: 'A name may not recur.', property: 'no-exceptions' },
      },
    });
    const operations = [
      { request: 'add', args: { name } },
      { request: 'clear', weight: 9 },
    ];
    const clients = { count: 2, target: { nodes: 'n1' }, operations, ...fields };
    return calm(
      defineScenario({ name: 'counter', summary: 'A test.', protocol, nodes: 2, until: '3s', clients, swarm: {} }),
    );
  }

  it.each([
    ['leaves out a request that masks a bug', 'overflows'],
    ['lets arguments collide', 'repeats'],
  ])('%s', (_, bug) => {
    const [{ repro }] = failuresOf(counter(), 30, bug);
    expect(runRepro(counter(), repro).violations[0].property).toBe('no-exceptions');
    expect(runRepro(counter(), { ...repro, bug: undefined }).verdict).toBe('ok');
    expect(failuresOf(counter({ opening: { until: '1ms' } }), 30, bug)).toEqual([]);
  });

  it('has at most one kind of fault in each run, apart from its ending', () => {
    const kindsOf = ({ faults = [] }) => new Set(faults.filter((fault) => fault.for).map((fault) => fault.do)).size;
    const scenario = withSettings(counter(), { 'swarm.families': '["crash", "pause"]' });
    expect(new Set(plansOf(scenario, 20).map(kindsOf))).toEqual(new Set([0, 1]));
  });
});
