// The mistakes that can be switched on. Without any of them, the protocol is the corrected twin.
export const bugs = {
  'retries-with-new-ticket': {
    summary:
      'A worker that gets no answer to Enqueue retries with a new ticket, and waits behind its own first ticket ' +
      'for as long as its session lasts. ' +
      'Origin: published.',
    property: 'progress',
    source: 'https://github.com/samuel/go-zookeeper/pull/237',
  },
  'abandons-release': {
    summary:
      'A worker gives up on a release that times out, but its keep-alives continue to renew the lock. ' +
      'Origin: published.',
    property: 'progress',
    source: 'https://github.com/redisson/redisson/issues/1602',
  },
  'lock-outlives-session': {
    summary: 'The server closes a session without releasing its locks. ' + 'Origin: published.',
    property: 'progress',
    source: 'https://github.com/atomix/atomix/pull/64',
  },
  'keeps-expired-session': {
    summary:
      'A worker whose session has expired continues to use it instead of opening a new one. ' + 'Origin: published.',
    property: 'progress',
    source: 'https://github.com/apache/curator/issues/812',
  },
};
