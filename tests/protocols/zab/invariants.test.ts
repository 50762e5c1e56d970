import { describe, expect, it } from 'vitest';
import { nodeId, type Invariant, type NodeView, type World } from '../../../engine/index.js';
import type { History, Txn } from '../../../protocols/zab/history.js';
import {
  agreement,
  epochsRise,
  globalPrimaryOrder,
  integrity,
  localPrimaryOrder,
  oneLeaderPerEpoch,
  primaryIntegrity,
  promisesRise,
  sameState,
  totalOrder,
  zabInvariants,
} from '../../../protocols/zab/invariants.js';
import { REMEMBERED_MAX } from '../../../protocols/zab/observations.js';
import { zab, type Zab } from '../../../protocols/zab/protocol.js';
import type { ZabDurable, ZabVolatile } from '../../../protocols/zab/shape.js';

/** Node states that a test modifies directly, without running the protocol, to simulate the effect of a bug. */
class States {
  private readonly views = new Map<string, NodeView<Zab>>();
  readonly memory: unknown;

  constructor(private readonly invariant: Invariant<Zab>) {
    this.memory = invariant.memory();
  }

  step(id: string, durable: Partial<ZabDurable>, volatile: Partial<ZabVolatile> = {}): string | null {
    const before = this.views.get(id);
    const now = { ...(before?.durable ?? zab.durable()), ...durable };
    const view = {
      id: nodeId(id),
      members: [],
      options: zab.options,
      durable: now,
      synced: now,
      volatile: { ...(before?.volatile ?? zab.volatile()), ...volatile },
      up: true,
    } as NodeView<Zab>;
    this.views.set(id, view);
    const world = { now: 0, nodes: [...this.views.values()], node: (wanted: string) => this.views.get(wanted) };
    return this.invariant.afterStep(this.memory, view, world as World<Zab>) ?? null;
  }

  /** Gives the node this history and number of delivered transactions. */
  delivers(id: string, txns: Txn[], delivered = txns.length): string | null {
    return this.step(id, { history: historyOf(...txns) }, { delivered });
  }

  /** Makes the node the leader of this epoch, having broadcast the last `counter` of these transactions. */
  broadcasts(id: string, epoch: number, txns: Txn[], counter: number, delivered = 0): string | null {
    const leads = { state: 'leading', phase: 'broadcast', epoch, counter, delivered } as const;
    return this.step(id, { history: historyOf(...txns) }, leads);
  }
}

function historyOf(...txns: Txn[]): History {
  return { snapshot: null, first: 1, txns };
}

function txn(epoch: number, counter: number, ref = `r${epoch}.${counter}`): Txn {
  return { zxid: { epoch, counter }, command: { op: 'write', key: 'x', value: 1 }, session: null, ref };
}

const [a, b, c] = [txn(1, 1), txn(1, 2), txn(1, 3)];
const d = txn(2, 1);

describe('each invariant can fail', () => {
  it('Integrity', () => {
    const states = new States(integrity);
    expect(states.broadcasts('n1', 1, [a, b], 2)).toBeNull();
    expect(states.delivers('n2', [a])).toBeNull();
    expect(states.delivers('n2', [a, txn(1, 2, 'other')])).toBe('n2 delivered 1.2 (other), which no primary broadcast');
    expect(states.delivers('n3', [a, b, c])).toContain('n3 delivered 1.3');
  });

  it('Local Primary Order', () => {
    const states = new States(localPrimaryOrder);
    expect(states.broadcasts('n1', 1, [a, b, c], 3)).toBeNull();
    expect(states.delivers('n2', [a, b, c])).toBeNull();
    expect(states.delivers('n3', [a, c])).toBe('n3 delivered 1.3 (r1.3) directly after 1.1, skipping 1.2');
  });

  it('Global Primary Order', () => {
    const states = new States(globalPrimaryOrder);
    expect(states.delivers('n1', [a, d])).toBeNull();
    expect(states.delivers('n2', [d, a])).toBe('n2 delivered 1.1 (r1.1) after 2.1, which is from a later epoch');
  });

  it('Total Order', () => {
    const states = new States(totalOrder);
    expect(states.delivers('n1', [a, b, c])).toBeNull();
    expect(states.delivers('n2', [a, b])).toBeNull();
    expect(states.delivers('n3', [a, c])).toBe(
      'n3 delivered 1.3 (r1.3) at position 2, but it was previously delivered at position 3',
    );
    const reversed = new States(totalOrder);
    expect(reversed.delivers('n1', [a, c])).toBeNull();
    expect(reversed.delivers('n2', [a, b, c])).toContain('n2 delivered 1.3 (r1.3) at position 3');
  });

  it('Agreement', () => {
    const states = new States(agreement);
    expect(states.delivers('n1', [a, b])).toBeNull();
    expect(states.delivers('n2', [a])).toBeNull();
    expect(states.delivers('n2', [a, d])).toBe('at position 2, n1 delivered 1.2 (r1.2) but n2 delivered 2.1 (r2.1)');
  });

  it('Agreement rechecks all deliveries after a restart', () => {
    const states = new States(agreement);
    expect(states.delivers('n1', [a])).toBeNull();
    expect(states.delivers('n1', [a], 0)).toBeNull();
    expect(states.delivers('n1', [d])).toContain('at position 1');
  });

  it('Primary Integrity: a delivery before the primary’s first broadcast', () => {
    const states = new States(primaryIntegrity);
    expect(states.delivers('n1', [a, b])).toBeNull();
    expect(states.broadcasts('n2', 2, [a, d], 1, 1)).toBe(
      'n2 broadcast in epoch 2 having delivered only up to position 1, but a transaction from epoch 1 was already delivered at position 2',
    );
    expect(new States(primaryIntegrity).broadcasts('n2', 2, [a, d], 1, 1)).toBeNull();
  });

  it('Primary Integrity: a delivery after the primary’s first broadcast', () => {
    const states = new States(primaryIntegrity);
    expect(states.delivers('n1', [a])).toBeNull();
    expect(states.broadcasts('n2', 2, [a, d], 1, 1)).toBeNull();
    expect(states.delivers('n1', [a, b])).toBe(
      'n1 delivered 1.2 (r1.2), which n2 had not delivered when it first broadcast in epoch 2',
    );
  });

  it('One Leader Per Epoch', () => {
    const states = new States(oneLeaderPerEpoch);
    const leads = { state: 'leading', epoch: 3 } as const;
    expect(states.step('n1', {}, { ...leads, phase: 'broadcast' })).toBeNull();
    expect(states.step('n2', {}, { ...leads, phase: 'synchronization' })).toBeNull();
    expect(states.step('n2', {}, { phase: 'broadcast' })).toBe('n1 and n2 are both established leaders of epoch 3');
  });

  it('Promises Rise, across crashes', () => {
    const states = new States(promisesRise);
    const to = (epoch: number, leader: string) => ({ promise: { epoch, to: nodeId(leader) } });
    expect(states.step('n1', {}, to(1, 'n2'))).toBeNull();
    expect(states.step('n1', {}, { promise: null })).toBeNull();
    expect(states.step('n1', {}, to(1, 'n3'))).toBe('n1 promised epoch 1 to n2 and then epoch 1 to n3');
    expect(states.step('n1', {}, to(2, 'n3'))).toBeNull();
  });

  it('Epochs Rise, within one incarnation', () => {
    const states = new States(epochsRise);
    const life = { session: 3 };
    expect(states.step('n1', { acceptedEpoch: 4, currentEpoch: 3 }, life)).toBeNull();
    expect(states.step('n1', { acceptedEpoch: 3 }, life)).toBe('the acceptedEpoch of n1 decreased from 4 to 3');
    expect(states.step('n1', { currentEpoch: 2 }, life)).toBe('the currentEpoch of n1 decreased from 3 to 2');
    expect(states.step('n1', { currentEpoch: 5 }, life)).toBe(
      'n1 has currentEpoch 5, which exceeds its acceptedEpoch 3',
    );
    expect(states.step('n1', { acceptedEpoch: 0, currentEpoch: 0 }, { session: 1 })).toBeNull();
  });

  it('Same State', () => {
    const states = new States(sameState);
    const snapshot = (index: number, value: number): Partial<ZabDurable> => ({
      history: {
        snapshot: { zxid: a.zxid, index, machine: { data: new Map([['x', value]]), sessions: new Map() } },
        first: index + 1,
        txns: [],
      },
    });
    expect(states.step('n1', snapshot(3, 1))).toBeNull();
    expect(states.step('n2', snapshot(3, 1))).toBeNull();
    expect(states.step('n3', snapshot(3, 2))).toBe(
      'the snapshots of n1 and n3 at position 3 have different values for x',
    );
  });
});

it('transactions that arrived in a snapshot are not rechecked', () => {
  const behind = { snapshot: { zxid: b.zxid, index: 2, machine: zab.volatile().machine }, first: 3, txns: [d] };
  for (const invariant of [integrity, localPrimaryOrder, globalPrimaryOrder, totalOrder, agreement]) {
    const states = new States(invariant);
    states.broadcasts('n1', 2, [d], 1);
    states.step('n1', {}, { state: 'following', delivered: 0 });
    expect(states.step('n2', { history: behind }, { delivered: 3 }), invariant.name).toBeNull();
  }
});

it('memory use stays bounded', () => {
  const many = Array.from({ length: REMEMBERED_MAX + 10 }, (_, i) => txn(1, i + 1));
  for (const invariant of zabInvariants) {
    const states = new States(invariant);
    expect(states.broadcasts('n1', 1, many, many.length), invariant.name).toBeNull();
    expect(states.delivers('n1', many), invariant.name).toBeNull();
    for (const part of Object.values(states.memory as Record<string, unknown>)) {
      if (part instanceof Map) expect(part.size, invariant.name).toBeLessThanOrEqual(REMEMBERED_MAX);
    }
  }
});
