import { readYamlScenario, runScenario, type ScenarioRun } from '../../harness/index.js';
import { yamlText } from '../harness/yaml-text.js';

/** Runs a transport with the nodes `www` and `phone` in front of other parts, on a network with 10 ms latency. */
export function runTransport(
  front: object,
  fields: object,
  behind: object = { db: { protocol: 'raft' } },
): ScenarioRun {
  const parts = { front: { nodes: ['www', 'phone'], ...front }, ...behind };
  const defaults = { network: { latency: '10ms' }, clocks: true, until: '3s' };
  const scenario = { name: 'test/transport', summary: 'A test.', parts, ...defaults, ...fields };
  return runScenario(readYamlScenario(yamlText(scenario), 'test.yaml'), {
    seed: '1',
    trace: 'states',
    executionMode: 'recorded',
  });
}

/** Returns the value of each successful read, and the type of every other completion. */
export function answers({ result }: ScenarioRun): unknown[] {
  return result.history
    .filter(({ type }) => type !== 'invoke')
    .map(({ type, f, value }) => (type === 'ok' && f === 'read' ? value : type));
}

/** Returns the times in milliseconds at which requests were completed. */
export function completionsMs({ result }: ScenarioRun): number[] {
  return result.history.filter(({ type }) => type !== 'invoke').map(({ time }) => Math.round(time / 1_000));
}

/** Returns the details of the marks with this name. */
export function marked({ result }: ScenarioRun, mark: string): unknown[] {
  return [...result.trace!.events()]
    .filter(({ kind, name }) => kind === 'mark' && name === mark)
    .map(({ body }) => body);
}

/** Returns the names of the requests that reached the part `db`. */
export function backendCalls({ result }: ScenarioRun): string[] {
  const calls = result
    .parts!.find(({ name }) => name === 'db')!
    .histories()
    .get('db')!;
  return calls.filter(({ type }) => type === 'invoke').map(({ f }) => f);
}
