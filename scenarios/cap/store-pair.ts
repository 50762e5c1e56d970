/** Two scenarios with the same nodes, clients and faults, which the Stage shows side by side. */
export interface StorePair {
  /** The scenario that links name. Its run has the user's actions and options. */
  readonly main: string;
  readonly other: string;
  readonly key: string;
  /** The nodes and clients of each site. The suggested partition separates the sites. */
  readonly sites: Readonly<Record<string, readonly string[]>>;
  /** The node that each client asks first. The client stays with it if it is isolated. */
  readonly homes: Readonly<Record<string, string>>;
}

export const CAP_PAIR: StorePair = {
  main: 'cap/intro',
  other: 'cap/raft',
  key: 'x',
  sites: { London: ['n1', 'n2', 'c1'], Paris: ['n3', 'n4', 'n5', 'c2'] },
  homes: { c1: 'n1', c2: 'n3' },
};

/** Returns the pair whose main scenario a run belongs to, if any. */
export function storePairOf(header: {
  readonly scenario: string;
  readonly file?: string | undefined;
}): StorePair | undefined {
  return header.file === undefined && header.scenario === CAP_PAIR.main ? CAP_PAIR : undefined;
}
