import { expect, it } from 'vitest';
import { disabledBug } from '../../../harness/check/disabled-bug.js';
import { readYamlScenario } from '../../../harness/schema/read-yaml-scenario.js';

const ZAB = 'protocol: zab\nnodes: 3';
const SYSTEM = 'parts: { db: { protocol: zab, nodes: 3 } }';
const SYNC_READS = '{ reads: sync }';

it.each([
  ['the default', ZAB, 'answers-earlier-life', true],
  ['an option', `${ZAB}\noptions: ${SYNC_READS}`, 'answers-earlier-life', false],
  ["one node's option", `${ZAB}\nnodeOptions: { n2: ${SYNC_READS} }`, 'answers-earlier-life', false],
  [
    'an upgrade',
    `${ZAB}\nfaults: [{ do: upgrade, target: n1, at: 1ms, options: ${SYNC_READS} }]`,
    'answers-earlier-life',
    false,
  ],
  ['a bug without a condition', ZAB, 'accepts-epoch-again', false],
  ["a part's default", SYSTEM, 'answers-earlier-life', true],
  ["a part's default, with a qualified bug", SYSTEM, 'db/answers-earlier-life', true],
  ["a part's option", SYSTEM.replace('nodes: 3', `nodes: 3, options: ${SYNC_READS}`), 'db/answers-earlier-life', false],
  ["a system's option", `${SYSTEM}\noptions: { db/reads: sync }`, 'answers-earlier-life', false],
])('decides whether a bug is disabled by %s', (_, settings, bug, isDisabled) => {
  const scenario = readYamlScenario(`name: test\nsummary: A test.\nuntil: 1s\n${settings}`, 'test.yaml');
  expect(disabledBug(scenario, bug).length > 0).toBe(isDisabled);
});
