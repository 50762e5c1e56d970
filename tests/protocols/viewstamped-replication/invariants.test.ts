import { describe, expect, it } from 'vitest';
import { nodeId, type Invariant, type NodeView, type World } from '../../../engine/index.js';
import {
  committedOperationsSurvive,
  contiguous,
  executedOnce,
  oneLogAView,
  onePrimaryAView,
  REMEMBERED_OPERATIONS_MAX,
  sameState,
  stateMachineSafety,
} from '../../../protocols/viewstamped-replication/invariants.js';
import {
  viewstampedReplication,
  type ViewstampedReplication,
} from '../../../protocols/viewstamped-replication/protocol.js';
import type { Entry, ViewstampedReplicationVolatile } from '../../../protocols/viewstamped-replication/shape.js';

/** Replica states that a test modifies directly, without running the protocol, to simulate the effect of a bug. */
class States {
  private readonly views = new Map<string, NodeView<ViewstampedReplication>>();
  private readonly memory: unknown;

  constructor(private readonly invariant: Invariant<ViewstampedReplication>) {
    this.memory = invariant.memory();
  }

  step(id: string, volatile: Partial<ViewstampedReplicationVolatile>, up = true): string | null {
    const configuration = ['n1', 'n2', 'n3'].map(nodeId);
    const before = this.views.get(id)?.volatile ?? { ...viewstampedReplication.volatile(), configuration };
    const view = { id: nodeId(id), up, volatile: { ...before, ...volatile } } as NodeView<ViewstampedReplication>;
    this.views.set(id, view);
    return this.invariant.afterStep(this.memory, view, {} as World<ViewstampedReplication>) ?? null;
  }
}

function entry(opNumber: number, value: number, session: Entry['session'] = null): Entry {
  return { opNumber, command: { op: 'write', key: 'x', value }, session, ref: `r${value}` };
}

/** A log with these values, committed up to `commitNumber`. */
function log(values: number[], commitNumber = values.length) {
  return { log: values.map((value, i) => entry(i + 1, value)), commitNumber };
}

/** A replica with status normal in this view, whose primary is n(view mod 3 + 1). */
function inView(viewNumber: number) {
  return { viewNumber, lastNormalView: viewNumber, status: 'normal' as const };
}

describe('each invariant can fail', () => {
  it('One Primary A View: two primaries with different configurations', () => {
    const states = new States(onePrimaryAView);
    expect(states.step('n2', inView(1))).toBeNull();
    expect(states.step('n3', { ...inView(1), configuration: ['n1', 'n3', 'n2'].map(nodeId) })).toBe(
      'n2 and n3 are both primary of view 0/1',
    );
  });

  it('One Primary A View: a primary that skips recovery after a crash', () => {
    const states = new States(onePrimaryAView);
    states.step('n2', inView(1));
    states.step('n2', {}, false);
    expect(states.step('n2', inView(1))).toContain('n2 crashed as primary');
  });

  it('One Log A View: logs that differ before their last operation', () => {
    const states = new States(oneLogAView);
    states.step('n2', { ...inView(1), ...log([1, 2, 3], 0) });
    expect(states.step('n3', { ...inView(1), ...log([1, 7, 3], 0) })).toContain('operation 2 is');
  });

  it('One Primary A View: the same primary after a crash', () => {
    const states = new States(onePrimaryAView);
    expect(states.step('n2', inView(1))).toBeNull();
    expect(states.step('n2', { status: 'recovering', viewNumber: 0 })).toBeNull();
    expect(states.step('n2', inView(4))).toBeNull();
    expect(states.step('n2', inView(1))).toBe(
      'n2 crashed as primary of view 0/1 and is now primary of the same view again',
    );
  });

  it('State Machine Safety', () => {
    const states = new States(stateMachineSafety);
    expect(states.step('n1', log([1, 2]))).toBeNull();
    expect(states.step('n2', log([1, 3], 1))).toBeNull();
    expect(states.step('n2', { commitNumber: 2 })).toBe(
      'two operations were committed at op-number 2: write x = 2 by n1 and write x = 3 by n2',
    );
  });

  it('State Machine Safety rechecks all operations after a crash', () => {
    const states = new States(stateMachineSafety);
    expect(states.step('n1', log([1, 2]))).toBeNull();
    expect(states.step('n1', log([]))).toBeNull();
    expect(states.step('n1', log([3]))).toContain('at op-number 1');
  });

  it('State Machine Safety uses bounded memory', () => {
    const memory = stateMachineSafety.memory() as { committed: Map<number, unknown> };
    const values = Array.from({ length: REMEMBERED_OPERATIONS_MAX + 10 }, (_, i) => i);
    const volatile = { ...viewstampedReplication.volatile(), ...log(values) };
    const node = { id: nodeId('n1'), volatile } as unknown as NodeView<ViewstampedReplication>;
    stateMachineSafety.afterStep(memory, node, {} as World<ViewstampedReplication>);
    expect(memory.committed.size).toBe(REMEMBERED_OPERATIONS_MAX);
    expect(memory.committed.has(values.length)).toBe(true);
  });

  it('Committed Operations Survive', () => {
    const states = new States(committedOperationsSurvive);
    expect(states.step('n1', log([1, 2]))).toBeNull();
    expect(states.step('n2', { ...inView(1), ...log([1], 0) })).toBe(
      'n2 started view 0/1 without write x = 2, which n1 committed as operation 2',
    );
  });

  it('Committed Operations Survive: a different operation at the same op-number', () => {
    const states = new States(committedOperationsSurvive);
    expect(states.step('n1', log([1]))).toBeNull();
    expect(states.step('n2', { ...inView(1), ...log([9], 0) })).toContain('without write x = 1');
  });

  it('Committed Operations Survive: a view that starts late need not have a later view’s commits', () => {
    const states = new States(committedOperationsSurvive);
    expect(states.step('n3', { ...inView(2), ...log([1]) })).toBeNull();
    expect(states.step('n2', { ...inView(1), ...log([], 0) })).toBeNull();
    expect(states.step('n1', { ...inView(3), ...log([], 0) })).toContain('n1 started view 0/3');
  });

  it('One Log A View', () => {
    const states = new States(oneLogAView);
    expect(states.step('n1', log([1], 0))).toBeNull();
    expect(states.step('n2', log([1], 0))).toBeNull();
    expect(states.step('n3', { ...inView(1), ...log([2], 0) })).toBeNull();
    expect(states.step('n3', inView(0))).toBe('in view 0/0, operation 1 is write x = 1 on n1 but write x = 2 on n3');
  });

  it('Executed Once', () => {
    const session = (sequence: number) => ({ client: 'c1', sequence });
    const requests = (...sequences: number[]) => ({
      log: sequences.map((sequence, i) => entry(i + 1, i, session(sequence))),
      commitNumber: sequences.length,
    });
    expect(new States(executedOnce).step('n1', requests(1, 2, 5))).toBeNull();
    expect(new States(executedOnce).step('n1', requests(1, 1))).toBe(
      'request 1 (write) from c1 was executed twice, as operations 1 and 2',
    );
    expect(new States(executedOnce).step('n1', requests(2, 1))).toBe(
      "request 1 (write) from c1 was executed as operation 2, after the same client's later request 2",
    );
  });

  it('Same State', () => {
    const states = new States(sameState);
    const checkpoint = (opNumber: number, value: number | readonly number[]) => ({
      checkpoint: { opNumber, machine: { data: new Map([['x', value]]), sessions: new Map() } },
    });
    expect(states.step('n1', checkpoint(3, [1, 2]))).toBeNull();
    expect(states.step('n2', checkpoint(3, [1, 2]))).toBeNull();
    expect(states.step('n3', checkpoint(3, [1, 3]))).toBe(
      'the checkpoints of n1 and n3 at operation 3 have different values for x',
    );
  });

  it('Contiguous', () => {
    expect(new States(contiguous).step('n1', { log: [entry(1, 1), entry(3, 3)] })).toContain('but the last one is 3');
    expect(new States(contiguous).step('n1', { commitNumber: 1 })).toBe(
      'n1 has committed up to operation 1, but its log ends at 0',
    );
    const states = new States(contiguous);
    expect(states.step('n1', { ...inView(4), ...log([1, 2]) })).toBeNull();
    expect(states.step('n1', { commitNumber: 1 })).toBe('the commit-number of n1 decreased from 2 to 1');
    expect(states.step('n1', inView(3))).toBe('the view of n1 decreased from 0/4 to 0/3');
  });

  it('Contiguous applies within one incarnation and one epoch', () => {
    const states = new States(contiguous);
    expect(states.step('n1', { ...inView(4), ...log([1, 2]) })).toBeNull();
    expect(states.step('n1', { ...inView(0), epochNumber: 1 })).toBeNull();
    expect(states.step('n1', { status: 'recovering', epochNumber: 0, ...log([]) })).toBeNull();
    expect(states.step('n1', inView(1))).toBeNull();
  });
});
