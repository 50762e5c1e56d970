import { describe, expect, it } from 'vitest';
import { assertFailsWithoutGuarantee, dropsMessages, swallowsReplies, type Sabotage } from '../../laws/index.js';
import { altersReplies } from '../../laws/fails-without-guarantee.js';
import { notCheckedIn, refusalOf, withOptions } from '../checks-of-scenario.js';

it.each([
  'stormy',
  'stormy-small',
  'stormy-members',
  'always-writeable',
  'last-writer-wins',
  'stormy-read-one',
  'stormy-read-all',
])('quorum/%s fails if writes are not replicated, while reads are answered', (storm) => {
  expect(assertFailsWithoutGuarantee(`quorum/${storm}`, dropsMessages('Replicate'))).toMatch(/^(put|write) succeeds$/);
});

it.each(['stormy-small', 'last-writer-wins'])('quorum/%s fails if replicas do not converge', (storm) => {
  const sabotage = dropsMessages('Repair', 'Handoff', 'Compare');
  expect(assertFailsWithoutGuarantee(`quorum/${storm}`, sabotage, ['1', '2', '3', '4', '5', '9', '11'])).toBe(
    'Convergence',
  );
});

it('quorum/stormy-small fails if writes are stored and not acknowledged', () => {
  expect(assertFailsWithoutGuarantee('quorum/stormy-small', swallowsReplies('put'))).toBe('put succeeds');
});

it.each([null, 1])('quorum/stormy fails if every read gets the reply %s', (constant) => {
  const sabotage = altersReplies((request, reply) => (request === 'read' ? constant : reply));
  expect(assertFailsWithoutGuarantee('quorum/stormy', sabotage)).toBe('regular siblings');
});

it.each<[string, string, Sabotage]>([
  ['minority', 'the QUORUM write is not acknowledged', withOptions({ n: 1, ring: ['n1'] })],
  ['refusals', 'write is refused', withOptions({ versions: 'timestamps' })],
  ['read-repair', 'Convergence', dropsMessages('Repair')],
  ['siblings-vectors', 'Monotonic Replicas', withOptions({ versions: 'timestamps' })],
  ['stand-ins', 'c2 is served', withOptions({ suspectMs: 0 })],
  ['replaced-node', 'Convergence', dropsMessages('Handoff')],
  ['rejoining-node', 'Convergence', dropsMessages('Handoff')],
])('quorum/%s can violate "%s"', (name, property, sabotage) => {
  expect(assertFailsWithoutGuarantee(`quorum/${name}`, sabotage)).toBe(property);
});

describe('invariants with nothing to check', () => {
  it('a storm exercises all invariants', () => {
    expect(notCheckedIn('quorum/stormy-small')).toEqual([]);
  });

  it('an idle store exercises no invariant', () => {
    expect(notCheckedIn('quorum/happy-path', { 'clients.start': '5s' })).toHaveLength(7);
  });

  it('Fresh Reads needs R + W > N', () => {
    expect(notCheckedIn('quorum/bug-first-reply')).not.toContain('Fresh Reads');
    expect(notCheckedIn('quorum/bug-first-reply', { 'options.r': '1' })).toContain('Fresh Reads');
  });

  it('Convergence needs a run that lasts until settledAfterMs', () => {
    expect(notCheckedIn('quorum/deleted')).not.toContain('Convergence');
    expect(notCheckedIn('quorum/deleted', { 'options.settledAfterMs': '0' })).toContain('Convergence');
    expect(notCheckedIn('quorum/deleted', { 'options.settledAfterMs': '6000' })).toContain('Convergence');
  });
});

it.each([
  ['versions', 'dots', 'versions'],
  ['w', '0', 'options.w'],
  ['r', '4', 'must not exceed n (3)'],
  ['ring', '[n1, n1]', 'ring'],
])('options.%s=%s is rejected', (option, value, message) => {
  expect(refusalOf('quorum/happy-path', option, value)).toContain(message);
});
