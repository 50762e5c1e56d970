import { expect, it } from 'vitest';
import type { Scenario } from '../../../../harness/index.js';
import { scenarioNamed } from '../../../../scenarios/index.js';
import { buildModel } from '../../../../analysis/search/explore/model/build-model.js';
import { searchToEnd } from './search-to-end.js';

it.each([
  ['raft/intro', undefined, { requests: 0, faults: 0, timeouts: 1 }, 'ok'],
  ['raft/stormy', 'skips-log-check', { requests: 0, faults: 0, timeouts: 2 }, 'violation'],
  ['zab/stormy', undefined, { nodes: 2, requests: 1, faults: 0, timeouts: 1 }, 'ok'],
  ['bully/intro', undefined, { faults: 0, ticks: 2 }, 'ok'],
  ['paxos/intro', undefined, { requests: 1, faults: 0, timeouts: 0 }, 'ok'],
  ['two-generals/intro', undefined, { faults: 0 }, 'ok'],
  ['two-generals/intro', undefined, {}, 'violation'],
  ['two-phase-commit/intro', undefined, { requests: 1, faults: 0, timeouts: 1 }, 'ok'],
  ['two-phase-commit/intro', 'presumes-abort-after-yes', { requests: 1, faults: 0, timeouts: 1 }, 'violation'],
  ['quorum/intro', 'keeps-counter', {}, 'violation'],
])('reductions keep the verdict of %s with the bug %s', (name, bug, bounds, verdict) => {
  const [full, reduced] = [false, true].map((isOn) =>
    searchToEnd(buildModel(scenarioNamed(name) as Scenario, { bug, bounds }), { symmetry: isOn, partialOrder: isOn }),
  );
  expect([full!.verdict, reduced!.verdict]).toEqual([verdict, verdict]);
  if (verdict === 'ok') expect(reduced!.states).toBeLessThanOrEqual(full!.states);
});
