// Compares `transactions` with the definitions of the levels on small random histories, and prints the first
// difference, minimized:
//
//   npx jiti tests/checkers/transactions/isolation-soak.ts --runs 200000 --seed 1 --kind rw-register --level causal
//
// Without --level, all levels are checked together. Without --kind, both kinds are compared. Exits with status 1 if
// there is a difference.

import { parseArgs } from 'node:util';
import { ISOLATION_LEVELS, type IsolationLevel, type TransactionKind } from '../../../checkers/index.js';
import { differenceOf, smallest } from './isolation-differences.js';
import { nearlyIsolated } from './isolation-histories.js';

const { values } = parseArgs({
  options: {
    runs: { type: 'string', default: '10000' },
    seed: { type: 'string', default: '1' },
    kind: { type: 'string', multiple: true, default: ['rw-register', 'list-append'] },
    level: { type: 'string', multiple: true, default: [...ISOLATION_LEVELS] },
  },
});
const levels = values.level as IsolationLevel[];
const first = Number(values.seed);
for (const kind of values.kind as TransactionKind[]) {
  const began = process.cpuUsage().user;
  let runs = 0;
  while (runs < Number(values.runs) && !differs(first + runs, kind)) runs++;
  const seconds = (process.cpuUsage().user - began) / 1e6;
  const about = levels.length === 1 ? levels[0] : `${levels.length} levels`;
  process.stdout.write(
    `${kind}, ${about}: no differences in ${runs} histories from seed ${first}, ${seconds.toFixed(0)} s\n`,
  );
}

function differs(seed: number, kind: TransactionKind): boolean {
  const history = nearlyIsolated(seed, kind);
  if (differenceOf(history, levels) === undefined) return false;
  const small = smallest(history, levels);
  process.stdout.write(`seed ${seed}, ${kind}: ${differenceOf(small, levels)}\n`);
  for (const { index, type, process: p, value } of small) {
    process.stdout.write(`  ${index} ${type.padEnd(6)} p${p} ${JSON.stringify(value)}\n`);
  }
  process.exitCode = 1;
  return true;
}
