// The mistakes that can be switched on. Without any of them, the protocol is the corrected twin.
export const bugs = {
  'no-lease-from-proposed-secondary': {
    summary:
      "The primary needs no lease from a candidate whose addition it has proposed. If the manager's answer is " +
      'lost, that candidate can replace the primary while the primary still serves reads. ' +
      'Origin: first version, found by fuzzing.',
    property: 'linearizable',
  },
  'lease-from-before-reboot': {
    summary:
      'A restarted primary accepts the acknowledgement of a beacon from its previous incarnation. The monotonic ' +
      'clock has restarted at zero, so the lease lasts far too long. ' +
      'Origin: first version, found by review.',
    property: 'linearizable',
  },
  'reconciliation-keeps-suffix': {
    summary:
      "A secondary keeps the prepared updates that its new primary lacks, and takes them for that primary's " +
      'updates with the same serial numbers. ' +
      'Origin: published, elastic/elasticsearch issue 32740 (no rollback on replicas after a promotion).',
    property: 'linearizable',
  },
  'commit-skips-proposed-secondary': {
    summary:
      'The primary commits without a candidate whose addition it has proposed, so the candidate can become a ' +
      'secondary that lacks a committed update. ' +
      'Origin: planted.',
    property: 'linearizable',
  },
};
