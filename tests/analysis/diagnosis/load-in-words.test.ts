import { expect, it } from 'vitest';
import { readYamlScenario, runScenario, type Scenario } from '../../../harness/index.js';
import {
  chainOf,
  makeRepro,
  neededParts,
  runRepro,
  type Repro,
  type ShrinkHost,
} from '../../../analysis/diagnosis/index.js';
import { writtenOut } from '../../../analysis/diagnosis/shrink/explicit-plan.js';
import { outcomeOf } from '../../../analysis/diagnosis/shrink/outcome.js';
import { yamlText } from '../../harness/yaml-text.js';

const SPIKE = { at: '1s', for: '1s', factor: 6 };
const SPIKE_TEXT = 'a spike to 6 times the load at 1 s, for 1 s';

/** The server handles 25 requests per second. It gets 10, or 40 once they time out and are retried. */
function retryStorm(clients: object, cpu: object = {}): [Scenario, Repro] {
  const fields = {
    name: 'storm',
    summary: 'A test.',
    parts: {
      retry: { protocol: 'resilience', uses: { backend: 'app' }, options: { timeoutMs: 300, retries: 3 } },
      app: { protocol: 'app-server', cpu: { cost: '40ms', ...cpu } },
    },
    clients: { count: 3, rate: 10, stop: '7s', operations: [{ request: 'work' }], ...clients },
    recovery: { within: '2s' },
    latencyWindow: '1s',
    until: '30s',
  };
  const scenario = readYamlScenario(yamlText(fields), 'storm.yaml');
  return [scenario, makeRepro(runScenario(scenario, { seed: '1' }), {})];
}

it.each([
  [SPIKE_TEXT, { load: { spikes: [SPIKE] } }, {}],
  ['the CPU cost of requests in app changes for 1 s', {}, { costs: [{ at: '1s', for: '1s', cost: '300ms' }] }],
])('the key steps begin with "%s", although the queue drains after the workload', async (trigger, clients, cpu) => {
  const steps = (await chainOf(...retryStorm(clients, cpu))).keySteps!.map(({ says }) => says);
  expect(steps[0]).toBe(trigger);
  expect(steps.join()).toContain('app is overloaded');
  expect(steps.join()).toContain('times out');
});

it('lists only the spike that a failure needs', async () => {
  const [scenario, found] = retryStorm({ load: { spikes: [{ at: 0, for: '10ms', factor: 2 }, SPIKE] } });
  const host: ShrinkHost = {
    run: (repros) => Promise.resolve(repros.map((one) => outcomeOf(runRepro(scenario, one)))),
    writeOut: (one) => Promise.resolve(writtenOut(scenario, one)),
    stopped: () => false,
  };
  const repro = { ...found, plan: writtenOut(scenario, found).plan };
  const [outcome] = await host.run([repro]);
  expect((await neededParts(repro, outcome!.cause!, host)).settings).toEqual([SPIKE_TEXT]);
});
