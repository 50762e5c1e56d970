import { describe, expect, it } from 'vitest';
import { ms, Simulation, UsageError, type SimulationConfig } from '../../../engine/index.js';
import { assertSameAtBothSpeeds } from '../../laws/index.js';
import { probe, quiet, run, runQuiet, type ProbeNode } from '../probe.js';
import { doing } from '../doing.js';

const MODES = ['direct', 'recorded'] as const;

function violationOf(protocol: ReturnType<typeof probe>, config: Partial<SimulationConfig> = {}) {
  const results = MODES.map((executionMode) => runQuiet({ protocol, executionMode, until: ms(20), ...config }));
  const [direct, recorded] = results.map(({ violations }) => violations);
  expect(direct).toEqual(recorded);
  expect(results[0]!.digest).toBe(results[1]!.digest);
  expect(results[0]!.ending).toBe('violation');
  expect(direct!.length).toBe(1);
  const { property, message, node } = direct![0]!;
  expect(message).not.toMatch(/\.ts:\d|\n\s+at /);
  return { property, message, node };
}

describe('a handler', () => {
  it('that throws causes a violation that names the node and the handler', () => {
    const thrower = doing(() => {
      throw new RangeError('index 7 of 3');
    });
    expect(violationOf(thrower)).toEqual({
      property: 'no-exceptions',
      message: "probe's onTimer.act at n2 threw RangeError: index 7 of 3",
      node: 'n2',
    });
    const odd = doing(() => {
      // oxlint-disable-next-line typescript/only-throw-error -- protocol code may throw anything
      throw 'a text';
    });
    expect(violationOf(odd).message).toBe("probe's onTimer.act at n2 threw a text");
  });

  it.each([
    ['onStart', { onStart: () => oops() }, "probe's onStart at n1"],
    [
      'onMessage',
      { onStart: (n: ProbeNode) => n.send(n.id, { type: 'Item' }), onMessage: { Item: () => oops() } },
      "probe's onMessage.Item at n1",
    ],
    [
      'onDisk',
      { onStart: (n: ProbeNode) => n.sync(), onDisk: { synced: () => oops(), failed: () => undefined } },
      "probe's onDisk.synced at n1",
    ],
    ['durable', { durable: () => oops() }, "probe's durable()"],
    ['volatile', { volatile: () => oops() }, "probe's volatile()"],
  ] as [string, Parameters<typeof probe>[0], string][])('of any kind is named when it throws: %s', (_, parts, who) => {
    expect(violationOf(probe(parts), { nodes: 1 })).toMatchObject({
      property: 'no-exceptions',
      message: `${who} threw Error: oops`,
    });
  });

  it('for a request or a connection is named when it throws', () => {
    const asked = probe({ onRequest: { ask: () => oops() } });
    const script = [{ at: 0, client: 'c1', request: 'ask', target: 'n2' }];
    expect(violationOf(asked, { script }).message).toBe("probe's onRequest.ask at n2 threw Error: oops");
    const reset = probe({
      transport: 'connection',
      onStart: (node) => node.broadcast({ type: 'Item' }),
      onMessage: { Item: () => undefined },
      onConnection: { reset: () => oops() },
    });
    const faults = [{ do: 'crash', target: 'n3', at: ms(5) }] as const;
    expect(violationOf(reset, { faults }).message).toBe("probe's onConnection.reset at n1 threw Error: oops");
  });

  it('that throws after changing its state leaves the same state in both execution modes', () => {
    const protocol = doing((node) => {
      node.durable['log'].push(1);
      node.volatile['list'].push({ half: 'done' });
      node.broadcast({ type: 'Item' });
      node.setTimer('act', ms(2));
      if (node.volatile['list'].length < 4) oops();
    });
    for (const disk of [undefined, {}]) {
      const config = quiet({ protocol, continueAfterViolation: true, until: ms(20), ...(disk && { disk }) });
      assertSameAtBothSpeeds(config, ['1']);
      const simulation = new Simulation(config);
      const result = simulation.run();
      expect(result.violations.length).toBe(3);
      expect((simulation.node('n2')!.durable as { log: number[] }).log.length).toBeGreaterThan(3);
      // The effects of an unfinished step are dropped.
      expect(result.statistics.sent).toBe(2 * 5);
    }
  });

  it('that returns a promise or any other value causes a violation, and the promise is ignored', async () => {
    const late = doing(async (node) => {
      await Promise.resolve();
      node.broadcast({ type: 'Item' });
    });
    const rejected: unknown[] = [];
    const listener = (reason: unknown): void => void rejected.push(reason);
    process.on('unhandledRejection', listener);
    expect(violationOf(late)).toMatchObject({
      property: 'no-waiting',
      message:
        "probe's onTimer.act at n2 returned a promise; handlers must be synchronous and return nothing; for code with classes and promises, start from `splitbrain new library`: see docs/guides/libraries.md (in probe's onTimer.act at n2)",
    });
    await new Promise((resolve) => setTimeout(resolve, 5));
    process.off('unhandledRejection', listener);
    expect(rejected).toEqual([]);
    expect(violationOf(doing(() => null)).message).toMatch(/returned a value/);
    expect(violationOf(doing(() => 7)).message).toMatch(/returned a value/);
  });

  it('that uses its node after returning gets an error', () => {
    let kept: ProbeNode | undefined;
    run(quiet({ protocol: doing((node) => void (kept = node)) }));
    const uses: ((node: ProbeNode) => unknown)[] = [
      (node) => node.send('n1' as never, { type: 'Item' }),
      (node) => node.broadcast({ type: 'Item' }),
      (node) => node.setTimer('act', 1),
      (node) => node.cancelTimer('act'),
      (node) => node.reply('c1#1.1' as never, 1),
      (node) => node.mark('late'),
      (node) => node.halt('late'),
      (node) => node.sync(),
      (node) => node.random.unit('late'),
      (node) => node.rarely('late'),
      (node) => node.monotonic(),
      (node) => node.wall(),
      (node) => node.peers,
      (node) => node.members,
      (node) => node.bug('late' as never),
    ];
    for (const use of uses) expect(() => use(kept!)).toThrow(/after returning/);
  });
});

describe('invalid calls from a handler', () => {
  it.each([
    [
      'sends to an unknown node',
      (n) => n.send('n9' as never, { type: 'Item' }),
      'known-receivers',
      /n2 sends Item to the unknown node "n9"/,
    ],
    [
      'sends to undefined',
      (n) => n.send(undefined as never, { type: 'Item' }),
      'known-receivers',
      /to the unknown node undefined/,
    ],
    ['sends to a client', (n) => n.send('c1' as never, { type: 'Item' }), 'known-receivers', /"c1"/],
    [
      'sends an undefined message',
      (n) => n.send('n1' as never, undefined as never),
      'typed-messages',
      /n2 sends a message without a type/,
    ],
    [
      'sends a message without a type',
      (n) => n.broadcast({ n: 1 } as never),
      'typed-messages',
      /without a type: {n: 1}/,
    ],
    [
      'sets an unknown timer',
      (n) => n.setTimer('nap', 5),
      'known-timers',
      /n2 sets the timer "nap", which has no handler/,
    ],
    ['sets an unknown timer with a payload', (n) => n.setTimer('nap', 5, { n: 1 }), 'known-timers', /"nap"/],
    ['cancels an unknown timer', (n) => n.cancelTimer('nap'), 'known-timers', /"nap"/],
    ['sets a timer with a negative delay', (n) => n.setTimer('act', -1), 'timers', /timer act to -1 µs/],
    ['sets a timer to NaN', (n) => n.setTimer('act', NaN), 'timers', /to NaN µs/],
    ['sets a timer to Infinity', (n) => n.setTimer('act', Infinity), 'timers', /to Infinity µs/],
    [
      'replies to an unknown request',
      (n) => n.reply('c9#1.1' as never, 1),
      'known-requests',
      /replies to the request "c9#1.1", which no client made/,
    ],
    ['replies to an empty reference', (n) => n.fail('' as never, 'no'), 'known-requests', /""/],
    ['draws from an empty range', (n) => n.random.integer('x', 5, 4), 'random', /n2 draws "x" from 5 to 4/],
    ['draws with fractional bounds', (n) => n.random.integer('x', 0.5, 4), 'random', /from 0.5 to 4/],
    ['picks from an empty list', (n) => n.random.pick('x', []), 'random', /n2 picks "x" from an empty list/],
  ] as [string, (node: ProbeNode) => unknown, string, RegExp][])('%s', (_, action, property, message) => {
    const violation = violationOf(doing((node) => void action(node)));
    expect(violation).toMatchObject({ property, node: 'n2' });
    expect(violation.message).toMatch(message);
    expect(violation.message).toMatch(/\(in probe's onTimer\.act at n2\)$/);
  });
});

describe('non-plain data', () => {
  class Entry {
    term = 1;
  }
  const cycle: Record<string, unknown> = {};
  cycle['self'] = { again: [cycle] };
  const deep = Array.from({ length: 150 }).reduce<unknown>((inner) => [inner], 1);

  const contents: [string, unknown, RegExp][] = [
    ['a function', { list: [1, () => 1] }, /a function at body\.list\[1\]/],
    ['a named function', { oops }, /the function oops at body\.oops/],
    ['a class instance', { entry: new Entry() }, /an instance of Entry at body\.entry/],
    ['a date', { at: new Date(0) }, /an instance of Date at body\.at/],
    ['a cycle', cycle, /a cycle, or nesting deeper than 100 at body\.self\.again\[0\]/],
    ['NaN', { n: { m: NaN } }, /NaN at body\.n\.m/],
    ['infinity', [1, -Infinity], /-Infinity at body\[1\]/],
    ['a symbol', { n: Symbol('x') }, /a symbol at body\.n/],
    [
      'a typed array',
      { n: 1n, ok: new Uint8Array(2), bytes: new Int16Array(2) },
      /an instance of Int16Array at body\.bytes/,
    ],
    ['a map in a map', new Map([['k', new Map([['f', oops]])]]), /the function oops at body\.get\(k\)\.get\(f\)/],
    ['keys that are objects', new Map([[{}, 1]]), /a Map key that is an instance of Object .* at body/],
    ['members that are objects', new Set([{}]), /a Set member that is an instance of Object .* at body/],
    ['excessive nesting', deep, /nesting deeper than 100/],
  ];

  it.each(contents)('%s in a message causes a violation with its path', (_, body, message) => {
    const violation = violationOf(doing((node) => node.send('n1' as never, { type: 'Item', body: body as never })));
    expect(violation).toMatchObject({ property: 'plain-data', node: 'n2' });
    expect(violation.message).toMatch(/^n2's message must be plain data, but contains /);
    expect(violation.message).toMatch(message);
  });

  it.each([
    [
      'a timer payload',
      (node: ProbeNode) => node.setTimer('act', 1, { f: oops }),
      /n2's timer payload must be plain data, but contains the function oops at f/,
    ],
    [
      'a mark',
      (node: ProbeNode) => node.mark('m', { f: oops } as never),
      /n2's mark m must be plain data, but contains the function oops at f/,
    ],
    [
      'a sync token',
      (node: ProbeNode) => node.sync(oops as never),
      /n2's sync token must be plain data, but contains the function oops at the top level/,
    ],
  ])('is detected in %s', (_, action, message) => {
    expect(violationOf(doing((node) => void action(node))).message).toMatch(message);
  });

  it('is detected in a reply', () => {
    const protocol = probe({ onRequest: { ask: (node, { ref }) => node.reply(ref, { list: [oops] }) } });
    const script = [{ at: 0, client: 'c1', request: 'ask', target: 'n1' }];
    expect(violationOf(protocol, { script }).message).toMatch(
      /n1's reply must be plain data, but contains the function oops at list\[0\]/,
    );
  });

  it.each([
    [
      'volatile',
      'volatile',
      /n2's volatile state must be plain data, but contains an instance of Entry at list\[0\]; .*splitbrain new library/,
    ],
    ['durable', 'durable', /n2's durable state must be plain data, but contains an instance of Entry at log\[0\]/],
  ] as const)('in the %s state is detected at the end of the run', (_, half, message) => {
    const protocol = doing((node) => void node[half][half === 'durable' ? 'log' : 'list'].push(new Entry()));
    expect(violationOf(protocol)).toMatchObject({
      property: 'plain-data',
      node: 'n2',
      message: expect.stringMatching(message) as never,
    });
  });
});

describe('protocol code other than handlers', () => {
  it('an invariant that throws causes a violation that names it', () => {
    const bad = (part: object) =>
      probe({
        onStart: () => undefined,
        invariants: [{ name: 'Safety', says: '', memory: () => null, afterStep: () => null, ...part }],
      });
    expect(violationOf(bad({ afterStep: () => oops() }))).toMatchObject({
      property: 'no-exceptions',
      message: 'the invariant "Safety" threw Error: oops',
      node: 'n1',
    });
    expect(violationOf(bad({ atEnd: () => oops() })).message).toBe('the invariant "Safety" threw Error: oops');
  });

  it('a role function that throws causes a violation when it is called', () => {
    const protocol = probe({ role: () => oops() });
    const faults = [{ do: 'crash', target: 'leader', at: ms(1) }] as const;
    expect(violationOf(protocol, { faults }).message).toBe("probe's role of n1 threw Error: oops");
  });

  it('a recovered hook that throws causes a violation', () => {
    const protocol = probe({ recovered: () => oops() });
    const faults = [
      { do: 'crash', target: 'n1', disk: 'wiped', at: ms(1), for: ms(1) },
      { do: 'crash', target: 'n2', at: ms(5) },
    ] as const;
    expect(violationOf(protocol, { faults, survivable: true }).message).toBe(
      "probe's recovered of n1 threw Error: oops",
    );
  });
});

describe('invalid configurations', () => {
  it.each([
    ['no nodes', { nodes: 0 }],
    ['a fractional node count', { nodes: 2.5 }],
    ['an empty list of names', { nodes: [] }],
    ['duplicate node names', { nodes: ['a', 'a'] }],
    ['a name with a space', { nodes: ['a b'] }],
    ['a node named like a client', { nodes: ['c1'] }],
    ['a reserved node name', { nodes: ['all'] }],
    ['an infinite end time', { until: Infinity }],
    ['a negative end time', { until: -1 }],
    ['a fractional end time', { until: 1.5 }],
    ['no seed', { seed: undefined as never }],
    ['a numeric seed', { seed: 7 as never }],
    ['an unknown bug', { bug: 'x' }],
    ['an unknown option', { options: { x: 1 } }],
    ['an unknown option for a node', { nodeOptions: { n1: { x: 1 } } }],
    ['options for an unknown node', { nodeOptions: { n9: {} } }],
    ['an unknown standby node', { standby: ['n9'] }],
    ['a zone with an unknown node', { zones: { east: ['n01'] } }],
    ['a loss probability of 2', { network: { loss: 2 } }],
    ['a loss probability of NaN', { network: { links: [{ loss: NaN }] } }],
    ['a negative bandwidth', { network: { bandwidth: -1 } }],
    ['a link from an unknown node', { network: { links: [{ from: 'n9' }] } }],
    ['a torn-write probability of 2', { disk: { torn: 2 } }],
    ['a reordering probability of 2', { disk: { reorder: 2 } }],
    ['a lying-sync probability of -1', { disk: { lyingSync: -1 } }],
    ['an invalid latency range', { network: { latency: { uniform: [5, 1] } } }],
  ] as [string, Partial<SimulationConfig>][])('%s', (_, config) => {
    const build = (): unknown => run(quiet({ protocol: doing(() => undefined), ...config }));
    expect(build).toThrow();
    try {
      build();
    } catch (error) {
      expect(error).toBeInstanceOf(UsageError);
    }
  });
});

function oops(): never {
  throw new Error('oops');
}
