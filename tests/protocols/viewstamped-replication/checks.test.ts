import { describe, expect, it } from 'vitest';
import { viewstampedReplication } from '../../../protocols/viewstamped-replication/protocol.js';
import type { Replica } from '../../../protocols/viewstamped-replication/shape.js';
import {
  assertFailsWithoutGuarantee,
  dropsMessages,
  replacesHandlers,
  swallowsReplies,
  type Sabotage,
} from '../../laws/index.js';
import { notCheckedIn, refusalOf, withOptions } from '../checks-of-scenario.js';

const named = (name: string): string => `viewstamped-replication/${name}`;
const STORMS = ['stormy', 'stormy-small', 'stormy-reconfiguration', 'stormy-fast-reads'].map(named);

describe('storms detect a missing guarantee', () => {
  it.each(STORMS)('%s: reads succeed but writes are not acknowledged', (storm) => {
    expect(assertFailsWithoutGuarantee(storm, swallowsReplies('write'))).toBe('write succeeds');
  });

  it('requests are not committed', () => {
    expect(assertFailsWithoutGuarantee(named('stormy-small'), dropsMessages('PrepareOk'))).toMatch(
      /^(read|write) succeeds$/,
    );
  });

  it.each(['stormy-small', 'stormy-reconfiguration'].map(named))('%s: replicas do not recover', (storm) => {
    expect(assertFailsWithoutGuarantee(storm, dropsMessages('RecoveryResponse'))).toBe('replicas recover');
  });
});

/** Makes replicas treat messages of this type from earlier views as if they were from the current view. */
function ignoresViewOf(type: 'PrepareOk' | 'DoViewChange'): Sabotage {
  const handler = (replica: Replica, message: { v: number }, from: never): void => {
    const v = Math.max(message.v, replica.volatile.viewNumber);
    viewstampedReplication.onMessage[type](replica, { ...message, v } as never, from);
  };
  return replacesHandlers({ onMessage: { [type]: handler as never } });
}

it.each<[string, string, Sabotage]>([
  ['lost-messages', 'no request times out', dropsMessages('GetState')],
  ['lost-reply', 'c1 is served', swallowsReplies('cas')],
  ['refusals', 'c2 is refused', withOptions({ windowMax: 2 })],
  ['catch-up', 'n4 executes all writes', dropsMessages('NewState')],
  ['late-prepare-ok', 'Committed Operations Survive', ignoresViewOf('PrepareOk')],
  ['late-do-view-change', 'Committed Operations Survive', ignoresViewOf('DoViewChange')],
  ['start-view-with-gap', 'c2 is served', dropsMessages('DoViewChange')],
  ['prompt-do-view-change', 'Committed Operations Survive', withOptions({ crashVectors: false })],
  ['second-crash', 'Committed Operations Survive', withOptions({ crashVectors: false })],
  ['inherited-operation', 'the last read is fast', dropsMessages('LeaseGranted')],
  ['handover', 'n2 shuts down', dropsMessages('EpochStarted')],
  ['second-handover', 'c1 is served', swallowsReplies('write')],
  ['orphaned-epoch', 'c2 is served', dropsMessages('StartEpoch', 'StartViewChange')],
  ['view-change-in-new-epoch', 'c1 is served', dropsMessages('NewState')],
])('%s can violate "%s"', (name, property, sabotage) => {
  expect(assertFailsWithoutGuarantee(named(name), sabotage)).toBe(property);
});

describe('invariants that have nothing to check', () => {
  it('a storm exercises all invariants', () => {
    expect(notCheckedIn(named('stormy'))).toEqual([]);
  });

  it('an idle group exercises only One Primary A View', () => {
    const idle = notCheckedIn(named('happy-path'), { 'clients.start': '5s' });
    expect(idle).toHaveLength(6);
    expect(idle).not.toContain('One Primary A View');
  });
});

it.each([
  ['leaseDriftMax', '1'],
  ['windowMax', '0'],
  ['configuration', '[]'],
  ['configuration', '[n1, n1, n2]'],
  ['electionTimeoutMsMin', '400'],
])('options.%s=%s is rejected', (option, value) => {
  expect(refusalOf(named('happy-path'), option, value)).toContain(option);
});
