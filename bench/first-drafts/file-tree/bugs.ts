// The mistakes that can be switched on. Without any of them, the protocol is the corrected twin.
export const bugs = {
  'validates-two-rows': {
    summary: 'A move validates only its source and its destination, so two moves can close a loop.',
    property: 'linearizable',
  },
  'validates-one-ancestor': {
    summary: 'A move validates only one ancestor of its destination, so a loop needs a tree of three levels.',
    property: 'linearizable',
  },
};
