import { expect, it } from 'vitest';
import { assertFailsWithoutGuarantee, swallowsReplies } from '../../laws/index.js';

it.each(['zab/stormy', 'zab/zookeeper/stormy', 'zab/stormy-local'])(
  '%s fails if reads succeed but writes are not acknowledged',
  (storm) => {
    expect(assertFailsWithoutGuarantee(storm, swallowsReplies('write'))).toBe('write succeeds');
  },
);
