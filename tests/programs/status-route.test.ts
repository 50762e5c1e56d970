import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { jsonOfResponse, sampleOf } from '../../programs/system/roles/status-route.js';
import { NIGHTLY } from '../optional.js';
import { printed, runPrograms, scenarioOf } from './programs.js';

const STATUS = { path: '/status', role: 'state', term: 'raft.term', leader: 'leader' };
const PRELUDE = 'const id = Number(process.env.HOSTNAME[1]); const now = () => performance.now();';

/** Runs three nodes whose route answers with the value of an expression, or never if that is undefined. */
function poll(answer: string, define = {}, setup = {}) {
  const main = `${PRELUDE}
    const follow = (leader, term = 1) => ({ state: leader === id ? 'LEADER' : 'FOLLOWER', leader, raft: { term } });
    setTimeout(() => require('http').createServer((_, response) => {
      const answer = ${answer};
      if (answer) response.end(JSON.stringify(answer));
    }).listen(3000 + id, '127.0.0.1'), 10);`;
  return runPrograms(main, {
    nodes: 3,
    until: '5200ms',
    define: { status: STATUS, agreedLeader: true, ...define },
    ...setup,
  });
}

const whyUnchecked = (run) => run.coverage.find(({ check }) => check === 'Agreed Leader').reason;

describe('a status route', () => {
  it.each([
    ['a number', '3', {}],
    ['a name', '"n3"', {}],
    ['a URL', '"http://n3:3003"', {}],
    ['a port', '3003', { addresses: { 'localhost:3003': 'n3' } }],
    ['a declared id', '2', { nodeIds: { n1: 0, n2: 1, n3: 2 } }],
  ])('names the leader by %s', async (_, id, define) => {
    const run = await poll(`({ ...follow(3), leader: ${id} })`, define);
    expect([run.verdict, whyUnchecked(run), run.warnings]).toEqual(['ok', null, []]);
  });

  it('shows a lasting disagreement', async () => {
    const { violations } = await poll('follow(id === 1 ? 2 : 3)');
    expect(violations[0]?.message).toContain('n3 leads; n1 follows n2; n2 follows n3');
  });

  it('gives faults their target', async () => {
    const { violations } = await poll('follow(3)', {}, { faults: [{ do: 'crash', target: 'leader', at: '1s' }] });
    expect(violations[0]?.message).toContain('follow n3 (down)');
  });

  it.each([
    ['Election Safety', 'follow(now() < 2200 ? 1 : 2)'],
    ['Term Order', 'follow(1, now() < 2200 ? 2 : 1)'],
  ])('feeds %s', async (property, answer) => {
    expect((await poll(answer, { consensus: ['election', 'term'] })).violations).toMatchObject([{ property }]);
  });

  it('shows no two leaders to an invariant during a handover', async () => {
    const afterStep = (_, __, { nodes }) =>
      nodes.filter(({ volatile }) => volatile.role === 'leader').length > 1 ? 'two' : null;
    const invariants = [{ name: 'One Leader', says: 'One leads.', memory: () => null, afterStep }];
    const run = await poll('follow(1 + (Math.floor(now() / 1100) % 3))', { invariants });
    expect([run.violations, run.result.marks]).toEqual([[], new Map()]);
  });

  it.each([
    ['a fresh answer', 'follow(id === 1 ? 1 : now() < 4800 ? null : 2)', 'still changing'],
    ['an old answer', 'id === 1 ? now() < 1200 && follow(1) : follow(2)', 'route of n1 gave no answer'],
  ])('proves no second leader with %s', NIGHTLY, async (_, answer, reason) => {
    const run = await poll(answer);
    expect(run.violations).toEqual([]);
    expect(whyUnchecked(run)).toContain(reason);
  });

  it('reports a misspelled field', async () => {
    const run = await poll('follow(3)', { status: { ...STATUS, leader: 'leaderId' } });
    expect(whyUnchecked(run)).toContain('no node reported its leader');
    expect(run.result.reportedNotChecked?.[0]?.reason).toContain('leaderId: {"state"');
  });

  it.each([
    [{ status: { path: 'status', role: 'state' } }, 'a path such as /status'],
    [{ status: { ...STATUS, everyMs: 1500 } }, 'at most half of agreedLeader.withinMs'],
    [{ nodeIds: { n4: 1 } }, 'nodeIds: expected one of the nodes n1, n2, n3, got n4'],
  ])('refuses %j', async (define, message) => {
    await expect(async () => poll('follow(3)', define)).rejects.toThrow(message);
  });

  it('reads any response', async () => {
    const answer = fc
      .record({ state: fc.jsonValue(), raft: fc.jsonValue(), leader: fc.jsonValue() })
      .map((value) => JSON.stringify(value));
    await fc.assert(
      fc.property(fc.oneof(fc.string(), fc.json(), answer), (body) => {
        const sample = sampleOf(jsonOfResponse(`HTTP/1.1 200 OK\r\n\r\n${body}`), STATUS, 'n1', (id) => id);
        return Object.values(sample).every((value) => value === null || typeof value !== 'object');
      }),
      { seed: 1 },
    );
  });
});

describe('the leader in a log', () => {
  const logging = (line: string, define, setup = {}) =>
    runPrograms(`${PRELUDE} setInterval(() => console.log(${line}), 500);`, { nodes: 3, define, ...setup });

  it.each([
    { leader: String.raw`following (?<leader>\d)` },
    { roles: { leader: 'leading', follower: String.raw`following (?<leader>\d)` } },
  ])('feeds Agreed Leader by %j', async (logs) => {
    expect(
      whyUnchecked(await logging('id === 3 ? "following 3\\nleading" : "following 3"', { logs, agreedLeader: true })),
    ).toBeNull();
    const { violations } = await logging('"following " + (id === 1 ? 2 : 3)', { logs, agreedLeader: true });
    expect(violations[0]?.message).toContain('n1 follows n2');
  });

  it('needs its group', () => {
    expect(() => scenarioOf({ 'main.js': '' }, { define: { logs: { leader: 'elected' } } })).toThrow(
      'logs.leader: expected a group',
    );
  });

  it.each([
    ['role', 'id > 1', ['guess']],
    ['role', 'id > 2', []],
    ['term', 'id > 1', []],
  ])('if an invariant reads the %s, and the nodes with %s lead, warns of %j', async (field, leads, kinds) => {
    const atEnd = (_, { nodes }) => (nodes.some(({ volatile }) => volatile[field] === 'king') ? 'a king' : null);
    const invariants = [{ name: 'No King', says: 'None.', memory: () => null, afterStep: () => null, atEnd }];
    const run = await logging(
      `${leads} ? "leading" : ""`,
      { logs: { roles: { leader: 'leading' } }, invariants },
      { strict: true },
    );
    expect([run.verdict, run.warnings.map(({ kind }) => kind)]).toEqual(['ok', kinds]);
  });
});

it("a node's own variable needs no entry in env", async () => {
  const run = await runPrograms('console.log(process.env.ID)', { nodes: 2, nodeOptions: { n1: { ID: 7 } } });
  expect(printed(run)).toEqual(['7', 'undefined']);
});

it.each([
  ['7s', /^TCP's back-off keeps a connection from n1 to n2 silent/],
  ['2s', /^$/],
])('after a partition of %s, the diagnosis is %s', async (duration, expected) => {
  const main = `${PRELUDE} console.log('leader ' + id);
    if (id === 2) require('net').createServer((socket) => socket.resume()).listen(80);
    else setInterval((socket) => socket.write('beat'), 100, require('net').connect(80, 'n2'));`;
  const define = { logs: { leader: String.raw`leader (?<leader>\d)` }, agreedLeader: true };
  const faults = [{ do: 'partition', shape: { isolate: 'n2' }, at: '1s', for: duration }];
  const { violations } = await runPrograms(main, { nodes: 2, until: '11s', define, faults });
  expect(violations[0]!.diagnosis ?? '').toMatch(expected);
});
