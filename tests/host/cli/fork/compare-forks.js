// Runs in a project that has installed the package and compiled its forks. For each pair of a fork's folder and a
// scenario, it prints the digests with the original and with the fork.

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';

const load = createRequire(resolve('package.json'));
const { runScenario, scenarioNamed, withSettings } = load('splitbrain/scenarios');
const { events, pairs } = JSON.parse(readFileSync('pairs.json', 'utf8'));

const rows = pairs.map((/** @type {string[]} */ [folder, name]) => {
  const fork = load(`./out/${folder}/scenario.js`).scenario.setProtocols[0];
  let hasRun = false;
  const volatile = () => {
    hasRun = true;
    return fork.volatile();
  };
  const original = withSettings(scenarioNamed(name), { 'budget.events': String(events) });
  const forked = withSettings(original, { protocol: { ...fork, volatile } });
  hasRun = false;
  const [expected, actual] = [original, forked].map((scenario) => {
    const { result, verdict } = runScenario(scenario, { seed: '1' });
    return `${result.digest} ${verdict}`;
  });
  return { folder, name, expected, actual, hasRun };
});
console.log(JSON.stringify(rows));
