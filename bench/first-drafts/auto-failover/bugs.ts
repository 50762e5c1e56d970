// The mistakes that can be switched on. Without any of them, the protocol is the corrected twin.
export const bugs = {
  'waits-for-every-standby': {
    summary:
      'An election waits for the position of every standby, even of one that is lost. The report loses the primary ' +
      'too. With only three databases, the former primary must return to form the quorum. ' +
      'Origin: published.',
    property: 'progress',
    source: 'https://github.com/hapostgres/pg_auto_failover/pull/1114',
  },
  'excludes-demoted-node': {
    summary:
      'A former primary takes no part in an election until it has caught up with its successor, which may be lost. ' +
      'In the report the monitor does not ask for its position, and here the monitor ignores it. ' +
      'Origin: published.',
    property: 'progress',
    source: 'https://github.com/hapostgres/pg_auto_failover/issues/725',
  },
};
