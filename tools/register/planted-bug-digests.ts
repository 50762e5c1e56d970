import { Simulation } from '../../engine/index.js';
import { protocols, simulationConfig } from '../../harness/index.js';
import { scenarioNamed } from '../../scenarios/index.js';
import { currentText, type Files } from './checkout.js';

const PATH = 'tests/golden/planted-bugs.json';

/** Returns the digest of the run that shows each planted bug. A run with a `recorded` digest is not repeated. */
export function plantedBugDigests(recorded: Readonly<Record<string, string>> = {}): string {
  const digests: Record<string, string> = {};
  for (const protocol of protocols) {
    for (const [bug, { scenario: name }] of Object.entries(protocol.bugs)) {
      const scenario = scenarioNamed(name);
      if (scenario.kind === 'experiment') continue;
      const key = `${name} --bug ${bug}`;
      digests[key] = recorded[key] ?? new Simulation(simulationConfig(scenario, { seed: '1', bug })).run().digest;
    }
  }
  return `${JSON.stringify(digests, null, 2)}\n`;
}

/** Records the digests of new bugs. A recorded digest is never replaced, because that would hide a change of behaviour. */
export function plantedBugDigestsFile(): Files {
  return { [PATH]: plantedBugDigests(JSON.parse(currentText(PATH)) as Record<string, string>) };
}
