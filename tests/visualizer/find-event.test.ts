import { describe, expect, it } from 'vitest';
import { messageLabel } from '../../analysis/report/model/message-label.js';
import { abbreviateOperation, describeOperation } from '../../analysis/report/model/operations.js';
import { buildRunModel, type RunModel } from '../../analysis/report/model/run-model.js';
import { describeEvent } from '../../analysis/diagnosis/event-in-words.js';
import { formatSeconds } from '../../base/format-time.js';
import { formatDuration } from '../../engine/index.js';
import { clockText } from '../../visualizer/canvas/clock-text.js';
import { findEvent } from '../../visualizer/events/find-event.js';
import { LiveEngine } from '../../visualizer/live/live-engine.js';

function reproOf(scenario: string): object {
  return { format: 'splitbrain-repro', version: 1, scenario, seed: '1' };
}

function modelOf(scenario: string): RunModel {
  return buildRunModel(new LiveEngine().open(JSON.stringify(reproOf(scenario))));
}

/** Lists what the panels print, each with the position of its event. */
function labelsIn(model: RunModel): (readonly [at: number, label: string])[] {
  const { events, messages, operations, story } = model;
  const at = (position: number, labels: string[]) => labels.map((label) => [position, label] as const);
  return [
    ...events.flatMap((event, i) => {
      const times = [formatSeconds(event.time), formatDuration(event.time), clockText(event.time)];
      return at(i, [describeEvent(event), ...times, times[0]!.replace(' ', '')]);
    }),
    ...messages.legs.flatMap((leg) => {
      const { type, from, to } = leg;
      const { name, values } = messageLabel(model, leg);
      return at(leg.sentAt, [type, `${type} ${from} → ${to}`, `${from} → ${to} ${type}`, `${name} ${values}`]);
    }),
    ...operations.flatMap((operation) =>
      at(operation.beginsAt, [describeOperation(operation), abbreviateOperation(operation)]),
    ),
    ...story.flatMap((item) => at(item.at, [item.text])),
  ].filter(([, label]) => label !== '');
}

describe('the search', () => {
  it.each(['raft/intro', 'paxos/intro', 'quorum/intro', 'two-phase-commit/intro', 'two-generals/intro', 'cap/intro'])(
    'finds every label of %s at its event',
    (scenario) => {
      const model = modelOf(scenario);
      const labels = labelsIn(model);
      expect(labels.length).toBeGreaterThan(model.events.length);
      expect(labels.filter(([at, label]) => findEvent(model, label, at - 1, 1) !== at)).toEqual([]);
    },
  );

  const raft = modelOf('raft/intro');
  const found = (text: string): string | undefined => {
    const at = findEvent(raft, text, -1, 1);
    return at === undefined ? undefined : describeEvent(raft.events[at]!);
  };

  it('combines a label with a comparison', () => {
    expect(found('reply:ok kind:deliver')).toMatch(/^c1 receives reply:ok/);
  });

  it('keeps the direction of a message', () => {
    const { from, to } = raft.messages.legs.find(({ type }) => type === 'RequestVote')!;
    expect(found(`${from} → ${to} RequestVote`)).toBe(`${from} sends RequestVote to ${to}`);
  });

  it.each(['type "RequestVote"', 'lastLogIndex 0 type "RequestVote"'])('finds the detail %s of a message', (text) => {
    expect(found(text)).toMatch(/^n\d sends RequestVote/);
  });

  it('finds a message by its name among the pending events', () => {
    const { from, to, sentAt } = raft.messages.legs.findLast(({ type }) => type === 'AppendEntries')!;
    const engine = new LiveEngine();
    const pending = engine.pending(JSON.stringify(reproOf('raft/intro')), { event: raft.events[sentAt]!.id });
    const { what } = pending.findLast((one) => one.what.startsWith(`${from}>${to} AppendEntries`))!;
    expect(findEvent(raft, what, -1, 1)).toBe(sentAt);
  });

  it.each(['request:fly', 'write x=77', 'n1 → n9', '99.999s', 'term>99'])('does not find %s', (text) => {
    expect(found(text)).toBeUndefined();
  });
});
