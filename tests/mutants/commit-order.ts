import { mutantsIn, type Mutant } from './harness/mutant.js';

const mutant = mutantsIn(
  'checkers/transactions',
  'tests/checkers/transactions/commit-order.test.ts',
  'tests/checkers/transactions/isolation-oracle.slow.test.ts',
);

export const mutants: readonly Mutant[] = [
  mutant(
    'failed-or-twice',
    'certificate/commit-order',
    "if (t === undefined || t.outcome === 'failed')",
    'if (t === undefined)',
  ),
  mutant('lacks-one', 'certificate/commit-order', 'if (missing !== undefined)', 'if (false)'),
  mutant('against-time', 'certificate/commit-order', 'last !== undefined && t.return < last.call', 'false'),
  mutant(
    'readers-of-a-version-in-any-order',
    'certificate/commit-order',
    'const reads = ofKeys &&',
    'const reads = false &&',
  ),
  mutant(
    'readers-before-the-next-writer',
    'certificate/commit-order',
    'later(this.called.get(scope), this.readersCalled.get(scope))',
    'this.called.get(scope)',
  ),
  mutant(
    'snapshot-where-it-can-be',
    'certificate/commit-order',
    'end === undefined || !(end >= 0 && end <= at)',
    'end === undefined',
  ),
  mutant('first-committer-wins', 'certificate/commit-order', 'if (missed !== undefined || keeps', 'if (keeps'),
  mutant(
    'snapshot-after-the-session',
    'certificate/commit-order',
    "if (keeps === 'sessions') return",
    "if (keeps === 'sessions') return undefined; if (false) return",
  ),
  mutant(
    'snapshot-after-what-had-returned',
    'certificate/commit-order',
    'if ((this.order[position] as Transaction).return < t.call) return position;',
    '',
  ),
  mutant('read-from-the-snapshot', 'certificate/commit-order', 'if (from >= end)', 'if (false)'),
  mutant('sees-what-it-must', 'certificate/commit-order', 'return stale === undefined', 'return true'),
  mutant('sees-what-it-had-read-from', 'certificate/commit-order', 'reads.slice(0, i)', 'reads.slice(0, 0)'),
  mutant('sees-its-session', 'certificate/commit-order', "sees === 'causes' ? [previous]", "sees === 'causes' ? []"),
  mutant(
    'sees-whom-it-overwrites',
    'certificate/commit-order',
    "sees === 'versions' ? overwritten",
    "sees === 'versions' ? []",
  ),
  mutant(
    'sees-its-session-at-once',
    'certificate/commit-order',
    "keeps === 'sessions' ? (this.previous[at] as number) : INITIAL",
    'INITIAL',
  ),
  mutant(
    'sees-through-others',
    'certificate/commit-order',
    'for (const position of seen)',
    'for (const position of [])',
  ),
  mutant('writer-commits-first', 'certificate/versions-in-order', 'if (from > at)', 'if (false)'),
  mutant('written-once', 'certificate/versions-in-order', '(byValue.get(value)?.by ?? ABORTED) !== ABORTED', 'false'),
  mutant(
    'undone',
    'certificate/versions-in-order',
    "if (write.by === ABORTED) return 'which was written by an aborted transaction';",
    'if (write.by === ABORTED) return at;',
  ),
  mutant('agrees-with-itself', 'certificate/versions-in-order', 'if (own.length > 0 && this.agrees)', 'if (false)'),
  mutant(
    'own-later-write',
    'certificate/versions-in-order',
    "write.step > step ? 'before writing that value itself' : at",
    'at',
  ),
  mutant(
    'only-last-versions',
    'certificate/versions-in-order',
    'return write.last ? write.by :',
    'return true ? write.by :',
  ),
  mutant('list-begins-the-last', 'certificate/versions-in-order', 'if (odd !== -1)', 'if (false)'),
  mutant('list-with-own-later-append', 'certificate/versions-in-order', 'if (base < length && ', 'if (false && '),
  mutant(
    'list-agrees-with-itself',
    'certificate/versions-in-order',
    'if (this.agrees && length - base',
    'if (false && length - base',
  ),
  mutant(
    'list-of-whole-transactions',
    'certificate/versions-in-order',
    'return writes[base]?.by === last.by ?',
    'return false ?',
  ),
  mutant('list-shows-undone-once', 'certificate/versions-in-order', '|| !undone.add(one, true)', '|| false'),
];
