import { describe, expect, it } from 'vitest';
import { ms, seconds, Simulation, type RunResult, type SimulationConfig } from '../../../engine/index.js';
import { twoPhaseCommit } from '../../../protocols/two-phase-commit/protocol.js';

// Each test violates one property with a mutation written specifically for that purpose.

type Handlers = typeof twoPhaseCommit.onMessage;

function run(mutation: Partial<Handlers>, no: string[], config: Partial<SimulationConfig> = {}): RunResult {
  const protocol = { ...twoPhaseCommit, onMessage: { ...twoPhaseCommit.onMessage, ...mutation } };
  const script = [{ at: ms(10), client: 'c1', request: 'begin', args: { no }, target: 'n1' }];
  return new Simulation({ protocol, nodes: 3, seed: '1', until: seconds(3), script, ...config }).run();
}

function said(result: RunResult, property: string): string | undefined {
  return result.violations.find((violation) => violation.property === property)?.message;
}

const { Yes, Abort, Commit } = twoPhaseCommit.onMessage;

describe('the properties of atomic commitment', () => {
  it('hold for the unmodified protocol', () => {
    for (const no of [[], ['n2'], ['n2', 'n3']]) expect(run({}, no).violations).toEqual([]);
  });

  it('hold if a crash loses an unsynced decision that no other node has seen', () => {
    const result = run({}, [], {
      disk: { syncLatency: { constant: ms(20) } },
      faults: [{ do: 'crash', target: 'subject', when: { mark: 'commit' }, after: ms(5), for: ms(100) }],
      choices: { overrides: new Map([['disk.survivors n1#1', 0]]) },
    });
    expect(result.marks).toEqual(new Map(Object.entries({ commit: 1, abort: 3 })));
    expect(result.violations).toEqual([]);
  });

  it('AC1: a participant does the opposite of what it is told', () => {
    const result = run({ Commit: (node, { txn }, from) => Abort(node, { type: 'Abort', txn }, from) }, []);
    expect(said(result, 'AC1 agreement')).toMatch(/^n[23] decided to abort c1#\S+, but n1 decided to commit it$/);
  });

  it('AC2: a participant follows a new decision after it has already decided', () => {
    const turnaround: Partial<Handlers> = {
      // n2 receives Commit and then Abort, and follows both.
      Commit(node, message, from) {
        Commit(node, message, from);
        if (node.id === 'n2') node.send(node.id, { type: 'Abort', txn: message.txn });
      },
      Abort: (node, { txn }, from) => void node.durable.log.set(txn, { state: 'abort', coordinator: from }),
    };
    const result = run(turnaround, [], { continueAfterViolation: true });
    expect(said(result, 'AC2 no reversal')).toMatch(/^n2 decided to abort c1#\S+ after it had decided to commit it$/);
  });

  it('AC3: the coordinator counts a No as a Yes', () => {
    const result = run({ No: (node, { txn }, from) => Yes(node, { type: 'Yes', txn }, from) }, ['n2'], {
      continueAfterViolation: true,
    });
    expect(said(result, 'AC3 unanimity')).toMatch(/^n1 committed c1#\S+ without a Yes vote from n2$/);
  });

  describe('AC4', () => {
    const mutation: Partial<Handlers> = {
      Yes: (node, { txn }, from) => twoPhaseCommit.onMessage.No(node, { type: 'No', txn }, from),
    };

    it('the coordinator counts a Yes as a No', () => {
      const result = run(mutation, []);
      expect(said(result, 'AC4 non-triviality')).toMatch(/^n1 aborted c1#\S+, although every node voted Yes/);
      expect(said(run(mutation, ['n2']), 'AC4 non-triviality')).toBeUndefined();
    });

    it('does not apply to runs with failures', () => {
      const crash = [{ do: 'crash', target: 'n3', at: ms(5), for: ms(1) }] as const;
      expect(said(run(mutation, [], { faults: crash }), 'AC4 non-triviality')).toBeUndefined();
      const slow = { latency: { constant: ms(150) } };
      expect(run({}, [], { network: slow }).marks.get('abort')).toBeGreaterThan(0);
      expect(run({}, [], { network: slow }).violations).toEqual([]);
    });

    it('is not affected by fast clocks', () => {
      const faults = [{ do: 'clock', target: 'all', driftPpm: 900_000, at: 0 }] as const;
      for (let latency = 40; latency < 80; latency += 2) {
        const network = { latency: { constant: ms(latency) } };
        expect(run({}, [], { faults, network }).violations).toEqual([]);
      }
    });
  });

  describe('AC5', () => {
    const deaf: Partial<Handlers> = { Commit: () => undefined, DecisionReq: () => undefined };

    it('a participant never receives the decision', () => {
      const message = said(run(deaf, [], { options: { repairedAfterMs: 0 } }), 'AC5 termination');
      expect(message).toMatch(/^n[23] has not decided c1#\S+, although there have been no failures for 2\.9\d+ s$/);
    });

    it('does not apply if failures are not repaired, or were repaired too recently', () => {
      expect(run(deaf, []).violations).toEqual([]);
      expect(run(deaf, [], { options: { repairedAfterMs: 2500 } }).violations).toEqual([]);
      const down = [{ do: 'crash', target: 'n2', at: ms(50) }] as const;
      expect(run(deaf, [], { options: { repairedAfterMs: 0 }, faults: down }).violations).toEqual([]);
    });
  });
});
