import { describe, expect, it } from 'vitest';
import { runScenario, withSettings } from '../../../harness/index.js';
import { scenarioNamed } from '../../../scenarios/index.js';
import { LiveEngine } from '../../../visualizer/live/live-engine.js';
import { readAddress } from '../../../visualizer/source/address.js';

/** The client c2 asks n3 first. */
const options = { seed: '1', faults: [{ do: 'crash', target: 'n3', at: 0, for: 5_000_000 }] };
const scenario = withSettings(scenarioNamed('cap/intro'), { faults: '[]' });
const pinned = withSettings(scenario, { 'clients.target': 'pinned' });

const unanswered = ({ result }) => result.history.filter(({ type }) => type === 'info').length;

describe('the target failover', () => {
  it('serves a client whose own node is down', () => {
    expect(unanswered(runScenario(scenario, options))).toBe(0);
    expect(unanswered(runScenario(pinned, options))).toBe(2);
  });

  it.each(['cap/intro', 'cap/raft'])('applies to a link to %s, which names no version', (name) => {
    const crash = JSON.stringify([{ do: 'crash', target: 'n3', afterTime: '300ms' }]);
    const { repro } = readAddress(`#scenario=${name}&set.faults=[]&interventions=${crash}`);
    expect(unanswered({ result: new LiveEngine().open(repro) })).toBe(0);
  });
});
