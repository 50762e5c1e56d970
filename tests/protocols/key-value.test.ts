import { describe, expect, it } from 'vitest';
import { kv } from '../../checkers/index.js';
import type { Operation } from '../../checkers/history/operation.js';
import { sameValue } from '../../checkers/values.js';
import type { Value } from '../../engine/history.js';
import { Simulation, ms, type AnyProtocol } from '../../engine/index.js';
import { multiPaxos } from '../../protocols/multi-paxos/protocol.js';
import { applyCommand, type KeyValueCommand, type KeyValueDatum } from '../../protocols/parts/key-value.js';
import { primaryBackup } from '../../protocols/primary-backup/protocol.js';
import { raft } from '../../protocols/raft/protocol.js';
import { viewstampedReplication } from '../../protocols/viewstamped-replication/protocol.js';
import { zab } from '../../protocols/zab/protocol.js';

// The stores and the model that checks them are implemented separately, and must agree.

const VALUES = [null, 1, 2, 'a', [1, 2], { a: [1], b: 2 }] as const;
// These values equal those above, but are distinct objects.
const DATA: readonly KeyValueDatum[] = [null, 1, 2, 'a', [], [1], [1, 2], { b: 2, a: [1] }];
const key = 'x';

const commands: readonly KeyValueCommand[] = [
  { op: 'read', key },
  ...VALUES.map((value) => ({ op: 'write', key, value }) as const),
  ...VALUES.flatMap((from) => VALUES.map((to) => ({ op: 'cas', key, from, to }) as const)),
  ...[1, 2].map((value) => ({ op: 'append', key, value }) as const),
];

function operationOf(command: KeyValueCommand, result: Value): Operation {
  const input = command.op === 'cas' ? [command.from, command.to] : command.op === 'read' ? null : command.value;
  const refused = command.op === 'cas' && result === false;
  const output = command.op === 'read' ? result : input;
  return {
    id: 0,
    process: 'c1',
    f: command.op,
    input,
    output,
    outcome: refused ? 'failed' : 'ok',
  } as unknown as Operation;
}

describe('applyCommand and the kv model', () => {
  it.each(DATA.map((datum) => [JSON.stringify(datum), datum] as const))('agree when a key holds %s', (_, datum) => {
    for (const command of commands) {
      const data = new Map([[key, datum]]);
      const result = applyCommand(data, command) as Value;
      const operation = operationOf(command, result);
      if (command.op === 'cas') expect(result, JSON.stringify(command)).toBe(sameValue(datum, command.from));
      // A failed compare-and-set changes nothing in either implementation.
      const expected = operation.outcome === 'failed' ? [datum] : kv.rule(command.op)!.step(datum as Value, operation);
      expect(expected, JSON.stringify(command)).toEqual([data.get(key)]);
    }
  });
});

const stores = { raft, multiPaxos, viewstampedReplication, zab, primaryBackup };

describe('an append to a key that holds a number', () => {
  it.each(Object.entries(stores))('starts a new list in %s', (_, protocol) => {
    const steps = [
      ['write', { key, value: 1 }],
      ['append', { key, value: 2 }],
      ['read', { key }],
    ] as const;
    const { history } = new Simulation({
      protocol: protocol as unknown as AnyProtocol,
      nodes: 3,
      seed: '1',
      until: ms(5_000),
      script: steps.map(([request, args], i) => ({ at: ms(2_000 + 500 * i), client: 'c1', request, args })),
      clients: { count: 1, operations: [{ request: 'read' }], operationsMax: 1, retry: true },
    }).run();
    expect(history.filter(({ type, f }) => type === 'ok' && f === 'read').at(-1)?.value).toEqual([2]);
  });
});
