import { describe, expect, it } from 'vitest';
import { assertFailsWithoutGuarantee, dropsMessages, replacesHandlers, swallowsReplies } from './index.js';

describe('assertFailsWithoutGuarantee', () => {
  it('returns the property that the sabotage violates', () => {
    expect(assertFailsWithoutGuarantee('abd/stormy', swallowsReplies('write'))).toBe('write succeeds');
  });

  it('throws if the storm passes', () => {
    expect(() => assertFailsWithoutGuarantee('abd/stormy', swallowsReplies(), ['1'])).toThrow(
      'abd/stormy finds no violation in the sabotaged protocol (seed 1: ok)',
    );
  });

  it('does not count an exception in a handler as a violation', () => {
    const read = (): void => {
      throw new Error('broken sabotage');
    };
    expect(() => assertFailsWithoutGuarantee('abd/stormy', replacesHandlers({ onRequest: { read } }))).toThrow(
      'broken sabotage',
    );
  });

  it('rejects a handler that does not exist', () => {
    expect(() => assertFailsWithoutGuarantee('abd/stormy', dropsMessages('Commit'))).toThrow(
      'abd has no handler onMessage.Commit',
    );
  });
});
