import type { Migration } from '../../../protocols/migration/protocol.js';
import { readYamlScenario, runScenario, type Scenario, type ScenarioRun } from '../../../harness/index.js';
import { yamlText } from '../../harness/yaml-text.js';

export type Options = Partial<Migration['options']>;

/** Returns a scenario with a proxy between two single Raft servers. `parts` replaces parts by name. */
export function scenarioWith(options: Options, fields: object, parts: object = {}): Scenario {
  const scenario = {
    name: 'test/migration',
    summary: 'A test.',
    parts: {
      proxy: { protocol: 'migration', options, uses: { old: 'old', new: 'new' } },
      old: { protocol: 'raft' },
      new: { protocol: 'raft' },
      ...parts,
    },
    network: { latency: '1ms' },
    until: '4s',
    ...fields,
  };
  return readYamlScenario(yamlText(scenario), 'test.yaml');
}

export function run(options: Options, fields: object, parts: object = {}): ScenarioRun {
  return runScenario(scenarioWith(options, fields, parts), { seed: '1' });
}

/** Returns the value of each successful read, the reason for each failure, and the type of every other completion. */
export function answers({ result }: ScenarioRun): unknown[] {
  return result.history
    .filter(({ type }) => type !== 'invoke')
    .map(({ type, f, value, error }) => (type === 'ok' && f === 'read' ? value : type === 'fail' ? error : type));
}

export const send = (atMs: number, request: string, args: object = {}, target = 'proxy', client = 'c9') => ({
  at: `${atMs}ms`,
  client,
  request,
  args,
  target,
});
export const put = (atMs: number, value: unknown, key = 'x', target = 'proxy') =>
  send(atMs, 'write', { key, value }, target);
export const get = (atMs: number, target = 'proxy', key = 'x') => send(atMs, 'read', { key }, target);

export const link = (from: string, to: string, rule: object, atMs: number, forMs: number) => ({
  do: 'link',
  from,
  to,
  rule,
  at: `${atMs}ms`,
  for: `${forMs}ms`,
});
