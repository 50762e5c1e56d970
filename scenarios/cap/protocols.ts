/** A built-in protocol that is no store, in one configuration. It is measured like a user's scenario. */
export interface CapProtocol {
  readonly name: string;
  readonly configuration: string;
  /** The scenario of the catalogue whose nodes, options and requests are used. */
  readonly scenario: string;
}

/** The first configuration of each protocol is its default. */
export const capProtocols: readonly CapProtocol[] = [
  { name: 'paxos', configuration: 'majorities', scenario: 'paxos/stormy-options' },
  { name: 'bully', configuration: 'five nodes', scenario: 'bully/split-brain' },
  { name: 'bully', configuration: 'five nodes, with a quorum', scenario: 'bully/split-brain-quorum' },
  { name: 'two-generals', configuration: 'three acknowledgements', scenario: 'two-generals/lossy-messengers' },
  { name: 'two-phase-commit', configuration: 'all vote Yes', scenario: 'two-phase-commit/outcomes' },
];

/** The protocols with which the output of `cap` begins. */
export const CORE_PROTOCOLS: readonly string[] = [
  'raft',
  'paxos',
  'bully',
  'zab',
  'quorum',
  'two-generals',
  'two-phase-commit',
];
