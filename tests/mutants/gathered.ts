import { mutantsIn, type Mutant } from './harness/mutant.js';

const collection = mutantsIn(
  'checkers/consistency',
  'tests/checkers/gathered-examples.test.ts',
  'tests/checkers/collection-levels.test.ts',
);
const counter = mutantsIn(
  'checkers/consistency',
  'tests/checkers/gathered-examples.test.ts',
  'tests/checkers/counter-levels.test.ts',
);

/** Mutants of the weak-level checks for sets, lists and counters. */
export const mutants: readonly Mutant[] = [
  // Interpreting reads.
  collection('shown-too-often', 'collection-history', 'before >= (ordered ? adds : Math.min(1, adds))', 'adds === 0'),
  collection('shown-by-nobody', 'collection-levels', 'if (strange !== undefined) return strange;', ''),
  collection('removed-hides-nothing', 'hidden-updates', '!this.history.removed.has(', '!new Set<number>().has('),
  collection(
    'added-again-tells-no-source',
    'collection-history',
    'this.isStrict && this.repeated.has(update)',
    'false',
  ),
  collection(
    'removed-is-open',
    'collection-levels',
    "removed.size > 0 && level !== 'eventual'",
    "false && level !== 'eventual'",
  ),
  collection(
    'one-element-asked',
    'collection-history',
    'if (asks === undefined) return this.writersOf',
    'if (asks !== -1) return this.writersOf',
  ),
  // Required visibility.
  collection('past-is-shown', 'hidden-updates', 'clock[read * k + s] as number', '0 * (clock[read * k + s] as number)'),
  collection(
    'own-is-shown',
    'hidden-updates',
    's === history.session[read] ? (history.position[read] as number) : 0;',
    '0;',
  ),
  collection('earlier-of-one-client', 'hidden-updates', '(history.position[source] as number) + 1', '0'),
  collection(
    'shown-again',
    'hidden-updates',
    's === own ? (history.position[read] as number) : (known?.[read * k + s] ?? 0)',
    '(known?.[read * k + s] ?? 0)',
  ),
  collection('read-before-an-update', 'hidden-updates', '(known?.[read * k + s] ?? 0)', '0'),
  // Orders.
  collection(
    'lists-have-an-order',
    'element-orders',
    'edges.add(updates[n - 1] as number, updates[n] as number, WW, read);',
    '',
  ),
  collection(
    'hidden-comes-later',
    'element-orders',
    'if (hidden !== undefined) edges.add(read, hidden, RW, read);',
    '',
  ),
  collection(
    'views-of-others-updates',
    'element-orders',
    's === p ? ops : ops.filter((i) => history.writes[i] === 1)',
    'ops',
  ),
  collection('each-past-alone', 'element-orders', "if (typeof apart !== 'object') return apart;", 'return apart;'),
  collection(
    'each-client-alone',
    'element-orders',
    "if (typeof together !== 'object') return together;",
    'return together;',
  ),
  collection(
    'writes-in-order',
    'element-orders',
    'if (writes && lastWrite !== -1) edges.add(lastWrite, i, PROCESS, -1);',
    '',
  ),
  // Real time and convergence.
  collection('shown-before-called', 'late-elements', 'if (later === undefined) return undefined;', 'return undefined;'),
  collection('lists-in-real-time', 'late-elements', 'outOfOrder(history, i)', 'undefined'),
  collection('later-without-older', 'late-elements', 'return shownBeforeOlder(history, isAsked);', 'return undefined;'),
  collection('hidden-are-counted', 'late-elements', 'versions++;', 'versions = 1;'),
  collection('landed-when-seen', 'element-convergence', 'firstSeen.get(element) : update;', 'undefined : update;'),
  collection(
    'landed-must-be-shown',
    'element-convergence',
    'return diverged(history, one, read, before.read);',
    'continue;',
  ),
  collection('settled', 'element-convergence', 'settledAt(one.at, settling) <= invokedAt', 'true'),
  collection('replica-forgets', 'element-convergence', 'if (again === undefined) continue;', 'continue;'),
  collection('last-of-each-client', 'last-reads', 'if (done.has(all) || done.has(own)) continue;', ''),
  // Counters.
  counter('sum-that-is-made', 'counter-levels', 'if (impossible !== undefined) return impossible;', ''),
  counter('never-fewer', 'counter-levels', 'history.seen(read) < history.seen(before)', 'false'),
  counter('own-updates-count', 'counter-levels', 'if (ofOthers < least)', 'if (false)'),
  counter('own-later-ones-do-not', 'counter-levels', 'if (isPrefix && ofOthers > most)', 'if (false)'),
  counter('fewer-than-they-depend-on', 'counter-levels', '(sorted[n - 1] as number) < n', 'true'),
  counter('depends-on-own', 'counter-levels', 'if (withOwn) known.set(s, before + 1);', ''),
  counter('independent-updates', 'counter-levels', 'isOne && seeIndependent(history)', 'isOne'),
  counter('several-counters', 'counter-levels', '.length <= 1;', '.length <= 9;'),
  counter('not-yet-called', 'counter-levels', 'if (n > most) {', 'if (false) {'),
  counter('acknowledged-before', 'counter-levels', 'if (n >= least) continue;', 'continue;'),
  counter('replica-goes-back', 'counter-levels', 'history.seen(read) >= history.seen(before)', 'true'),
  counter(
    'landed-in-the-sum',
    'counter-convergence',
    'history.seen(read) < due + Math.max(0, unanswered)',
    'history.seen(read) < 0',
  ),
  counter('unanswered-stays', 'counter-convergence', 'due + Math.max(0, unanswered)', 'due'),
  counter('sums-of-amounts', 'counter-convergence', "sums.has(history.amount[read] as number) ? 'yes' : 'no'", "'yes'"),
];
