import { describe, expect, it } from 'vitest';
import { runScenario } from '../../../harness/index.js';
import {
  assertFailsWithoutGuarantee,
  dropsMessages,
  replacesHandlers,
  swallowsReplies,
  type Sabotage,
} from '../../laws/index.js';
import { named } from '../../scenarios/catalogue-runs.js';
import { notCheckedIn, refusalOf, withOptions } from '../checks-of-scenario.js';

describe('storms detect a missing guarantee', () => {
  it('reads succeed but writes are not acknowledged', () => {
    expect(assertFailsWithoutGuarantee('zab/stormy-small', swallowsReplies('write'))).toBe('write succeeds');
  });

  it('proposals are not committed', () => {
    expect(assertFailsWithoutGuarantee('zab/stormy-small', dropsMessages('ACK'))).toMatch(/^(read|write) succeeds$/);
  });

  it.each([
    ['writes are not acknowledged', swallowsReplies('write')],
    ['no epoch is established', dropsMessages('ACK-LD')],
  ])('zab/stormy-sync, which has no time limit, is undecided: %s', (_, sabotage) => {
    const storm = named('zab/stormy-sync');
    const { verdict, coverage } = runScenario({ ...storm, protocol: sabotage(storm.protocol) }, { seed: '2' });
    expect(verdict).toBe('undecided');
    expect(coverage.find(({ check }) => check === 'write succeeds')?.reason).toContain('the trace ends');
  });

  it('followers do not join', () => {
    expect(assertFailsWithoutGuarantee('zab/stormy-small', dropsMessages('COMMIT-LD'))).toBe('followers join');
  });

  it('followers do not deliver', () => {
    expect(assertFailsWithoutGuarantee('zab/stormy-small', dropsMessages('COMMIT'))).toBe('Followers Deliver');
  });
});

it.each<[string, string, Sabotage]>([
  ['idle-leader', 'followers keep their leader', dropsMessages('PING')],
  ['silent-leader', 'the old leader gives up', withOptions({ syncLimit: 40 })],
  ['connection-reset', 'c2 is served', (protocol) => ({ ...protocol, onConnection: {} })],
  ['no-quorum', 'n3 gives up', replacesHandlers({ onTimer: { tick: () => {} } })],
  ['refused-epoch', 'n3 refuses epoch 1', dropsMessages('NEWEPOCH')],
  ['overloaded', 'c2 is refused', withOptions({ outstandingMax: 2 })],
  ['adopted-history', 'n2 adopts the history', withOptions({ synchronization: 'zookeeper' })],
  ['zookeeper/not-most-recent', 'n2 gives up', withOptions({ synchronization: 'paper' })],
  ['zookeeper/catch-up', 'n2 gets no DIFF', withOptions({ snapshotAfter: 100 })],
  ['broadcast-deposed', 'linearizable', withOptions({ reads: 'sync' })],
  ['read-modes', 'c3 is served', dropsMessages('SYNC')],
])('zab/%s can violate "%s"', (name, property, sabotage) => {
  expect(assertFailsWithoutGuarantee(`zab/${name}`, sabotage)).toBe(property);
});

describe('invariants that have nothing to check', () => {
  it('a storm exercises all invariants', () => {
    expect(notCheckedIn('zab/stormy')).toEqual([]);
  });

  it('a single epoch exercises only the single-epoch invariants', () => {
    expect(notCheckedIn('zab/bug-missed-proposal')).toEqual([
      'Promises Rise',
      'Global Primary Order',
      'Primary Integrity',
      'Same State',
    ]);
  });

  it('a cluster without a quorum exercises none', () => {
    expect(notCheckedIn('zab/minority')).toHaveLength(11);
  });
});

it.each([
  ['reads', 'LOCAL'],
  ['synchronization', 'diff'],
  ['snapshotAfter', '0'],
  ['outstandingMax', '1.5'],
  ['tickMs', '0'],
])('options.%s=%s is rejected', (option, value) => {
  expect(refusalOf('zab/happy-path', option, value)).toContain(option);
});
