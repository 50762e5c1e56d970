import { expect, it } from 'vitest';
import { Simulation } from '../../engine/index.js';
import { protocols, simulationConfig } from '../../harness/index.js';
import { scenarioNamed } from '../../scenarios/index.js';

/*
 * Stored traces of failing runs can be replayed only as long as these digests stay the same. A digest covers which
 * property was violated, where and when, but not the message, so rewording an invariant does not affect this test.
 */
it('runs that show a planted bug keep their digests (-u updates them after an intended change)', async () => {
  const digests: Record<string, string> = {};
  for (const protocol of protocols) {
    for (const [bug, { scenario: name }] of Object.entries(protocol.bugs)) {
      const scenario = scenarioNamed(name);
      if (scenario.kind === 'experiment') continue;
      digests[`${name} --bug ${bug}`] = new Simulation(simulationConfig(scenario, { seed: '1', bug })).run().digest;
    }
  }
  await expect(`${JSON.stringify(digests, null, 2)}\n`).toMatchFileSnapshot('../golden/planted-bugs.json');
});
