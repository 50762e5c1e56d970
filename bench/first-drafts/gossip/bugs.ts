// The mistakes that can be switched on. Without any of them, the protocol is the corrected twin.
export const bugs = {
  'ignores-stale-alive': {
    summary:
      'A restarted member announces a lower incarnation than its peers remember. They drop the announcement, so the ' +
      'member never learns what to refute. The report needs a mass restart, and a full sync can repair it; this ' +
      'version has no other path for the accusation. ' +
      'Origin: published.',
    property: 'Accurate Membership',
    source: 'https://github.com/hashicorp/memberlist/pull/345',
  },
  'leaves-no-tombstone': {
    summary:
      'A node deletes a silent member without a tombstone, and learns it again from a peer that still lists it. ' +
      'This version deletes at once, without a period of suspicion. ' +
      'Origin: published.',
    property: 'Accurate Membership',
    source: 'https://github.com/andydunstall/piko/issues/314',
  },
};
