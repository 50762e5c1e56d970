import { mutantsIn, type Mutant } from './harness/mutant.js';

const EXAMPLES = 'tests/checkers/transactions.test.ts';
const LEVELS = 'tests/checkers/transactions-levels.test.ts';
const VERDICTS = 'tests/checkers/isolation-verdicts.test.ts';
const ORACLE = 'tests/checkers/isolation-levels.test.ts';
const WEAK = 'tests/checkers/weak-isolation.test.ts';

const mutant = mutantsIn('checkers/transactions', VERDICTS, EXAMPLES, LEVELS, ORACLE);
const budget = mutantsIn('checkers/transactions', 'tests/checkers/budget-everywhere.test.ts');
const growing = mutantsIn('checkers/transactions', 'tests/checkers/budget-transactions.test.ts');

export const mutants: readonly Mutant[] = [
  // List anomalies that need no graph.
  mutant(
    'garbage-read',
    'list-order',
    "if (write === undefined) {\n        findings.add('garbage-read'",
    "if (write === undefined) {\n        if (false) findings.add('garbage-read'",
  ),
  mutant('duplicate-append', 'list-order', '} else if (write.look === look) {', '} else if (false) {'),
  mutant('incompatible-order', 'list-order', 'if (beginsAs(listOf(read.value), list)) continue;', 'continue;'),
  mutant(
    'incompatible-own-order',
    'list-order',
    'if (previous === undefined || previous.look === look) return;',
    'return;',
  ),
  mutant('g1a', 'list-order', 'if (dirty === undefined) continue;', 'continue;'),
  mutant('dirty-update', 'list-order', 'if (over !== undefined) {', 'if (false) {'),
  mutant('g1b', 'list-order', 'if (write === undefined || write.by === read.by) return;', 'return;'),
  mutant(
    'g1b-until-the-last-append',
    'list-order',
    'const until = finals.get(write.by) ?? all.length;',
    'const until = all.length;',
  ),
  mutant('seen-when-read', 'list-order', 'this.table.see(write.by);', ''),
  mutant('future-read', 'list-append', 'if (future !== undefined) {', 'if (false) {'),
  mutant('internal', 'list-append', 'if (!agrees(got, state.base, state.own)) {', 'if (false) {'),
  mutant(
    'internal-repeats',
    'list-append',
    'known.set(key, { base: got, own: [], wasThere: read.value !== null });',
    '',
  ),
  mutant('lost-update', 'list-append', 'else if (first.by !== read.by) {', 'else if (false) {'),
  mutant(
    'lost-update-wrote',
    'list-append',
    '.some((write) => write.key === order.key)) continue;',
    '.some(() => true)) continue;',
  ),
  mutant('fractured-read', 'list-append', 'if (missed === undefined) continue;', 'continue;'),
  mutant('fractured-read-by-steps', 'list-append', 'refutes: later ? [', 'refutes: false ? ['),
  mutant('long-fork', 'sentences', "name === 'G-nonadjacent' && (", "name === '' && ("),
  // List dependency edges.
  mutant('ww', 'list-append', 'if (last !== undefined) edges.add(last.by, write.by, WW, key);', ''),
  mutant(
    'ww-to-unseen',
    'list-append',
    'if (last !== undefined) for (const write of unseen) edges.add(last.by, write.by, WW, key);',
    '',
  ),
  mutant('wr', 'list-append', 'if (writer !== undefined) edges.add(writer.by, read.by, WR, key);', ''),
  mutant('rw', 'list-append', 'edges.add(read.by, missed.by, RW, key);', ';'),
  mutant('rw-of-external-reads', 'list-append', 'if (!read.external) continue;\n    const writer', 'const writer'),
  mutant(
    'rest-of-a-transaction-is-not-missed',
    'list-order',
    'if (next === undefined || next.by === partOf) continue;',
    'if (next === undefined) continue;',
  ),
  // Registers.
  mutant(
    'register-garbage-read',
    'rw-register',
    'if (write === undefined) {\n    findings',
    'if (write === undefined) {\n    if (false) findings',
  ),
  mutant('register-future-read', 'rw-register', 'if (write.step > read.step) {', 'if (false) {'),
  mutant('register-g1a', 'rw-register', "if (table.fates[write.by] === 'aborted') {", 'if (false) {'),
  mutant('register-dirty-update', 'rw-register', 'if (over === undefined || !read.external) return;', 'return;'),
  mutant('register-g1b', 'rw-register', '} else if (!write.final) {', '} else if (false) {'),
  mutant('register-internal', 'rw-register', 'before !== undefined && !sameValue(before.value, read.value)', 'false'),
  mutant('register-lost-update', 'rw-register', 'else if (first.by !== read.by) {', 'else if (false) {'),
  mutant(
    'register-fractured-read',
    'rw-register',
    'missed === undefined || !versions.isBefore(missing, missed)',
    'true',
  ),
  mutant('register-ww', 'rw-register', 'if (from !== undefined) edges.add(from.by, to.by, WW, key);', ''),
  mutant('register-wr', 'rw-register', 'edges.add(write.by, read.by, WR, key);', ';'),
  mutant('register-rw', 'rw-register', 'edges.add(read.by, to.by, RW, key);', ''),
  mutant('register-seen', 'rw-register', 'if (write !== undefined) table.see(write.by);', ''),
  mutant('versions-follow-reads', 'register-versions', 'if (to !== undefined) found.push([from, to, why]);', ''),
  mutant('versions-begin-with-null', 'register-versions', '[...found, ...roots.map(', '[...found, ...[].map('),
  mutant(
    'versions-in-real-time',
    'register-versions',
    'const inTime = linearizableKeys ? this.inRealTime(key) : [];',
    'const inTime: Succession[] = [];',
  ),
  mutant('versions-in-circles', 'register-versions', 'if (circle !== undefined) {', 'if (false) {'),
  // Cycles.
  mutant('g0', 'cycles', "this.inComponents('G0', WW | extra, { start: WW, rest: WW | extra, pattern: 'any' });", ''),
  mutant('g1c', 'cycles', "this.inComponents('G1c',", "if (false) this.inComponents('G1c',"),
  mutant('g-single', 'cycles', "const found = this.open('G-single') && this", 'const found = false && this'),
  mutant('g-nonadjacent', 'cycles', "if (this.open('G-nonadjacent')) this", 'if (false) this'),
  mutant('g2-item', 'cycles', "if (this.open('G2-item')) this", 'if (false) this'),
  mutant('g2-item-is-paired', 'cycles', "return rwApart(kinds) ? 'G-nonadjacent' : 'G2-item';", "return 'G2-item';"),
  mutant('apart', 'cycles', 'if (inApart !== undefined) {', 'if (false) {'),
  mutant('process', 'session-order', 'if (before !== undefined) edges.add(before, t, PROCESS, NO_KEY);', ''),
  mutant('realtime', 'session-order', 'for (const before of frontier) edges.add(before, t, REALTIME, NO_KEY);', ''),
  mutant('realtime-after-the-return', 'session-order', 'place < call; place++', 'place < returnedAt.length; place++'),
  mutant('session-only-where-open', 'cycles', "if (this.variant.suffix === '') return true;", 'return true;'),
  // Which transactions take effect.
  mutant(
    'values-once',
    'table',
    "else if (this.fates[write.by] !== 'aborted' || first.by === write.by) {",
    'else if (false) {',
  ),
  mutant('retries-of-what-failed', 'table', "(this.fates[first.by] === 'aborted' && first.by !== write.by)", 'false'),
  mutant('final-writes', 'table', 'if (last !== undefined) last.final = false;', ''),
  mutant('external-reads', 'table', 'external: last === undefined };', 'external: true };'),
  mutant('same-steps', 'transaction', 'if (same) continue;', 'continue;'),
  mutant('same-number-of-steps', 'transaction', 'if (asked.length !== done.length) {', 'if (false) {'),
  // Which anomaly refutes which level.
  mutant('perhaps-undone', 'examination', 'mayBeDirty ? orDirtyRead(level) : level', 'level'),
  mutant('causal-by-the-cycle', 'examination', "if (missesItsPast(cycle)) forbidden.push('causal');", ''),
  mutant('keys-by-the-cycle', 'examination', 'if (this.isTimeOfKeys(cycle)) forbidden', 'if (true) forbidden'),
  mutant(
    'phantom',
    'examination',
    'read.external && table.recorded(read) === null',
    'false && read.external && table.recorded(read) === null',
  ),
  mutant('falls-with-weaker', 'isolation-verdicts', 'if (weaker !== undefined) return', 'if (false) return'),
  mutant(
    'snapshots-of-a-serial-order',
    'isolation-verdicts',
    'snapshots: [...certificate.order.keys()]',
    'snapshots: []',
  ),
  // Orders that follow from the reads.
  mutant('list-order-is-commit-order', 'inferred-order', 'reads.addVersions(edges);', '', ORACLE),
  mutant(
    'commits-keep-sessions',
    'inferred-order',
    "if (keeps === 'sessions') addProcessEdges(table, edges);",
    '',
    ORACLE,
  ),
  mutant(
    'commits-keep-real-time',
    'inferred-order',
    "if (keeps === 'real time') addRealTimeEdges(table, edges);",
    '',
    ORACLE,
  ),
  mutant('uncommitted-parts-of-lists', 'uncommitted-order', 'if (odd !== undefined)', 'if (false)', ORACLE),
  mutant(
    'uncommitted-lists-agree',
    'uncommitted-order',
    'if (short?.grown.some((write, i) => write !== long.grown[i]))',
    'if (false)',
    ORACLE,
  ),
  mutant(
    'foreign-reads-count',
    'rw-register',
    'if (!read.external && isOwn(table, read)) return NOBODY;',
    'if (!read.external) return NOBODY;',
    ORACLE,
  ),
  // The search for an order.
  mutant(
    'stale-reads',
    'replay',
    'const dispute = staleRead(this.accesses, this.latest, t);',
    'const dispute = undefined as Dispute | undefined;',
    ORACLE,
  ),
  mutant('overlapping-writers', 'replay', 'if (late !== undefined) return {', 'if (false) return {', ORACLE),
  mutant('missed-causes', 'replay', 'if (way !== undefined) return missedCause(from, t, way);', '', ORACLE),
  mutant(
    'causes-of-writers',
    'replay',
    '...written.map((key) => ({ of: this.latest[key] as number, overwritten: true })),',
    '',
    ORACLE,
  ),
  mutant(
    'known-order-is-kept',
    'moving-order',
    'if (this.reaches(to, from)) return this.circle(to, from, edge);',
    'this.reaches(to, from);',
    ORACLE,
  ),
  mutant(
    'answers-are-taken-back',
    'clause-learner',
    'if (this.trail.length < this.next) this.theory.takeBack(answer);',
    '',
    ORACLE,
  ),
  mutant('time-of-keys', 'commit-search', 'for (const time of this.given.times) this.addTime(time);', '', ORACLE),
  mutant('back-to-an-older-version', 'key-time', 'const isBack = use.found === INITIAL ||', 'const isBack =', ORACLE),
  // Evidence.
  mutant('smallest-evidence', 'isolation-verdicts', 'sizeOf(one) < sizeOf(best)', 'sizeOf(one) > sizeOf(best)'),
  mutant('keeps-what-refutes-anew', 'anomaly', 'if (count <= SHOWN_MAX || isNew)', 'if (count <= SHOWN_MAX)'),
  mutant('keeps-the-smallest', 'anomaly', 'return larger === -1 ? undefined : larger;', 'return undefined;'),
  mutant('initial-missed', 'visible-writes', 'else this.initialMissed ??= { reader: t3, key, write: seen };', '', WEAK),
  mutant(
    'inferred',
    'visible-writes',
    'if (from !== INITIAL) infer(seen, from, key, t3);',
    'if (from !== INITIAL) return;',
    WEAK,
  ),
  mutant('read-committed-from-the-first-read', 'visible-writes', 'reads.slice(at + 1)', 'reads', WEAK),
  mutant(
    'read-atomic-of-sessions',
    'visible-writes',
    'if (t2 !== undefined) this.must(t3, read, t2, infer);',
    '',
    WEAK,
  ),
  mutant(
    'causal-past-of-sources',
    'visible-writes',
    'if (seen > (clock[at + s] as number)) clock[at + s] = seen;',
    '',
    WEAK,
  ),
  mutant(
    'causal-past-of-sessions',
    'visible-writes',
    'if (place > 0) clock.copyWithin(',
    'if (false) clock.copyWithin(',
    WEAK,
  ),
  mutant(
    'own-appends-hide-whom-it-read',
    'list-order',
    'if (!read.external) while (at >= 0 && this.versions[at]?.by === read.by) at--;',
    '',
    WEAK,
  ),
  // Budgets.
  budget(
    'cycles-count',
    'cycles',
    'const nothing = allowance.take(graph.to.length + graph.nodes, graph.nodes * NODE_BYTES);',
    'const nothing = undefined;',
  ),
  budget(
    'causal-clocks-count',
    'visible-writes',
    'const noRoom = allowance.take(n, clockBytes);',
    'const noRoom = undefined;',
  ),
  // A larger budget must not lose results.
  growing('half-that-ran-out', 'examination', "if (ranOut === 'steps') half.spend(half.left);", ''),
  growing('level-that-ran-out', 'examination', 'ranOut ? steps : Math.min', 'Math.min'),
  growing('search-that-ran-out', 'cycles', "if (missing === 'steps') this.allowance.spend(this.allowance.left);", ''),
];
