import { mutantsIn, type Mutant } from './harness/mutant.js';

const collection = mutantsIn(
  'checkers/consistency',
  'tests/checkers/consistency/collection-examples.test.ts',
  'tests/checkers/consistency/collection-levels.slow.test.ts',
);
const counter = mutantsIn(
  'checkers/consistency',
  'tests/checkers/consistency/collection-examples.test.ts',
  'tests/checkers/consistency/counter-levels.slow.test.ts',
);

/** Mutants of the weak-level checks for sets, lists and counters. */
export const mutants: readonly Mutant[] = [
  // Interpreting reads.
  collection(
    'shown-too-often',
    'collections/collection-history',
    'before >= (ordered ? adds : Math.min(1, adds))',
    'adds === 0',
  ),
  collection(
    'shown-by-nobody',
    'collections/collection-levels',
    'if (unexplained !== undefined) return unexplained;',
    '',
  ),
  collection(
    'removed-hides-nothing',
    'collections/missing-updates',
    '!this.history.removed.has(',
    '!new Set<number>().has(',
  ),
  collection(
    'added-again-tells-no-source',
    'collections/collection-history',
    'this.isStrict && this.repeated.has(update)',
    'false',
  ),
  collection(
    'removed-is-open',
    'collections/collection-levels',
    "removed.size > 0 && level !== 'eventual'",
    "false && level !== 'eventual'",
  ),
  collection(
    'one-element-asked',
    'collections/collection-history',
    'if (asks === undefined) return this.writersOf',
    'if (asks !== -1) return this.writersOf',
  ),
  // Updates that a read must see.
  collection(
    'past-is-shown',
    'collections/missing-updates',
    'clock[read * k + s] as number',
    '0 * (clock[read * k + s] as number)',
  ),
  collection(
    'own-is-shown',
    'collections/missing-updates',
    's === history.session[read] ? (history.position[read] as number) : 0;',
    '0;',
  ),
  collection('earlier-of-one-client', 'collections/missing-updates', '(history.position[source] as number) + 1', '0'),
  collection(
    'shown-again',
    'collections/missing-updates',
    's === own ? (history.position[read] as number) : (known?.[read * k + s] ?? 0)',
    '(known?.[read * k + s] ?? 0)',
  ),
  collection('read-before-an-update', 'collections/missing-updates', '(known?.[read * k + s] ?? 0)', '0'),
  // The order of updates.
  collection(
    'lists-have-an-order',
    'collections/element-orders',
    'edges.add(updates[n - 1] as number, updates[n] as number, WW, read);',
    '',
  ),
  collection(
    'hidden-comes-later',
    'collections/element-orders',
    'if (hidden !== undefined) edges.add(read, hidden, RW, read);',
    '',
  ),
  collection(
    'views-of-others-updates',
    'collections/element-orders',
    's === p ? ops : ops.filter((i) => history.writes[i] === 1)',
    'ops',
  ),
  collection(
    'each-past-alone',
    'collections/element-orders',
    "if (typeof apart !== 'object') return apart;",
    'return apart;',
  ),
  collection(
    'each-client-alone',
    'collections/element-orders',
    "if (typeof together !== 'object') return together;",
    'return together;',
  ),
  collection(
    'writes-in-order',
    'collections/element-orders',
    'if (writes && lastWrite !== -1) edges.add(lastWrite, i, PROCESS, -1);',
    '',
  ),
  // Real time and convergence.
  collection(
    'shown-before-called',
    'collections/stale-elements',
    'if (later === undefined) return undefined;',
    'return undefined;',
  ),
  collection('lists-in-real-time', 'collections/stale-elements', 'outOfOrder(history, i)', 'undefined'),
  collection(
    'later-without-older',
    'collections/stale-elements',
    'return shownBeforeOlder(history, isAsked);',
    'return undefined;',
  ),
  collection('hidden-are-counted', 'collections/stale-elements', 'versions++;', 'versions = 1;'),
  collection(
    'landed-when-seen',
    'collections/element-convergence',
    'firstSeen.get(element) : update;',
    'undefined : update;',
  ),
  collection(
    'landed-must-be-shown',
    'collections/element-convergence',
    'return diverged(history, one, read, before.read);',
    'continue;',
  ),
  collection('settled', 'collections/element-convergence', 'settledAt(one.at, settling) <= invokedAt', 'true'),
  collection('replica-forgets', 'collections/element-convergence', 'if (again === undefined) continue;', 'continue;'),
  collection('last-of-each-client', 'last-reads', 'if (done.has(all) || done.has(own)) continue;', ''),
  // Counters.
  counter('sum-that-is-made', 'counters/counter-levels', 'if (impossible !== undefined) return impossible;', ''),
  counter('never-fewer', 'counters/counter-levels', 'history.seen(read) < history.seen(before)', 'false'),
  counter('own-updates-count', 'counters/counter-levels', 'if (ofOthers < least)', 'if (false)'),
  counter('own-later-ones-do-not', 'counters/counter-levels', 'if (isPrefix && ofOthers > most)', 'if (false)'),
  counter('fewer-than-they-depend-on', 'counters/counter-levels', '(sorted[n - 1] as number) < n', 'true'),
  counter('depends-on-own', 'counters/counter-levels', 'if (withOwn) known.set(s, before + 1);', ''),
  counter('independent-updates', 'counters/counter-levels', 'isOne && seeIndependent(history)', 'isOne'),
  counter('several-counters', 'counters/counter-levels', '.length <= 1;', '.length <= 9;'),
  counter('not-yet-called', 'counters/counter-levels', 'if (n > most) {', 'if (false) {'),
  counter('acknowledged-before', 'counters/counter-levels', 'if (n >= least) continue;', 'continue;'),
  counter('replica-goes-back', 'counters/counter-levels', 'history.seen(read) >= history.seen(before)', 'true'),
  counter(
    'landed-in-the-sum',
    'counters/counter-convergence',
    'history.seen(read) < due + Math.max(0, unanswered)',
    'history.seen(read) < 0',
  ),
  counter('unanswered-stays', 'counters/counter-convergence', 'due + Math.max(0, unanswered)', 'due'),
  counter(
    'sums-of-amounts',
    'counters/counter-convergence',
    "sums.has(history.amount[read] as number) ? 'yes' : 'no'",
    "'yes'",
  ),
];
