import { describe, expect, it } from 'vitest';
import { defineProtocol, seconds } from '../../../engine/index.js';
import { raft } from '../../../protocols/raft/protocol.js';
import { defineScenario, readYamlScenario, runScenario } from '../../../harness/index.js';
import { notesOf } from '../../../harness/run/notes.js';

const base = { protocol: raft, name: 'mine', summary: 'Short.', nodes: 3, until: seconds(1), zones: { left: ['n1'] } };
const mine = (more: object) => defineScenario({ ...base, ...more } as never);
const withFault = (fault: object) => (): unknown => mine({ faults: [fault] });
const at = { at: '100ms' };

describe('an unknown role or message type', () => {
  it.each([
    [
      'target: leeder',
      { do: 'crash', target: 'leeder', ...at },
      /faults\.0\.target: unknown role "leeder" .*mean leader\?/,
    ],
    ['a node in capitals', { do: 'crash', target: 'N1', ...at }, /unknown node "N1" \(the scenario has: n1, n2, n3\)/],
    ['in a list', { do: 'crash', target: ['n1', 'leeder'], ...at }, /faults\.0\.target\.1: unknown role "leeder"/],
    ['as a role', { do: 'crash', target: { role: 'zed' }, ...at }, /faults\.0\.target\.role: unknown role "zed"/],
    ['in not', { do: 'pause', target: { not: 'leeder' }, ...at }, /faults\.0\.target\.not: unknown role/],
    [
      'in a random choice',
      { do: 'pause', target: { random: 1, of: 'folower' }, ...at },
      /target\.of: unknown role .*follower\?/,
    ],
    ['a partition', { do: 'partition', shape: { isolate: 'leeder' }, ...at }, /shape\.isolate: unknown role/],
    ['groups', { do: 'partition', shape: { groups: ['n1', 'leeder'] }, ...at }, /shape\.groups\.1: unknown role/],
    [
      'a constrained election',
      { do: 'partition', shape: { constrained: { leader: 'leeder', hub: 'n1' } }, ...at },
      /shape\.constrained\.leader: unknown role/,
    ],
    ['a link', { do: 'link', to: 'leeder', rule: { loss: 1 }, ...at }, /faults\.0\.to: unknown role/],
    [
      'the types of a link',
      { do: 'link', types: ['AppendEntires'], rule: { loss: 1 }, ...at },
      /types\.0: unknown message type "AppendEntires" .*mean AppendEntries\?/,
    ],
    ['sent', { do: 'crash', target: 'n1', when: { sent: 'RequestVot' } }, /when\.sent: .*mean RequestVote\?/],
    ['delivered', { do: 'crash', target: 'n1', when: { delivered: 'x' } }, /when\.delivered: unknown message type "x"/],
    ['when.node', { do: 'crash', target: 'n1', when: { mark: 'a', node: 'leeder' } }, /when\.node: unknown role/],
  ])('%s', (_, fault, message) => expect(withFault(fault)).toThrow(message));
  it('is rejected in link rules and client targets', () => {
    expect(() => mine({ network: { links: [{ types: ['Nope'], loss: 1 }] } })).toThrow(/network\.links\.0\.types\.0/);
    const clients = { count: 1, operations: [{ request: 'read' }], target: { nodes: 'leeder' } };
    expect(() => mine({ clients })).toThrow(/clients\.target\.nodes: unknown role "leeder"/);
  });
  it('is rejected with its position in YAML', () => {
    const yaml = 'name: mine\nsummary: Short.\nprotocol: raft\nnodes: 3\nuntil: 1s\nfaults:\n';
    expect(() => readYamlScenario(`${yaml}  - {do: crash, target: leeder, at: 1ms}\n`, 'f.yaml')).toThrow(
      'f.yaml:7:25: faults.0.target: unknown role "leeder"',
    );
  });
  it.each(['leader', 'all', 'subject', 'n2', 'c1', 'left', ['n1', 'follower'], { zone: 'left' }])(
    'is not reported for valid selectors: %j',
    (target) => expect(withFault({ do: 'pause', target, ...at })).not.toThrow(),
  );
  it('is not reported for client requests and replies', () => {
    expect(withFault({ do: 'crash', target: 'n1', when: { sent: 'request:read' } })).not.toThrow();
    expect(withFault({ do: 'link', types: ['reply:ok'], rule: { loss: 1 }, ...at })).not.toThrow();
  });

  it('is accepted if another version defines it', () => {
    const next = { ...raft, roles: [...raft.roles!, 'observer'] };
    expect(() => mine({ versions: { next }, faults: [{ do: 'pause', target: 'observer', ...at }] })).not.toThrow();
  });
});

describe("a check that does not match the clients' operations", () => {
  const clients = { count: 1, operations: [{ request: 'write' }] };
  const run = (check: object) => (): unknown => runScenario(mine({ clients, check }), { seed: '1' });
  it.each([
    [
      { consistency: 'linearizable', model: 'queue' },
      /^check "queue" does not apply to this history: model queue has no operation write \(expected: enqueue, dequeue\)$/,
    ],
    [
      { isolation: 'serializable' },
      /^check "serializable" does not apply to this history: the value 1 is not a transaction/,
    ],
  ])('%j is reported once', (check, message) => expect(run(check)).toThrow(message));
});

describe('the notes of a run', () => {
  const silent = defineProtocol<{ volatile: object; timers: { tick: void }; messages: { New: object } }>({
    name: 'silent',
    source: 'a test',
    summary: 'Emits marks and does not declare its roles.',
    volatile: () => ({}),
    onStart: (node) => node.setTimer('tick', 10_000),
    onTimer: { tick: (node) => (node.mark('ticked'), node.broadcast({ type: 'New' })) },
    onMessage: { New: () => undefined },
    role: () => ({ name: 'follower' }),
  });
  const notes = (faults: readonly object[], protocol = silent): string[] =>
    notesOf(
      runScenario(
        defineScenario({ protocol, name: 'silent', summary: 'Short.', nodes: 2, until: '50ms', faults } as never),
        {
          seed: '1',
        },
      ).result,
    );

  it.each([
    [
      { do: 'crash', target: 'leeder', at: 1_000 },
      'fault 1 (crash) was never injected: no node had the role "leeder" at that time (roles present: follower)',
    ],
    [
      { do: 'crash', target: 'n1', when: { mark: 'tiked' } },
      'fault 1 (crash) was never injected: the mark "tiked" never occurred (marks in this run: ticked); did you mean ticked?',
    ],
    [
      { do: 'crash', target: 'n1', when: { mark: 'ticked', nth: 9 } },
      'fault 1 (crash) was never injected: its trigger event occurred 2 times, but never matched the other conditions in "when"',
    ],
    [
      { do: 'crash', target: 'n1', when: { mark: 'ticked' }, after: '1s' },
      'fault 1 (crash) was never injected: its trigger fired, but the run ended during its "after" delay',
    ],
    [
      { do: 'crash', target: 'clients', at: 1_000 },
      'fault 1 (crash) was never injected: it applies only to nodes, not to clients (use a link or partition fault for clients)',
    ],
    [
      { do: 'crash', target: 'n1', when: { sent: 'reply:ok' } },
      'fault 1 (crash) was never injected: no reply:ok was sent',
    ],
  ])('%j', (fault, note) => expect(notes([fault])).toEqual([note]));
  it('are empty if every fault was injected', () =>
    expect(notes([{ do: 'crash', target: 'follower', at: 20_000 }])).toEqual([]));
  it('list unhandled messages', () => {
    const deaf = { ...silent, onMessage: {} } as unknown as typeof silent;
    expect(notes([], deaf)).toEqual(['dropped because the receiver has no handler: New ×2']);
  });
});
