import { signal } from '@preact/signals';
import { expect, it } from 'vitest';
import { comingLeaderFailure } from '../../../visualizer/stage/leader-failure.js';
import { createView } from '../../../visualizer/view/create-view.js';
import { engine, Lecture } from './lecture.js';

function storyOf(scenario: string, { isLesson = false } = {}): string | null {
  const { record } = Lecture.open(`#scenario=${scenario}`).model;
  return comingLeaderFailure(createView(record, null, !isLesson, signal('stage')));
}

it.each(['raft/intro', 'zab/intro'])('the story that a GIF of %s records has a second leader', (scenario) => {
  const { events } = engine.open(storyOf(scenario)!);
  const turns = events.filter(({ kind, name }) => kind === 'crash' || name === 'became-leader');
  expect(turns.map(({ kind }) => kind)).toEqual(['mark', 'crash', 'mark']);
});

it('a lesson and any other run are recorded as they are', () => {
  expect([storyOf('raft/intro', { isLesson: true }), storyOf('paxos/intro')]).toEqual([null, null]);
});
