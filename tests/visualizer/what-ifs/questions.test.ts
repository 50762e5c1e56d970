import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { ms } from '../../../engine/index.js';
import { captionAt } from '../../../analysis/report/model/captions/captions.js';
import { reportCaptions } from '../../../analysis/report/model/captions/report-captions.js';
import { buildRunModel } from '../../../analysis/report/model/run-model.js';
import { logGridAt } from '../../../analysis/report/model/log-grid.js';
import { CAP_PAIR } from '../../../scenarios/cap/store-pair.js';
import { HEAL } from '../../../visualizer/interactive/manual-actions.js';
import { otherRepro } from '../../../visualizer/live/paired-run.js';
import { withLeaderFailure } from '../../../visualizer/playback/with-leader-failure.js';
import { newLossesNote } from '../../../visualizer/stage/new-losses.js';
import { columnsOf } from '../../../visualizer/state/log-columns.js';
import { CLAIMS } from '../claims/claims.js';
import { falseClaims } from '../claims/false-claims.js';
import { engine, Lecture } from './lecture.js';
import { sampled } from '../../optional.js';

const TIME_OUT = 'time out now';
const open = (scenario: string): Lecture => Lecture.open(`#scenario=${scenario}`);
const buttonsOf = (lecture: Lecture, subject: Parameters<Lecture['menuOf']>[0]): string[] =>
  lecture.menuOf(subject).map(({ says }) => says);

describe('time out now', () => {
  it.each(sampled(['raft', 'multi-paxos', 'primary-backup', 'viewstamped-replication', 'zab'], { every: 3 }))(
    'starts an election in %s',
    (protocol) => {
      const before = open(`${protocol}/happy-path&set.until=1s&at=${ms(800)}`);
      const [node, { role }] = [...before.model.states.at(before.at)].find(
        ([, image]) => !before.model.roles.get(image.role!.name)!.leads,
      )!;
      const after = before.click(node, TIME_OUT);
      expect(after.model.states.at(after.at).get(node)!.role!.name).not.toBe(role!.name);
      expect(engine.open(after.model.record.repro!).footer.digest).toBe(after.model.record.footer.digest);
    },
  );

  it('is not offered to a leader, which has only its heartbeat timer', () => {
    expect(buttonsOf(open('raft/intro').skipTo('succeeds'), 'n1')).not.toContain(TIME_OUT);
  });

  it('leaves the `timeout` of a stored link as it was', () => {
    const { model, at } = open('raft/intro&interventions=[{"do":"timeout","node":"n3","afterTime":"279ms"}]&at=280000');
    expect(model.states.at(at).get('n3')!.role).toEqual({ name: 'follower', term: 1 });
  });

  it('can split the vote, which is named only if no candidate can win', () => {
    const rivals = open('raft/intro')
      .skipTo('succeeds')
      .click('n1', 'crash')
      .click('n2', TIME_OUT)
      .click('n3', TIME_OUT);
    expect(rivals.told).not.toContain('split vote');
    const split = rivals.click('n4', TIME_OUT);
    expect(split.told).toMatch(/Term 2 has a split vote: 2 for n2, 1 for n3 and 1 for n4[^]*After the split vote/);
    expect(falseClaims(split.model, CLAIMS['raft']!)).toEqual([]);
  });
});

it('drops a vote by breaking its connection, and does not offer to duplicate it', () => {
  const voting = open('two-phase-commit/intro').skipTo('votes Yes');
  expect(
    buttonsOf(
      voting,
      voting.inFlight.find(({ type }) => type === 'Yes')!,
    ),
  ).not.toContain('duplicate');
  const { model, at } = voting.click('Yes from n2 to n1', 'drop');
  expect(captionAt(model, at).text).toBe('The Yes from n2 to n1 is dropped by breaking its connection.');
  expect(new Set(model.marksAt.map((mark) => model.events[mark]!.name))).toEqual(new Set(['abort']));
});

describe('the end of the script', () => {
  it('applies to both stores', () => {
    const { record } = open('cap/intro&at=200000').click('n5', 'crash').model;
    const { events } = engine.open(JSON.stringify(otherRepro(record, CAP_PAIR)));
    expect(events.filter(({ kind }) => kind === 'fault').map(({ why }) => why)).toEqual(['crash n5']);
  });

  it('cancels the failure of the leader with which a lecture would continue', () => {
    const committed = open('raft/intro').skipTo('succeeds');
    expect(withLeaderFailure(committed.act(HEAL, false).model, ms(600))).not.toBeNull();
    expect(withLeaderFailure(committed.act(HEAL).model, ms(600))).toBeNull();
  });

  it('leaves the duration of a manual fault, and the script of a lesson', () => {
    const election = open('bully/intro').skipTo('leaves the election');
    const crash = { do: 'crash', target: 'n4', for: ms(50) } as const;
    const restarted = ({ model }: Lecture): unknown[] =>
      model.events.filter(({ why }) => why === 'restart').map(({ node }) => node);
    expect(restarted(election.act(crash))).toEqual(['n4']);
    expect(restarted(election.act(crash, false))).toEqual(['n4', 'n5']);
  });
});

describe('a change of settings', () => {
  const six = { 'options.acknowledgements': '6' };

  it('leaves the generals time for every messenger, and captures the last one', () => {
    expect(open('two-generals/intro').restart({ ...six, faults: '[]' }).told).toMatch(
      /receives acknowledgement 5[^]*Both generals attack/,
    );
    expect(open('two-generals/intro').restart(six).told).toMatch(
      /acknowledgement 6\) from a does not reach b[^]*attacks alone/,
    );
  });

  it.each([{ 'options.dawnMs': '100' }, { until: '150ms' }])('says that time ran out with %o', (limit) => {
    expect(open('two-generals/intro').restart({ ...six, faults: '[]', ...limit }).told).toContain('Time ran out');
  });

  it('lasts until a slow commit has reached everyone', () => {
    const slow = { 'network.latency': '400ms', 'options.timeoutMs': '900', faults: '[]' };
    expect(open('two-phase-commit/intro').restart(slow).told).toContain('No node disagreed');
  });
});

describe('an interrupted write', () => {
  it.each([
    ['raft', 'appends', 'n1', /on n1 can now never be committed[^]*n1 discards entries 2 and 3 \(x=1 and its retry\)/],
    ['zab', 'proposes x=1', 'n3', /It lacks transaction 1\.1 \(x=1\)[^]*n3 discards transaction 1\.1/],
  ])('of an isolated leader is followed in %s until it is discarded', (protocol, words, leader, story) => {
    const { model } = open(`${protocol}/intro`).skipTo(words).click(leader, 'isolate').skipTo('commits').act(HEAL);
    expect(new Lecture(model).told).toMatch(story);
    expect(falseClaims(model, CLAIMS[protocol]!)).toEqual([]);
  });

  it('is in sight when it is discarded, although the log has grown', () => {
    const cut = open('raft/intro').skipTo('appends').click('n1', 'isolate', false);
    const late = new Lecture(cut.model, cut.model.lastAt(ms(4_000)), ms(4_000));
    const { model, at } = late.act(HEAL).skipTo('discards');
    const rows = logGridAt(model, at)[0]!.lines.map(({ row }) => row);
    expect(columnsOf(rows, 20).get('')!.first).toBeGreaterThan(2);
    expect(columnsOf(rows, 20, captionAt(model, at).entry).get('')!.first).toBe(2);
  });
});

it('tells a repair as a send, and a violation with its evidence and a definition', () => {
  const { told, captions } = open('quorum/not-linearizable');
  expect(told).toContain('sends the newer value to n3 and n2 without waiting');
  expect(captions.find(({ kind }) => kind === 'violation')).toMatchObject({
    text: expect.stringContaining(
      'c3’s read returns the older value 1, although it began after c2’s read had returned 2',
    ),
    note: expect.stringContaining('acts like a single copy'),
  });
});

it('gives the reason for lost messages once, and calls no request a lost write', () => {
  const { stops } = open('raft/intro').skipTo('appends').click('n1', 'crash');
  const notes = stops.map(({ model, at, time }) => newLossesNote(model, at, time)).filter((note) => note !== '');
  expect(notes).toEqual(['✕ marks a message that did not arrive: n1 was down.']);
});

it('says that a vote counts twice, and puts the suspect below', () => {
  const record = engine.open(readFileSync(new URL('../double-vote.json', import.meta.url), 'utf8'));
  const event = record.events.findLast(({ name }) => name === 'became-leader')!.cause;
  const suspects = [{ event, file: 'election.ts', line: 206, says: 'n2 changes votes' }];
  const model = buildRunModel({ ...record, explanation: { keySteps: [], suspects } as never });
  const at = model.positionOf(event)!;
  expect(reportCaptions(model, [{ at, says: 'n2 became leader' }]).at(at)).toMatchObject({
    text: expect.stringMatching(/^n2 counts the vote of n3 twice, .* with 2 of 5 servers/),
    note: 'Suspect election.ts:206: n2 changes votes',
  });
});
