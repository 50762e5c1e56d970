import { expect, it } from 'vitest';
import { notCheckedIn } from '../../../harness/check/coverage.js';
import { defineScenario, runScenario, type RunOptions } from '../../../harness/index.js';
import { probe } from '../../engine/probe.js';

/** A register that never syncs. */
const protocol = probe({
  durable: () => ({ value: null }),
  onDisk: { synced: () => undefined, failed: () => undefined },
  onRequest: {
    write: (node, { ref, args }) => node.reply(ref, (node.durable['value'] = args.value)),
    read: (node, { ref }) => node.reply(ref, node.durable['value']),
  },
});

function limitsWith(more: object, options: Partial<RunOptions> = {}): string[] {
  const scenario = defineScenario({
    protocol,
    name: 'limits',
    summary: 'A test.',
    nodes: 1,
    until: '1s',
    check: { consistency: 'linearizable', model: 'register' },
    script: [
      { at: '10ms', client: 'c1', request: 'write', args: { value: 1 } },
      { at: '200ms', client: 'c1', request: 'read' },
    ],
    ...more,
  });
  return notCheckedIn(runScenario(scenario, { seed: '1', ...options }).coverage).map(({ check }) => check);
}

it('a run lists the reasons why its crash could not show a lost write', () => {
  const crash = (at: string) => [{ do: 'crash', target: 'n1', at, for: '1ms' }];
  expect(limitsWith({})).toEqual([]);
  expect(limitsWith({ faults: crash('100ms') })).toEqual(['missing syncs']);
  expect(limitsWith({ faults: crash('500ms'), disk: {} })).toEqual(['lost writes']);
});

it("a fuzzer's run without a read after the crash is no gap if the scenario's clients outlast that crash", () => {
  const faults = [{ do: 'crash', target: 'n1', at: '500ms', for: '1ms' }];
  const added = { faults: [{ do: 'crash', target: 'n1', at: 400_000 }] } as const;
  const limitsWithClientsUntil = (stop: string): string[] =>
    limitsWith({ faults, disk: {}, script: [], clients: { count: 1, operations: [{ request: 'read' }], stop } }, added);
  expect(limitsWithClientsUntil('900ms')).not.toContain('lost writes');
  expect(limitsWithClientsUntil('300ms')).toContain('lost writes');
});
