import { expect, it } from 'vitest';
import type { NodeView } from '../../../engine/index.js';
import type { Quorum, QuorumVolatile } from '../../../protocols/quorum/shape.js';
import { StepChanges } from '../../../protocols/quorum/step-changes.js';

function view(id: string, volatile: Partial<QuorumVolatile>): NodeView<Quorum> {
  return { id, volatile: { touched: [], begun: null, answered: null, ...volatile } } as unknown as NodeView<Quorum>;
}

const begun = { ref: 'c1#1.1', key: 'x', needed: 2, version: null, context: null };
const answered = { ref: 'c1#1.1', key: 'x', needed: 2, versions: [] };

it('reports each change once, although it stays in the state', () => {
  const changes = new StepChanges();
  const touched = ['x'];
  expect(changes.of(view('n1', {}))).toBeNull();
  expect(changes.of(view('n1', { begun }))).toEqual({ touched: [], begun, answered: null });
  expect(changes.of(view('n1', { begun, touched }))).toEqual({ touched, begun: null, answered: null });
  expect(changes.of(view('n1', { begun, touched, answered }))).toEqual({ touched: [], begun: null, answered });
  expect(changes.of(view('n1', { begun, touched, answered }))).toBeNull();
});

it('reports keys again if the list grows, is replaced or belongs to another node', () => {
  const changes = new StepChanges();
  const touched = ['x'];
  changes.of(view('n1', { touched }));
  touched.push('y');
  expect(changes.of(view('n1', { touched }))?.touched).toEqual(['x', 'y']);
  expect(changes.of(view('n2', { touched }))?.touched).toEqual(['x', 'y']);
  expect(changes.of(view('n1', { touched: ['x', 'y'] }))?.touched).toEqual(['x', 'y']);
});
