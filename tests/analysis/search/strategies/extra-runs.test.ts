import { describe, expect, it } from 'vitest';
import { runRepro } from '../../../../analysis/diagnosis/index.js';
import { fuzzSeed } from '../../../../analysis/search/index.js';
import { defineProtocol, ms } from '../../../../engine/index.js';
import { defineScenario, type Scenario } from '../../../../harness/index.js';

/** Returns the plans of the runs that follow the usual two of a seed. */
function extraPlansOf(scenario: Scenario, seeds: number) {
  return Array.from({ length: seeds }, (_, i) => {
    const plans = [];
    fuzzSeed(scenario, String(i + 1), { settings: {}, onRun: (plan) => plans.push(plan) });
    return plans.filter(({ seed, explored }) => seed !== 'probe' && explored === 'safety').slice(1);
  }).flat();
}

describe('a late rare message', () => {
  /** `Beat` is the steady message. A node sends `Hello` only when it starts. */
  function beats(fields = {}): Scenario {
    const beat = (node) => {
      node.broadcast({ type: 'Beat' });
      node.setTimer('beat', ms(50));
    };
    const protocol = defineProtocol({
      name: 'beats',
      onStart(node) {
        node.broadcast({ type: 'Hello' });
        beat(node);
      },
      onTimer: { beat },
      onMessage: { Beat() {}, Hello() {} },
      onRequest: { read: (node, { ref }) => node.reply(ref, null) },
    });
    const clients = { count: 1, operations: [{ request: 'read' }] };
    const setup = { nodes: 3, until: '2s', progress: '600ms', clients, swarm: { strategies: 'walk', ...fields } };
    return defineScenario({ name: 'beats', summary: 'A test.', protocol, ...setup });
  }

  it('is delayed in one seed of six, and its sender is cut off as it arrives', () => {
    const faults = [
      { do: 'link', types: ['Hello'] },
      { do: 'partition', when: { delivered: 'Hello' } },
    ];
    expect(extraPlansOf(beats(), 18)).toMatchObject([{ faults }, { faults }, { faults }]);
  });

  it.each([{ late: false }, { families: ['crash', 'link'] }])('is not tried with %j', (fields) => {
    expect(extraPlansOf(beats(fields), 6)).toEqual([]);
  });
});

describe('a race of requests that relate objects', () => {
  const user = { $oneOf: ['ann', 'bob', 'cy'] };

  /** With the bug, the server fails once it has made 600 more links than it has removed. */
  function links(to: object): Scenario {
    const protocol = defineProtocol({
      name: 'links',
      volatile: () => ({ count: 0 }),
      onRequest: {
        link(node, { ref }) {
          if (++node.volatile.count > 600 && node.bug('overflows')) throw new Error('too many links');
          node.reply(ref, null);
        },
        leave(node, { ref }) {
          node.volatile.count = Math.max(0, node.volatile.count - 1);
          node.reply(ref, null);
        },
      },
      bugs: { overflows: { summary: 'The links have a limit.', property: 'no-exceptions' } },
    });
    const operations = [
      { request: 'link', args: { from: user, to } },
      { request: 'leave', args: { user }, weight: 9 },
    ];
    const clients = { count: 2, target: { nodes: 'n1' }, operations };
    const setup = { nodes: 2, until: '3s', clients, swarm: { strategies: 'calm' } };
    return defineScenario({ name: 'links', summary: 'A test.', protocol, ...setup });
  }

  it('has no fault, favours those requests, and omits another from some runs', () => {
    const plans = extraPlansOf(links(user), 6);
    expect(plans.map(({ faults = [] }) => faults)).toEqual([[], [], [], [], [], []]);
    expect(new Set(plans.map(({ clients }) => JSON.stringify(clients.opening.weights)))).toEqual(
      new Set(['{"link":6,"leave":0}', '{"link":6,"leave":1}']),
    );
  });

  it('fails its seed, with a repro that passes without the bug', () => {
    const scenario = links(user);
    const { repro } = fuzzSeed(scenario, '1', { settings: {}, bug: 'overflows' });
    expect(repro.clients.opening.weights.link).toBe(6);
    expect(runRepro(scenario, repro).violations[0].property).toBe('no-exceptions');
    expect(runRepro(scenario, { ...repro, bug: undefined }).verdict).toBe('ok');
  });

  it('is not tried if the arguments are of different kinds', () => {
    expect(extraPlansOf(links({ $oneOf: ['red', 'green'] }), 3)).toEqual([]);
  });
});
