import type { NodeFaultKind } from '../fault-kind.js';

/** Ends all pauses of the node. */
export const resume: NodeFaultKind = {
  family: 'pause',
  fields: {},
  caption: null,
  repairs: true,
  undoes: (_, earlier) => earlier.do === 'pause',
  begin(_, node, event, { lifecycle, layers }) {
    layers.clear(`pause ${node}`);
    lifecycle.resume(node, event);
    return null;
  },
};
