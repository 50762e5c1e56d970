// The mistakes that can be switched on. Without any of them, the protocol is the corrected twin.
export const bugs = {
  'forgets-transactions': {
    summary:
      "The coordinator's transactions do not survive its crash, so their prepared branches keep their locks. " +
      'Origin: published.',
    property: 'progress',
    source: 'https://github.com/atomix/atomix/issues/360',
  },
  'prepares-after-rollback': {
    summary:
      'A resource manager does not remember the rollback of an unknown branch. A late Prepare then takes a lock ' +
      'that no transaction will release. ' +
      'Origin: published.',
    property: 'progress',
    source: 'https://github.com/apache/incubator-seata/pull/4074',
  },
  'retries-unknown-branch': {
    summary:
      'The coordinator retries a rollback for as long as the branch is reported as unknown. In this version, the ' +
      'open transaction also blocks the later writes of its key. ' +
      'Origin: published.',
    property: 'progress',
    source: 'https://github.com/apache/incubator-seata-go/issues/1147',
  },
};
