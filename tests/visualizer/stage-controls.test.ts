import { describe, expect, it } from 'vitest';
import type { RunPosition } from '../../engine/index.js';
import type { PageAction } from '../../analysis/report/model/page-action.js';
import { runScenario, withSettings, type Scenario } from '../../harness/index.js';
import { scenarioNamed } from '../../scenarios/index.js';
import type { Repro } from '../../analysis/diagnosis/index.js';
import { firstViewMode } from '../../visualizer/view/view-mode.js';
import { changedRepro } from '../../visualizer/interactive/changed-repro.js';
import { argumentsOf, fieldsOf } from '../../visualizer/interactive/request-fields.js';
import { LiveEngine } from '../../visualizer/live/live-engine.js';

const engine = new LiveEngine();
const reproOf = (scenario: string, rest: object = {}): string =>
  JSON.stringify({ format: 'splitbrain-repro', version: 1, scenario, seed: '1', ...rest });

describe('a request to a busy client', () => {
  const write = (value: number): PageAction => ({
    do: 'request',
    client: 'c1',
    request: 'write',
    args: { key: 'x', value },
  });
  const crash: PageAction = { do: 'crash', target: 'n3' };
  const actionsIn = (repro: string): string[] => (JSON.parse(repro) as Repro).interventions!.map((one) => one.do);

  it('is kept when another action follows at the same event, unless the user has rewound past it', () => {
    const { repro, events } = engine.open(reproOf('raft/intro'));
    const busy: RunPosition = { event: events.find(({ kind, node }) => kind === 'send' && node === 'c1')!.id };
    const queued = engine.change(repro, busy, [write(901)]);
    expect(queued.changedEvents).toBe(queued.sameEvents);
    const { record } = engine.change(queued.record.repro, busy, [crash]);
    expect(actionsIn(record.repro)).toEqual(['request', 'crash']);
    expect(JSON.stringify(record.history)).toContain('901');

    const idle: RunPosition = { time: 1 };
    const before: RunPosition = { event: engine.change(repro, idle, [crash]).sameEvents };
    const sent = engine.change(repro, before, [write(902)]);
    expect(sent.changedEvents).toBeGreaterThan(sent.sameEvents);
    expect(actionsIn(engine.change(sent.record.repro, before, [crash]).record.repro)).toEqual(['crash']);
  });
});

it('gives a branch the digest of its repro when it adds a twin, or rewinds past one', () => {
  const crashed = engine.change(reproOf('pbft/intro'), { time: 5_000 }, [{ do: 'crash', target: 'n4' }]).record;
  const twinned = engine.change(crashed.repro, { event: 30 }, [{ do: 'twin', target: 'n1' }]).record;
  const rewound = engine.change(twinned.repro, { event: 10 }, [{ do: 'restart', target: 'n4' }]).record;
  expect([twinned, rewound].map(({ header }) => header.nodes.length)).toEqual([5, 4]);
  expect(twinned.events.slice(0, 30)).toEqual(crashed.events.slice(0, 30));
  for (const { repro, footer } of [twinned, rewound]) expect(engine.open(repro).footer.digest).toBe(footer.digest);
});

describe('the request form', () => {
  it.each([
    [{ key: 'string', value: 'any' }, ['7', '7'], { key: '7', value: 7 }],
    [{ key: 'string', value: 'any' }, ['x', ''], { key: 'x', value: '$unique' }],
    [{ 'no?': 'array', 'sync?': 'boolean' }, ['n2, n3', 'true'], { no: ['n2', 'n3'], sync: true }],
    [{ 'level?': ['one', 'all'] }, [''], {}],
    [[['r', 'w']], ['r x, w y 1'], JSON.parse('[["r", "x"], ["w", "y", 1]]') as unknown],
  ] as const)('reads %j from %j', (kinds, texts, args) => {
    expect(argumentsOf(fieldsOf({ name: 'ask', kinds, usual: { value: '$unique' } }, undefined), texts)).toEqual(args);
  });

  it.each([
    [{ amount: 'number' }, 'ten', 'amount: expected a number, got "ten"'],
    [{ key: 'string' }, ' ', 'key: enter a value'],
    [[['r', 'w']], 'r x, get y', 'arguments: expected each step to start with one of r, w, got "get y"'],
  ] as const)('rejects %j with %j', (kinds, text, message) => {
    expect(() => argumentsOf(fieldsOf({ name: 'ask', kinds, usual: {} }, undefined), [text])).toThrow(message);
  });

  it('takes the inputs from an earlier request if the protocol declares none', () => {
    const fields = fieldsOf({ name: 'pay', kinds: undefined, usual: {} }, { to: 'bob', cents: 5 });
    const texts = fields.map(({ initial }) => initial);
    expect(argumentsOf(fields, texts)).toEqual({ to: 'bob', cents: 5 });
  });
});

describe('settings', () => {
  it("turn a scenario's own planted bug off and on again", () => {
    const off = engine.open(changedRepro(engine.open(reproOf('raft/bug-stale-read')).repro, { bug: 'none' }));
    expect([off.header.bug, off.footer.verdict]).toEqual([undefined, 'ok']);
    expect(JSON.parse(changedRepro(off.repro, { bug: 'reads-local' }))).toMatchObject({ bug: 'reads-local' });
  });

  it.each(['raft/intro', 'app-server/leader-crash'])('of %s show values that change nothing', (name) => {
    const scenario = withSettings(scenarioNamed(name) as Scenario, { until: '300ms' });
    const short = reproOf(name, { settings: { until: '300ms' } });
    const { environment, options } = engine.setup(short);
    const values = [...environment, ...options].flatMap(({ path, value }) => (value === '' ? [] : [[path, value]]));
    expect(options.length).toBeGreaterThan(2);
    const { footer } = engine.open(changedRepro(short, Object.fromEntries(values) as Record<string, string>));
    expect(footer.digest).toBe(runScenario(scenario, { seed: '1' }).result.digest);
  });
});

it('opens scenarios on the Stage, failures in Explain, and older links in Inspect', () => {
  const passing = engine.open(reproOf('raft/intro'));
  const demonstration = engine.open(reproOf('two-generals/intro'));
  const failing = { ...demonstration, about: { ...demonstration.about!, expected: false } };
  const planted = { ...demonstration, header: { ...demonstration.header, bug: 'any' } };
  const modes = [passing, demonstration, planted, failing].map((one) => [
    firstViewMode(one, {}),
    firstViewMode(one, null),
  ]);
  expect(modes.map(String)).toEqual(['stage,stage', 'stage,stage', 'stage,explain', 'explain,explain']);
  expect(firstViewMode(passing, { view: 'explain' })).toBe('inspect');
  expect(firstViewMode(passing, { at: 5 })).toBe('inspect');
  expect(firstViewMode(failing, { view: 'stage', at: 5 })).toBe('stage');
});

it.each([
  [{}, 'ok', 'none'],
  [{ bug: 'reads-local' }, 'violation', 'reads-local'],
])('the reproduce command for %j overrides the bug that `run` enables by default', (options, verdict, flag) => {
  const { footer, reproduce } = engine.open(reproOf('raft/bug-stale-read', options));
  expect([footer.verdict, reproduce]).toEqual([
    verdict,
    `npx splitbrain run raft/bug-stale-read --seed 1 --bug ${flag}`,
  ]);
});
