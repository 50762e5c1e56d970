/** The titles of the protocols and topics whose names need more than spaces and a capital letter. */
const GROUP_TITLES: Readonly<Record<string, string>> = {
  abd: 'ABD registers',
  'app-server': 'Application server',
  'b-tree': 'B-tree',
  cap: 'CAP theorem',
  cdn: 'Content delivery network',
  'chang-roberts': 'Chang–Roberts',
  'flood-max': 'FloodMax',
  gateway: 'API gateway',
  http: 'HTTP',
  idempotency: 'Idempotency keys',
  lcr: 'LCR',
  'lsm-tree': 'LSM tree',
  migration: 'Live migration',
  'multi-paxos': 'Multi-Paxos',
  'multi-site': 'Multi-site replication',
  pbft: 'PBFT',
  'peer-to-peer': 'Peer-to-peer connections',
  'phi-accrual': 'φ accrual failure detector',
  'primary-backup': 'Primary–backup',
  'pub-sub': 'Publish–subscribe',
  quorum: 'Quorum replication',
  swim: 'SWIM',
  'three-phase-commit': 'Three-phase commit',
  'two-generals': 'Two Generals',
  'two-phase-commit': 'Two-phase commit',
  'unique-ids': 'Unique IDs',
  upload: 'Resumable upload',
  'viewstamped-replication': 'Viewstamped Replication',
};

/** Words and phrases that keep their capitals or hyphens in a title. */
const SPELLINGS = [
  'DynamoDB',
  'GitHub',
  'HBase',
  'MongoDB',
  'Raft',
  'Redis Sentinel',
  'Stack Exchange',
  'ZooKeeper',
  'FIFO',
  'ID',
  'SSE',
  'URL',
  'Figure 8',
  'anti-entropy',
  'at-least-once',
  'at-most-once',
  'back-off',
  'catch-up',
  'compare-and-set',
  'half-open',
  'keep-alive',
  'pre-vote',
  'semi-synchronous',
  'two-phase',
  'write-around',
  'write-back',
  'write-through',
];

/** First words of scenario names that are jargon, with their replacements. */
const PREFIXES: Readonly<Record<string, string>> = {
  intro: 'introduction',
  stormy: 'random faults',
  bug: 'planted bug',
};

/** Returns the title of a protocol or topic: `Load balancer` for `load-balancer`. */
export function groupTitle(name: string): string {
  return GROUP_TITLES[name] ?? capitalized(inWords(name));
}

/** Returns the title of a scenario within its group: `Planted bug: Figure 8` for `raft/bug-figure-8`. */
export function scenarioTitle(name: string): string {
  // A name may have a further level, as in `zab/zookeeper/catch-up`.
  return name.split('/').slice(1).map(titleOf).join(': ');
}

/** Returns the title of a run: `Raft: Happy path` for `raft/happy-path`. A user's scenario keeps its name, and a fork is named too. */
export function runTitle({
  scenario,
  file,
  protocol,
  forkOf,
}: {
  readonly scenario: string;
  readonly file?: string | undefined;
  readonly protocol?: string;
  readonly forkOf?: string;
}): string {
  const [group = '', own] = scenario.split('/');
  if (file !== undefined || own === undefined) return scenario;
  const title = `${groupTitle(group)}: ${scenarioTitle(scenario)}`;
  return forkOf === undefined ? title : `${title}, with ${protocol}`;
}

function titleOf(own: string): string {
  const [first = '', ...rest] = own.split('-');
  const prefix = PREFIXES[first];
  if (prefix === undefined) return capitalized(inWords(own));
  return capitalized(rest.length === 0 ? prefix : `${prefix}: ${inWords(rest.join('-'))}`);
}

/** A name such as `raft/flapping-link` within a sentence. */
const SCENARIO_NAME = /[a-z][a-z-]*(\/[a-z\d-]+)+/g;

/** Replaces the names of known scenarios in a summary with their titles, in quotes. */
export function withTitles(summary: string, names: ReadonlySet<string>): string {
  return summary.replaceAll(SCENARIO_NAME, (name) => (names.has(name) ? `“${scenarioTitle(name)}”` : name));
}

function inWords(name: string): string {
  let words = ` ${name.replaceAll('-', ' ')} `;
  for (const spelling of SPELLINGS)
    words = words.replace(` ${spelling.toLowerCase().replaceAll('-', ' ')} `, ` ${spelling} `);
  return words.trim();
}

function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
