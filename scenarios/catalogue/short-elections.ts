import type { ScenarioInput } from '../schema/schema.js';

type Properties = NonNullable<ScenarioInput['properties']>;

/** What nodes mark when they stand for a term (ballot, view, epoch), lead, and lead no longer. */
const marks = {
  raft: { stands: 'became-candidate', leads: 'became-leader', leaves: 'stepped-down', term: 'term' },
  'multi-paxos': { stands: 'became-candidate', leads: 'became-leader', leaves: 'stepped-down', term: 'number' },
  'viewstamped-replication': {
    stands: 'started-view-change',
    leads: 'started-view',
    leaves: 'heard-of-later-view',
    term: 'v',
  },
  zab: { stands: 'looking', leads: 'became-leader', leaves: 'lost-quorum', term: 'round' },
  'primary-backup': { stands: 'became-candidate', leads: 'took-over', leaves: 'gave-way', term: 'epoch' },
} as const;

/**
 * Bounds for elections once a storm is over, several times what was measured.
 *
 * - `usual`: time-outs are drawn from 150 to 300 ms. In the Raft paper (section 9.3), no election with 50 ms of randomness took longer than
 *   513 ms; in 156 seeds of raft/stormy, with its late messages, none took longer than 328 ms, or more than 3 terms.
 * - `long`: seeds draw narrower ranges, down to 150 to 175 ms, so that votes are often split. In 480 seeds of raft/stormy-small and
 *   raft/stormy-options one election in a hundred took 0.8 s, and the longest 1.2 s and 7 terms; each further term is half as likely.
 *   In Zab, whoever is elected may wait half a second for followers before another election begins: 0.8 s in one of 156 seeds.
 */
const bounds = {
  usual: { within: '1500ms', termsMax: 10 },
  long: { within: '2500ms', termsMax: 20 },
} as const;

/** Soon after a storm there is a leader, and one stays. */
export function shortElections(protocol: keyof typeof marks, bound: keyof typeof bounds): Properties {
  const { stands, leads, leaves, term } = marks[protocol];
  return [
    {
      property: 'short elections',
      ...{ stands: { mark: stands }, leads: { mark: leads }, leaves: { mark: leaves }, term },
      ...bounds[bound],
    },
  ];
}
