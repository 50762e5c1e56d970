import { mutantsIn, type Mutant } from './harness/mutant.js';

const ORACLE = 'tests/checkers/consistency/consistency-oracle.slow.test.ts';
const EXAMPLES = 'tests/checkers/consistency/consistency.test.ts';
const PLANTED = 'tests/checkers/consistency/planted-levels.test.ts';

const mutant = mutantsIn('checkers/consistency', EXAMPLES, PLANTED, ORACLE);
const repeated = mutantsIn('checkers/consistency', 'tests/checkers/consistency/repeated-values.slow.test.ts');
const budget = mutantsIn('checkers/consistency', 'tests/checkers/budget-everywhere.slow.test.ts');

export const mutants: readonly Mutant[] = [
  // Convergence.
  mutant('eventual-agreement', 'registers/convergence', 'if (other === undefined) continue;', 'continue;'),
  mutant('eventual-initial-is-lost', 'registers/convergence', 'if (lost !== undefined) {', 'if (false) {'),
  mutant('eventual-late-reads-only', 'registers/convergence', 'history.operations[i]!.call > one.from', 'true'),
  mutant('eventual-last-of-each', 'registers/convergence', 'lastOfEach(history, reads)\n', 'reads\n'),
  mutant('eventual-settles', 'registers/convergence', '.invokedAt >= settledAt(at, settling)', '.invokedAt >= at'),
  mutant('eventual-after-faults', 'consistency-options', 'Math.max(landedAt, quietSinceUs)', 'landedAt'),
  mutant('eventual-unanswered-writes-end', 'registers/convergence', 'if (landed.has(source)) continue;', 'continue;'),
  mutant('eventual-first-seen', 'registers/convergence', 'landed.add(source);', ''),
  mutant('eventual-undecided', 'registers/convergence', "isTested ? undefined : 'nothing'", 'undefined'),
  mutant(
    'strong-eventual-order',
    'registers/convergence',
    'edges.add(auxiliaryNode(last), history.from[read] as number, WW, read);',
    '',
  ),
  mutant(
    'strong-eventual-never-forgets',
    'registers/convergence',
    'if (last !== -1) edges.add(auxiliaryNode(last), auxiliaryNode(done), WW, done);',
    '',
  ),
  mutant('strong-eventual-initial', 'registers/convergence', 'if (seen === -1) continue;', 'continue;'),
  mutant(
    'strong-eventual-overlaps',
    'registers/convergence',
    '.return < history.operations[read]!.call;',
    '.return < Infinity;',
  ),
  mutant(
    'strong-eventual-by-node',
    'registers/convergence',
    'history.operations[i]!.node ?? history.client(i)} ${',
    'history.client(i)} ${',
  ),
  mutant(
    'strong-eventual-converges',
    'level-checker',
    'strongConvergence(part, meter) ?? eventual(part, this.options)',
    'strongConvergence(part, meter)',
  ),
  // Causal order.
  mutant('thin-air', 'causal-order', 'history.from[i] !== THIN_AIR', 'true'),
  mutant('co-session', 'causal-order', 'clock.copyWithin(own, before, before + k);', ''),
  mutant('co-reads-from', 'causal-order', 'if (seen > (clock[own + other] as number)) clock[own + other] = seen;', ''),
  mutant('cyclic-co', 'causal-order', 'if (count === size) return { clock, order };', 'return { clock, order };'),
  mutant(
    'write-co-init-read',
    'causal-order',
    'source !== INITIAL && !isBefore(history, order, source, write)',
    'source === INITIAL || !isBefore(history, order, source, write)',
  ),
  mutant(
    'write-co-read',
    'causal-order',
    'source !== INITIAL && !isBefore(history, order, source, write)',
    'source !== INITIAL',
  ),
  mutant(
    'cyclic-cf',
    'registers/causal',
    'if (!isBefore(history, order, write, source)) edges.add(write, source, WW, read);',
    '',
  ),
  mutant('cf-with-sessions', 'registers/causal', 'addSessionEdges(history, edges);', ''),
  mutant('cf-with-reads', 'registers/causal', 'addReadsFromEdges(history, edges);', ''),
  mutant('ccv-is-cc-too', 'registers/causal', 'if (missed !== undefined) return missed;', ''),
  // Per-client views (PRAM and causal memory).
  mutant(
    'pram-of-others-writes-only',
    'registers/client-views',
    's === p ? ops : ops.filter((i) => history.writes[i] === 1)',
    'ops',
  ),
  mutant(
    'cm-of-its-past',
    'registers/client-views',
    'ops.slice(0, order.clock[last * k + s] as number)',
    's === p ? ops : ops.slice(0, (order.clock[last * k + s] as number) - 1)',
  ),
  mutant('every-client', 'registers/client-views', "if (typeof found === 'object') return found;", 'return found;'),
  mutant('saturation-initial', 'registers/saturation', 'if (source === INITIAL) {', 'if (false) {'),
  mutant(
    'saturation-overwritten',
    'registers/saturation',
    'if (!this.before(write, source)) this.edges.add(write, source, WW, read);',
    '',
  ),
  mutant(
    'saturation-until-nothing-more',
    'registers/saturation',
    'for (let before = -1; before !== this.edges.size;) {',
    'for (let before = -1; before === -1;) {',
  ),
  mutant(
    'saturation-reads-from',
    'registers/saturation',
    'if (history.writes[i] === 0 && source >= 0) this.edges.add(source, i, WR, -1);',
    '',
  ),
  mutant('saturation-circle', 'registers/saturation', 'if (!this.count()) return this.cycle();', 'this.count();'),
  mutant(
    'sequential-by-search',
    'level-checker',
    "return { pattern: 'NoOrder', says, involved, steps: [] };",
    'return says === undefined ? undefined : undefined;',
  ),
  // Sessions.
  mutant(
    'read-your-writes',
    'registers/session-guarantees',
    'edges.add(this.ofKey(before), history.from[i] as number, WW, i);',
    '',
  ),
  mutant(
    'read-your-writes-initial',
    'registers/session-guarantees',
    'if (history.from[i] === INITIAL) return this.sawNothing(before, i);',
    '',
  ),
  mutant('monotonic-reads', 'registers/session-guarantees', 'edges.add(before, source, WW, i);', ''),
  mutant(
    'monotonic-reads-initial',
    'registers/session-guarantees',
    'if (source === INITIAL) return this.sawNothing(before, i);',
    '',
  ),
  mutant('monotonic-writes', 'registers/session-guarantees', 'edges.add(lastWrite, i, PROCESS, -1);', ''),
  mutant(
    'writes-follow-reads',
    'registers/session-guarantees',
    'if (follows && lastRead !== -1) edges.add(this.all(lastRead), i, WR, lastRead);',
    '',
  ),
  mutant('writes-follow-reads-of-others', 'registers/session-guarantees', '(this.known?.[read * k + s] ?? 0)', '0'),
  mutant('prefixes', 'registers/session-guarantees', 'edges.add(write, source, WW, read);', ''),
  mutant(
    'prefixes-initial',
    'registers/session-guarantees',
    'if (source === INITIAL) return this.sawNothing(write, read);',
    '',
  ),
  mutant(
    'each-client-alone',
    'registers/session-guarantees',
    "if (typeof all !== 'object') return all;",
    'return all;',
  ),
  // Real time.
  mutant(
    'stale-by-real-time',
    'registers/staleness',
    'firstAbove(calls, operation(source).return)',
    'firstAbove(calls, operation(source).call)',
  ),
  mutant(
    'stale-only-after-its-end',
    'registers/staleness',
    'if (missed === undefined || operation(missed).return >= call) continue;',
    'if (missed === undefined) continue;',
  ),
  mutant(
    'regular-future',
    'registers/staleness',
    'history.writes[i] === 0 ? futureRead(history, i) : undefined;',
    'undefined;',
  ),
  mutant('safe-undisturbed', 'registers/staleness', 'overlapping.has(i)) continue;', 'false) continue;'),
  mutant('safe-thin-air', 'registers/staleness', 'if ((history.from[i] as number) < INITIAL) {', 'if (false) {'),
  mutant(
    'safe-disturbed-by-unanswered',
    'registers/staleness',
    "if (operation.outcome === 'unknown') append(",
    'if (false) append(',
  ),
  mutant('bound-in-versions', 'registers/staleness', 'one.versions > versions || one.us > us', 'one.us > us'),
  mutant('bound-in-time', 'registers/staleness', 'one.versions > versions || one.us > us', 'one.versions > versions'),
  // Combining the levels.
  mutant(
    'falls-with-weaker',
    'consistency',
    "weaker.verdict === 'violation' && impliesConsistency(level, weaker.level)",
    'false',
  ),
  mutant(
    'unseen-writes-are-left-out',
    'registers/register-history',
    'leftOut.push(operation);\n    return false;',
    'return true;',
  ),
  // Values that were written more than once.
  repeated('written-again', 'registers/register-history', 'repeats ||= before !== undefined || ', 'repeats ||= '),
  repeated(
    'written-as-at-first',
    'registers/register-history',
    ' || sameValue(written, model.init(operation.key));',
    ';',
  ),
  repeated('repeated-values-tell-nothing', 'level-checker', 'isFinal ? history : values.certain()', 'history'),
  repeated('repeated-writes-may-come-late', 'level-checker', 'isFinal && values.mayComeLate', 'false'),
  repeated(
    'repeated-write-that-returned-last',
    'registers/repeated-values',
    "latest === 'call' ? writes : returnedLast",
    'writes',
  ),
  mutant(
    'smallest-part',
    'minimise',
    'const finding = part.size < now.part.size ? check(part) : undefined;',
    'const finding = now.part.size < 0 ? check(part) : undefined;',
  ),
  // Budgets.
  budget('key-alone', 'sequential/sequential', "if (outcome.verdict === 'violation') return outcome;", ''),
  budget('linearizable-first', 'level-checker', "return result.verdict === 'ok';", 'return false;'),
  budget('clocks-count', 'causal-order', 'size * (4 * k + 16)', '0'),
  budget(
    'views-count',
    'registers/saturation',
    'const exceeded = meter.take(this.roundSteps());',
    'const exceeded = undefined;',
  ),
  budget('search-counts', 'sequential/sequential-search', 'if (exhausted !== undefined) return', 'if (false) return'),
];
