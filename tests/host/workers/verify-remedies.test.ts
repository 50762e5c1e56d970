import { expect, it } from 'vitest';
import { verifyScenario } from '../../../analysis/search/fuzz/verify.js';
import { defineScenario } from '../../../harness/index.js';
import { withPoisonedGlobals } from '../../../host/workers/jobs/poison.js';
import { probe } from '../../engine/probe.js';

function findingsOf(call) {
  const protocol = probe({ onStart: () => void call() });
  const scenario = defineScenario({ name: 'a', summary: 'A.', protocol, nodes: 1, until: '1s' });
  return verifyScenario(scenario, '1', withPoisonedGlobals).findings.map(({ message }) => message);
}

it.each([
  ['localeCompare', () => 'a'.localeCompare('b'), 'compare strings with < and >'],
  ['getHours', () => new Date(0).getHours(), 'UTC methods'],
  ['Math.log', () => Math.log(3), 'last digits'],
  ['Math.random', () => Math.random(), 'node.random'],
  ['Date.now', () => Date.now(), 'node.wall()'],
  ['process.env.HOME', () => process.env['HOME'], "protocol's options"],
])('verify names the remedy for %s', (name, call, remedy) => {
  const [message] = findingsOf(call);
  expect(message).toContain(`${name} is not deterministic`);
  expect(message).toContain(remedy);
});

it('verify accepts the default order of sort, which the standard fixes', () => {
  expect(findingsOf(() => ['b', 'a'].sort())).toEqual([]);
});
