import { expect, it } from 'vitest';
import { compile } from './compile.js';

it('a view can be built without its incarnation, which can still be read as a number', () => {
  const path = 'tests/types/built-view.ts';
  const source = `import { invariant, type Invariant, type NodeView } from '../../engine/index.js';
    declare const fields: Omit<NodeView<object>, 'incarnation'>;
    const view: NodeView<object> = { ...fields, up: true };
    const restartsOf = (node: NodeView<object>): number => node.incarnation;
    const stable: Invariant<object> = invariant({
      name: 'Stable',
      says: 'No node restarts.',
      memory: () => null,
      afterStep: (_, node) => (node.incarnation > 0 ? String(restartsOf(node)) : null),
    });
    export const message = stable.afterStep(null, view, { now: 0, nodes: [view], node: () => view });`;
  expect(compile(new Map([[path, source]]), { types: [] }).get(path)).toEqual([]);
});
