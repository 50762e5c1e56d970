import { expect, it } from 'vitest';
import { describeOperation } from '../../analysis/report/model/operations.js';
import { drawOperationBars, type OperationBar } from '../../visualizer/canvas/operation-bar.js';
import type { Theme } from '../../visualizer/widgets/theme.js';
import { runModelOf } from '../analysis/report/run-model-of.js';

it('marks all four operations that prove a violation, and calls the last one inconsistent', () => {
  const { operations, counterexample, marked } = runModelOf('quorum/not-linearizable');
  const named = (invokes: ReadonlySet<number>): string[] =>
    operations.filter(({ invoke }) => invokes.has(invoke)).map(describeOperation);
  expect(named(counterexample)).toEqual(['write x=1', 'write x=2', 'read x → 2', 'read x → 1']);
  expect(named(marked)).toEqual(['read x → 1']);
});

/** Draws a narrow inconsistent bar at 200 to 230 between two others, and returns its label's text and position. */
function labelBetween(previousEnd: number, nextStart: number): readonly [text: string, left: number] | undefined {
  const drawn: [string, number][] = [];
  const methods = {
    measureText: (text: string) => ({ width: 7 * text.length }),
    fillText: (text: string, left: number) => drawn.push([text, left]),
  };
  const context = new Proxy(methods, { get: (own, name) => Reflect.get(own, name) ?? (() => {}) });
  const bar = (x0: number, x1: number, room: number, isMarked = false): OperationBar => ({
    x0,
    x1,
    room,
    y: 10,
    least: 0,
    most: 600,
    outcome: 'ok',
    isMarked,
    isInconsistent: isMarked,
    texts: () => (isMarked ? ['read x → 92'] : []),
  });
  const bars = [
    bar(previousEnd - 10, previousEnd, 200),
    bar(200, 230, nextStart, true),
    bar(nextStart, nextStart + 10, 600),
  ];
  drawOperationBars(context as unknown as CanvasRenderingContext2D, bars, {} as Theme);
  return drawn[0];
}

it('puts the label of an inconsistent operation where it covers no other bar', () => {
  expect(labelBetween(190, 400)).toEqual(['✗ read x → 92', 236]);
  expect(labelBetween(50, 250)).toEqual(['✗ read x → 92', 103]);
  expect(labelBetween(190, 250)).toEqual(['✗', 207]);
});
