import { mutantsIn, type Mutant } from './harness/mutant.js';

const zones = mutantsIn('checkers/linearizability', 'tests/checkers/linearizability/registers-by-zones.test.ts');
const search = mutantsIn('checkers/linearizability', 'tests/checkers/linearizability/linearizability-oracle.test.ts');
const frontier = mutantsIn('checkers/linearizability', 'tests/checkers/linearizability/frontier.test.ts');
const everyKey = mutantsIn('checkers/linearizability', 'tests/checkers/linearizability/every-key.test.ts');
const budget = mutantsIn('checkers/linearizability', 'tests/checkers/budget-everywhere.slow.test.ts');

export const mutants: readonly Mutant[] = [
  zones('zones-unwritten', 'registers-by-zones', 'if (write === NONE || ', 'if ('),
  zones(
    'zones-read-before-write',
    'registers-by-zones',
    ' || (this.firstReturn[cluster] as number) < (calls[write] as number)) return false',
    '/**/) return false',
  ),
  zones(
    'zones-overlap',
    'registers-by-zones',
    'if ((this.firstReturn[cluster] as number) < until) return undefined;',
    '',
  ),
  zones('zones-first-value', 'registers-by-zones', 'forwardEnd[key] = this.lastCall[initial] as number;', ''),
  zones('zones-of-values-written-once', 'registers-by-zones', 'if (this.write[cluster] !== NONE || ', 'if ('),
  zones('zones-first-value-unwritten', 'registers-by-zones', ' || cluster === this.initials[key]) return', ') return'),
  zones(
    'zones-of-reads-and-writes-alone',
    'registers-by-zones',
    ' || (!pure && reads !== undefined)) return',
    ') return',
  ),
  zones(
    'zones-without-bad-input',
    'registers-by-zones',
    ' || rule.badInput?.(operation.input) !== undefined) return',
    ') return',
  ),
  zones('zones-with-the-unanswered', 'registers-by-zones', 'if (ends[i] !== UNENDED) continue;', 'continue;'),
  zones(
    'zones-within-the-budget',
    'linearizable',
    'if (operations > (budget?.steps ?? DEFAULT_BUDGET.steps)) return undefined;',
    '',
  ),
  budget(
    'search-tables-within-the-budget',
    'race',
    'const problem = this.tables.fits(tableBytes) ? ',
    'const problem = true ? ',
  ),
  budget(
    'trials-within-the-budget',
    'minimise',
    '|| this.meter.take(part.length + free.length) !== undefined) return undefined;',
    ') return undefined;',
  ),
  budget(
    'explanations-by-monitors-within-the-budget',
    'minimise',
    'if (this.meter.take(operations.length) !== undefined) return undefined;',
    'this.meter.spend(operations.length);',
  ),
  everyKey(
    'share-of-the-others',
    'linearizable',
    'this.shareEnds = steps + Math.max(OTHERS_STEPS_MIN, steps);',
    'this.shareEnds = steps + 1_000_000;',
  ),
  everyKey('every-key-on-request', 'linearizable', ' || this.options.everyKey === true) return;', ') return;'),
  search(
    'twins-in-the-search',
    'search',
    'firstTwin[this.problem.kind[move] as number] !== move',
    'firstTwin[this.problem.kind[move] as number] === move',
  ),
  frontier('frontier-violation', 'frontier', 'if (this.next.size === 0) {', 'if (false) {'),
  frontier(
    'frontier-twins',
    'frontier',
    '|| (twins && this.firstTwin[kind[i] as number] !== i)',
    '|| (twins && this.firstTwin[kind[i] as number] === i)',
  ),
  search(
    'value-left-with-a-write-in-time',
    'supply',
    'return write !== undefined && write.call < returnOf(read);',
    'return false;',
  ),
  frontier(
    'value-left-with-a-write-too-late',
    'supply',
    'return write !== undefined && write.call < returnOf(read);',
    'return true;',
  ),
  frontier(
    'search-by-deadline',
    'search',
    'return move === first || this.supply?.serves(move, first) === true;',
    'return move === first;',
  ),
  frontier(
    'search-by-deadline-only-what-is-urgent',
    'search',
    'this.takeFrom(isAmongUrgent ? NOTHING : last, from, false)',
    'this.takeFrom(last, from, isAmongUrgent)',
  ),
  search('search-horizon', 'search', 'while (move < n && (call[move] as number) < horizon) {', 'while (move < n) {'),
  search(
    'pure-only-where-it-fits',
    'search',
    '&& this.space.step(this.state, kind[i] as number) !== ILLEGAL) forced = i;',
    ') forced = i;',
  ),
];
