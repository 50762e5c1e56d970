import type { NodeFaultKind } from '../fault-kind.js';

/** Ends all pauses of the node. */
export const resume: NodeFaultKind = {
  family: 'pause',
  fields: {},
  caption: null,
  repairs: true,
  undoes: (_, earlier) => earlier.do === 'pause',
  begin(_, node, event, { lifecycle: { outages } }) {
    outages.forget(node, ['pause']);
    outages.settle(node, event);
    return null;
  },
};
