import type { PlantedBug } from '../../engine/index.js';
import type { Leases } from './shape.js';

/** Each planted bug changes one line of the protocol. */
export const bugs: { readonly [K in Leases['bugs']]: PlantedBug } = {
  'checks-no-token': {
    summary:
      'The storage ignores fencing tokens, so a holder that was paused past its lease overwrites its successor’s ' +
      'write.',
    property: 'no write is lost',
    source: 'Kleppmann, How to do distributed locking, 2016: a lock without fencing tokens',
    scenario: 'leases/paused-holder',
  },
  'reads-without-token': {
    summary:
      'The storage checks tokens only on writes, so a delayed write can land between the next holder’s read and write.',
    property: 'no write is lost',
    source: 'Kleppmann 2016: the storage must have seen the new token to refuse the old one',
    scenario: 'leases/late-writer-meets-reader',
  },
  'storage-forgets-token': {
    summary: 'The storage keeps the highest token only in memory, so it accepts stale tokens after a restart.',
    property: 'no write is lost',
    source: 'Kleppmann 2016: the storage takes an active part in checking tokens',
    scenario: 'leases/storage-restart',
  },
  'refuses-equal-token': {
    summary: 'The storage requires a strictly higher token on every request, so a holder can use its token only once.',
    property: 'only old tokens are refused',
    source: 'Kleppmann 2016: the storage rejects tokens lower than one it has already processed',
    scenario: 'leases/happy-path',
  },
  'reuses-tokens': {
    summary: 'The lock service does not increment its epoch on restart, so it reissues old tokens.',
    property: 'tokens rise',
    source: 'Kleppmann 2016: a counter on a single node is not enough, because that node may fail',
    scenario: 'leases/service-restart',
  },
  'forgets-leases': {
    summary: 'After a restart, the lock service grants a lease without waiting for earlier leases to expire.',
    property: 'one valid lease',
    source: 'Gray and Cheriton 1989: a server that recovers waits for the longest term that it may have granted',
    scenario: 'leases/service-restart',
  },
  'counts-from-reply': {
    summary: 'A holder measures its lease from when the grant arrived instead of from when it sent the request.',
    property: 'one valid lease',
    source: 'Gray and Cheriton 1989: the message delay shortens the effective term',
    scenario: 'leases/delayed-reply',
  },
  'ignores-drift': {
    summary: 'Neither the lock service nor the holder allows for clock drift.',
    property: 'one valid lease',
    source: 'Gray and Cheriton 1989: the allowance ε for clock uncertainty',
    scenario: 'leases/drifting-clocks',
  },
};
