// @ts-nocheck
import { scenarioNamed } from '../scenarios/index.js';
import { runScenario } from '../harness/index.js';
const r = runScenario(scenarioNamed('three-phase-commit/stormy-replies'), { seed: '1' });
console.log(r.undecided);
for (let i = 1; i < 9; i++) {
  const b = runScenario(scenarioNamed('raft/bug-late-append'), { seed: '' + i, bug: 'truncates-unconditionally' });
  console.log(b.result.struckFaults.at(-1).at, b.violations[0]?.property);
}
