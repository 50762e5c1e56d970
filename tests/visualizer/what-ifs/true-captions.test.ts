import { describe, expect, it } from 'vitest';
import { captionAt } from '../../../analysis/report/model/captions/captions.js';
import { nodeFacts } from '../../../analysis/report/model/node-summary.js';
import { HEAL, senderOf } from '../../../visualizer/interactive/manual-actions.js';
import { Lecture } from './lecture.js';

const open = (scenario: string): Lecture => Lecture.open(`#scenario=${scenario}`);
const captionOf = ({ model, at }: Lecture): string => captionAt(model, at).text;
const endOf = ({ model }: Lecture): Lecture => new Lecture(model, model.events.length - 1, model.endTime);
const WIPE = 'crash and wipe disk';

describe('a sentence about several nodes', () => {
  const start = open('paxos/intro').skipTo('promises');

  it.each([
    ['crash', WIPE, 'n1 and n2 crash, and n2 loses everything on disk.'],
    [WIPE, 'crash', 'n1 and n2 crash, and n1 loses everything on disk.'],
    [WIPE, WIPE, 'n1 and n2 crash, losing everything on disk.'],
  ])('is true of each after "%s" and "%s"', (first, second, caption) => {
    expect(captionOf(start.click('n1', first).click('n2', second))).toBe(caption);
  });

  it('leaves out a node that has restarted in the same instant', () => {
    expect(captionOf(start.click('n1', 'crash').click('n1', 'restart').click('n2', 'crash'))).toMatch(/^n2 crashes/);
  });
});

it.each(['3', '5', '7'])('names the vote that the picture shows, with %s Zab nodes', (nodes) => {
  const votes = open(`zab/intro&set.nodes=${nodes}`).stops.flatMap((stop) => {
    const [, node, vote] = /^(\w+) changes its vote to (\w+)/.exec(captionOf(stop)) ?? [];
    return node === undefined ? [] : { vote, facts: nodeFacts(stop.model, node, stop.at) };
  });
  expect(votes).not.toEqual([]);
  for (const { vote, facts } of votes) expect(facts).toContainEqual({ name: 'votes for', value: vote });
});

describe('Bully', () => {
  const start = open('bully/intro').skipTo('accepts');

  it('heals after a split brain', () => {
    const split = endOf(start.click('n5', 'isolate'));
    expect(captionOf(split)).toBe(
      'The property “one coordinator” is violated: n4 and n5 each claim to be the coordinator, and cannot reach each other.',
    );
    const healed = endOf(split.act(HEAL));
    expect(captionOf(healed)).toMatch(/^n4 and n5 each claim to be the coordinator\. Only a new election/);
    const election = healed.act({ do: 'request', client: 'c1', request: 'elect', args: {}, target: 'n1' });
    expect(captionOf(endOf(election))).toMatch(
      /^Every running node follows n5.*“one coordinator” was violated earlier/,
    );
  });

  it('says that the coordinator is the highest running node', () => {
    expect(captionOf(endOf(start))).toContain('follows n5, the running node with the highest number');
  });

  it('counts the messages of its worst case', () => {
    const worst = start.click('n5', 'crash').click('n1', 'time out now');
    expect(captionOf(endOf(worst))).toContain(
      'Messages since the last fault: 10 Election + 6 Answer + 3 Coordinator = 19',
    );
  });
});

it('has no note about the alternative partition of Figure 8', () => {
  expect(open('raft/bug-figure-8&bug=commits-old-term-entries').model.record.notes).toEqual([]);
});

it.each([
  [-5_000, 'The RequestVote from n1 to n2 arrives earlier.'],
  [5_000, 'The RequestVote from n1 to n2 is delayed.'],
])('describes a message whose arrival is moved by %i µs', (shift, caption) => {
  const stop = open('raft/intro').skipTo('is asking for votes');
  const leg = stop.inFlight.find(({ to }) => to === 'n2')!;
  const until = stop.model.timeOf(leg.endedAt) + shift;
  const moved = stop.act({ do: 'delay', sentBy: senderOf(stop.model, leg).id, until });
  expect(captionOf(moved)).toBe(caption);
});
