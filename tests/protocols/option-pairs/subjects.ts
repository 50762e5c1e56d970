import type { Plain } from '../../../engine/index.js';
import type { ScenarioInput } from '../../../harness/schema/schema.js';
import { generics } from '../../../scenarios/generated/generics.js';
import type { GenericFields } from '../../../scenarios/shared/generic-fields.js';

export type Options = Readonly<Record<string, Plain>>;

/** Options under which a protocol gives up some of its guarantees. */
interface Exception {
  applies(options: Options): boolean;
  /** The names of invariants, or `check` or `progress`. */
  readonly waives: readonly string[];
  /** A passage of the protocol's README that states the exception. */
  readonly readme: string;
}

export interface Subject {
  readonly name: string;
  /** A workload, and the checks of the README's guarantees. */
  readonly fields: GenericFields & Pick<ScenarioInput, 'swarm'>;
  /** Values to try besides those that the protocol declares. An option without any other value fails the test. */
  readonly values: Readonly<Record<string, readonly Plain[]>>;
  readonly exceptions: readonly Exception[];
}

/** Returns a protocol's generic scenario. Its clients pause between requests, because most bugs need faults, not load. */
function generic(name: string): GenericFields {
  const fields = generics[name] as GenericFields;
  const think = { exponential: { mean: '150ms' } };
  return fields.clients === undefined ? fields : { ...fields, clients: { ...fields.clients, think } };
}

const TOO_FEW_SESSIONS: Exception = {
  applies: ({ sessionsMax }) => sessionsMax === 1,
  waives: ['check'],
  readme: 'Set `sessionsMax` above the number of clients that may retry',
};

/** True if the quorum store may collect a tombstone within the 30 s of its run. */
const hasShortGrace = ({ graceMs }: Options): boolean => Number(graceMs) < 30_000;

export const SUBJECTS: readonly Subject[] = [
  {
    name: 'raft',
    fields: generic('raft'),
    values: {
      electionTimeoutMsMin: [100],
      leaseDriftMax: [0.5],
      sessionsMax: [1],
      voters: [['n1', 'n2', 'n3']],
      catchUpRoundsMax: [1],
    },
    exceptions: [
      { applies: ({ readMode }) => readMode === 'local', waives: ['check'], readme: 'except with `readMode: local`' },
      {
        // The swarm's clocks drift by up to 20%.
        applies: ({ readMode, leaseDriftMax }) => readMode === 'lease' && Number(leaseDriftMax) <= 0.2,
        waives: ['check'],
        readme: 'With `readMode: lease`, clocks drift by at most `leaseDriftMax`',
      },
      TOO_FEW_SESSIONS,
    ],
  },
  {
    name: 'paxos',
    fields: generic('paxos'),
    values: { timeoutMs: [30], acceptors: [['n1', 'n2', 'n3']] },
    exceptions: [],
  },
  {
    name: 'bully',
    fields: generic('bully'),
    values: { callMs: [50], checkMs: [20, 300], handoverMs: [50] },
    exceptions: [
      {
        applies: ({ variant }) => variant === 'textbook',
        waives: ['one coordinator', 'the highest leads'],
        readme: 'a node that receives two announcements in the wrong order follows the lower sender from then on',
      },
    ],
  },
  {
    name: 'zab',
    fields: generic('zab'),
    values: {
      tickMs: [20],
      initLimit: [4],
      syncLimit: [2],
      finalizeWaitMs: [0],
      notificationMs: [10],
      notificationMsMax: [20],
      sessionsMax: [1],
    },
    exceptions: [
      {
        applies: ({ reads }) => reads === 'local',
        waives: ['check'],
        readme: 'no, because a follower may lack the latest COMMIT',
      },
      {
        applies: ({ reads }) => reads === 'sync',
        waives: ['check'],
        readme: 'unless the leader was deposed without knowing it',
      },
      {
        applies: ({ yieldsToHigherEpoch }) => yieldsToHigherEpoch === false,
        waives: ['progress'],
        readme: 'With `yieldsToHigherEpoch: false`, the node stays behind instead',
      },
      TOO_FEW_SESSIONS,
    ],
  },
  {
    name: 'quorum',
    fields: generic('quorum'),
    values: {
      n: [2, 4],
      r: [1],
      w: [1],
      antiEntropyMs: [0, 200],
      handoffMs: [0, 100],
      replicaTimeoutMs: [5],
      suspectMs: [0],
      requestTimeoutMs: [100],
      graceMs: [200],
      ring: [['n1', 'n2', 'n3', 'n4']],
    },
    exceptions: [
      { applies: ({ sloppy }) => sloppy === true, waives: ['Fresh Reads'], readme: 'with R + W > N, a strict quorum' },
      {
        applies: ({ versions }) => versions !== 'dotted',
        waives: ['No Lost Write'],
        readme: 'with `dotted`; with `timestamps`, only for blind writes and perfect clocks',
      },
      {
        applies: hasShortGrace,
        waives: ['No Resurrection'],
        readme: 'if tombstones are kept for long enough',
      },
      { applies: hasShortGrace, waives: ['Fresh Reads'], readme: 'an unchanged ring and no resurrection' },
      {
        applies: ({ antiEntropyMs }) => antiEntropyMs === 0,
        waives: ['Convergence'],
        readme: 'with anti-entropy and the delivery of hints',
      },
      {
        applies: ({ handoffMs, sloppy, hintedHandoff }) => handoffMs === 0 || (sloppy === true && !hintedHandoff),
        waives: ['Convergence'],
        readme: 'never delivered if `handoffMs` is 0, or with `sloppy` but without `hintedHandoff`',
      },
    ],
  },
  {
    name: 'two-generals',
    // No protocol keeps the invariant if messengers can be lost, so the run has no faults.
    fields: { nodes: 2, until: '2s', swarm: { families: [] } },
    values: { messengers: [3], acknowledgements: [0, 4], dawnMs: [500] },
    exceptions: [],
  },
  {
    name: 'two-phase-commit',
    fields: generic('two-phase-commit'),
    values: {},
    exceptions: [],
  },
];
