import { describe, expect, it } from 'vitest';
import { captionAt } from '../../../analysis/report/model/captions/captions.js';
import { ideaTableAt } from '../../../analysis/report/model/idea-table.js';
import { logGridAt } from '../../../analysis/report/model/log-grid.js';
import { columnsOf } from '../../../visualizer/state/log-columns.js';
import { Lecture } from './lecture.js';

/** Writes a state under the settings of a protocol's introduction. */
const enter = (protocol: string, ...lines: string[]): Lecture =>
  Lecture.open(`#scenario=${protocol}/intro`).restart({ state: lines.join('\n') }).opening;
const logsOf = ({ model, at }: Lecture): string[] =>
  logGridAt(model, at)[0]!.lines.map(({ node, row }) => `${node}: ${row.cells.map((cell) => cell!.group).join(' ')}`);
const captionOf = ({ model, at }: Lecture): string => captionAt(model, at).text;

describe('Figure 7', () => {
  const figure = Lecture.open('#scenario=raft/given-state').opening;

  it('opens with the logs of the paper, in twelve columns', () => {
    expect(logsOf(figure).slice(0, 3)).toEqual(['L: 1 1 1 4 4 5 5 6 6 6', 'a: 1 1 1 4 4 5 5 6 6', 'b: 1 1 1 4']);
    const rows = logGridAt(figure.model, figure.at)[0]!.lines.map(({ row }) => row);
    expect(columnsOf(rows, 20).get('')).toMatchObject({ first: 1, last: 12 });
  });

  it('says where to type another state', () => {
    expect(captionAt(figure.model, figure.at).note).toBe('To type your own, click “settings”.');
  });

  it('ends with the leader’s log on every server', () => {
    const logs = logsOf(new Lecture(figure.model, figure.model.events.length - 1));
    expect(new Set(logs.map((log) => log.slice(3)))).toEqual(new Set(['1 1 1 4 4 5 5 6 6 6 8']));
  });

  it.each(['a', 'b', 'c', 'd', 'e', 'f'])('says whether %s can win without the leader', (server) => {
    const { told } = figure.click('L', 'crash').click(server, 'time out now');
    const victory = new RegExp(`${server} has votes from a majority .* leader of term 9`);
    expect(told).toMatch('acd'.includes(server) ? victory : `${server} cannot win`);
  });
});

it('shows an impossible state whole, with the invariant that it violates', () => {
  const shown = enter('raft', 'S1: 1 1 3', 'S2: 1 2 3, down', 'S3: 1');
  expect(logsOf(shown)).toEqual(['S1: 1 1 3', 'S2: 1 2 3', 'S3: 1']);
  expect(captionOf(shown)).toContain('This state is impossible. It violates “Log Matching”');
});

it('names every violation of a state, and marks its entries', () => {
  const { model, at } = enter('raft', 'L: 1 2 2 4', 'A: 1 1 2', 'B: 1 2 2 4 3');
  const { text, note } = captionAt(model, at);
  expect(text).toBe('This state is impossible. It violates “Terms Never Decrease” and “Log Matching”.');
  expect(note).toMatch(/^Terms Never Decrease: entry 5 of B .*\nLog Matching: .* from term 1 on A\.$/);
  expect(model.record.header.stateConflicts!.map(({ node, index }) => node + index)).toEqual(['B5', 'L2', 'B2', 'A2']);
});

it('begins a written state of Raft with one candidate', () => {
  const { marks } = enter('raft', 'S1: 1 1 2', 'S2: 1 1', 'S3: 1').model.record.footer;
  expect(marks).toMatchObject({ 'became-candidate': 1, 'became-leader': 1 });
});

it('does not count the vote of a Zab node that is down', () => {
  const shown = enter('zab', 'A: 1.1', 'B: 1.1-1.3, down', 'C: 1.1 1.2');
  expect(captionAt(shown.model, shown.at).note).toBe('B is down.');
  expect(shown.told).toContain('C, so it becomes the prospective leader');
});

describe('Paxos', () => {
  const shown = enter('paxos', 'A: accepted X in 7', 'B: -', 'C: down', 'P: proposer', 'Q: proposer');
  const propose = (ballot: number): Lecture =>
    shown.act({ do: 'request', client: 'c1', request: 'propose', args: { value: 'Y', ballot }, target: 'P' });

  it('has only the acceptors in its table and its majorities', () => {
    expect(ideaTableAt(shown.model, shown.at)).toMatchObject({
      columns: ['A', 'B', 'C'],
      rows: [{ name: 'accepted 7' }],
    });
    expect(propose(40).told).toMatch(/promise ballot 40\.P[^]*must propose X instead of its own Y[^]*X is chosen/);
  });

  it('refuses a chosen ballot that is too low', () => {
    expect(propose(3).told).toContain('rejects ballot 3.P, because it has promised the higher ballot 7');
  });
});

it('lets a late Paxos request reach the acceptors that have not promised the chosen ballot', () => {
  const chosen = ['S1', 'S2', 'S3'].map((id) => `${id}: accepted X in 5.1`);
  const { told } = enter('paxos', ...chosen, 'S4: proposes Y in 3.4, phase 2', 'S5: -');
  expect(told).toMatch(/S4 asks the acceptors to accept Y in ballot 3\.S4[^]*S1 rejects ballot 3\.S4/);
  expect(told).toMatch(/accepts? Y in ballot 3\.S4, because .* X is chosen, and stays so/);
});

it.each([
  ['paxos', 'A: accepted X in 1', 'B: accepted Y in 2', 'C: -'],
  ['quorum', 'A: x=5 v2', 'B: x=4', 'C: x=4'],
  ['raft', 'A: 1 2', 'B: 1', 'C: 1'],
])('calls a state of %s possible, as far as the checks can tell', (protocol, ...lines) => {
  const { model, at } = enter(protocol, ...lines);
  const { text, note } = captionAt(model, at);
  expect(text).toBe('This state is possible, as far as the checks can tell.');
  expect(note ?? '').not.toContain('settings');
});

it.each([
  ['raft', 'S1: 1 2 4', 'S2: 1 2 4', 'S3: 1 2 4', 'S4: 1', 'S5: 1 3, leader of term 5'],
  ['paxos', 'a: (20, x)', 'b: -', 'c: (22, y)', 'd: (20, x)', 'e: (18, x)'],
])('says first that a state of %s needs unseen events', (protocol, ...lines) => {
  const { model, at } = enter(protocol, ...lines);
  const { text, note } = captionAt(model, at);
  expect(text).toBe('This state is possible only through events that it does not show.');
  expect(note).toContain('An unseen');
});

it('gives a bare ballot number to the only node that proposes in it', () => {
  const { told } = enter('paxos', 'A: promised 11', 'B: promised 11', 'C: -', 'P: proposer, proposes Y in 11, phase 2');
  expect(told).toContain('The value Y is chosen');
});

it('says that the highest ballot decides between two reported values', () => {
  const { told } = enter(
    'paxos',
    'A: accepted X in 1',
    'B: accepted Y in 2',
    'C: down',
    'P: proposer, proposes Z in 3',
  );
  expect(told).toContain('Of the reported votes, Y has the highest ballot, so P must propose Y');
});

it('explains a tie in Zab by the order of the lines, and names what replaces a discarded transaction', () => {
  const { told } = enter('zab', 'S3: 1.1 2.1', 'S2: 1.1 2.1', 'S1: 1.1 1.2');
  expect(told).toContain('It wins a tie with S3, because it is listed later');
  expect(told).toMatch(/S1 discards transaction 1\.2.* It gets transaction 2\.1 instead/);
});

it('tells the versions of one value apart, and calls a read stale that misses a given version', () => {
  const disputed = enter('quorum', 'A: x=1 v1, y=1 v2', 'B: x=1 v1, y=1 v1');
  expect(captionAt(disputed.model, disputed.at).note).toContain('copies of y still differ');
  const { model } = enter('quorum', 'A: x=new v2, down', 'B: x=old v1', 'C: x=old v1').act({
    do: 'request',
    client: 'c1',
    request: 'read',
    args: { key: 'x' },
    target: 'B',
  });
  expect(ideaTableAt(model, model.events.length - 1).takeaway).toContain(
    'stale: it has not heard from A, which has x=new (v2)',
  );
});

it('says of Figure 8 that the overwritten entry can never be committed', () => {
  expect(Lecture.open('#scenario=raft/bug-figure-8').told).toContain(
    'The older entry 2 (x=1) on n1 can now never be committed',
  );
});

it('lets a quorum read return the newest version, or concurrent ones', () => {
  const resultOf = (request: string, ...lines: string[]): unknown =>
    enter('quorum', ...lines)
      .act({ do: 'request', client: 'c1', request, args: { key: 'x' }, target: 'A' })
      .model.record.history!.at(-1)!.value;
  expect(resultOf('read', 'A: x=old v9', 'B: x=new v10', 'C: down')).toBe('new');
  expect(resultOf('get', 'A: x=p [A:2]', 'B: x=q [A:2 B:1]', 'C: down')).toMatchObject({ values: ['q'] });
  expect(resultOf('get', 'A: x=p [A:3]', 'B: x=q [A:2 B:1]', 'C: down')).toMatchObject({ values: ['p', 'q'] });
});
