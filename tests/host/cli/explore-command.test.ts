import { existsSync, readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { afterAll, describe, expect, it } from 'vitest';
import { expectNoCounterexample, ScenarioFailure } from '../../../host/api/testing.js';
import { exploreShape, type ExploreReport } from '../../../analysis/report/json/explore-report.js';
import type { Scenario } from '../../../harness/index.js';
import { scenarioNamed } from '../../../scenarios/index.js';
import { NIGHTLY } from '../../optional.js';
import { RELAY_FIELDS, writeRelayYaml } from './relay-files.js';
import { toyScenario, Workplace } from './workplace.js';

const place = new Workplace();
afterAll(() => place.remove());

async function explored(line: string, status: number): Promise<ExploreReport> {
  const done = await place.run(['explore', ...line.split(' '), '--workers', '1', '--json']);
  expect([done.status, done.stderr]).toEqual([status, '']);
  const report: unknown = JSON.parse(done.stdout);
  expect(exploreShape.parse(report)).toEqual(report);
  return report as ExploreReport;
}

/** Writes a scenario in which each node sends one message to the next when it starts. */
function scenarioFile(
  name: string,
  nodes: number,
  { onMessage, onTimer = '', invariants }: { onMessage: string; onTimer?: string; invariants?: string },
): string {
  return place.write(
    `${name}.mjs`,
    `import { defineProtocol } from 'splitbrain';
     import { defineScenario } from 'splitbrain/scenarios';
     const protocol = defineProtocol({
       name: 'ring',
       durable: () => ({ seen: 0 }),
       onStart: (node) => node.send(node.members[(node.members.indexOf(node.id) + 1) % node.members.length], { type: 'Hi' }),
       onMessage: { Hi(node) { ${onMessage} } },
       onTimer: { again(node) { ${onTimer} } },
       invariants: [${invariants ?? `{ name: 'holds', says: '', memory: () => null, afterStep: () => null }`}],
     });
     export default defineScenario({ name: 'ring/run', summary: 'A ring.', protocol, nodes: ${nodes}, until: '1s' });`,
  );
}

it.each([
  ['undeclared', '{}', /^\? .*clocks stood still[^]*tickMs[^]*untimed/],
  ['ticking', '{ clock: { tickMs: 10 } }', /^✗ .*no-exceptions/],
  ['stopping', '{ clock: { tickMs: 2 } }', /^✓ [^]*clocks\s+stop\s+after\s+8\s+ms,\s+so\s+a\s+longer\s+lease/],
  ['untimed', "{ untimed: 'it is a test' }", /^✓ [^]*because it is a test/],
])('a failover that waits for a clock is reported if the clock is %s', async (name, exploration, verdict) => {
  const onTimer = `if (node.monotonic() > 15000) throw new Error('failover'); return;`;
  const holds = `{ name: 'holds', says: '', memory: () => null, afterStep: () => null }`;
  const file = place.write(
    `${name}.ts`,
    toyScenario({ onTimer, more: `exploration: ${exploration}, invariants: [${holds}]` }),
  );
  expect((await place.run(['explore', file, '--bound', 'faults=0'])).stdout).toMatch(verdict);
});

describe('deep samples', () => {
  // Each message multiplies the number of states, so the memory limit ends the search. A fixed number of samples follows.
  const branch = `node.durable.digits = (node.durable.digits ?? '') + node.random.integer('digit', 0, 9);`;
  const flags = '--memory 64MB --time 1h --set swarm={"strategies":"as-written"}';

  it('find a bug that needs more timeouts than the bounds allow', NIGHTLY, async () => {
    const onMessage = `${branch} if (node.id === 'n1') node.setTimer('again', 1000);`;
    const onTimer = `if (++node.durable.seen > 500) throw new Error('deep'); ${onMessage}`;
    const { counterexample } = await explored(`${scenarioFile('deep', 2, { onMessage, onTimer })} ${flags}`, 1);
    expect(counterexample).toMatchObject({ property: 'no-exceptions', sample: { strategy: 'as-written' } });
  });

  it('fail on a violation of a property that the search does not check', async () => {
    const properties = '[{"name":"ends","property":"eventually","holds":{"mark":"end"},"within":"100ms"}]';
    const onMessage = `${branch} node.setTimer('again', 5e6);`;
    const file = scenarioFile('late', 2, { onMessage, onTimer: `node.mark('end');` });
    const { counterexample } = await explored(`${file} ${flags} --set properties=${properties}`, 1);
    expect(counterexample).toMatchObject({ property: 'ends', sample: { strategy: 'as-written' } });
    expect((await place.run(['replay', counterexample.repro])).status).toBe(1);
  });
});

describe('a safety check that only runs can test', () => {
  const onlyN2 = { operations: RELAY_FIELDS.clients.operations, count: 1, target: { nodes: ['n1', 'n2'] } };
  const small = { nodes: 2, clients: { ...RELAY_FIELDS.clients, ...onlyN2 }, swarm: undefined };
  const sequential = { ...small, check: { consistency: 'sequential', model: 'kv' } };
  const noRead = [{ name: 'unread', property: 'always', holds: { not: { event: 'ok', name: 'read' } } }];

  it.each([
    { flags: '--bound faults=0', fields: sequential, bug: 'cache=true', property: 'sequential' },
    {
      flags: '--bound faults=0',
      fields: { ...small, check: undefined, properties: noRead },
      bug: 'cache=false',
      property: 'unread',
    },
  ])('fails $flags if a sample violates $property', async ({ flags, fields, bug, property }) => {
    const file = writeRelayYaml(place, `${property}.yaml`, fields);
    const { counterexample } = await explored(`${file} ${flags} --set options.${bug}`, 1);
    expect(counterexample).toMatchObject({ property, sample: expect.anything() });
    expect((await place.run(['replay', counterexample!.repro!])).status).toBe(1);
  });

  it('passes with the correct twin, after its samples', async () => {
    const file = writeRelayYaml(place, 'sequential.yaml', sequential);
    expect((await explored(`${file} --bound faults=0`, 0)).samples).toMatchObject({ seeds: 20 });
  });

  it("fails a series under the faults of its scenario's swarm, and is undecided under others", NIGHTLY, async () => {
    const file = scenarioFile('steady', 2, {
      onMessage: `node.durable.digits = (node.durable.digits ?? '') + node.random.integer('digit', 0, 9);`,
    });
    const flags =
      '--memory 64MB --time 1h --set properties=[{"name":"steady","property":"always","holds":{"not":{"event":"crash"}}}]';
    expect((await explored(`${file} ${flags} --set swarm={}`, 1)).counterexample).toMatchObject({ property: 'steady' });
    const ownFaults = '--set faults=[{"do":"pause","target":"n1","at":"1ms","for":"1ms"}] --out own-faults';
    const { samples } = await explored(`${file} ${flags} ${ownFaults}`, 3);
    expect(samples!.otherViolations).toMatchObject([{ property: 'steady' }]);
  });

  it('leaves a search from a failing repro undecided', async () => {
    await place.run(['run', writeRelayYaml(place, 'sequential.yaml', sequential), '--set', 'options.cache=true']);
    const { status, stdout } = await place.run(
      'explore --from .splitbrain/last-run.json --at 2 --bound faults=0'.split(' '),
    );
    expect([status, stdout.replaceAll(/\s+/g, ' ')]).toEqual([
      3,
      expect.stringContaining('the repro itself violates sequential'),
    ]);
  });
});

it('gives no ✓ to a search that stops short of the failure of its repro', async () => {
  const search = 'explore --from .splitbrain/last-run.json --at 3 --bound faults=0 --bound requests=1'.split(' ');
  await place.run(['run', writeRelayYaml(place, 'relay.yaml'), '--set', 'options.cache=true']);
  const { status, stdout } = await place.run(search);
  expect([status, stdout]).toEqual([3, expect.stringMatching(/^\? .*the repro itself violates linearizable/)]);
  const repro = readFileSync(place.path('.splitbrain/last-run.json'), 'utf8');
  place.write('.splitbrain/last-run.json', repro.replace('"true"', '"false"'));
  expect((await place.run(search)).stdout).toMatch(/^\? .*undecided\n[^]*nothing\s+to\s+check/);
});

describe('splitbrain explore', () => {
  it('does not begin the name of a repro with a dash', async () => {
    const file = scenarioFile('dashed', 2, { onMessage: "throw new Error('broken');" });
    const { counterexample } = await explored(`./${file} --bound faults=0`, 1);
    expect(counterexample!.repro).toMatch(/^\.splitbrain\/dashed-/);
  });

  it('writes a repro that replays, is explained, and can be explored further', async () => {
    const { counterexample } = await explored('two-generals/intro', 1);
    expect(counterexample).toMatchObject({ kind: 'safety', property: 'coordinated attack' });
    const file = counterexample!.repro!;
    expect(JSON.parse(readFileSync(place.path(file), 'utf8'))).toMatchObject({ property: 'coordinated attack' });
    expect((await place.run(['replay'])).status).toBe(1);
    expect((await place.run(['explain'])).stdout).toContain('coordinated attack');
    expect(await explored(`--from ${file} --at 3`, 1)).toMatchObject({ from: { repro: file, event: 3 } });
  });

  it('writes a repro for a fair cycle, which fails until the protocol is fixed', NIGHTLY, async () => {
    const more = `exploration: { eventually: [{ name: 'heard', holds: ({ nodes }) => nodes[0].durable.seen > 0 }] }`;
    place.write('deaf.ts', toyScenario({ onMessage: '', more }));
    const bounds = '--bound nodes=2 --bound faults=0 --bound timeouts=unlimited --bound messages=2';
    expect((await explored(`deaf.ts ${bounds}`, 1)).counterexample).toMatchObject({ kind: 'liveness' });
    const { status, stdout } = await place.run(['replay']);
    expect([status, stdout]).toEqual([1, expect.stringMatching(/a fair run repeats events[^]* 0 faults/)]);
    place.write('deaf.ts', toyScenario({ more }));
    expect((await place.run(['replay', '--runs', '1'])).status).toBe(3);
    const searched = await place.run(['replay', '--runs', '41']);
    expect([searched.status, searched.stdout]).toEqual([3, expect.stringContaining('run explore again')]);
  });

  it('is undecided if the states do not end, names the growing field, and resumes', async () => {
    place.write('toy.ts', toyScenario({}));
    const line = 'toy.ts --bound timeouts=unlimited --bound nodes=2 --bound faults=0';
    const first = await explored(`${line} --states 2000`, 3);
    expect(first.summary).toContain('reached its limit on states');
    expect(first.growing.join()).toContain('durable.seen');
    expect(existsSync(place.path(first.checkpoint!))).toBe(true);
    expect((await explored(`${line} --states 4000 --resume`, 3)).states).toBeGreaterThanOrEqual(4_000);
  });

  it(
    'gives the verdict of a smaller search if the defaults do not finish, and resumes with them',
    NIGHTLY,
    async () => {
      const line = 'two-phase-commit/happy-path --out series --states';
      const report = await explored(`${line} 400`, 3);
      expect(report).toMatchObject({ completedRequest: true, bounds: { nodes: 3, requests: 1 }, stopped: 'exhausted' });
      expect(report.summary).toMatch(/Not checked: .*AC4.* default bounds \(.*requests=2.*\) were not completed/);
      expect(report.summary).toMatch(/so no run had .*a second request/);
      const { stdout } = await place.run([
        'explore',
        report.scenario,
        '--states',
        '400',
        '--workers',
        '1',
        '--out',
        'text',
      ]);
      expect(stdout).toMatch(/^\? .*undecided: below the default bounds/);
      expect(report.unreached.handlers).toContain('onMessage.Forget');
      expect(report.unfinished).toMatchObject({ bounds: { requests: 2, faults: 1, timeouts: 2 }, stopped: 'states' });
      expect(report.unfinished!.notChecked.map(({ check }) => check)).toContain('every participant decides');
      const resumed = await explored(`${line} 1 --resume`, 3);
      expect(resumed.summary).toBe(report.summary);
      const { states, marks, unreached, checked } = report.unfinished!;
      expect(resumed.unfinished).toMatchObject({ states, marks, unreached });
      expect(resumed.unfinished!.checked.toSorted()).toEqual(checked.toSorted());
    },
  );

  it.each([1, 2])('keeps a checkpoint of version %i from another build, and starts again', async (version) => {
    const old = gunzipSync(readFileSync(new URL(`../tasks/explore/version-${version}.checkpoint.gz`, import.meta.url)));
    const file = place.write(`old-${version}/two-generals-intro-explored.checkpoint`, old);
    const line = `two-generals/intro --bound faults=0 --out old-${version} --resume`;
    const first = await explored(`${line} --states 3`, 3);
    expect(first.oldCheckpoint).toMatchObject({ file, version });
    expect((await explored(line, 0)).oldCheckpoint).toBeUndefined();
    expect(readFileSync(place.path(file)).equals(old)).toBe(true);
  });

  it('lists each distinct violation once with --keep-going, each with a repro', async () => {
    const invariant = (name: string, node: string): string =>
      `{ name: '${name}', says: '', memory: () => null, afterStep: (_, n) => (n.id === '${node}' && n.durable.seen ? 'no' : null) }`;
    const file = scenarioFile('three', 3, {
      onMessage: `if (node.id === 'n3') throw new Error('oops'); node.durable.seen++;`,
      invariants: `${invariant('first', 'n1')}, ${invariant('second', 'n2')}`,
    });
    const done = await place.run(`explore ${file} --bound faults=0 --keep-going -w 2 --json`.split(' '));
    const { violations = [], continued } = exploreShape.parse(JSON.parse(done.stdout));
    expect([done.status, violations.length, continued?.stopped]).toEqual([1, 3, 'exhausted']);
    expect(violations.map(({ property }) => property)).toEqual(expect.arrayContaining(['first', 'second']));
    for (const { repro, property } of violations)
      expect(JSON.parse(readFileSync(place.path(repro!), 'utf8'))).toMatchObject({ property });
  });

  it('lists the violations that share a handler, a step or an end state', async () => {
    const invariant = (name: string, hook: string): string =>
      `{ name: '${name}', says: '', memory: () => null, afterStep: () => null, ${hook} }`;
    const file = scenarioFile('shared', 1, {
      onMessage: `const k = node.random.integer('k', 0, 4);
        if (k === 0) throw new Error('oops');
        if (k === 1) node.send('nobody', { type: 'Hi' });
        node.durable.seen = k;`,
      invariants: [
        ...['A', 'B'].map((name) => invariant(name, `afterStep: (_, n) => (n.durable.seen === 2 ? 'no' : null)`)),
        invariant('throws', `afterStep: (_, n) => (n.durable.seen === 3 ? n.durable.a.b : null)`),
        ...['C', 'D'].map((name) => invariant(name, `atEnd: () => 'no'`)),
      ].join(),
    });
    const { violations = [] } = await explored(`${file} --bound faults=0 --keep-going`, 1);
    const confirmed = violations.filter(({ repro }) => repro !== undefined).map(({ property }) => property);
    expect(confirmed.sort()).toEqual(['A', 'B', 'C', 'D', 'known-receivers', 'no-exceptions', 'no-exceptions']);
  });

  it('saves a search that kept going with its violations, and says that it is unfinished', NIGHTLY, async () => {
    const file = scenarioFile('saved', 4, {
      onMessage: `if (node.random.chance('fails', 0.5)) throw new Error('oops'); node.durable.seen++;`,
    });
    const line = `${file} --bound faults=0 --keep-going`;
    const first = await explored(`${line} --states 20`, 1);
    expect(first).toMatchObject({ continued: { stopped: 'states' }, checkpoint: expect.any(String) });
    expect(await place.refusal(['explore', file, '--bound', 'faults=0', '--resume'])).toContain('add --keep-going');
    const resumed = await explored(`${line} --resume`, 1);
    expect(resumed).toMatchObject({ violations: first.violations, continued: { stopped: 'exhausted', states: 31 } });

    const series = await place.run(`explore ${file} --keep-going --states 40 --out kept -w 1`.split(' '));
    expect(series.stdout.replace(/\s+/g, ' ')).toMatch(
      /a larger search is unfinished after .* may hide others resume /,
    );
  });

  it('tries the size of the scenario first, and three nodes if that has too many states', NIGHTLY, async () => {
    const onMessage = `if (node.id === 'n4') throw new Error('oops');`;
    const broken = await explored(`${scenarioFile('four', 4, { onMessage })} --bound faults=0`, 1);
    expect(broken.bounds.nodes).toBe(4);
    const large = await explored(
      `${scenarioFile('nine', 9, { onMessage: 'node.durable.seen++;' })} --bound faults=0 --states 100`,
      0,
    );
    expect(large.summary).toMatch(/with 3 nodes.*the scenario's 9 nodes are reduced/);
    expect(large.summary).toContain('cut off no step (runs with more faults or requests were not searched)');
  });

  it('keeps a Buffer in a state that passes through a checkpoint and other threads', NIGHTLY, async () => {
    const onMessage = `node.durable.seen ||= Buffer.from([255]); node.durable.seen.readUInt8();
      node.setTimer('again', 1);`;
    const file = scenarioFile('bytes', 3, { onMessage, onTimer: 'node.durable.seen.readUInt8();' });
    const line = `${file} --bound faults=0 --bound timeouts=3`;
    const { states } = await explored(line, 0);
    await explored(`${line} --states 10`, 3);
    expect((await explored(`${line} --resume`, 0)).states).toBe(states);
  });

  it('ends at the time limit even within a single step', NIGHTLY, async () => {
    const report = await explored(`${scenarioFile('slow', 2, { onMessage: 'for (;;);' })} --bound faults=0 -t 1s`, 3);
    expect(report).toMatchObject({ stopped: 'time' });
  });

  it('on Ctrl-C, reports the search as undecided and saves it', NIGHTLY, async () => {
    const argv = 'explore paxos/intro --time 1h --workers 1 --out stopped --json'.split(' ');
    const { status, stdout } = await place.interrupted(argv, /[\d,]{6} states/);
    const report = JSON.parse(stdout) as ExploreReport;
    expect([status, report.verdict, report.stopped]).toEqual([130, 'undecided', 'aborted']);
    expect(existsSync(place.path(report.checkpoint!))).toBe(true);
  });

  it.each([
    ['', /either a scenario or --from/],
    ['raft/intro --at 3', /--from and --at need each other.*splitbrain open REPRO/s],
    ['raft/intro --bound node=3', /one of nodes, clients.*got "node=3"/],
    ['raft/intro --bound faults=many', /whole number or "unlimited" for faults, got "many"/],
    ['raft/intro --bound nodes=5000', /nodes: expected at most 100, got 5000/],
    ['raft/intro --resume', /nothing to resume/],
    ['raft/intro --bound faultKinds=flood', /faultKinds: expected one of .*got "flood"/],
  ])('refuses "%s"', async (line, message) => {
    expect(await place.refusal(['explore', ...line.split(' ').filter(Boolean)])).toMatch(message);
  });
});

describe('expectNoCounterexample', () => {
  const commit = scenarioNamed('two-phase-commit/happy-path') as Scenario;

  it('returns the sentence for a clean search', () => {
    expect(expectNoCounterexample(commit, { bounds: { requests: 1, faults: 0 } })).toMatch(
      /^No violation in any of the [\d,]+ distinct states of .* 1 request .* in flight per link; .* hash collision is below 1e-\d+\. In this search, .*clocks stand still/,
    );
  });

  it('fails with the steps of a counterexample', () => {
    const generals = scenarioNamed('two-generals/intro') as Scenario;
    expect(() => expectNoCounterexample(generals)).toThrow(/violation: coordinated attack[^]*steps +1\. /);
  });

  it('names the properties that had nothing to check, and fails if only the deadlock check had', () => {
    const raft = scenarioNamed('raft/happy-path') as Scenario;
    expect(expectNoCounterexample(raft, { bounds: { requests: 0, faults: 0, timeouts: 1 } })).toMatch(
      /; "Leader Completeness".* had nothing to check; /,
    );
    const gossip = scenarioNamed('gossip/stormy') as Scenario;
    expect(() => expectNoCounterexample(gossip, { bounds: { requests: 1, faults: 0, timeouts: 0 } })).toThrow(
      /but\s+"Convergence"\s+had\s+nothing\s+to\s+check/,
    );
  });

  it('tries the size of the scenario first, and three nodes if that has too many states', () => {
    const gossip = { ...(scenarioNamed('gossip/stormy') as Scenario), nodes: 4 };
    const bounds = { requests: 2, faults: 0, timeouts: 0 };
    expect(() => expectNoCounterexample(gossip, { bounds })).toThrow(/with\s+4\s+nodes/);
    expect(() => expectNoCounterexample(gossip, { bounds, statesMax: 2 })).toThrow(/with\s+3\s+nodes/);
  });

  it('fails if the search is undecided', () => {
    expect(() => expectNoCounterexample(commit, { statesMax: 10 })).toThrow(ScenarioFailure);
  });
});

it('says how to search past a request that is never answered, and then lists deadlocks as not checked', async () => {
  const file = place.write(
    'silent.mjs',
    `import { defineProtocol } from 'splitbrain';
     import { defineScenario } from 'splitbrain/scenarios';
     const protocol = defineProtocol({
       name: 'silent',
       onRequest: { ask() {} },
       invariants: [{ name: 'holds', says: '', memory: () => null, afterStep: () => null }],
     });
     const clients = { count: 1, operations: [{ request: 'ask' }] };
     export default defineScenario({ name: 'silent', summary: 'Silent.', protocol, nodes: 1, clients, until: '1s' });`,
  );
  const { stdout } = await place.run(['explore', file, '--bound', 'requests=1', '--workers', '1']);
  expect(stdout).toMatch(/violation: deadlock[^]*add --no-deadlock/);
  const { notChecked } = await explored(`${file} --bound requests=1 --no-deadlock`, 0);
  expect(notChecked).toContainEqual({ check: 'deadlock', reason: '--no-deadlock allows unanswered requests' });
});
