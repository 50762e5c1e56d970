// The mistakes that can be switched on. Without any of them, the protocol is the corrected twin.
export const bugs = {
  'lease-resumes': {
    summary: 'A leader trusts its lease again when a hand-over has timed out, although its TakeOver may still arrive.',
    property: 'linearizable',
  },
  'installs-old-snapshot': {
    summary: 'A follower installs a late snapshot that is behind its applied index.',
    property: 'linearizable',
  },
};
