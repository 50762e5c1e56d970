import { invariant, type Invariant, type NodeId } from '../../engine/index.js';
import { noWriteIsLost } from '../parts/fenced-storage.js';
import { compareTokens, showToken, type Leases, type Token } from './shape.js';

interface Granted {
  readonly token: Token;
  readonly holder: NodeId;
}

/**
 * Leases are identified by their tokens. If a node takes a step while it considers its lease valid, no node may have
 * used a later lease yet. Pauses do not violate this invariant: a paused node takes no steps, and checks its clock as
 * soon as it resumes.
 */
const oneValidLease: Invariant<Leases> = invariant({
  name: 'one valid lease',
  says:
    'While clock drift stays within its bound, no node considers its lease valid after another node has received a ' +
    'later lease.',
  source: 'Gray and Cheriton 1989',
  memory: () => ({ latest: null as Granted | null }),
  disabled: ({ clocksKept }) => (clocksKept ? null : 'options.clocksKept is false'),
  vacuous: ({ latest }) => (latest !== null ? null : 'no node held a lease'),
  afterStep(memory, node) {
    const { lease } = node.volatile.holder;
    if (lease === null) return null;
    const { latest } = memory;
    const order = latest === null ? 1 : compareTokens(lease.token, latest.token);
    if (order > 0) memory.latest = { token: lease.token, holder: node.id };
    if (order >= 0) return null;
    return `${node.id} still considers lease ${showToken(lease.token)} valid, but ${latest!.holder} has received lease ${showToken(latest!.token)}`;
  },
});

const tokensRise: Invariant<Leases> = invariant({
  name: 'tokens rise',
  says: 'Every new lease has a higher token than all earlier leases. An extended lease keeps its token.',
  source: 'Kleppmann 2016; Burrows 2006, section 2.4: the lock generation number',
  memory: () => ({ last: null as Granted | null, isOut: false }),
  vacuous: ({ last }) => (last !== null ? null : 'no lease was granted'),
  afterStep(memory, node) {
    if (node.id !== node.members[0]) return null;
    const { granted } = node.volatile.service;
    // The grant waits for the sync of its epoch. If a crash loses the epoch, no holder has seen the token.
    if (granted !== null && node.synced.epoch < node.durable.epoch) return null;
    const { last, isOut } = memory;
    memory.isOut = granted !== null;
    if (granted === null) return null;
    const order = last === null ? 1 : compareTokens(granted.token, last.token);
    if (order > 0) memory.last = granted;
    if (order > 0 || (order === 0 && isOut && granted.holder === last!.holder)) return null;
    return `tokens did not increase: ${granted.holder} was granted ${showToken(granted.token)} after ${last!.holder} was granted ${showToken(last!.token)}`;
  },
});

const onlyOldTokensAreRefused: Invariant<Leases> = invariant({
  name: 'only old tokens are refused',
  says: 'The storage rejects a token only if a higher token has been granted.',
  source: 'Kleppmann 2016',
  memory: () => ({ highest: null as Token | null, hasRefused: false }),
  vacuous: ({ hasRefused }) => (hasRefused ? null : 'the storage never rejected a token'),
  afterStep(memory, node) {
    const { service, refused } = node.volatile;
    const granted = service.granted?.token;
    if (granted !== undefined && (memory.highest === null || compareTokens(granted, memory.highest) > 0)) {
      memory.highest = granted;
    }
    if (refused !== null) memory.hasRefused = true;
    if (refused === null || memory.highest === null || compareTokens(refused, memory.highest) < 0) return null;
    return `${node.id} rejected token ${showToken(refused)}, but no higher token has been granted`;
  },
});

export const invariants: readonly Invariant<Leases>[] = [
  noWriteIsLost<Leases>('Kleppmann 2016'),
  tokensRise,
  oneValidLease,
  onlyOldTokensAreRefused,
];
